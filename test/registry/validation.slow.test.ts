import { afterEach, describe, expect, test } from '@jest/globals';
import { RecordingLogger } from '../../src/base/index.ts';
import { startBroker, startCluster, type TestBroker } from '../../src/test-kit/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { Metadata } from '../../src/wire/messages/index.ts';
import { buildBatch, type BatchInput, type RecordInput } from '../../src/wire/records/index.ts';
import { fc } from '../support/fast-check.ts';
import { Clients, disconnectAll } from '../support/kafkajs-clients.ts';
import { createTopic, produceTo, type ProducedPartition } from '../support/requests.ts';
import { WireClient } from '../support/wire-client.ts';

const IDS = { 'confluent.value.schema.validation': 'true' };
const CONTENT = { 'ottla.schema.content.validation': 'value' };

const json = (schema: object) => ({ schemaType: 'JSON', schema: JSON.stringify(schema) });
const fields = [
  { name: 'drink', type: 'string' },
  { name: 'count', type: 'int' },
];
const SCHEMAS = {
  avro: { schema: JSON.stringify({ type: 'record', name: 'shop.Order', fields }) },
  json: json({ title: 'shop.Order', properties: { count: { type: 'integer' } }, required: ['drink'] }),
  protobuf: {
    schemaType: 'PROTOBUF',
    schema: 'syntax = "proto3"; package shop; message Order { string drink = 1; int32 count = 2; } message Bill {}',
  },
};
const PAYLOADS = { avro: '\x06tea\x04', json: '{"drink":"tea"}', protobuf: '\x00\x0a\x03tea\x10\x02' };
const TYPES = ['avro', 'json', 'protobuf'] as const;

const framed = (id: number, payload = ''): Buffer =>
  Buffer.concat([Buffer.of(0, 0, 0, 0, id), Buffer.from(payload, 'latin1')]);

type Sent = Buffer | string | null | Partial<RecordInput>;

function batchOf(sent: readonly Sent[], options: Partial<BatchInput> = {}): Buffer {
  const records = sent.map((each) => ({
    timestampMs: Date.now(),
    key: null,
    value: null,
    ...(typeof each === 'string' || Buffer.isBuffer(each) ? { value: Buffer.from(each) } : each),
  }));
  return buildBatch({ baseOffset: 0, records, ...options });
}

const open: { close(): unknown }[] = [];
afterEach(async () => {
  await disconnectAll();
  for (const each of open.splice(0).reverse()) await each.close();
});

async function connect(port: number): Promise<WireClient> {
  const wire = await WireClient.connect(port);
  open.push(wire);
  return wire;
}

async function registry({ schemaRegistryUrl }: TestBroker, method: string, path: string, body?: object) {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(`${schemaRegistryUrl}${path}`, { method, headers, body: JSON.stringify(body) });
  expect(response.status).toBe(200);
  return (await response.json()) as { readonly id: number; readonly guid: string };
}

/** A broker with the topic `orders`. */
async function stage(configs: Record<string, string>) {
  const logger = new RecordingLogger();
  const broker = await startBroker({ schemaRegistry: true, logger });
  open.push({ close: () => broker.stop() });
  const wire = await connect(broker.port);
  await createTopic(wire, 'orders', 1, configs);
  const send = (...sent: Sent[]): Promise<ProducedPartition> => produceTo(wire, 'orders', batchOf(sent));
  return {
    broker,
    wire,
    logger,
    send,
    register: async (schema: object, subject = 'orders-value') =>
      (await registry(broker, 'POST', `/subjects/${subject}/versions`, schema)).id,
    /** Why the record is refused, or `stored`. */
    outcome: async (sent: Sent): Promise<string | null | undefined> => {
      const { errorCode, recordErrors } = await send(sent);
      expect([ErrorCode.NONE, ErrorCode.INVALID_RECORD]).toContain(errorCode);
      return errorCode === ErrorCode.NONE ? 'stored' : recordErrors[0]?.batchIndexErrorMessage;
    },
  };
}

describe('the check of ids', () => {
  test.each(['confluent.value.schema.validation', 'redpanda.value.schema.id.validation'])(
    'with %s, a value needs an id of its subject, or is null',
    async (name) => {
      const { register, outcome } = await stage({ [name]: 'true' });
      expect(await outcome(framed(1))).toMatch(/id 1 is not registered/);
      const own = await register(SCHEMAS.avro);
      const other = await register(SCHEMAS.json, 'bills-value');
      expect(await outcome({ key: Buffer.from('plain'), value: framed(own, 'not looked at') })).toBe('stored');
      expect(await outcome(null)).toBe('stored');
      expect(await outcome(framed(other))).toMatch(/not registered under orders-value/);
      for (const value of ['tea', '']) expect(await outcome(value)).toMatch(/value .* no schema id/);
    },
  );

  test("is off with false, and Redpanda's config takes precedence", async () => {
    const { outcome } = await stage({ ...IDS, 'redpanda.value.schema.id.validation': 'false' });
    expect(await outcome('tea')).toBe('stored');
  });

  test('of keys is independent, and each topic has its own subjects', async () => {
    const configs = { 'confluent.key.schema.validation': 'true' };
    const { register, outcome, wire } = await stage(configs);
    await createTopic(wire, 'bills', 1, configs);
    const record = { key: framed(await register(SCHEMAS.avro, 'orders-key')), value: Buffer.from('tea') };
    expect(await outcome(record)).toBe('stored');
    expect(await outcome({ key: Buffer.from('7') })).toMatch(/key .* no schema id/);
    expect((await produceTo(wire, 'bills', batchOf([record]))).errorMessage).toMatch(/under bills-key/);
  });

  test('finds an id or a guid in a header', async () => {
    const { broker, outcome } = await stage({ ...IDS, ...CONTENT });
    const { id, guid } = await registry(broker, 'POST', '/subjects/orders-value/versions', SCHEMAS.avro);
    const withHeader = (value: Buffer) =>
      outcome({ value: Buffer.from(PAYLOADS.avro), headers: [{ key: '__value_schema_id', value }] });
    expect(await withHeader(framed(id))).toBe('stored');
    expect(await withHeader(Buffer.from(`01${guid.replaceAll('-', '')}`, 'hex'))).toBe('stored');
    expect(await withHeader(Buffer.alloc(17, 1))).toMatch(/not registered/);
  });

  describe.each([
    ['io.confluent.kafka.serializers.subject.RecordNameStrategy', 'shop.Order'],
    ['TopicRecordNameStrategy', 'orders-shop.Order'],
  ])('with %s', (strategy, subject) =>
    test.each(TYPES)(`needs the subject ${subject} for %s`, async (type) => {
      const { register, outcome } = await stage({ ...IDS, 'confluent.value.subject.name.strategy': strategy });
      const value = framed(await register(SCHEMAS[type]), PAYLOADS[type]);
      expect(await outcome(value)).toContain(`not registered under ${subject}`);
      await register(SCHEMAS[type], subject);
      expect(await outcome(value)).toBe('stored');
    }),
  );

  test('follows an alias and a context', async () => {
    const context = { 'confluent.schema.validation.context.name': 'test' };
    const { broker, register, outcome } = await stage({ ...IDS, ...context });
    const id = await register(SCHEMAS.avro, ':.test:shared');
    expect(await outcome(framed(id))).toContain('under :.test:orders-value');
    await registry(broker, 'PUT', '/config/:.test:orders-value', { alias: 'shared' });
    expect(await outcome(framed(id))).toBe('stored');
  });
});

describe('the check of the content', () => {
  test.each([
    ['avro', '\x06tea', /count: the bytes end too early/],
    ['avro', '\x06tea\x04!', /1 byte after the last field/],
    ['json', '{"drink":"tea","count":"two"}', /\/count must be integer/],
    ['json', '{}', /required property 'drink'/],
    ['json', '{"drink":"\xe9"}', /not JSON in UTF-8/],
    ['protobuf', '\x00\x12\x03tea', /count: the wire type 2/],
    ['protobuf', '\x00\x0a\x09tea', /drink: /],
    ['protobuf', '\x00\x0a\x01\xe9', /drink: the text is not UTF-8/],
  ] as const)('with %s refuses %j, and names the field', async (type, payload, reason) => {
    const { register, outcome } = await stage(CONTENT);
    const id = await register(SCHEMAS[type]);
    expect(await outcome(framed(id, PAYLOADS[type]))).toBe('stored');
    expect(await outcome(framed(id, payload))).toMatch(reason);
  });

  test.each(TYPES)('with %s accepts or refuses any bytes, and does not crash', async (type) => {
    const { register, outcome } = await stage(CONTENT);
    const id = await register(SCHEMAS[type]);
    const answers = fc.asyncProperty(fc.uint8Array(), async (bytes) => {
      expect(await outcome(Buffer.concat([framed(id), bytes]))).toMatch(/^stored$|do not fit schema/);
    });
    await fc.assert(answers);
  });

  test('compares JSON without an id with the latest schema, and gives no finding for it', async () => {
    const { broker, register, outcome } = await stage(CONTENT);
    expect(await outcome('{}')).toMatch(/orders-value has no schema/);
    await register(json({ required: ['drink'] }));
    expect(await outcome('{"drink":"tea"}')).toBe('stored');
    expect(await broker.findings({ allow: ['refused-write'] })).toEqual([]);
    await registry(broker, 'PUT', '/config', { compatibility: 'NONE' });
    await register(json({ required: ['drink', 'count'] }));
    expect(await outcome('{"drink":"tea"}')).toMatch(/'count'/);
  });

  test('with the check of ids refuses JSON without one', async () => {
    const { register, outcome } = await stage({ ...CONTENT, ...IDS });
    await register(SCHEMAS.json);
    expect(await outcome(PAYLOADS.json)).toMatch(/no schema id/);
  });

  test('follows references', async () => {
    const { register, outcome } = await stage(CONTENT);
    await register(SCHEMAS.json, 'order');
    const references = [{ name: 'order.json', subject: 'order', version: 1 }];
    await register({ ...json({ items: { $ref: 'order.json' } }), references });
    expect(await outcome('[{"drink":"tea"},{}]')).toMatch(/\/1 must have required property 'drink'/);
  });

  test('decides a pattern that backtracks in linear time, for a bad record and for a good one', async () => {
    const { register, outcome } = await stage(CONTENT);
    await register(json({ properties: { a: { pattern: '^(a+)+$' }, b: { pattern: '^(a+)+$|!' } } }));
    const slow = `${'a'.repeat(60)}!`;
    expect(await outcome(JSON.stringify({ a: slow }))).toMatch(/must match pattern/);
    expect(await outcome(JSON.stringify({ b: slow }))).toBe('stored');
  });

  test('refuses a bad record at the first attempt if a pattern backtracks, also with a letter beyond ASCII', async () => {
    const { register, send } = await stage(CONTENT);
    await register(json({ pattern: String.raw`^([a-z]+\s?)*$` }));
    expect(await send(`"${'a'.repeat(60)}ü"`)).toMatchObject({ errorCode: ErrorCode.INVALID_RECORD });
  });

  test.each([
    ['takes too long', { pattern: '^(?=a)(a+)+$|!' }, `"${'a'.repeat(60)}!"`, /takes more than \d+ ms/],
    ['cannot read a pattern', { items: { pattern: '\\X' } }, '["a"]', /pattern .X cannot be matched/],
    ['overflows the stack', { items: { $ref: '#' } }, '['.repeat(50_000) + ']'.repeat(50_000), /call stack/],
  ])('that %s gets an error that clients retry, and logs the reason', async (_, schema, value, reason) => {
    const { logger, register, send, outcome } = await stage(CONTENT);
    await register(json(schema));
    expect(await send('"aa"', value)).toMatchObject({
      errorCode: ErrorCode.NOT_ENOUGH_REPLICAS,
      recordErrors: [{ batchIndex: 1 }],
    });
    expect(logger.lines.find(({ message }) => message.includes('refused a batch'))?.fields?.['reason']).toMatch(reason);
    expect(await outcome('"aa"')).toBe('stored');
  });

  test('stores the first record of a large schema, and a long list of unique objects', async () => {
    const { register, outcome } = await stage(CONTENT);
    const optional = (maxLength: number) => ({ anyOf: [{ type: 'string', maxLength }, { type: 'null' }] });
    const properties = Object.fromEntries(Array.from({ length: 5_000 }, (_, at) => [`field${at}`, optional(at)]));
    await register(json({ items: { properties }, uniqueItems: true }));
    const list = Array.from({ length: 5_000 }, (_, id) => ({ id, field9: 'tea' }));
    expect(await outcome(JSON.stringify(list))).toBe('stored');
    expect(await outcome(JSON.stringify([...list, { field9: 'tea', id: 7 }]))).toMatch(/items ## 7 and 5000/);
  });

  test('serves other clients while it checks a long batch', async () => {
    const { broker, register, send } = await stage(CONTENT);
    await register(json({ type: 'string', not: { pattern: '^(?=a)(a+)+$' } }));
    await send('"b"');
    let isDone = false;
    const slow = send(...Array.from({ length: 600 }, () => `"${'a'.repeat(17)}!"`)).finally(() => (isDone = true));
    const other = await connect(broker.port);
    for (let i = 0; i < 2; i++) await other.request(Metadata, 4, { topics: [], allowAutoTopicCreation: false });
    expect(isDone).toBe(false);
    expect((await slow).errorCode).toBe(ErrorCode.NONE);
  });
});

describe('a bad record', () => {
  test.each(['none', 'gzip'] as const)('refuses its batch with compression %s, and is logged', async (type) => {
    const { broker, wire, logger, register } = await stage(IDS);
    const good = framed(await register(SCHEMAS.avro), 'x'.repeat(1_000));
    const sent = Array.from({ length: 900 }, (_, at) => (at === 1 || at === 899 ? 'tea' : good));
    const { errorCode, recordErrors } = await produceTo(wire, 'orders', batchOf(sent, { compressionType: type }));
    expect([errorCode, recordErrors.map(({ batchIndex }) => batchIndex)]).toEqual([ErrorCode.INVALID_RECORD, [1, 899]]);
    expect(await broker.records('orders')).toEqual([]);
    expect(logger.lines.find(({ message }) => message.includes('refused a batch for orders-0'))?.fields).toMatchObject({
      client: 'test',
      reason: expect.stringMatching(/2 records, first that with index 1.*no schema id/),
    });
  });

  test('in a damaged batch gets CORRUPT_MESSAGE, after which a producer retries', async () => {
    const { wire } = await stage(IDS);
    const batch = batchOf(['tea']);
    expect((await produceTo(wire, 'orders', batch.fill(7, batch.length - 3))).errorCode).toBe(
      ErrorCode.CORRUPT_MESSAGE,
    );
  });
});

test('the retry of a stored batch gets its offset after the schema is deleted', async () => {
  const { broker, wire, register, outcome } = await stage(IDS);
  const value = framed(await register(SCHEMAS.avro));
  const send = () => produceTo(wire, 'orders', batchOf([value], { producerId: 7, producerEpoch: 0, baseSequence: 0 }));
  await send();
  await registry(broker, 'DELETE', '/subjects/orders-value');
  expect(await outcome(value)).toBe('stored');
  await registry(broker, 'DELETE', '/subjects/orders-value?permanent=true');
  expect(await outcome(value)).toMatch(/not registered/);
  expect(await send()).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 0 });
});

test('on another node than `_schemas`, new schemas pass at once, and an outage is retried in order', async () => {
  const cluster = await startCluster({ schemaRegistry: true, logger: new RecordingLogger() });
  open.push({ close: () => cluster.stop() });
  const admin = await new Clients(cluster).admin();
  const on = (topic: string, broker: number, configs: Record<string, string>) => ({
    topic,
    replicaAssignment: [{ partition: 0, replicas: [broker] }],
    configEntries: Object.entries(configs).map(([name, value]) => ({ name, value })),
  });
  await admin.createTopics({ topics: [on('orders', 2, IDS), on('_schemas', 3, { 'cleanup.policy': 'compact' })] });
  await registry(cluster, 'PUT', '/config', { compatibility: 'NONE' });
  const register = async (title: string) =>
    framed((await registry(cluster, 'POST', '/subjects/orders-value/versions', json({ title }))).id);
  const wire = await connect((await cluster.leader('orders')).port);
  const send = async (value: Buffer, baseSequence: number) =>
    (await produceTo(wire, 'orders', batchOf([value], { producerId: 7, producerEpoch: 0, baseSequence }))).errorCode;
  const known = await register('a');
  expect([await send(known, 0), await send(await register('b'), 1)]).toEqual([0, 0]);

  const unread = await register('c');
  cluster.cut(2, 3);
  expect(await send(known, 2)).toBe(ErrorCode.NONE);
  expect(await Promise.all([send(unread, 3), send(known, 4)])).toEqual([
    ErrorCode.NOT_ENOUGH_REPLICAS,
    ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ]);
  cluster.heal();
  expect([await send(unread, 3), await send(known, 4)]).toEqual([0, 0]);
});
