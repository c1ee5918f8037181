/** The files of a repository get hostile texts and paths. A start refuses them, or stays inside and keeps each value. */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync, symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import { describe, expect, test } from '@jest/globals';
import { Kafka, logLevel, type KafkaConfig } from 'kafkajs';
import { brokerConfigs, readPropertiesFile } from '../../src/config/index.ts';
import { readAllContents } from '../../src/operations/contents/index.ts';
import { CLUSTER_FLAGS, resolveStart } from '../../src/settings/index.ts';
import { COMMAND } from '../support/command.ts';
import { filesBelow } from '../support/file-tree.ts';
import { TestProject } from '../support/project.ts';

const PRIVATE = 'only-for-the-user';
const QUIET = { port: 'auto', console: false, metrics: false };
const KAFKA = { image: 'apache/kafka:3.8.0', ports: ['9092'] };

/** A clone in `shop`, with a link `link` to the home folder beside it. */
class Clone {
  readonly #around = new TestProject({
    'home/secret': `${PRIVATE}\n`,
    'home/secret.env': `KAFKA_BROKER_RACK=${PRIVATE}\n`,
    'home/secret.avsc': JSON.stringify({ type: 'fixed', name: 'Secret', size: 1, doc: PRIVATE }),
    'home/secret.proto': `syntax = "proto3"; message Secret { string a = 1 [json_name = "${PRIVATE}"]; }`,
    'home/secret.yaml': JSON.stringify({
      services: { kafka: { ...KAFKA, environment: { KAFKA_BROKER_RACK: PRIVATE } } },
    }),
    'shop/.git/HEAD': '',
  });
  readonly #home: Map<string, string>;

  constructor(files: Readonly<Record<string, string | object>>) {
    for (const [name, content] of Object.entries(files))
      this.#around.write(`shop/${name}`, typeof content === 'string' ? content : JSON.stringify(content));
    this.link('link', '../home');
    this.#home = filesBelow(this.#around.path('home'));
  }

  path(name: string): string {
    return this.#around.path(`shop/${name}`);
  }

  link(name: string, target: string): void {
    symlinkSync(target, this.path(name));
  }

  run(...words: string[]): Promise<{ code: number | null; output: string }> {
    return this.#around.run(words, {
      cwd: this.path(''),
      env: { HOME: this.#around.path('home'), XDG_STATE_HOME: this.#around.path('state') },
    });
  }

  /** Starts the broker, and gives `use` the time to look at it. */
  async started<T>(use: () => Promise<T>): Promise<{ output: string; result?: T }> {
    const { code, output } = await this.run('start', '-d');
    try {
      return code === 0 ? { output, result: await use() } : { output };
    } finally {
      if (code === 0) await this.run('stop');
      expect(filesBelow(this.#around.path('home'))).toEqual(this.#home);
    }
  }
}

const withInit = (init: object): object => ({
  services: {
    kafka: KAFKA,
    init: {
      image: KAFKA.image,
      depends_on: ['kafka'],
      entrypoint: ['bash', '-c', 'kafka-console-producer.sh --bootstrap-server kafka:9092 --topic a < /seed/secret'],
      ...init,
    },
  },
});
const composed = (compose: object): Record<string, object> => ({
  'ottla.yaml': { cluster: { ...QUIET, compose: 'compose.yaml' } },
  'compose.yaml': compose,
});
const contents = (parts: object, others = {}): Record<string, string | object> => ({
  'ottla.yaml': { cluster: QUIET, ...parts },
  ...others,
});

/** Each place that takes a path, with the way to the home folder. */
const PATHS: Readonly<Record<string, (home: string) => Record<string, string | object>>> = {
  ...Object.fromEntries(
    Object.entries(CLUSTER_FLAGS)
      .filter(([, { kind }]) => kind.startsWith('path'))
      .map(([name, { kind }]) => [
        `cluster.${name}`,
        (home: string) => ({
          'ottla.yaml': { cluster: { ...QUIET, [name]: `${home}/${kind === 'paths' ? 'secret.yaml' : 'new'}` } },
        }),
      ]),
  ),
  'a file of records': (home) => contents({ records: { a: { file: `${home}/secret` } } }),
  'a schema file': (home) => contents({ schemas: { a: { file: `${home}/secret.avsc` } } }),
  'an import path': (home) =>
    contents({ schemas: { a: { file: 'a.avsc', importPaths: [home] } } }, { 'a.avsc': '["null", "Secret"]' }),
  'an import': (home) =>
    contents(
      { schemas: { a: { file: 'a.proto' } } },
      { 'a.proto': `syntax = "proto3"; import "${home}/secret.proto"; message A { Secret a = 1; }` },
    ),
  'include of a compose file': (home) => composed({ include: [`${home}/secret.yaml`] }),
  'extends of a compose file': (home) =>
    composed({ services: { kafka: { extends: { file: `${home}/secret.yaml`, service: 'kafka' } } } }),
  'env_file of a compose file': (home) =>
    composed({ services: { kafka: { ...KAFKA, env_file: `${home}/secret.env` } } }),
  'a mounted folder': (home) => composed(withInit({ volumes: [`${home}:/seed`] })),
  'a mounted secret': (home) =>
    composed({
      ...withInit({ secrets: [{ source: 'a', target: '/seed/secret' }] }),
      secrets: { a: { file: `${home}/secret` } },
    }),
};

async function expectRefusal(clone: Clone, reason: RegExp): Promise<void> {
  const { output, result } = await clone.started(async () => 'started');
  expect({ result, output }).toEqual({ result: undefined, output: expect.stringMatching(reason) });
  expect(output).not.toContain(PRIVATE);
}

describe.each(['../home', './link'])('a path through %s', (home) => {
  test.each(Object.entries(PATHS))('is refused as %s', (_, filesWith) =>
    expectRefusal(new Clone(filesWith(home)), /(in|out)side the repository/),
  );
});

test.each([
  ['data', '../home', {}],
  ['data/a-0/00000000000000000000.log', '../../../home/secret', { 'data/a-0/partition.metadata': '' }],
  ['ottla-security', '../home', {}],
  ['ottla-security/broker.pem', '../../home/secret', { 'ottla-security/a': '' }],
])('a link in the place of %s is refused', async (name, target, others) => {
  const clone = new Clone({ 'ottla.yaml': { cluster: { ...QUIET, secure: true } }, ...others });
  clone.link(name, target);
  await expectRefusal(clone, /inside the repository|has the symbolic link/);
});

test.each([
  [
    'a variable of a compose file',
    composed({ services: { kafka: { ...KAFKA, environment: { KAFKA_CONFIG_PROVIDERS: 'file' } } } }),
    /cannot set config.providers/,
  ],
  [
    'a port of a compose file',
    composed({ services: { kafka: { ...KAFKA, environment: { OTTLA_METRICS_LISTENER: '0.0.0.0:0' } } } }),
    /cannot set ottla.metrics.listener/,
  ],
  [
    'the folder of --secure',
    { 'ottla.yaml': { cluster: { secure: true } }, 'ottla-security/broker.properties': 'listeners=PLAINTEXT://:0' },
    /cannot set listeners/,
  ],
  [
    'a bucket',
    { 'ottla.yaml': { cluster: { remoteStorage: 's3://bucket' } } },
    /line 1: cluster.remoteStorage must be inside/,
  ],
  ['the folder of git', { 'ottla.yaml': { cluster: { dataDir: '.git/hooks' } } }, /cluster.dataDir must be inside/],
])('%s has no more rights than ottla.yaml', (_, files, reason) => expectRefusal(new Clone(files), reason));

test('a data folder cannot bring a listener in its metadata, unless the user names it', async () => {
  const author = new Clone(contents({}));
  await author.started(async () => {
    const { bootstrapServers } = JSON.parse((await author.run('status', '--json')).output) as {
      bootstrapServers: string;
    };
    const listeners =
      'listeners=[PLAINTEXT://localhost:0,MORE://localhost:0],listener.security.protocol.map=[CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,MORE:PLAINTEXT]';
    expect(
      await author.run(
        'kafka-configs',
        '--bootstrap-server',
        bootstrapServers,
        '--alter',
        '--broker',
        '1',
        '--add-config',
        listeners,
      ),
    ).toMatchObject({ code: 0 });
  });
  const clone = new Clone(contents({}));
  cpSync(author.path('data'), clone.path('data'), { recursive: true });
  await expectRefusal(clone, /the metadata in .*data: a file of a repository cannot set listeners/);
  expect(await clone.run('start', '--check', '--data-dir', 'data')).toMatchObject({ code: 0 });
}, 60_000);

test('a repository may set a config only if the attribute in its definition allows that', async () => {
  const clone = new Clone({});
  const isAllowed = async (name: string, value: string): Promise<boolean> => {
    const project = new TestProject({
      'ottla.yaml': JSON.stringify({ cluster: { memory: true, config: { [name]: value } } }),
    });
    const all = await readAllContents([project.path('ottla.yaml')]);
    try {
      return Boolean(resolveStart({ metrics: true, schemaRegistry: true }, 'start', all));
    } catch {
      return false;
    }
  };
  const files = [...brokerConfigs.values()].filter(
    ({ name, type }) =>
      type !== 'int' && /\.(location|file|url|dirs?|path)$/.test(name) && name !== 'cordoned.log.dirs',
  );
  const refused = [
    ...files.map(({ name }) => [name, clone.path('link/secret')]),
    ['listener.name.a.sasl.oauthbearer.jwks.endpoint.url', `file://${clone.path('link/secret')}`],
    ['listeners', 'PLAINTEXT://:1'],
    ['config.providers.a.class', 'a'],
    ['broker.rack', '${file:/etc/passwd:root}'],
    ['ottla.a.later.config', 'a'],
    ['a=b', 'c'],
  ];
  for (const [name = '', value = ''] of refused) expect([name, await isAllowed(name, value)]).toEqual([name, false]);
  expect(await isAllowed('ssl.keystore.location', 'keys/broker.pem')).toBe(true);
  expect(await isAllowed('num.partitions', '2')).toBe(true);
});

const HOSTILE = String.raw`a'b"c\td\$(touch ran)` + '`touch ran`!${HOME} é#';

describe.each([HOSTILE, `${HOSTILE}\nx$(touch ran)=1`])('the text %j', (text) => {
  const escaped = text.replaceAll('${', () => '$${');

  test.each([
    ['the password', 'shop', escaped],
    ['the name of the user', text, 'secret'],
  ])(
    'as %s is refused, or arrives unchanged in all settings for clients',
    async (_, user, written) => {
      const password = written === escaped ? text : written;
      const clone = new Clone({
        'ottla.yaml': {
          cluster: { ...QUIET, secure: true, user, config: { 'sasl.enabled.mechanisms': 'PLAIN' } },
          users: { [user]: written },
        },
      });
      const { output, result } = await clone.started(async () => {
        const script = 'eval "$1"; printf "%s|%s" "$KAFKA_SASL_USERNAME" "$KAFKA_SASL_PASSWORD"';
        const inShell = execFileSync('sh', ['-c', script, 'sh', (await clone.run('status', '--env')).output], {
          cwd: clone.path(''),
        });
        const librdkafka = readPropertiesFile(readFileSync(clone.path('ottla-security/librdkafka.conf')), {
          hasEscapes: false,
        })?.properties;
        const kafkajs = createRequire(import.meta.url)(clone.path('ottla-security/kafkajs.cjs')) as KafkaConfig;
        const admin = new Kafka({ ...kafkajs, logLevel: logLevel.NOTHING }).admin();
        await admin.connect().finally(() => admin.disconnect());
        const java = await clone.run('topics', '-F', 'ottla-security/client.properties');
        return [
          inShell.toString(),
          `${librdkafka?.get('sasl.username')}|${librdkafka?.get('sasl.password')}`,
          java.code,
        ];
      });
      const both = `${user}|${password}`;
      expect(result ?? output).toEqual(
        text.includes('\n') ? expect.stringMatching(/control character|must be a name/) : [both, both, 0],
      );
      expect(existsSync(clone.path('ran'))).toBe(false);
    },
    60_000,
  );

  test('arrives unchanged in records, groups, ACLs, quotas, subjects and configs', async () => {
    const clone = new Clone({
      'ottla.yaml': {
        cluster: { secure: true, brokers: 2, config: { 'broker.rack': text } },
        records: { a: [{ key: text, value: text, headers: { [text]: text } }] },
        schemas: { [HOSTILE]: { schema: { type: 'fixed', name: 'A', size: 1, doc: text } } },
        groups: { [text]: { a: 0 } },
        acls: [{ principal: `User:${text}`, operations: ['Read'], group: text }],
        quotas: [{ clientId: text, limits: { producer_byte_rate: 1_000 } }],
      },
    });
    const script = '"$@" export out.json --records 1 && "$@" groups --json && "$@" cluster --json';
    const { code, output } = await clone.run('run', '--', 'sh', '-c', script, 'sh', process.execPath, COMMAND);
    expect({ code, output }).toEqual({ code: 0, output });
    expect(output.split(JSON.stringify(text))).toHaveLength(4);
    expect(JSON.parse(readFileSync(clone.path('out.json'), 'utf8'))).toMatchObject({
      records: { a: [{ key: text, value: text, headers: [{ key: text, value: text }] }] },
      schemas: { [HOSTILE]: [{ version: 1 }] },
      acls: [{ principal: `User:${text}`, group: text }],
      quotas: [{ clientId: text }],
    });
    expect(existsSync(clone.path('ran'))).toBe(false);
  }, 60_000);
});
