/** Each interface prints a record so that an edit of one field leaves the bytes of the others as they are. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from '@jest/globals';
import { broker } from '../support/broker.ts';
import { commandsFor } from '../support/client-command.ts';
import { callsTo } from '../support/console.ts';
import { mediaType, proxyAt, refusal } from '../support/proxy.ts';

const folder = mkdtempSync(join(tmpdir(), 'ottla-edits-'));
afterAll(() => rmSync(folder, { recursive: true }));

const fields = {
  room: 'string',
  level: ['null', 'long', 'double'],
  zero: 'double',
  tags: { type: 'map', values: ['string', 'bytes'] },
  day: { type: 'int', logicalType: 'date' },
};
const AVRO = {
  schema: { type: 'record', name: 'Gauge', fields: Object.entries(fields).map(([name, type]) => ({ name, type })) },
};
const PROTOBUF = {
  schemaType: 'PROTOBUF',
  schema: 'syntax = "proto3"; message First { string room = 1; } message Second { string room = 1; double zero = 2; }',
} as const;

const hex = (text: string): string => Buffer.from(text).toString('hex');
/** The double 20, -0.0, bytes under the key `__proto__`, and 2026-02-01. */
const gauge = (room: string): Buffer =>
  Buffer.from(`000000000108${hex(room)}04000000000000344000000000000000800212${hex('__proto__')}0202ff008ac002`, 'hex');
/** The second message, with -0.0 and a field 20. */
const second = (room: string): Buffer => Buffer.from(`000000000102020a04${hex(room)}110000000000000080a00107`, 'hex');

describe.each([
  ['Avro', AVRO, gauge, undefined],
  ['Protobuf', PROTOBUF, second, 'Second'],
])('an edit of a record in %s', (_, schema, bytesOf, message) => {
  const schemas = { 'rooms-value': schema };
  async function started() {
    const own = await broker({ schemas, records: { rooms: [{ value: bytesOf('hall') }] } });
    const { run } = commandsFor(own.bootstrapServers, own.schemaRegistryUrl);
    const { out } = await run('consume rooms --json');
    const edited = out.replace(/,"valueBase64":"[^"]*"/, '').replace('hall', 'roof');
    const last = async (of = own) => Buffer.from((await of.records('rooms')).at(-1)?.valueBytes ?? []);
    return { own, run, out, edited, last };
  }

  test.each(['', ' --value-schema'])('by produce --json%s', async (flag) => {
    const { run, edited, last } = await started();
    expect(await run(`produce rooms --json${flag}`, { input: edited })).toMatchObject({ code: 0, err: '' });
    expect(await last()).toEqual(bytesOf('roof'));
  });

  test('by an import of the console', async () => {
    const { own, edited, last } = await started();
    await callsTo(await own.openConsole()).importFile('rooms', edited);
    expect(await last()).toEqual(bytesOf('roof'));
  });

  test('by Send again, which drops the header with the former schema id', async () => {
    const { own, last } = await started();
    const { call } = callsTo(await own.openConsole());
    const { value } = await call('record', { topic: 'rooms', partition: 0, offset: 0 });
    const json = value?.text?.replace('hall', 'roof') ?? '';
    const headers = [{ key: '__value_schema_id', value: { base64: 'AAAAAAE=' } }];
    await call('produce', { topic: 'rooms', key: null, value: { json, schema: 1, message: value?.message }, headers });
    expect(await last()).toEqual(bytesOf('roof'));
    expect((await own.records('rooms'))[1]?.headers).toEqual({});
  });

  test('by a file of contents', async () => {
    const { edited, last } = await started();
    const file = join(folder, 'rooms.jsonl');
    writeFileSync(file, edited);
    expect(await last(await broker({ schemas, records: { rooms: { file, schema: true } } }))).toEqual(bytesOf('roof'));
  });

  test('by the test kit', async () => {
    const { own, last } = await started();
    const [record] = await own.records('rooms');
    const value = { ...(record?.decodedValue as object), room: 'roof' };
    await own.produce('rooms', { value, schema: { id: 1, ...(message && { message }) } });
    expect(await last()).toEqual(bytesOf('roof'));
  });

  test('is refused beside the former bytes', async () => {
    const { run, out } = await started();
    const input = out.replace('hall', 'roof');
    expect(await run('produce rooms --json', { input })).toMatchObject({
      code: 1,
      err: expect.stringContaining('differs'),
    });
  });
});

describe('a later Protobuf message', () => {
  const schema = `syntax = "proto3"; package hotel;
    message Opened { string room = 1; } message Closed { string room = 1; } message Paid { int32 sum = 1; }`;
  const closed = (room: string): Buffer => Buffer.from(`000000000102020a04${hex(room)}`, 'hex');
  const paid = Buffer.from('000000000102040807', 'hex');
  /** The same record from a serializer that puts the schema id and the indexes into a header. */
  const headers = { __value_schema_id: closed('hall').subarray(0, 7), trace: 'a' };
  async function started() {
    const own = await broker({
      proxy: true,
      schemas: { 'rooms-value': { schemaType: 'PROTOBUF', schema } },
      records: { rooms: [{ value: closed('hall').subarray(7), headers }, { value: paid }] },
    });
    const last = async () => {
      const record = (await own.records('rooms')).at(-1);
      return [Buffer.from(record?.valueBytes ?? []), record?.headers];
    };
    return { own, last, ...commandsFor(own.bootstrapServers, own.schemaRegistryUrl) };
  }

  test('is named if it has the fields of the first, and is written back by that name', async () => {
    const { run, last } = await started();
    const { out } = await run('consume rooms');
    expect(out).toBe('{"@type":"hotel.Closed","room":"hall"}\n{"sum":7}\n');
    expect(await run('produce rooms --value-schema', { input: out })).toMatchObject({
      code: 1,
      err: expect.stringMatching(/line 2: .* add "@type": "hotel.Paid"/),
    });
    expect(await last()).toEqual([closed('hall'), {}]);
    expect(await run('produce rooms --value-schema', { input: out.replace('Closed', 'Closd') })).toMatchObject({
      code: 1,
      err: expect.stringMatching(/line 1: .* @type must be one of .*hotel\.Closed/),
    });
    expect(await run('produce rooms --value-schema --value-message Opened', { input: out })).toMatchObject({
      code: 1,
      err: expect.stringContaining('its @type is hotel.Closed, but the chosen message is Opened'),
    });
  });

  test('keeps its type in the proxy, which drops the header with the former schema id', async () => {
    const { own, last } = await started();
    const http = proxyAt(own.proxyUrl);
    const { body } = await http.send('GET /topics/rooms/partitions/0/records?offset=0&timeout=5000', undefined, {
      accept: mediaType('protobuf'),
    });
    type Read = { value: object; headers: { key: string; value: string }[] };
    const [first, second] = body as [Read, Read];
    const send = (record: object) => http.produce('rooms', { value_schema_id: 1, records: [record] }, 'protobuf');
    await send({ value: { ...first.value, room: 'roof' }, headers: first.headers });
    expect(await last()).toEqual([closed('roof'), { trace: 'a' }]);
    expect(await send({ value: second.value })).toMatchObject(refusal(400));
    await send({ value: { '@type': 'hotel.Paid', ...second.value } });
    expect(await last()).toEqual([paid, {}]);
    await http.send(`POST /v3/clusters/${own.clusterId}/topics/rooms/records`, {
      value: { data: first.value },
      headers: first.headers.map(({ key, value }) => ({ name: key, value })),
    });
    expect(await last()).toEqual([closed('hall'), { trace: 'a' }]);
  });

  test('keeps its type in the test kit, and matches without its name', async () => {
    const { own, last } = await started();
    const [record] = await own.waitForRecords('rooms', { value: { room: 'hall' } });
    await own.produce('rooms', { value: { ...(record?.decodedValue as object), room: 'roof' }, headers, schema: true });
    expect(await last()).toEqual([closed('roof'), { trace: 'a' }]);
  });

  test('is copied from a file that lacks its name', async () => {
    const { run, last } = await started();
    const input = JSON.stringify({
      value: { room: 'hall' },
      valueSchemaId: 1,
      valueBase64: closed('hall').toString('base64'),
    });
    await run('produce rooms --json', { input });
    expect(await last()).toEqual([closed('hall'), {}]);
  });

  test('is named beside its value if that is no object', async () => {
    const wrappers = `syntax = "proto3"; package google.protobuf;
      message DoubleValue { double value = 1; } message Int32Value { int32 value = 1; }`;
    const five = Buffer.from('000000000102020805', 'hex');
    const own = await broker({
      schemas: { 'sums-value': { schemaType: 'PROTOBUF', schema: wrappers } },
      records: { sums: [{ value: five }] },
    });
    const [record] = await own.waitForRecords('sums', { value: 5 });
    expect(record?.decodedValue).toEqual({ '@type': 'google.protobuf.Int32Value', value: 5 });
    await own.produce('sums', { value: record?.decodedValue as object, schema: true });
    expect(Buffer.from((await own.records('sums'))[1]?.valueBytes ?? [])).toEqual(five);
  });
});

describe('a value with the name of its branch, and a date', () => {
  async function started() {
    const own = await broker({ schemas: { 'rooms-value': AVRO }, records: { rooms: [{ value: gauge('hall') }] } });
    return { own, ...commandsFor(own.bootstrapServers, own.schemaRegistryUrl) };
  }

  test('pass filters in their plain forms', async () => {
    const { run } = await started();
    for (const filter of ['$.level==20', '$.level>19', '$.level.double==20', '$.day<=2026-03-01', '$.day==2026-02-01'])
      expect(await run(`consume rooms --filter ${filter}`)).toMatchObject({
        code: 0,
        out: expect.stringContaining('hall'),
      });
  });

  test.each([
    ['$.day>20000', '"2026-02-01"'],
    ['$.day==20485', '"2026-02-01"'],
    ['$.zero<=2026-03-01', '0'],
  ])('the filter %s says that it cannot compare', async (filter, value) => {
    const err = expect.stringContaining(`${filter} cannot be compared with the value ${value}`);
    expect(await (await started()).run(`consume rooms --filter ${filter}`)).toEqual({ code: 1, out: '', err });
  });

  test('match with or without the name, but not with another one', async () => {
    const { own } = await started();
    const values = [{ level: 20 }, { level: { double: 20 } }, { day: 20485 }, { level: { long: 20 } }, { level: 21 }];
    const matching = values.map((value) => own.waitForRecords('rooms', { value }, { timeout: 200 }));
    const found = (await Promise.allSettled(matching)).map(({ status }) => status === 'fulfilled');
    expect(found).toEqual([true, true, true, false, false]);
  });

  test('are copied from a file that has them as a plain value and a number', async () => {
    const { own, run } = await started();
    const { out } = await run('consume rooms --json');
    const input = out.replace('{"double":20}', '20').replace('"2026-02-01"', '20485').replace('-0.0', '0');
    expect(await run('produce rooms --json', { input })).toMatchObject({ code: 0 });
    expect(Buffer.from((await own.records('rooms'))[1]?.valueBytes ?? [])).toEqual(gauge('hall'));
  });
});

test('a filter compares times as instants', async () => {
  const times = ['2026-03-01T12:00:00.500Z', '2026-03-01T13:00:00+01:00', '2026-03-01T11:59:59.999999Z'];
  const own = await broker({ records: { times: times.map((at) => ({ value: { at } })) } });
  const found = async (filter: string) =>
    (await commandsFor(own.bootstrapServers).run(`consume times --filter ${filter}`)).out;
  expect(await found('$.at>2026-03-01T12:00:00Z')).toBe(`{"at":"${times[0]}"}\n`);
  expect(await found('$.at==2026-03-01T12:00:00Z')).toBe(`{"at":"${times[1]}"}\n`);
});
