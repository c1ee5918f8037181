/** Contents beyond the limits of one request, and records whose schema is a file. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from '@jest/globals';
import avsc from 'avsc';
import { apply } from '../support/apply.ts';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-large-'));
afterAll(() => rmSync(folder, { recursive: true }));

function file(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const many = <T>(length: number, each: (at: number) => T): T[] => Array.from({ length }, (_, at) => each(at));

test('a start creates topics that need more than 10,000 metadata records', async () => {
  const config = Object.fromEntries(
    [
      'retention.ms',
      'retention.bytes',
      'segment.ms',
      'flush.ms',
      'flush.messages',
      'max.message.bytes',
      'delete.retention.ms',
      'min.compaction.lag.ms',
      'file.delete.delay.ms',
    ].map((name) => [name, 1e9]),
  );
  const kafka = await broker({ topics: many(1_000, (at) => ({ name: `t${at}`, config })) });
  expect(await commandsFor(kafka.bootstrapServers).json('topics')).toHaveLength(1_000);
});

test('apply checks and creates all topics together, and an invalid one stops no other', async () => {
  const kafka = await broker({});
  const requests = kafka.addFault({ api: 'CreateTopics', delay: 0 });
  const topics = [{ name: 'bad', config: { 'retention.ms': 'long' } }, ...many(50, (at) => `t${at}`)];
  const { json } = commandsFor(kafka.bootstrapServers);
  const { out } = await apply(kafka, [file('topics.json', JSON.stringify({ topics })), '--execute']);
  expect([out.match(/^!.*bad/gm)?.length, out.match(/^\+/gm)?.length, requests.count]).toEqual([1, 50, 2]);
  expect(await json('topics')).toHaveLength(50);
});

test('apply creates more than 10,000 ACLs, also if one of them takes away its right to do so', async () => {
  const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
  const kafka = await broker({
    config: { 'authorizer.class.name': authorizer, 'allow.everyone.if.no.acl.found': true },
  });
  const acls = [
    { principal: 'ANONYMOUS', operations: ['Describe'], cluster: true },
    ...many(5_001, (at) => ({ principal: 'app', operations: ['Read', 'Write'], topic: `t${at}` })),
  ];
  const path = file('acls.json', JSON.stringify({ acls }));
  expect([(await apply(kafka, [path, '--execute'])).code, (await apply(kafka, [path])).code]).toEqual([0, 0]);
});

test('a long file of records keeps its order and its partitions, and a bad last line loads nothing', async () => {
  const lines = many(20_000, (at) => JSON.stringify({ key: null, partition: at % 2, value: `${at}`.padEnd(80) }));
  const start = (text: string) =>
    broker({ topics: [{ name: 'orders', partitions: 2 }], records: { orders: { file: file('orders.jsonl', text) } } });
  const records = await (await start(lines.join('\r\n'))).records('orders');
  expect(records.filter(({ partition }) => partition === 1).map(({ value }) => Number(value))).toEqual(
    many(10_000, (at) => 2 * at + 1),
  );
  await expect(start(`${lines.join('\n')}\n{"id":1}`)).rejects.toThrow(
    'line 1 has a record, but line 20001 has a value',
  );
});

test.each([
  ['deep.json', `{"records":${'['.repeat(20_000)}${']'.repeat(20_000)}}`, /deep\.json, line 1: .* at most 500 deep/],
  ['twice.yaml', 'topics: [a]\nusers: {}\ntopics: [b]\n', /twice\.yaml is not YAML: .*unique at line 3/],
])('%s is refused with its line', async (name, text, message) => {
  const { err } = await apply(await broker({}), [file(name, text)]);
  expect(err).toMatch(message);
});

test('produce and consume take the schema of records without a schema id from a file', async () => {
  const kafka = await broker({ topics: ['avro', 'protobuf'] });
  const { run } = commandsFor(kafka.bootstrapServers);
  const schema = { type: 'record' as const, name: 'R', fields: [{ name: 'id', type: 'long' }] };
  const [avro, proto] = [
    file('r.avsc', JSON.stringify(schema)),
    file('r.proto', 'syntax = "proto3"; message Q {} message R { int64 id = 1; }'),
  ];
  await kafka.produce('avro', avsc.Type.forSchema(schema).toBuffer({ id: 7 }));
  const input = '{"id":9007199254740993}\n';
  await run(`produce avro --value-schema-file ${avro}`, { input });
  expect((await run(`consume avro --value-schema-file ${avro}`)).out).toBe(`{"id":7}\n${input}`);
  const flags = `--value-schema-file ${proto} --value-message R`;
  await run(`produce protobuf ${flags}`, { input: '{"id":1}' });
  expect((await run('consume protobuf --format %v')).out).toBe('\x08\x01');
  expect((await run(`consume protobuf ${flags} --filter $.id==1`)).out).toBe('{"id":1}\n');
  expect((await run(`produce avro --value-schema-file ${avro}`, { input: '{"name":1}' })).err).toContain(
    'has no field name',
  );
});
