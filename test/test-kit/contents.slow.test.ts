import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { Kafka, logLevel, type Admin } from 'kafkajs';
import type { Contents, TestBroker } from '../../src/test-kit/index.ts';
import { broker } from '../support/broker.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-contents-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function file(content: string | Buffer, name = 'kafka.json'): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

async function asUser<T>(
  { bootstrapServers, security }: TestBroker,
  user: object,
  work: (admin: Admin) => Promise<T>,
): Promise<T> {
  const { ca = '', username = '', password = '' } = security ?? {};
  const sasl = { mechanism: 'scram-sha-512', username, password, ...user } as const;
  const admin = new Kafka({
    brokers: [bootstrapServers],
    ssl: { ca },
    sasl,
    connectionTimeout: 30_000,
    logLevel: logLevel.NOTHING,
  }).admin();
  await admin.connect();
  return work(admin).finally(() => admin.disconnect());
}

describe('a contents file', () => {
  const value = '{"id":9007199254740993,"rate":0.12345678901234567891,"name":"café €"}';
  const text = `{\r\n"records": {"o": [{"value": ${value}}]}}\r\n`;

  test.each([
    ['UTF-8 with a mark', Buffer.from(`\ufeff${text}`)],
    ['UTF-16LE with a mark', Buffer.from(`\ufeff${text}`, 'utf16le')],
    ['UTF-16BE with a mark', Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
  ])('in %s keeps its letters and digits', async (_, bytes) => {
    expect(await (await broker({ files: [file(bytes)] })).records('o')).toMatchObject([{ value }]);
  });

  test.each([
    [
      '{"records": {"o": ["a", {"value": 1, "timestamp": "03/04/2026"}]}}',
      /kafka.json: records.o, record 2: 03.04.2026 is ambiguous/,
    ],
    ['{"records": {"o": [{"value": 1, "timestamp": "2026-03-04 12:00"}]}}', /has no time zone/],
    ['{\n"topics": []\n"users": {}}', /kafka.json is not JSON.*line 3/],
    ['PK\x03\x04\0\0', /kafka.json: its encoding is not UTF-8/],
    ['{"acls": [{"principal": "a", "operations": ["Raed"], "topic": "o"}]}', /Raed is no operation/],
    ['{"acls": [{"principal": "a", "operations": ["Read"]}]}', /needs an operation, and a topic/],
    ['{"schemas": {"o-value": {"file": "none.avsc"}}}', /none.avsc cannot be read: ENOENT/],
  ])('%j is refused by name', async (content, message) => {
    await expect(broker({ files: [file(content)] })).rejects.toThrow(message);
  });

  test('refers to schema files beside it', async () => {
    file('\ufeffsyntax = "proto3"; message A {} message B { int32 n = 1; }', 'o.proto');
    const contents = {
      schemas: { 'o-value': { file: 'o.proto' } },
      records: { o: [{ value: { n: 1 }, schema: { message: 'B' } }] },
    };
    const started = await broker({ files: [file(JSON.stringify(contents))] });
    expect(await started.records('o')).toMatchObject([{ decodedValue: { n: 1 } }]);
  });
});

const contentsWith = (type: string, offset: number): Contents => ({
  schemas: { 'o-value': { schema: { type } } },
  records: { o: [{ value: '1', schema: true }] },
  groups: { g: { o: offset } },
  acls: [{ principal: type, operations: ['Read'], topic: 'o' }],
});

test.each<[string, Contents]>([
  ['schema', { schemas: { bad: { schema: '{' } } }],
  ['topic', { topics: ['good', 'not good'] }],
  ['partition', { records: { p: [{ value: 'x', partition: 3 }] } }],
  ['record size', { records: { p: ['x'.repeat(2_000_000)] } }],
  ['group', { groups: { h: { o: [0, 0] } } }],
  ['ACL', { acls: [{ principal: 'a', operations: ['Read'], topic: '' }] }],
])('contents with a wrong %s leave nothing, so the corrected ones load', async (name, wrong) => {
  const options = { dataDir: join(folder, name), security: true };
  await (await broker({ ...options, records: { kept: ['old'] } })).stop();
  const files = [file(JSON.stringify({ ...contentsWith('int', 0), topics: ['kept'] }))];
  await expect(broker({ ...options, files, ...wrong })).rejects.toMatchObject({ name: 'ContentsError' });
  const started = await broker({ ...options, ...contentsWith('string', 1) });
  expect(await started.records('o')).toMatchObject([{ decodedValue: '1' }]);
  expect(await started.records('kept')).toMatchObject([{ value: 'old' }]);
  await asUser(started, {}, async (admin) => {
    expect((await admin.listTopics()).filter((topic) => !topic.startsWith('_')).sort()).toEqual(['kept', 'o']);
    expect(await admin.fetchOffsets({ groupId: 'g' })).toMatchObject([{ partitions: [{ offset: '1' }] }]);
    const { resources } = await admin.describeAcls({
      resourceType: 1,
      resourcePatternType: 1,
      operation: 1,
      permissionType: 1,
    });
    expect(resources).toMatchObject([{ acls: [{ principal: 'User:string' }] }]);
  });
});

test.each(['plain', 'scram-sha-256', 'scram-sha-512'])(
  'with %s, ACLs limit the users of a file, but not the user of `security`',
  async (mechanism) => {
    const started = await broker({
      security: true,
      files: [file('{"users": {"alice": "secret²"}}')],
      topics: ['shop.a', 'shop.b', 'other'],
      acls: [
        { principal: 'alice', operations: ['READ'], topic: 'shop.', prefixed: true },
        { principal: 'User:alice', operations: ['All'], topic: 'shop.b', deny: true },
      ],
    });
    const topicsOf = (user: object) => asUser(started, { mechanism, ...user }, (admin) => admin.listTopics());
    expect(await topicsOf({ username: 'alice', password: 'secret²' })).toEqual(['shop.a']);
    expect(await topicsOf({})).toHaveLength(3);
  },
);
