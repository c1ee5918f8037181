import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { fc } from '../../../test/support/fast-check.ts';
import { UnusableConfigError } from '../../broker/index.ts';
import type { Variables } from '../image/variables.ts';
import { resolveStart, type ComposeOptions, type StartFlags } from '../../settings/index.ts';
import { interpolate, readEnvFile } from './file/interpolation.ts';
import { readCompose, type Composition } from './read-compose.ts';

const root = mkdtempSync(join(tmpdir(), 'ottla-compose-'));
afterAll(() => rmSync(root, { recursive: true }));

interface Given {
  readonly files?: Readonly<Record<string, string | Buffer>>;
  readonly variables?: Variables;
  readonly options?: Partial<StartFlags>;
}

function read(
  content: string | Buffer | object,
  { files = {}, variables = {}, options = {} }: Given = {},
): Promise<Composition> {
  const folder = mkdtempSync(join(root, 'project-'));
  const compose =
    typeof content === 'string' || Buffer.isBuffer(content) ? content : JSON.stringify({ services: content });
  for (const [name, text] of Object.entries({ 'compose.yaml': compose, ...files })) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  const names = ['compose.yaml', ...Object.keys(files).filter((name) => name === 'override.yaml')];
  return readCompose(
    resolveStart(
      { metrics: true, schemaRegistry: true, compose: names.map((name) => join(folder, name)), ...options },
      'start',
    ) as ComposeOptions,
    variables,
  );
}

/** The calls of Kafka's scripts and of the registry that the file's commands lead to, and the lines about them. */
async function initialized(services: object, given?: Given): Promise<{ calls: string[]; lines: string[] }> {
  const calls: string[] = [];
  const { initialize } = await read(services, given);
  const { lines } = await initialize([
    {
      async runScript(name, args, input) {
        calls.push([name, ...args.slice(0, -2), ...(input ? ['<', input] : [])].join(' '));
        return { status: 0, stdout: '', stderr: '' };
      },
      async schemaRegistry(request) {
        calls.push(`${request.method} ${new URL(request.url).pathname} ${await request.text()}`);
        return Response.json({ id: 1 });
      },
    },
  ]);
  return { calls, lines };
}

const takenOf = ({ clusters: [cluster] }: Composition): string =>
  cluster.describe({ brokers: [], registryPort: cluster.registryPort }, []);

const configsOf = ({ clusters }: Composition): Record<string, string> =>
  Object.fromEntries(clusters[0].brokers[0]?.configs ?? []);

const kafka = (environment: object = {}, more: object = {}): object => ({
  image: 'apache/kafka',
  ports: ['9092:9092'],
  environment: { KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:9092', ...environment },
  ...more,
});

describe('variables', () => {
  const scope = () => ({ variables: { SET: 'a', EMPTY: '' }, unset: new Set<string>() });

  test.each([
    ['$SET/${SET}/$$SET/$', 'a/a/$SET/$'],
    ['${EMPTY:-b}/${EMPTY-b}/${NONE-b}/${SET:-b}', 'b//b/a'],
    ['${SET:+b}/${EMPTY:+b}/${EMPTY+b}/${NONE+b}', 'b//b/'],
    ['${NONE:-${OTHER:-${SET}}x}y', 'axy'],
    ['${SET:?why}${EMPTY?why}${constructor}', 'a'],
  ])('%s is %s', (text, expected) => {
    expect(interpolate(text, scope(), 'file')).toBe(expected);
  });

  test('a file of variables has comments, quotes, and references to earlier lines', () => {
    const text = `# A=0\nexport A=1 # one\nB="\${A}\\n#2"\nC='\${A}'\n\nD = x#y \nE= # none`;
    expect(readEnvFile(text, scope(), '.env')).toEqual({ A: '1', B: '1\n#2', C: '${A}', D: 'x#y', E: '# none' });
  });

  test('any text is either read or refused with a message', async () => {
    const parts = fc.constantFrom('${', '}', '$', 'SET', ':-', ':?', '+', '"', "'", '\\', '\n', 'A=', ' #');
    await fc.assert(
      fc.property(fc.array(parts, { maxLength: 30 }), (words) => {
        try {
          return typeof readEnvFile(`A=${words.join('')}`, scope(), '.env')['A'] === 'string';
        } catch (error) {
          return error instanceof UnusableConfigError;
        }
      }),
    );
  });
});

describe('the file', () => {
  const YAML = `x-common: &common
  KAFKA_LISTENERS: PLAINTEXT://:9092
  KAFKA_AUTO_CREATE_TOPICS_ENABLE: false
services:
  kafka:
    image: apache/kafka:\${TAG}
    env_file: [kafka.env, { path: local.env, required: false }]
    ports: [{ target: 9092, published: "\${PORT:-1}" }]
    environment:
      <<: *common
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://localhost:\${PORT}
      KAFKA_LOG_RETENTION_MS: 9223372036854775807
      KAFKA_BROKER_RACK:
`;
  const given = {
    files: { '.env': 'TAG=3.7.1\nPORT=2\n', 'kafka.env': 'KAFKA_NUM_PARTITIONS=4\nKAFKA_LOG_RETENTION_MS=1\n' },
    variables: { PORT: '19092', KAFKA_BROKER_RACK: 'east', KAFKA_MESSAGE_MAX_BYTES: '1' },
  };

  test.each([
    ['UTF-8', Buffer.from(YAML)],
    ['UTF-8 with a byte-order mark and CRLF', Buffer.from(`\ufeff${YAML.replaceAll('\n', '\r\n')}`)],
    ['UTF-16', Buffer.from(`\ufeff${YAML}`, 'utf16le')],
  ])('has anchors, and variables from the host, .env and env_file (%s)', async (_, bytes) => {
    expect(configsOf(await read(bytes, given))).toEqual({
      listeners: 'PLAINTEXT://localhost:19092',
      'advertised.listeners': 'PLAINTEXT://localhost:19092',
      'auto.create.topics.enable': 'false',
      'log.retention.ms': '9223372036854775807',
      'num.partitions': '4',
      'broker.rack': 'east',
      'ottla.as': '3.7',
    });
  });

  test('can include, extend and be overridden by other files', async () => {
    const files = {
      'parts/kafka.yaml':
        'services: { kafka: { extends: { file: base.yaml, service: base }, environment: [KAFKA_NUM_PARTITIONS=2] } }',
      'parts/base.yaml': JSON.stringify({
        services: { base: kafka({ KAFKA_NUM_PARTITIONS: 1, KAFKA_BROKER_RACK: 'east' }) },
      }),
      'override.yaml': 'services: { kafka: { environment: { KAFKA_BROKER_RACK: west } } }',
    };
    expect(configsOf(await read('include: [parts/kafka.yaml]', { files }))).toMatchObject({
      'num.partitions': '2',
      'broker.rack': 'west',
    });
  });

  test('reads a file once that many others include', async () => {
    const level = (at: number): [string, string] => [`${at}.yaml`, `include: [${at + 1}.yaml, ${at + 1}.yaml]`];
    const last = JSON.stringify({ services: { kafka: kafka({}, { volumes: ['records:/kafka'] }) } });
    const files = { ...Object.fromEntries(Array.from({ length: 40 }, (_, at) => level(at))), '40.yaml': last };
    expect((await read('include: [0.yaml]', { files })).clusters).toHaveLength(1);
  });

  test('can remove and replace what an earlier file has', async () => {
    const files = {
      'a.env': 'KAFKA_MESSAGE_MAX_BYTES=2048',
      'b.env': 'KAFKA_BROKER_RACK=${COMPOSE_PROJECT_NAME}',
      'override.yaml':
        'name: Shop\nservices: { db: !reset null, kafka: { env_file: !override [b.env], environment: { KAFKA_NUM_PARTITIONS: !reset null } } }',
    };
    const composition = await read(
      { kafka: kafka({ KAFKA_NUM_PARTITIONS: 7 }, { env_file: 'a.env' }), db: {} },
      { files },
    );
    expect(Object.entries(configsOf(composition)).filter(([name]) => !/listeners|ottla/.test(name))).toEqual([
      ['broker.rack', 'shop'],
    ]);
    expect(composition.report.lines).toEqual([]);
  });

  test('is refused if the variables of an env_file double forty times', async () => {
    const lines = Array.from({ length: 40 }, (_, at) => `V${at + 1}=\${V${at}}\${V${at}}`);
    const files = { 'kafka.env': ['V0=x', ...lines].join('\n') };
    await expect(read({ kafka: kafka({}, { env_file: 'kafka.env' }) }, { files })).rejects.toThrow(
      /kafka\.env has a value .* longer than 1 MiB/,
    );
  });

  test('may have other services that are incomplete', async () => {
    const shop = { build: '.', env_file: 'missing.env', ports: ['${PORT:?}:${PORT}'] };
    expect((await read({ kafka: kafka(), shop })).report.lines).toEqual([
      'Left out: shop; to start them with Docker, add --with-services',
    ]);
  });

  test.each<[string, string | object]>([
    ['it has no services', ''],
    ['is not YAML', 'services: ['],
    ['services.kafka.ports must be of type array, not string', { kafka: kafka({}, { ports: 9092 }) }],
    ['is not YAML', 'services: { kafka: { ports: !other [] } }'],
    [
      'publishes more than 65535 ports',
      { kafka: kafka(), a: { ports: ['1-65535:1-65535'] }, b: { ports: ['1-65535'] } },
    ],
    ['includes itself', 'include: [compose.yaml]'],
    ['services.kafka.ports.0.target is missing', { kafka: kafka({}, { ports: [{ published: 9092 }] }) }],
    ['services.kafka.command must be of type string or array, not object', { kafka: kafka({}, { command: {} }) }],
    ['extends itself', { kafka: kafka({}, { extends: 'kafka' }) }],
    ['needs the variable HOST: set it', { kafka: kafka({ KAFKA_BROKER_RACK: '${HOST:?set it}' }) }],
    ['has the invalid port "99999:9092"', { kafka: kafka({}, { ports: ['99999:9092'] }) }],
    ['has 3 replicas', { kafka: kafka({}, { deploy: { replicas: 3 } }) }],
    ['has no Kafka broker', { db: { image: 'postgres' } }],
    [
      'has its broker kafka in a profile that is not active: set COMPOSE_PROFILES=test',
      { kafka: kafka({}, { profiles: ['test'] }) },
    ],
    ['RACK_COMMAND is a command, and Ottla runs none', { kafka: kafka({ RACK_COMMAND: 'hostname' }) }],
    [
      'a and b have the same id',
      Object.fromEntries(
        ['a', 'b'].map((name) => [name, kafka({ KAFKA_BROKER_ID: 1, KAFKA_ZOOKEEPER_CONNECT: 'z:1' })]),
      ),
    ],
  ])('is refused with "%s"', async (message, content) => {
    await expect(read(content)).rejects.toThrow(message);
  });
});

describe('a broker', () => {
  test.each([
    ['apache/kafka:3.8.0', '3.8'],
    ['docker.io/bitnami/kafka:3', '3.9'],
    ['bitnamilegacy/kafka:4.0.0-debian-12-r1@sha256:ab', '4.0'],
    ['confluentinc/cp-kafka:7.4.1', '3.4'],
    ['confluentinc/cp-server:6.2.0', '2.8'],
    ['confluentinc/cp-kafka:5.4.2', '2.8'],
    ['wurstmeister/kafka:2.13-2.8.1', '2.8'],
    ['quay.io/strimzi/kafka:0.43.0-kafka-3.8.0', '3.8'],
    ['apache/kafka:latest', '4.4'],
    ['example/kafka:1.0', '4.4'],
    ['confluentinc/cp-kafka:1.4.2', '4.4'],
  ])('with the image %s imitates %s, unless the user names a release', async (image, release) => {
    expect((await read({ kafka: kafka({}, { image }) })).clusters[0].release).toBe(release);
    expect((await read({ kafka: kafka({}, { image }) }, { options: { as: '4.1' } })).clusters[0].release).toBe('4.1');
  });

  test('listens on loopback and advertises it, unless a host is given', async () => {
    const advertised = 'INNER://kafka-1:29092,OUTER://192.0.2.1:9094';
    const services = {
      'kafka-1': kafka({ KAFKA_ADVERTISED_LISTENERS: advertised }, { ports: ['9093-9094:9093-9094'] }),
    };
    expect(configsOf(await read(services))).toMatchObject({
      listeners: 'OUTER://localhost:9094,INNER://localhost:0',
      'advertised.listeners': 'OUTER://localhost:9094,INNER://localhost:0',
    });
    expect((await read(services)).warnings).toEqual([
      expect.stringContaining('instead of 192.0.2.1'),
      expect.stringContaining('published ports: 9093'),
    ]);
    expect(configsOf(await read(services, { options: { host: '0.0.0.0' } }))).toMatchObject({
      listeners: 'OUTER://:9094,INNER://localhost:0',
      'advertised.listeners': 'OUTER://192.0.2.1:9094,INNER://localhost:0',
    });
  });

  test.each([
    ['PLAINTEXT://kafka:9092', ['19092:9092'], 19092],
    ['PLAINTEXT://localhost:9092', [], 0],
  ])('that advertises %s with the ports %j gets an address for the host', async (advertised, ports, port) => {
    const composition = await read({ kafka: kafka({ KAFKA_ADVERTISED_LISTENERS: advertised }, { ports }) });
    expect(configsOf(composition)['advertised.listeners']).toBe(`PLAINTEXT://localhost:${port}`);
    expect(composition.warnings).toEqual([expect.stringMatching(/^kafka: listener PLAINTEXT .*; here it/)]);
  });

  test.each([
    ['confluentinc/cp-kafka', undefined],
    ['apache/kafka', undefined],
    ['bitnami/kafka', '5'],
  ])("with the image %s gets %s from a variable of Bitnami's", async (image, count) => {
    const composition = await read({ kafka: kafka({ KAFKA_CFG_NUM_PARTITIONS: 5 }, { image }) });
    expect(configsOf(composition)['num.partitions']).toBe(count);
  });

  test('keeps an issuer that Apache Kafka would not use only if other machines can connect', async () => {
    const services = { kafka: kafka({ KAFKA_SASL_OAUTHBEARER_EXPECTED_ISSUER: 'test' }) };
    expect(configsOf(await read(services))['sasl.oauthbearer.expected.issuer']).toBeUndefined();
    expect(configsOf(await read(services, { options: { host: '0.0.0.0' } }))['sasl.oauthbearer.expected.issuer']).toBe(
      'test',
    );
  });

  test('finds the folder that release 0.6 has written for its volume, also under another name of the project', async () => {
    const files = { 'ottla-volumes/earlier_records/kafka.data/meta.properties': '' };
    const { clusters } = await read({ kafka: kafka({}, { volumes: ['records:/var/lib/kafka/data'] }) }, { files });
    expect(clusters[0].volumeFolder).toMatch(/earlier_records$/);
  });

  test('reads mounted key stores, and leaves out a listener whose files are not mounted', async () => {
    const environment = {
      KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:9092,SSL://localhost:9093',
      KAFKA_SSL_KEYSTORE_FILENAME: 'broker.jks',
    };
    const ports = ['9092:9092', '9093:9093'];
    const mounted = await read({ kafka: kafka(environment, { ports, volumes: ['./keys:/etc/kafka/secrets:ro'] }) });
    expect(configsOf(mounted)['ssl.keystore.location']).toMatch(/project-\w+.keys.broker\.jks$/);
    const bare = await read({ kafka: kafka(environment, { ports }) });
    expect([configsOf(bare)['listeners'], bare.warnings]).toEqual([
      'PLAINTEXT://localhost:9092',
      [expect.stringContaining('listener SSL is left out')],
    ]);
  });

  test('has the settings of its start command, and of a config in the file', async () => {
    const script =
      'export KAFKA_BROKER_RACK=east; kafka-storage.sh format -t $$(kafka-storage.sh random-uuid) --add-scram "SCRAM-SHA-512=[name=ann,password=tea]" && bin/kafka-server-start.sh /broker --override num.partitions=$${COUNT}';
    const services = {
      kafka: kafka({ COUNT: 7, KAFKA_NUM_PARTITIONS: 2 }, { command: ['sh', '-c', script], configs: ['broker'] }),
    };
    const composition = await read(
      JSON.stringify({ services, configs: { broker: { content: 'log.retention.hours=${HOURS:-5}' } } }),
    );
    expect(configsOf(composition)).toMatchObject({
      'num.partitions': '7',
      'broker.rack': 'east',
      'log.retention.hours': '5',
    });
    expect(composition.clusters[0].users).toEqual([{ user: 'ann', password: 'tea', mechanism: 'SCRAM-SHA-512' }]);
  });

  test.each(['more=(--override a=1)', 'sed -i y/1/2/ /broker'])(
    'is refused if its start command has %s',
    async (line) => {
      const command = ['bash', '-c', `echo a=1 > /broker; ${line}; kafka-server-start /broker`];
      await expect(read({ kafka: kafka({}, { command }) })).rejects.toThrow(
        `kafka: the line \`${line}\` has a form that Ottla does not run`,
      );
    },
  );

  test.each([
    [['records:/var/lib/kafka/data'], /ottla-volumes.volume\.records$/],
    [['./kafka:/bitnami'], /ottla-volumes.volume\.kafka$/],
    [['./keys:/etc/kafka/secrets'], /ottla-volumes.containers\.kafka\.1$/],
  ])('with the volumes %s has a folder like %s', async (volumes, folder) => {
    expect(String((await read({ kafka: kafka({}, { volumes }) })).clusters[0].volumeFolder)).toMatch(folder);
  });

  test.each([
    [{ environment: { REDPANDA_ADVERTISE_KAFKA_ADDRESS: 'localhost:1234' } }],
    [{ command: 'redpanda start --kafka-addr 0.0.0.0 --advertise-kafka-addr localhost:1234' }],
    [
      {
        command: [
          'redpanda start',
          '--kafka-addr a://:9092',
          '--kafka-addr b://:1',
          '--advertise-kafka-addr a://localhost:1234',
          '--advertise-kafka-addr b://panda:1',
        ],
      },
    ],
  ])('of Redpanda with %j advertises its published port', async (more) => {
    const panda = { image: 'redpandadata/redpanda', ports: ['1234:9092'], ...more };
    expect(configsOf(await read({ panda }))['advertised.listeners']).toMatch(/^\w+:\/\/localhost:1234/);
  });

  test('of Redpanda that advertises 0.0.0.0 sends its clients to their own machine', async () => {
    const panda = {
      image: 'redpandadata/redpanda',
      command: 'redpanda start --advertise-kafka-addr 0.0.0.0:9092',
      ports: ['9092:9092'],
    };
    const composition = await read({ panda });
    expect([configsOf(composition)['advertised.listeners'], composition.warnings]).toEqual([
      'PLAINTEXT://127.0.0.1:9092',
      [],
    ]);
  });

  test('of Redpanda has its ports', async () => {
    const command =
      'redpanda start --kafka-addr in://0.0.0.0:9092,out://0.0.0.0:19092 --advertise-kafka-addr=in://panda:9092,out://localhost:19092';
    const panda = { image: 'redpandadata/redpanda', command, ports: ['19092:19092', '18081:8081', '18082:8082'] };
    expect(takenOf(await read({ panda }))).toBe(
      'Running without Docker: panda (port 19092) as Apache Kafka 4.4; the schema registry (port 18081); the HTTP proxy (port 18082)',
    );
  });
});

describe('init commands', () => {
  const CREATE = 'kafka-topics --create --topic orders';
  const init = (script: string, more: object = {}): object => ({
    image: 'apache/kafka',
    entrypoint: ['sh', '-c', script],
    ...more,
  });

  test.each<[string, object]>([
    ['a hook', { post_start: [{ command: `${CREATE} --bootstrap-server localhost:9092` }] }],
    ['a health check', { healthcheck: { test: `${CREATE} --bootstrap-server=:9092 || exit 1` } }],
    [
      'the start command',
      { command: `bash -c "/etc/kafka/docker/run & sleep 9; ${CREATE} --bootstrap-server kafka:9092; wait"` },
    ],
    ["Bitnami's folder", { volumes: ['./scripts:/docker-entrypoint-initdb.d'] }],
  ])('can be in %s of the broker', async (_, more) => {
    const files = { 'scripts/topics.sh': `#!/bin/bash\r\n${CREATE} --bootstrap-server localhost:9092\r\n` };
    expect(await initialized({ kafka: kafka({}, more) }, { files })).toEqual({ calls: [CREATE], lines: [] });
  });

  test('run in the order of their dependencies, also with ZooKeeper and with a password', async () => {
    const services = {
      acls: init('kafka-acls.sh --bootstrap-server kafka:9092 --command-config /admin.properties --add', {
        depends_on: ['topics'],
      }),
      topics: init(`cub kafka-ready -b kafka:9092 1 20 && ${CREATE} --zookeeper zk:2181`),
      kafka: kafka({ KAFKA_ZOOKEEPER_CONNECT: 'zk:2181' }),
      zk: { image: 'zookeeper' },
    };
    expect(await initialized(services)).toEqual({ calls: [CREATE, 'kafka-acls --add'], lines: [] });
  });

  test.each([
    [
      'topic create a -p 3 -r 1 -c cleanup.policy=compact -X brokers=kafka:9092',
      'kafka-topics --topic a --create --partitions 3 --replication-factor 1 --config cleanup.policy=compact',
    ],
    [
      '--brokers kafka:9092 topic alter-config a --set cleanup.policy=compact,delete',
      'kafka-configs --alter --topic a --add-config cleanup.policy=[compact,delete]',
    ],
    [
      'security user create ann -p tea --mechanism scram-sha-512',
      'kafka-configs --alter --user ann --add-config SCRAM-SHA-512=[password=tea]',
    ],
    [
      'acl create --allow-principal ann --operation read,describe_configs --topic a',
      'kafka-acls --add --allow-principal User:ann --operation read --operation describeconfigs --topic a',
    ],
  ])('rpk %s', async (command, call) => {
    const services = { kafka: kafka(), init: { image: 'redpandadata/redpanda', command } };
    expect(await initialized(services)).toEqual({ calls: [call], lines: [] });
  });

  test.each([
    ['psql --password=tea', 'Not run: a line of init: psql --password=…'],
    [
      'kafka-topics --create --topic x --bootstrap-server example.com:9092',
      "Not run: the commands of init for 'example.com:9092'",
    ],
    ['if [ $$(uname) = 1 ]; then exit; fi', 'Not run: a line of init: uname'],
    ['until [ -f /flag ]; do sleep 1; done', 'Stopped: the command of init'],
    ['echo a | kcat -b kafka:9092 -t a -P', 'Not written: the records of kcat in init. Put its'],
    ['exit 3', 'Failed: the command of init ended with code 3: its last call was kafka-topics'],
    ['set -u; echo $$NOPE', 'ended with code 1: NOPE: unbound variable'],
  ])('name the line %s', async (line, expected) => {
    const services = { kafka: kafka(), init: init(`${CREATE} --bootstrap-server kafka:9092\n${line}`) };
    expect(await initialized(services)).toEqual({
      calls: [CREATE],
      lines: expect.arrayContaining([expect.stringContaining(expected)]),
    });
  });

  test.each([
    [
      `if python3 new.py; then ${CREATE}; fi`,
      /init: the line `python3 new\.py` needs the result of python3.*--contents/,
    ],
    [
      'kafka-topics --list --bootstrap-server kafka:9092; exit 3',
      /init: another service waits for its success, .* code 3/,
    ],
    [
      'echo 1 | kafka-avro-console-producer --bootstrap-server kafka:9092 --topic a',
      /init: another service waits for the records that it writes with kafka-avro-console-producer.*--contents/,
    ],
  ])('fail the start: %s', async (script, message) => {
    const app = { depends_on: { init: { condition: 'service_completed_successfully' } } };
    await expect(initialized({ kafka: kafka(), init: init(script), app })).rejects.toThrow(message);
  });

  test.each([
    [
      'echo tea | kafka-console-producer --broker-list kafka:9092 --topic a',
      'kafka-console-producer --topic a < tea\n',
    ],
    [
      'echo tea | rpk topic produce a -k ann -H from:shop --brokers kafka:9092',
      'kafka-console-producer --topic a --reader-property parse.headers=true --reader-property parse.key=true < from:shop\tann\ttea\n',
    ],
    [
      'curl -sf -X POST --data @/a.json http://registry:8081/subjects/a/versions',
      'POST /subjects/a/versions {"schema":"1"}',
    ],
  ])('seed with %s', async (script, call) => {
    const registry = { image: 'confluentinc/cp-schema-registry' };
    const services = { kafka: kafka(), registry, init: init(script, { volumes: ['./a.json:/a.json'] }) };
    expect(await initialized(services, { files: { 'a.json': '{"schema":"1"}' } })).toEqual({
      calls: [call],
      lines: [],
    });
  });

  test('send nothing to a registry that the file does not have', async () => {
    const script = 'curl -d {} http://other.invalid:8081/subjects/a/versions';
    const services = { kafka: kafka(), registry: { image: 'confluentinc/cp-schema-registry' }, init: init(script) };
    expect(await initialized(services)).toEqual({ calls: [], lines: [`Not run: a line of init: ${script}`] });
  });
});

describe('the start reports', () => {
  test('a listener that sends its clients to a port that is not published', async () => {
    expect((await read({ kafka: kafka({}, { ports: ['19092:9092'] }) })).warnings).toEqual([
      expect.stringContaining('is published on port 19092, but sends its clients to port 9092'),
    ]);
  });

  test('an advertised address that is also the host name of the container', async () => {
    const service = kafka({ KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://192.0.2.1:9092' }, { hostname: '192.0.2.1' });
    expect((await read({ service })).warnings).toEqual([
      expect.stringContaining('advertises localhost instead of 192.0.2.1'),
    ]);
  });

  test('the services that need Kafka, also through others, apart from those that Compose can start', async () => {
    const composition = await read({
      kafka: kafka(),
      web: { depends_on: ['shop'] },
      shop: {
        environment: { BROKERS: 'kafka:9092' },
        depends_on: { migrate: { condition: 'service_completed_successfully' } },
      },
      migrate: { depends_on: ['postgres'] },
      postgres: { environment: { POSTGRES_USER: 'kafka' } },
    });
    expect(composition.others).toMatchObject({ names: ['postgres', 'migrate'], completing: ['migrate'] });
    expect(composition.report.lines[1]).toContain('need Kafka in a container: web, shop;');
  });

  test('the release in an image that is too old to imitate', async () => {
    expect((await read({ kafka: kafka({}, { image: 'confluentinc/cp-kafka:3.3.3' }) })).warnings).toEqual([
      expect.stringContaining('the image has Apache Kafka 0.11;'),
    ]);
  });

  test.each([
    ['apache/kafka:3.9.0', '3.9.1'],
    ['apache/kafka:3.9.1', '3.9'],
    ['bitnami/kafka:3.9', '3.9'],
    ['bitnami/kafka:3.7.0-debian-12-r1', '3.7.2'],
    ['wurstmeister/kafka:2.13-2.8.1', '2.8.2'],
    ['confluentinc/cp-kafka:7.6.0', '3.6.2'],
  ])('the patch release that it imitates, if %s names another', async (image, release) => {
    expect(takenOf(await read({ kafka: kafka({}, { image }) }))).toBe(
      `Running without Docker: kafka (port 9092) as Apache Kafka ${release}`,
    );
  });

  test('the versions of JoinGroup that Apache Kafka 4.0.0 refuses', async () => {
    expect((await read({ kafka: kafka({}, { image: 'apache/kafka:4.0.0' }) })).warnings).toEqual([
      expect.stringMatching(/4\.0\.0 refuses JoinGroup 0 and 1.*imitates 4\.0\.2/),
    ]);
  });

  test('an override file that it was not given', async () => {
    expect(
      (await read({ kafka: kafka() }, { files: { 'compose.override.yml': 'services: {}' } })).report.lines,
    ).toEqual([expect.stringMatching(/^Not read: .*; to apply it, add --compose .*compose\.override\.yml$/)]);
  });

  test.each([
    [{ 'docker-compose.override.yaml': 'services: { db: { image: postgres } }' }, 'docker-compose.override.yaml'],
    [{ '.env': 'COMPOSE_FILE=compose.yaml:dev.yaml', 'dev.yaml': 'services: { db: { image: postgres } }' }, 'dev.yaml'],
  ])('the further file of docker compose up, which --with-services reads too: %j', async (files, name) => {
    const { others, report } = await read({ kafka: kafka() }, { files, options: { withServices: true } });
    expect(others).toMatchObject({ names: ['db'], files: [expect.any(String), expect.stringContaining(name)] });
    expect(report.lines.at(-1)).toMatch(/^Also read, as by docker compose: /);
  });

  test('no service that needs Kafka through one in another profile', async () => {
    const init = { image: 'init', profiles: ['init'], depends_on: ['kafka'] };
    const { others } = await read({ kafka: kafka(), init, shop: { image: 'shop', depends_on: ['init'] } });
    expect(others.names).toEqual([]);
  });

  test('an image that gets the address from a shared env_file, with a warning', async () => {
    const services = {
      db: { image: 'postgres', env_file: 'dev.env' },
      api: { image: 'corp/api', env_file: 'dev.env' },
    };
    const given = { files: { 'dev.env': 'BROKERS=kafka:9092' }, options: { withServices: true } };
    expect((await read({ kafka: kafka(), ...services }, given)).warnings).toEqual([
      expect.stringMatching(/^api: an env_file/),
    ]);
  });

  test('only the services that are built as clients of the address in a shared env_file', async () => {
    const services = {
      kafka: kafka(),
      redis: { image: 'redis', env_file: 'dev.env' },
      shop: { build: '.', env_file: 'dev.env' },
      ui: { image: 'ui', env_file: 'ui.env' },
    };
    const files = { 'dev.env': 'BROKERS=kafka:9092', 'ui.env': 'BROKERS=kafka:9092' };
    expect((await read(services, { files })).others.names).toEqual(['redis']);
  });

  test('the unknown keys of services that concern Kafka, and refuses one that would change it', async () => {
    const db = { image: 'postgres', pre_start: [{ command: 'migrate' }] };
    const shop = (command: string): object => ({ image: 'shop', depends_on: ['kafka'], pre_start: [{ command }] });
    const services = { db, shop: shop('migrate'), kafka: kafka({}, { restart: 'always', 'x-team': 'shop' }) };
    expect((await read(services)).warnings).toEqual([
      'shop: Ottla does not know the key pre_start, so it has no effect',
    ]);
    await expect(read({ kafka: kafka(), shop: shop('kafka-topics.sh --create') })).rejects.toThrow(
      'commands of pre_start',
    );
  });

  test("the release of a mirror's image, or that its tag is not understood", async () => {
    const withImage = (name: string): Promise<Composition> =>
      read({ kafka: kafka({}, { image: `registry.example.com/platform/${name}` }) });
    expect(await withImage('cp-kafka:7.4.0')).toMatchObject({ clusters: [{ release: '3.4' }], warnings: [] });
    expect((await withImage('broker:2.1.0')).warnings).toEqual([expect.stringContaining('the tag 2.1.0')]);
  });

  test('no unknown tag for an image that the user has named, and of no service for Docker', async () => {
    const services = {
      kafka: kafka({}, { image: 'corp/broker:7.4.0' }),
      other: kafka({}, { image: 'apache/kafka:3.9.1', ports: ['9094:9092'] }),
    };
    const images = { 'corp/broker': 'confluentinc/cp-kafka', 'docker.io/apache/kafka:3.9.1': 'docker' };
    expect(await read(services, { options: { images } })).toMatchObject({
      clusters: [{ release: '3.4' }],
      others: { names: ['other'] },
      warnings: [],
    });
    await expect(read(services, { options: { images: { 'corp/broker': 'kafak' } } })).rejects.toThrow(
      'corp/broker=kafak',
    );
  });

  test('an empty entry in a list of listeners only for a release that refuses it', async () => {
    const withImage = (image: string): Promise<Composition> =>
      read({ kafka: kafka({ KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://localhost:9092,' }, { image }) });
    expect(configsOf(await withImage('apache/kafka:4.1.1'))['advertised.listeners']).toBe('PLAINTEXT://localhost:9092');
    await expect(withImage('apache/kafka:4.2.0')).rejects.toThrow("has '', which is not of the form");
  });

  test('the registry that runs, and refuses an unknown compatibility level', async () => {
    const withLevel = (level: string): object => ({
      kafka: kafka(),
      registry: {
        image: 'bitnami/schema-registry',
        ports: ['8081:8081'],
        environment: { SCHEMA_REGISTRY_AVRO_COMPATIBILY_LEVEL: level },
      },
    });
    expect(await read(withLevel('none'))).toMatchObject({ clusters: [{ compatibility: 'NONE' }], warnings: [] });
    await expect(read(withLevel('ful'))).rejects.toThrow('is FUL, which is no compatibility level');
    const without = await read(withLevel('none'), { options: { schemaRegistry: false } });
    expect([takenOf(without), ...without.report.lines]).toEqual([
      'Running without Docker: kafka (port 9092) as Apache Kafka 4.4',
      'Left out, because they need Kafka in a container: registry; see ottla compose-override',
    ]);
  });
});
