/** Each statement of a contents file has its effect, or a message says why not. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, test } from '@jest/globals';
import { ConfigResourceTypes, Kafka, logLevel, type Admin } from 'kafkajs';
import { stringify } from 'yaml';
import { RecordingLogger } from '../../src/base/index.ts';
import { startBroker, startCluster, type TestBroker } from '../../src/test-kit/index.ts';
import { apply } from '../support/apply.ts';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { endAll, ottla, printed } from '../support/command.ts';
import { fc } from '../support/fast-check.ts';
import { until } from '../support/until.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-strictly-'));
afterEach(endAll);
afterAll(() => rmSync(folder, { recursive: true, maxRetries: 5 }));

function saved(text: string, name = 'kafka.yaml'): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

async function asAdmin<T>(address: string, work: (admin: Admin) => Promise<T>, security: object = {}): Promise<T> {
  const kafka = new Kafka({
    brokers: [address],
    logLevel: logLevel.NOTHING,
    connectionTimeout: 30_000,
    retry: { retries: 0 },
    ...security,
  });
  const admin = kafka.admin();
  await admin.connect();
  return work(admin).finally(() => admin.disconnect());
}

const EVERYTHING = { code: 0, out: 'The cluster has everything that the file asks for.\n', err: '' };

describe('an unknown property', () => {
  test.each([
    ['replicas: 3', 'replicas: write replicationFactor'],
    ['replication_factor: 3', 'replication_factor: write replicationFactor'],
    ['partitions_count: 3', 'partitions_count: write partitions'],
    ['settings: {}', 'settings: write config'],
    ['retention.ms: 1', 'retention.ms: write retention.ms under config'],
    ['retentionMinutes: 1', 'retentionMinutes: write retention.ms under config, in milliseconds'],
    ['owner: me', 'owner, only name, partitions, replicationFactor, config'],
  ])('%s is refused by apply and by a start', async (line, advice) => {
    const file = saved(`topics:\n  - other\n  - name: orders\n    ${line}\n`);
    const text = `${file}, line 4: the topic orders has no ${advice}`;
    await expect(broker({ files: [file] })).rejects.toThrow(text);
    const started = await broker();
    expect(await apply(started, [file])).toEqual({ code: 1, out: '', err: expect.stringContaining(text) });
  });

  test.each([
    ['permission: allow', 'write deny: true to deny, and nothing to allow'],
    ['patternType: literal', 'write prefixed: true for a prefix, and nothing for an exact name'],
    ['resourceType: group', 'write the name after topic, group or transactionalId'],
  ])('%s of an ACL gets advice that keeps its meaning', async (line, advice) => {
    await expect(broker({ files: [saved(`acls:\n  - principal: a\n    ${line}`)] })).rejects.toThrow(advice);
  });

  test('has its line in JSON too', async () => {
    const file = saved('{\n"acls": [\n{"principal": "a",\n"operation": ["Read"]}]}', 'kafka.json');
    await expect(broker({ files: [file] })).rejects.toThrow('line 4: an ACL has no operation: write operations');
  });
});

test('apply refuses JSON in which a second property would hide the first', async () => {
  const file = saved('{"topics": ["a"],\n"topics": ["b"]}', 'kafka.json');
  expect((await apply(await broker(), [file])).err).toContain('line 2: topics is there twice');
});

test.each(['', '---\n# topics: [a]\n'])(
  'apply does not take the empty file %j for a cluster that has everything',
  async (text) => {
    expect(await apply(await broker(), [saved(text)])).toMatchObject({
      code: 1,
      err: expect.stringContaining('is empty'),
    });
  },
);

test.each([
  ['topics:\n  - name: a\n    partitions: "3"', 'line 3: topics.0.partitions must be of type number'],
  ['acls:\n  - principal: a\n    topic: [a, b]', 'line 3: acls.0.topic must be of type string'],
  ['schemas:\n  s:\n    file: 1', 'line 3: schemas.s.file must be of type string'],
])('the wrong type in %j has its file and line', async (text, reason) => {
  await expect(broker({ files: [saved(text)] })).rejects.toThrow(`kafka.yaml, ${reason}`);
});

test('YAML under another name gets advice on the ending', async () => {
  await expect(broker({ files: [saved('topics: [a]', 'kafka.yaml.prod')] })).rejects.toThrow('needs the ending .yaml');
});

test('-1 partitions are the default, and differ from no topic', async () => {
  const file = saved('topics: [{ name: o, partitions: -1 }]');
  expect(await apply(await broker({ files: [file] }), [file])).toEqual(EVERYTHING);
});

test('a cluster with too few brokers for the replicas does not have everything', async () => {
  const file = saved('topics: [{ name: o, replicationFactor: 3 }]');
  expect(await apply(await broker({ files: [file] }), [file])).toEqual({
    code: 0,
    out: 'Nothing needs to change. The cluster has too few brokers for the replicas of the file.\n',
    err: 'Topic o: the file asks for 3 replicas, but the cluster has only 1 broker.\n',
  });
});

test('files and documents add up, and apply refuses their contradiction', async () => {
  const first = saved('x-note: 1\ntopics: [{ name: o, partitions: 2, config: , x-owner: me }]\n---\nacls:\n', 'a.yaml');
  const target = await broker();
  expect(
    (await apply(target, [first, saved('topics: [o, { name: o, config: { segment.ms: 60000 } }]')])).out,
  ).toContain('create with partitions=2, segment.ms=60000');
  expect((await apply(target, [first, saved('topics: [{ name: o, partitions: 3 }]')])).err).toContain(
    'two different values for partitions of the topic o',
  );
});

test('a broker that is down does not lower the replicas', async () => {
  await using cluster = await startCluster({ brokers: 3 });
  await cluster.brokers[2]?.stop();
  const address = cluster.addresses[0] ?? '';
  await until(async () => (await asAdmin(address, (admin) => admin.describeCluster())).brokers.length === 2);
  await apply(cluster, [saved('topics: [{ name: o, replicationFactor: 3 }]'), '--execute', '-b', address]);
  const { topics } = await asAdmin(address, (admin) => admin.fetchTopicMetadata({ topics: ['o'] }));
  expect(topics[0]?.partitions[0]?.replicas).toHaveLength(3);
});

describe('a password', () => {
  test('comes from a variable, and changes only with --reset-passwords', async () => {
    const target = await broker({ security: true });
    const { username = '', password = '', ca = '' } = target.security ?? {};
    const settings = saved(
      `security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.username=${username}\nsasl.password=${password}\nssl.ca.location=${saved(ca, 'ca.pem')}`,
      'client.properties',
    );
    await commandsFor(target.bootstrapServers).run(`users set app --mechanism SCRAM-SHA-512 -F ${settings}`);
    const words = [saved('users:\n  app: ${APP}\n'), '--execute', '-F', settings];
    const signsIn = (tried: string): Promise<boolean> =>
      asAdmin(target.bootstrapServers, async () => true, {
        ssl: { ca },
        sasl: { mechanism: 'scram-sha-256', username: 'app', password: tried },
      }).catch(() => false);
    expect(await apply(target, words)).toMatchObject({ code: 1, err: expect.stringMatching(/line 2: .*variable APP/) });
    const completed = await apply(target, words, { APP: 'hunter2' });
    expect(completed.out).toContain('+ user app: add the missing password for SCRAM-SHA-256');
    expect(JSON.stringify(completed)).not.toContain('hunter2');
    expect((await apply(target, words, { APP: 'next' })).out).toContain('passwords are not compared');
    expect(await signsIn('hunter2')).toBe(true);
    await apply(target, [...words, '--reset-passwords'], { APP: 'next' });
    expect([await signsIn('hunter2'), await signsIn('next')]).toEqual([false, true]);
  });

  test.each([
    ['a.json', '{"users": {"app": hunter2}}'],
    ['a.yaml', 'users:\n  app: !hunter2'],
    ['a.yaml', 'users:\n  app: *hunter2'],
    ['a.yaml', 'users:\n  app: |hunter2'],
    ['a.yaml', 'users: { app:hunter2 }'],
    ['a.yaml', 'users:\n  app: ${hunter2'],
  ])('is not in the error for %s with %j', async (name, text) => {
    await expect(broker({ files: [saved(text, name)] })).rejects.toThrow(/^(?!.*hunter).*a\.(json|yaml)/s);
  });
});

test('rights print as they work, and the command for a removed one deletes only that', async () => {
  const target = await broker({ acls: [], config: { 'super.users': 'User:ANONYMOUS' } });
  const read = "{ principal: a, operations: [Read], topic: pii., group: '*', prefixed: true }";
  const first = await apply(target, [
    saved(
      `acls: [${read}, { principal: b, operations: [Write], topic: pii., prefixed: true }, { principal: c, operations: [Read], topic: 'pii.*' }]`,
    ),
    '--execute',
  ]);
  expect(first.out).toMatch(/Read on Topic with the prefix pii\.\n.*Read on Group \*\n/);
  expect(first.err).toContain('The * in pii.* is taken literally: use the prefix pii. in a prefixed ACL.');
  const file = saved(`acls: [${read}]`);
  const second = await apply(target, [file]);
  expect(second.err).toContain('also has 1 ACL for other principals');
  const [, command = ''] = /ACL of User:b: keeps allow Write.* run: ottla (.*)/.exec(second.out) ?? [];
  expect((await commandsFor(target.bootstrapServers).run(command.replaceAll("'", ''))).out).toContain('Deleted 1 ACL.');
  expect((await apply(target, [file])).out).toBe(EVERYTHING.out);
});

test.each(['{ schema: { type: nope } }', '[{ schema: { type: int } }, { schema: { type: nope } }]'])(
  'the preview finds the invalid schema in %s',
  async (versions) => {
    const { out } = await apply(await broker({ schemaRegistry: true }), [saved(`schemas: { s: ${versions} }`)]);
    expect(out).toMatch(/^! subject s: .*nope/);
  },
);

test.each([
  ['schemas: { s: { schema: { type: int } } }', true],
  ['topics: [o]', false],
])('for the package of another language, %j decides on the registry', async (text, hasRegistry) => {
  const flags =
    '--memory --port=0 --no-metrics --no-console --no-schema-registry --control=127.0.0.1:0 --log-format=text';
  const run = ottla(['start', ...flags.split(' '), '--started-by=python', `--contents=${saved(text)}`]);
  await printed(run, /Ottla is ready/);
  expect(run.output().includes('schema registry is on')).toBe(hasRegistry);
});

describe('records', () => {
  const load = async (name: string, text: string, logger = new RecordingLogger()): Promise<unknown[]> => {
    const started = await broker({ logger, records: { o: { file: saved(text, name) } } });
    return (await started.records('o')).map(({ key, value }) => [key, value]);
  };

  test.each([
    [
      'a.json',
      '[\r\n  { "n": 1 },\r\n  2\r\n]\r\n',
      [
        [null, '{"n":1}'],
        [null, '2'],
      ],
    ],
    [
      'a.jsonl',
      '{"value": "a"}\n{"key": "k", "value": null}',
      [
        [null, 'a'],
        ['k', null],
      ],
    ],
    ['a.jsonl', '{\n"key": "k",\n"value": 1\n}\n', [['k', '1']]],
    ['a.jsonl', '{"timestamp": 1, "value": 7}', [[null, '{"timestamp": 1, "value": 7}']]],
    [
      'a.txt',
      '[x] a,b\n1',
      [
        [null, '[x] a,b'],
        [null, '1'],
      ],
    ],
  ])('in %s with %j are judged as a whole', async (name, text, expected) => {
    expect(await load(name, text)).toEqual(expected);
  });

  test.each([
    ['a.jsonl', '{"id": 1}\n{"key": "k", "value": 1}', 'line 2 has a record, but line 1 has a value'],
    ['a.CSV', 'id,n\n1,2', 'cannot be in CSV'],
    ['a.jsonl', 'id,n\n1,2', 'line 1 is not JSON'],
    ['a.jsonl', '{"id": 1}\n{"id":\n2}', 'line 2 is not JSON'],
    ['a.json', '[\n1,\n{"a": }\n]', 'line 3: invalid JSON'],
  ])('in %s with %j are refused', async (name, text, reason) => {
    await expect(load(name, text)).rejects.toThrow(reason);
  });

  test('in a .txt file include a malformed line, with a warning', async () => {
    const logger = new RecordingLogger();
    expect(await load('a.txt', '{"key": \n{"key": "k", "value": 1}', logger)).toEqual([
      [null, '{"key": '],
      ['k', '1'],
    ]);
    expect(JSON.stringify(logger)).toContain('line 1 is not JSON');
  });

  test.each([
    ['{"key": "k", "value": 1, "header": {}}', 'header'],
    ['{"key": "k", "value": 1, "offset": 0, "leaderEpoch": 0}', 'leaderEpoch'],
    ['{"key": "colour", "value": "red", "userId": 1}', undefined],
  ])('such as %s are values, with a warning for the field %s', async (text, field) => {
    const logger = new RecordingLogger();
    expect(await load('a.jsonl', text, logger)).toEqual([[null, text]]);
    expect(/without a key, because a record has no field (\w+)/.exec(JSON.stringify(logger))?.[1]).toBe(field);
  });

  test.each(['a.yaml', 'a.json'])('in %s keep numbers as they are written', async (name) => {
    const file = saved('{"records": {"o": [{"key": 1.10, "value": 1e3, "headers": {"v": 2.0}}]}}', name);
    expect(await (await broker({ files: [file] })).records('o')).toMatchObject([
      { key: '1.10', value: '1e3', headers: { v: '2.0' } },
    ]);
  });

  test('get a warning from produce without --json', async () => {
    const file = saved('{"value": 1}\n{"key": "k", "value": 1}\n', 'a.jsonl');
    const { err } = await commandsFor((await broker()).bootstrapServers).run(`produce o ${file}`);
    expect(err).toContain('line 2 looks like a record');
  });
});

test('the aliases of YAML are limited by their size, not by their number', async () => {
  const target = await broker();
  const topics = Array.from({ length: 150 }, (_, at) => `  - { <<: *t, name: t${at} }\n`).join('');
  const { out } = await apply(target, [saved(`x-t: &t { partitions: 2 }\ntopics:\n${topics}`)]);
  expect(out.match(/partitions=2/g)).toHaveLength(150);
  const levels = Array.from({ length: 40 }, (_, at) => `x-${at + 1}: &a${at + 1} [*a${at}, *a${at}]\n`).join('');
  expect((await apply(target, [saved(`x-0: &a0 x\n${levels}`)])).err).toContain('expand to more than 64 MiB');
});

test('slips at the command line get advice', async () => {
  const target = await broker({ schemaRegistry: true });
  const { run } = commandsFor(target.bootstrapServers);
  expect((await run('topics create payments 3')).err).toContain('topics create payments --partitions 3');
  expect(await asAdmin(target.bootstrapServers, (admin) => admin.listTopics())).toEqual([]);
  expect((await run(`topics list -b ${new URL(target.schemaRegistryUrl ?? '').host}`)).err).toContain('it is HTTP');
  await expect(printed(ottla(['create', 'topic', 'x']), /ottla topics create/)).resolves.toBeDefined();
});

describe('any generated file', () => {
  /** Values as people write them, and as brokers return them. Some are the defaults. */
  const CONFIGS: Readonly<Record<string, readonly (readonly [string | number | boolean, string])[]>> = {
    'retention.ms': [
      [604_800_000, '604800000'],
      ['9223372036854775807', '9223372036854775807'],
      [-1, '-1'],
    ],
    'min.cleanable.dirty.ratio': [
      [0.0001, '1.0E-4'],
      ['0.50', '0.5'],
      [1, '1.0'],
    ],
    'cleanup.policy': [
      ['delete', 'delete'],
      ['compact, delete', 'compact,delete'],
    ],
    preallocate: [
      [false, 'false'],
      ['TRUE', 'true'],
    ],
  };
  const config = fc.record(
    Object.fromEntries(Object.entries(CONFIGS).map(([name, values]) => [name, fc.constantFrom(...values)])),
    { requiredKeys: [] },
  );
  const topic = fc.record({
    config,
    partitions: fc.integer({ min: 1, max: 4 }),
    exists: fc.boolean(),
    isSplit: fc.boolean(),
  });
  const file = fc.record({
    topics: fc.dictionary(fc.constantFrom('a', '1.10', 'b-c', 'null'), topic, { minKeys: 1 }),
    versions: fc.dictionary(fc.constantFrom('a-value', 'x/y'), fc.integer({ min: 1, max: 3 })),
    isJson: fc.boolean(),
  });
  const schemaOf = (_: unknown, version: number): object => ({
    type: 'record',
    name: 'R',
    fields: Array.from({ length: version }, (_, at) => ({ name: `f${at}`, type: 'int', default: 0 })),
  });

  const stateOf = (target: TestBroker, names: readonly string[], subjects: readonly string[]): Promise<object> =>
    asAdmin(target.bootstrapServers, async (admin) => {
      const state: Record<string, unknown> = {};
      for (const name of names) {
        const { topics } = await admin.fetchTopicMetadata({ topics: [name] });
        const resource = { type: ConfigResourceTypes.TOPIC, name };
        const { resources } = await admin.describeConfigs({ resources: [resource], includeSynonyms: false });
        const own = resources[0]?.configEntries.filter(({ configSource }) => Number(configSource) === 1) ?? [];
        state[name] = [
          topics[0]?.partitions.length,
          Object.fromEntries(own.map((each) => [each.configName, each.configValue])),
        ];
      }
      for (const subject of subjects) {
        const url = `${target.schemaRegistryUrl}/subjects/${encodeURIComponent(subject)}/versions/latest`;
        const { version, schema } = (await (await fetch(url)).json()) as { version: number; schema: string };
        state[subject] = [version, JSON.parse(schema)];
      }
      return state;
    });

  test('is applied whole, then has an empty preview, and starts the same', async () => {
    const property = fc.asyncProperty(file, async ({ topics, versions, isJson }) => {
      const [stated, subjects] = [Object.entries(topics), Object.entries(versions)];
      const configOf = (chosen: (typeof stated)[number][1]['config'], side: 0 | 1): object =>
        Object.fromEntries(Object.entries(chosen).map(([name, pair]) => [name, pair?.[side]]));
      const contents = {
        topics: stated.flatMap(([name, { partitions, config, isSplit }]): object[] =>
          isSplit
            ? [
                { name, config: configOf(config, 0) },
                { name, partitions },
              ]
            : [{ name, partitions, config: configOf(config, 0) }],
        ),
        schemas: Object.fromEntries(
          subjects.map(([subject, length]) => [
            subject,
            Array.from({ length }, schemaOf).map((schema) => ({ schema })),
          ]),
        ),
      };
      const expected = Object.fromEntries<unknown>([
        ...stated.map(([name, each]) => [name, [each.partitions, configOf(each.config, 1)]] as const),
        ...subjects.map(([subject, count]) => [subject, [count, schemaOf(undefined, count - 1)]] as const),
      ]);
      const path = isJson ? saved(JSON.stringify(contents), 'any.json') : saved(stringify(contents));
      const existing = stated.flatMap(([name, { exists }]) => (exists ? name : []));
      await using applied = await startBroker({ schemaRegistry: true, topics: existing });
      await using started = await startBroker({ files: [path] });
      expect((await apply(applied, [path, '--execute'])).code).toBe(0);
      for (const target of [applied, started]) {
        expect(await stateOf(target, Object.keys(topics), Object.keys(versions))).toEqual(expected);
        expect(await apply(target, [path])).toEqual(EVERYTHING);
      }
    });
    await fc.assert(property, { numRuns: 12 });
  }, 120_000);
});

describe('the compatibility level of a subject', () => {
  const record = (...fields: string[]): object => ({
    type: 'record',
    name: 'A',
    fields: fields.map((name) => ({ name, type: 'int' })),
  });
  const fileOf = (subject: object): string => saved(JSON.stringify({ schemas: { s: subject } }));

  test('lets a start register versions that the default level refuses', async () => {
    const versions = [{ schema: record('a') }, { schema: record('a', 'b'), compatibility: 'FORWARD' }] as const;
    const started = await broker({ schemas: { s: versions } });
    expect(await (await fetch(`${started.schemaRegistryUrl}/config/s`)).json()).toMatchObject({
      compatibilityLevel: 'FORWARD',
    });
    expect(await apply(started, [fileOf(versions)])).toEqual(EVERYTHING);
  });

  test.each([
    [undefined, 4, /^! subject s: the schema is incompatible with version 1/m],
    ['FULL', 4, /^! subject s: the schema is incompatible with version 1/m],
    ['NONE', 3, /level to NONE instead of BACKWARD\n\+ subject s: register a new version\n/],
    ['FORWARD', 3, /register a new version, which the registry can check only with the level FORWARD/],
  ])('%s gives the preview of a new required field the exit code %i', async (compatibility, code, out) => {
    const started = await broker({ schemas: { s: { schema: record('a') } } });
    const file = fileOf({ schema: record('a', 'b'), compatibility });
    expect(await apply(started, [file])).toMatchObject({ code, out: expect.stringMatching(out) });
    expect(await apply(started, [file, '--execute'])).toMatchObject({ code: code === 3 ? 0 : 1 });
  });

  test('must be the same in all its entries', async () => {
    const schemas = { s: [{ compatibility: 'FULL' }, { compatibility: 'NONE' }] } as const;
    await expect(broker({ schemas })).rejects.toThrow('two different values for compatibility of the subject s');
  });
});
