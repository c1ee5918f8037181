/** `ottla export`, and the quotas and schema ids of contents. compat-tests/tools/client has the round trip with Apache Kafka. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import { exportCommand } from '../../src/cli/contents/export-command.ts';
import { startBroker, type TestBroker } from '../../src/test-kit/index.ts';
import { apply } from '../support/apply.ts';
import { commandsFor, onTerminal, type Ran } from '../support/client-command.ts';
import { fc } from '../support/fast-check.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-export-'));
afterAll(() => rmSync(folder, { recursive: true }));

const exported = (source: TestBroker, words: readonly string[]): Promise<Ran> =>
  onTerminal(async (terminal) => void (await exportCommand(terminal).parseAsync(words, { from: 'user' })), {
    env: { KAFKA_BOOTSTRAP_SERVERS: source.bootstrapServers, SCHEMA_REGISTRY_URL: source.schemaRegistryUrl },
  });

async function registry({ schemaRegistryUrl }: TestBroker, method: string, path: string, body?: object) {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`${schemaRegistryUrl}${path}`, { method, headers, body: JSON.stringify(body) });
  expect([path, response.status]).toEqual([path, 200]);
  return JSON.parse(await response.text(), (name, value: unknown) => (name === 'ts' ? undefined : value)) as unknown;
}

const record = (name: string, type: string): string =>
  JSON.stringify({ type: 'record', name, fields: [{ name: 'field', type }] });

test.each(['kafka.yaml', 'kafka.json'])(
  '%s starts an equal cluster, and changes nothing in its source',
  async (name) => {
    const file = join(folder, name);
    const config = { 'super.users': 'User:ANONYMOUS' };
    await using source = await startBroker({
      config,
      schemaRegistry: true,
      topics: [{ name: 'orders', partitions: 2, config: { 'retention.bytes': '9007199254740993' } }, '007', 'null'],
      users: { ada: 'a-secret' },
      acls: [
        { principal: 'ada', operations: ['Read', 'Write'], topic: 'or', prefixed: true },
        { principal: 'User:*', operations: ['Alter'], cluster: true, deny: true, host: '10.0.0.1' },
      ],
      quotas: [
        { user: 'ada', clientId: null, limits: { producer_byte_rate: 1024, request_percentage: 0.5 } },
        { ip: '10.0.0.1', limits: { connection_creation_rate: 5 } },
      ],
      records: { 'connect-configs': [{ key: 'connector-db', value: '{"properties":{"password":"a-secret"}}' }] },
    });
    // A history with a gap and incompatible versions, and a reference to a version that is not the latest.
    await registry(source, 'PUT', '/config', { compatibility: 'NONE' });
    for (const type of ['int', 'string', 'boolean'])
      await registry(source, 'POST', '/subjects/price/versions', { schema: record('Price', type) });
    await registry(source, 'DELETE', '/subjects/price/versions/1');
    await registry(source, 'PUT', '/config/price', { compatibility: 'FULL' });
    const references = [{ name: 'Price', subject: 'price', version: 2 }];
    await registry(source, 'POST', '/subjects/orders-value/versions', { schema: record('Order', 'Price'), references });
    const proto = { schemaType: 'PROTOBUF', schema: 'syntax = "proto3"; message A { int32 a = 1; }' };
    await registry(source, 'POST', '/subjects/a%2Fb/versions', proto);
    await registry(source, 'POST', '/subjects/gone/versions', { schema: '"long"' });
    await registry(source, 'DELETE', '/subjects/gone');
    const orders = ['old', 'tea', 'cake'].map(
      (field) => ({ value: { field: { field } }, schema: true, partition: 1 }) as const,
    );
    await source.produce('orders', orders);

    const { code, err } = await exported(source, [file, '--records', '2']);
    expect([code, err]).toEqual([0, expect.stringContaining('Left out: the records of connect-configs')]);
    expect(err).toContain('Left out: the soft-deleted schemas version 1 of gone (id 6), version 1 of price (id 1).');
    expect(readFileSync(file, 'utf8')).not.toMatch(/a-secret|gone/);
    await using copy = await startBroker({ config, files: [file] });
    for (const each of [source, copy])
      expect(await apply(each, [file, '--json'])).toMatchObject({
        code: 0,
        out: '{"executed":false,"differences":[]}\n',
      });
    const [ofSource, ofCopy] = [source, copy].map((each) => commandsFor(each.bootstrapServers, each.schemaRegistryUrl));
    for (const line of ['acls', 'quotas', 'consume orders --last 2 --format %p,%v\n'])
      expect((await ofCopy?.run(line))?.out).toBe((await ofSource?.run(line))?.out);
    expect((await ofCopy?.run('consume orders'))?.out).toBe('{"field":{"field":"tea"}}\n{"field":{"field":"cake"}}\n');
    for (const path of ['/schemas', '/config/price', '/mode/price?defaultToGlobal=true'])
      expect(await registry(copy, 'GET', path)).toEqual(await registry(source, 'GET', path));
  },
);

test('records keep every byte', async () => {
  const text = fc.oneof(
    fc.string({ unit: 'binary' }),
    fc.constantFrom(
      '007',
      '1.10',
      '1e3',
      'null',
      '~',
      'no',
      '',
      ' a ',
      'a\r\nb\n\n',
      '\ta',
      '2026-01-31',
      '<<',
      '\u2028',
    ),
    fc.constant('a\n  "!reset": null\nb'),
  );
  const bytes = fc.option(
    fc.oneof(
      fc.uint8Array(),
      text.map((each) => Buffer.from(each)),
    ),
  );
  const headers = fc.array(fc.tuple(fc.constantFrom('a', '1', 'null', '__proto__'), bytes), { maxLength: 3 });
  const records = await fc.sample(fc.record({ key: bytes, value: bytes, headers }), { numRuns: 300 });
  await using source = await startBroker({ records: { any: records } });
  const read = async ({ bootstrapServers }: TestBroker): Promise<string> =>
    (await commandsFor(bootstrapServers).run('consume any --json')).out.replaceAll(/"timestamp":\d+/g, '');
  for (const file of ['bytes.yaml', 'bytes.json'].map((name) => join(folder, name))) {
    expect(await exported(source, [file, '--records', '300'])).toMatchObject({
      code: 0,
      out: expect.stringContaining('300 records'),
    });
    await using copy = await startBroker({ files: [file] });
    expect((await read(copy)).split('\n')).toEqual((await read(source)).split('\n'));
  }
});

test('a registry that was named must answer, and then no file is written', async () => {
  await using source = await startBroker({ topics: ['orders'] });
  const file = join(folder, 'missing.yaml');
  const { code } = await exported(source, [file, '--schema-registry', `http://${source.bootstrapServers}`]);
  expect([code, existsSync(file)]).toEqual([1, false]);
});

test('apply sets the quotas that differ, and a start refuses one that the broker does not know', async () => {
  await using broker = await startBroker({ quotas: [{ user: null, limits: { producer_byte_rate: 1 } }] });
  const file = join(folder, 'quotas.yaml');
  writeFileSync(file, 'quotas: [{ user: null, limits: { producer_byte_rate: 2 } }]');
  expect(await apply(broker, [file])).toMatchObject({
    code: 3,
    out: expect.stringContaining('+ quota of default user: set producer_byte_rate=2 (now 1)'),
  });
  expect([(await apply(broker, [file, '--execute'])).code, (await apply(broker, [file])).code]).toEqual([0, 0]);
  await expect(startBroker({ quotas: [{ user: 'ada', limits: { speed: 1 } }] })).rejects.toThrow(
    'the quota of user ada',
  );
});

test('replaces no file that has another ending than .yaml or .json', async () => {
  await using source = await startBroker();
  const path = join(folder, 'Makefile');
  writeFileSync(path, 'up:');
  expect((await exported(source, [path])).err).toContain('Makefile must end in .yaml or .json');
  expect(readFileSync(path, 'utf8')).toBe('up:');
});

test.each(['readable.yaml', 'readable.json'])('%s has records as JSON where that is exact', async (name) => {
  const long = 2n ** 62n + 1n;
  await using source = await startBroker({
    schemas: {
      'avro-value': { schema: record('Row', 'long') },
      ':.team:json-value': { schemaType: 'JSON', schema: {} },
      'proto-key': { schemaType: 'PROTOBUF', schema: 'syntax = "proto3"; message A {} message B { double b = 1; }' },
    },
    records: {
      avro: [{ value: { field: long }, schema: true }],
      json: [{ value: { id: long, '<<': '007' }, schema: 1 }, Buffer.from('\0\0\0\0\x01{"price": 10.0}')],
      proto: [{ key: { b: 0.25 }, keySchema: { message: 'B' }, value: null }],
    },
  });
  const file = join(folder, name);
  expect(await exported(source, [file, '--records', '5'])).toMatchObject({ code: 0, err: '' });
  const text = readFileSync(file, 'utf8');
  expect([text.split(`: ${long}`).length - 1, text.split('Bytes').length - 1, text.includes('0.25')]).toEqual([
    2,
    1,
    true,
  ]);
  await using copy = await startBroker({ files: [file] });
  for (const topic of ['avro', 'json', 'proto']) {
    const bytesIn = async (each: TestBroker) => (await each.records(topic)).map((it) => [it.keyBytes, it.valueBytes]);
    expect(await bytesIn(copy)).toEqual(await bytesIn(source));
  }
});

test('leaves out the records that a start would refuse, and says so', async () => {
  await using source = await startBroker({
    schemas: { 'checked-value': { schema: '"int"' } },
    records: {
      compacted: ['no key', { key: 'k', value: 'kept' }],
      checked: ['no schema', { value: 1, schema: true }],
      small: ['x'.repeat(2_000), 'kept'],
    },
  });
  const { run } = commandsFor(source.bootstrapServers);
  await run('configs set --topic compacted cleanup.policy=compact --execute');
  await run('configs set --topic checked confluent.value.schema.validation=true --execute');
  await run('configs set --topic small max.message.bytes=1000 --execute');
  const file = join(folder, 'younger.yaml');
  const { err } = await exported(source, [file, '--records', '5']);
  await using copy = await startBroker({ files: [file] });
  for (const topic of ['compacted', 'checked', 'small']) {
    expect(err).toContain(`Left out: 1 record of ${topic} that a start would refuse`);
    expect(await copy.records(topic)).toHaveLength(1);
  }
});

test('records beyond the size of a file are refused', async () => {
  await using source = await startBroker({ records: { large: Array.from({ length: 9 }, () => 'x'.repeat(1e6)) } });
  expect((await exported(source, ['--records', '9'])).err).toContain('a start reads up to 8 MiB');
});

test('a quota can be a number in quotes, but no other text', async () => {
  await using broker = await startBroker({ quotas: [{ user: 'ada', limits: { producer_byte_rate: '1024' } }] });
  expect((await exported(broker, [])).out).toContain('producer_byte_rate: 1024');
  await expect(startBroker({ quotas: [{ user: 'ada', limits: { producer_byte_rate: '1 MB' } }] })).rejects.toThrow(
    'producer_byte_rate of a quota must be a number',
  );
});
