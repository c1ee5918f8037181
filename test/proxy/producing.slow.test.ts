/** Metadata and producing over HTTP, in v2 and v3. */
import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { startBroker, type TestBroker } from '../../src/test-kit/index.ts';
import { fc } from '../support/fast-check.ts';
import { mediaType, proxyAt, refusal } from '../support/proxy.ts';

let broker: TestBroker;
let http: ReturnType<typeof proxyAt>;

beforeAll(async () => {
  const topics = [
    { name: 'two', partitions: 2 },
    { name: 'small', config: { 'max.message.bytes': 500 } },
    { name: 'checked', config: { 'ottla.schema.content.validation': 'value' } },
  ];
  broker = await startBroker({ proxy: true, schemaRegistry: true, topics });
  http = proxyAt(broker.proxyUrl);
});
afterAll(() => broker.stop());

const stored = async (topic: string, format = 'binary'): Promise<unknown> =>
  (
    await http.send(`GET /topics/${topic}/partitions/0/records?offset=0&timeout=5000`, undefined, {
      accept: mediaType(format),
    })
  ).body;
const base64 = (text: string): string => Buffer.from(text).toString('base64');

const AVRO = JSON.stringify({
  type: 'record',
  name: 'Order',
  namespace: 'shop',
  fields: [
    { name: 'note', type: ['null', 'string'] },
    { name: 'raw', type: 'bytes' },
  ],
});
const ORDER = { note: { string: 'x' }, raw: '\u00ff\u0000' };

describe('v2', () => {
  test('describes brokers, topics, partitions and offsets', async () => {
    const partition = { partition: 1, leader: 1, replicas: [{ broker: 1, leader: true, in_sync: true }] };
    expect((await http.send('GET /')).body).toEqual({});
    expect((await http.send('GET /brokers')).body).toEqual({ brokers: [1] });
    expect((await http.send('GET /topics')).body).toContain('two');
    expect((await http.send('GET /topics/small')).body).toMatchObject({
      name: 'small',
      configs: { 'max.message.bytes': '500' },
    });
    expect((await http.send('GET /topics/two/partitions')).body).toEqual([expect.anything(), partition]);
    expect((await http.send('GET /topics/two/partitions/1')).body).toEqual(partition);
    await http.produce('two/partitions/1', { records: [{ value: 1 }, { value: 2 }] });
    expect((await http.send('GET /topics/two/partitions/1/offsets')).body).toEqual({
      beginning_offset: 0,
      end_offset: 2,
    });
    expect(await http.send('GET /topics/missing')).toMatchObject(refusal(40403));
    expect(await http.send('GET /topics/two/partitions/2')).toMatchObject(refusal(40402));
    expect(await http.send('GET /topics/two/partitions/1/records?offset=3')).toMatchObject(refusal(40002));
    expect(await http.send('DELETE /topics/two')).toMatchObject(refusal(405));
  });

  test('stores JSON as it is written, null as a tombstone, and headers', async () => {
    const headers = [{ key: 'trace', value: base64('7') }];
    const body = `{"records":[{"key":"k","value":{"b": 10.0, "1": 12345678901234567890}},{"value":null,"headers":${JSON.stringify(headers)}}]}`;
    expect((await http.produce('exact', body)).body).toEqual({
      offsets: [0, 1].map((offset) => ({ partition: 0, offset, error_code: null, error: null })),
      key_schema_id: null,
      value_schema_id: null,
    });
    expect(await stored('exact')).toEqual([
      {
        topic: 'exact',
        key: base64('"k"'),
        value: base64('{"b":10.0,"1":12345678901234567890}'),
        partition: 0,
        offset: 0,
      },
      { topic: 'exact', key: null, value: null, partition: 0, offset: 1, headers },
    ]);
  });

  test.each(['utf8', 'utf16le'] as const)('takes a file in %s with a byte-order mark', async (encoding) => {
    await http.produce(encoding, Buffer.from('\ufeff{"records":[{"value":"Zoë"}]}\r\n', encoding));
    expect(await stored(encoding, 'json')).toMatchObject([{ value: 'Zoë' }]);
  });

  test.each([
    ['avro', AVRO, ORDER, ORDER],
    ['jsonschema', '{"type":"object","required":["id"]}', { id: 1 }, { id: 1 }],
    [
      'protobuf',
      'syntax = "proto3"; message M { int64 order_id = 1; int32 n = 2; }',
      { order_id: 5 },
      { orderId: '5', n: 0 },
    ],
  ])(
    '%s: registers a schema, takes its id, and sends nothing if a record does not fit',
    async (format, schema, value, read) => {
      const { body } = await http.produce(format, { value_schema: schema, records: [{ value }] }, format);
      const { value_schema_id: id } = body as { value_schema_id: number };
      const send = (topic: string, ...values: unknown[]) =>
        http.produce(topic, { value_schema_id: String(id), records: values.map((value) => ({ value })) }, format);
      expect(await send(format, value, { wrong: true })).toMatchObject(refusal(400));
      expect(await send(format, null)).toMatchObject(refusal(400));
      expect(await send('other', value)).toMatchObject(refusal(42207));
      expect(await send(format, value)).toMatchObject({ body: { offsets: [{ offset: 1 }] } });
      expect(await stored(format, format)).toEqual(
        [0, 1].map((offset) => ({ topic: format, key: null, value: read, partition: 0, offset })),
      );
    },
  );

  test.each([
    [422, 'json', { records: [] }],
    [422, 'json', { records: [{ vaule: 1 }] }],
    [400, 'json', '{"records":'],
    [400, 'binary', { records: [{ value: 'no base64!' }] }],
    [415, 'xml', { records: [{ value: 1 }] }],
    [42201, 'avro', { value_schema: '"int"', records: [{ key: 1, value: 1 }] }],
    [42202, 'avro', { records: [{ value: 1 }] }],
    [42205, 'avro', { value_schema: '{', records: [{ value: 1 }] }],
    [400, 'jsonschema', { key_schema: '{"pattern":"^(a+)+$"}', records: [{ key: `${'a'.repeat(60)}b` }] }],
  ])('refuses with %i: %s %j', async (code, format, body) => {
    expect(await http.produce('refused', body, format)).toMatchObject(refusal(code));
  });

  test.each([
    [{ records: [{ value: 1 }, { vaule: 1 }] }, 'records.1 has no vaule'],
    [{ records: [{ partition: 'first' }] }, 'records.0.partition must be a whole number'],
    [{ records: [{ partition: -1 }] }, 'records.0.partition is -1: it must be at least 0'],
    [{ records: [{ headers: [{ value: '' }] }] }, 'records.0.headers.0.key is missing'],
    [{ records: [{ value: 1 }], schema: 1 }, 'the request has no schema'],
  ])('names the wrong field of %j', async (body, message) => {
    expect(await http.produce('refused', body)).toMatchObject({ status: 422, body: { message } });
  });

  test('refuses a body above its limit', async () => {
    expect(await http.produceValues('large', 'x'.repeat(9 << 20))).toMatchObject(refusal(413));
  });

  test('each record has its own result', async () => {
    const records = [{ value: 1 }, { value: 'x'.repeat(600) }, { value: 2, partition: 4 }, { value: 3 }];
    expect(await http.produce('small', { records })).toMatchObject({
      status: 200,
      body: { offsets: [{ offset: 0 }, { offset: null, error_code: 40002 }, { error_code: 40402 }, { offset: 1 }] },
    });
  });
});

describe('v3', () => {
  const RECORDS = '/v3/clusters/any/topics';
  const lines = async (topic: string, ...records: unknown[]): Promise<unknown[]> => {
    const { text } = await http.send(
      `POST ${RECORDS}/${topic}/records`,
      records.map((each) => JSON.stringify(each)).join(' '),
    );
    return text
      .trim()
      .split('\r\n')
      .map((line): unknown => JSON.parse(line));
  };

  test('has the id of the cluster, and says that other routes are not offered', async () => {
    expect((await http.send('GET /kafka/v3/clusters')).body).toMatchObject({
      data: [{ cluster_id: broker.clusterId }],
    });
    expect(await http.send('GET /v3/clusters/other')).toMatchObject(refusal(404));
    expect(await http.send(`GET ${RECORDS}`)).toMatchObject({
      status: 501,
      text: expect.stringContaining('not offered'),
    });
  });

  test('answers each record in order, and goes on after a bad one', async () => {
    const timestamp = new Date(broker.clock.now() - 1000).toISOString();
    const first = {
      key: { type: 'STRING', data: '}"' },
      value: { type: 'JSON', data: [1] },
      timestamp,
      headers: [{ name: 'h', value: 'AQ==' }],
    };
    expect(await lines('stream', first, { valu: 1 }, { value: { type: 'BINARY', data: 'AQI=' } })).toMatchObject([
      {
        error_code: 200,
        topic_name: 'stream',
        partition_id: 0,
        offset: 0,
        timestamp,
        key: { type: 'STRING', size: 2 },
      },
      { error_code: 400 },
      { error_code: 200, offset: 1 },
    ]);
    expect(await stored('stream')).toMatchObject([
      { key: base64('}"'), value: base64('[1]'), headers: [{ key: 'h' }] },
      { value: 'AQI=' },
    ]);
  });

  test('answers a record while the request is still open', async () => {
    const sending = request(`${broker.proxyUrl}${RECORDS}/open/records`, { method: 'POST' });
    sending.write('{"value":{"type":"JSON","data":1}}{"value":{"type":');
    const [response] = (await once(sending, 'response')) as [IncomingMessage];
    const answers = createInterface(response)[Symbol.asyncIterator]();
    expect((await answers.next()).value).toContain('"offset":0');
    sending.end('"JSON","data":2}}{"val');
    expect((await answers.next()).value).toContain('"offset":1');
    expect((await answers.next()).value).toContain('"error_code":400');
  });

  test('a record above the limit ends the stream with an error', async () => {
    const [small, large] = ['x', 'x'.repeat(9 << 20)].map((data) => ({ value: { type: 'STRING', data } }));
    expect(await lines('limited', small, large, small)).toMatchObject([{ error_code: 200 }, { error_code: 413 }]);
  });

  test('chooses the subject and the version of a schema', async () => {
    const subject = 'shop.Order';
    const choices = [
      { type: 'AVRO', schema: AVRO, subject_name_strategy: 'RECORD_NAME' },
      { subject },
      { subject, schema_version: 1 },
      {},
    ];
    const found = { error_code: 200, value: { type: 'AVRO', subject, schema_version: 1 } };
    expect(await lines('chosen', ...choices.map((each) => ({ value: { ...each, data: ORDER } })))).toMatchObject([
      found,
      found,
      found,
      { error_code: 42207 },
    ]);
  });

  test('RECORD_NAME takes the subject from the Protobuf message that the value names', async () => {
    const schema = 'syntax = "proto3"; package till; message Paid { int32 id = 1; } message Refunded { int32 id = 1; }';
    const values = [{}, { '@type': 'till.Refunded' }, { '@type': 'till.Lost' }].map((name) => ({
      value: { type: 'PROTOBUF', schema, subject_name_strategy: 'RECORD_NAME', data: { ...name, id: 1 } },
    }));
    expect(await lines('named', ...values)).toMatchObject([
      { error_code: 200, value: { subject: 'till.Paid' } },
      { error_code: 200, value: { subject: 'till.Refunded' } },
      { message: expect.stringContaining('must be one of till.Paid, till.Refunded') },
    ]);
  });

  test('a batch has successes and failures', async () => {
    const entries = [
      { id: 'a', value: { type: 'JSON', data: 1 } },
      { id: 'b', value: { type: 'STRING', data: 1 } },
    ];
    expect(await http.send(`POST ${RECORDS}/batch/records:batch`, { entries })).toMatchObject({
      status: 207,
      body: { successes: [{ id: 'a', offset: 0 }], failures: [{ id: 'b', error_code: 400 }] },
    });
  });
});

test("a record can have Strimzi's timestamp", async () => {
  await http.produce('timed', { records: [{ value: 1, timestamp: 1_700_000_000_000 }] });
  expect(await broker.records('timed')).toMatchObject([{ timestamp: 1_700_000_000_000 }]);
});

test('a long request gets the offset of each record, in v2 and in a batch of v3', async () => {
  const numbers = [...Array(2_500).keys()];
  const { body } = await http.produceValues('long', ...numbers);
  expect(body).toMatchObject({ offsets: numbers.map((offset) => ({ offset })), value_schema_id: null });
  const entries = numbers.map((id) => ({ id, value: { type: 'STRING', data: id === 7 ? id : 'x' } }));
  expect((await http.send('POST /v3/clusters/any/topics/long/records:batch', { entries })).body).toMatchObject({
    successes: numbers.filter((id) => id !== 7).map((id, at) => ({ id, offset: 2_500 + at })),
    failures: [{ id: 7, error_code: 400 }],
  });
});

test('a body is accepted only if it is JSON, wherever it is damaged', async () => {
  const good = String.raw` { "key_schema":"[,\"", "records" : [ {"value":[1,{"a":"],\\"}]} , {"key":"{"} ] } `;
  expect((await http.produce('damaged', good)).body).toMatchObject({ offsets: [{ offset: 0 }, { offset: 1 }] });
  const damages = fc.tuple(fc.nat(good.length), fc.nat(1), fc.constantFrom('', ...'[]{}",:\\ '.split('')));
  const isJson = (text: string): Promise<boolean> =>
    new Response(text).json().then(
      () => true,
      () => false,
    );
  await fc.assert(
    fc.asyncProperty(damages, async ([at, removed, added]) => {
      const body = good.slice(0, at) + added + good.slice(at + removed);
      expect((await isJson(body)) ? [200, 422] : [400, 422]).toContain((await http.produce('damaged', body)).status);
    }),
  );
});

test('a check that takes too long is no verdict on the record', async () => {
  const value_schema = JSON.stringify({ pattern: '^(?=a)(a+)+$|!' });
  const records = [{ value: 'a' }, { value: `${'a'.repeat(60)}!` }];
  expect(await http.produce('slow', { value_schema, records }, 'jsonschema')).toMatchObject(refusal(50003));
});

test('a record that the broker cannot check does not fail the records of other requests', async () => {
  const value_schema = JSON.stringify({ pattern: '^(?=a)(a+)+$|!' });
  await http.produce('checked', { value_schema, records: [{ value: 'a' }] }, 'jsonschema');
  const values = ['a', `${'a'.repeat(60)}!`, 'aa', 'aaa'];
  const answers = await Promise.all(values.map((value) => http.produceValues('checked', value)));
  const delivered = { error_code: null };
  const undecided = { error_code: 50003, error: expect.stringContaining('cannot be checked') };
  expect(answers.map(({ body }) => body)).toMatchObject(
    [delivered, undecided, delivered, delivered].map((result) => ({ offsets: [result] })),
  );
  expect(await broker.records('checked')).toHaveLength(4);
});
