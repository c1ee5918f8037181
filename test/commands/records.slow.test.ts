/** `ottla produce` and `ottla consume`. */
import { EventEmitter } from 'node:events';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import type { TestBroker } from '../../src/test-kit/index.ts';
import { broker } from '../support/broker.ts';
import { commandsFor, type Commands } from '../support/client-command.ts';
import { endAll, ottla, printed, type Run } from '../support/command.ts';

let kafka: TestBroker;
let run: Commands['run'];

beforeEach(async () => {
  kafka = await broker({ schemaRegistry: true, config: { 'log.retention.ms': '-1' } });
  ({ run } = commandsFor(kafka.bootstrapServers, kafka.schemaRegistryUrl));
  await out('topics create one copy');
  await out('topics create three other -p 3');
});
afterEach(endAll);

async function out(line: string, input: string | Buffer = ''): Promise<string> {
  const { code, err, out } = await run(line, { input });
  expect({ line, code, err }).toEqual({ line, code: 0, err: '' });
  return out;
}

const consumed = async (flags: string): Promise<string> => (await out(`consume ${flags}`)).trim().split('\n').join(' ');

describe('produce', () => {
  test('sends each line with its key, headers and nulls, and skips blank lines', async () => {
    const input = 'k\tv\tw\r\n\r\n  \r\nNULL\t\r\nk\tNULL';
    expect(await run('produce one -K \\t --null NULL -H a=1 -H a=2 -z zstd', { input })).toEqual({
      code: 0,
      out: 'Sent 3 records to one.\n',
      err: 'Skipped 2 blank lines. --encoding binary sends them.\n',
    });
    expect(await kafka.records('one')).toMatchObject([
      { key: 'k', value: 'v\tw' },
      { key: null, value: '' },
      { key: 'k', value: null },
    ]);
    expect(await out('consume one --max 1 --format %t-%p@%o:%h%%')).toBe('one-0@0:a=1,a=2%');
  });

  test.each<[string, string | Buffer, string]>([
    ['--encoding Windows-1252', Buffer.from('\x80\xe9', 'latin1'), '€é\n'],
    ['--encoding binary', 'a\r\0\n\n', 'a\r\0\n\n'],
    ['--whole', 'a\n\nb', 'a\n\nb\n'],
    ['--json-values', '[\n {"a b": 1.50},\n 12345678901234567890\n]', '{"a b":1.50}\n12345678901234567890\n'],
    ['--json', Buffer.from('\ufeff{\r\n "Value": {"n": 9007199254740993}\r\n}', 'utf16le'), '{"n":9007199254740993}\n'],
  ])('with %s', async (flags, input, values) => {
    await out(`produce one ${flags}`, input);
    expect(await out('consume one')).toBe(values);
  });

  test.each([
    ['-K :', 'no separator', 'the key separator ":" is missing'],
    ['-k k', 'caf\xe9', 'the text is not UTF-8'],
    ['-k large', 'x'.repeat(1_100_000), 'MESSAGE_TOO_LARGE'],
    ['--json', '{"value": "open"', 'invalid JSON'],
    ['--json', '{"id": 1}', 'use --json-values'],
    ['--json', '{"valueBase64": "?"}', 'not bytes or base64'],
    ['--json', '{"value": 1, "timestamp": "01/02/2026"}', 'ambiguous'],
    ['--json', '{"value": 1, "partition": 5}', 'one has no partition 5'],
  ])('with %s names bad line %#, and sends exactly the records before it', async (flags, bad, cause) => {
    const good = '{"value":1}\n';
    const { code, err } = await run(`produce one ${flags}`, {
      input: Buffer.from(`${good}\n${good}${bad}\n${good}`, 'latin1'),
    });
    expect(code).toBe(1);
    expect(err).toMatch(/^(Skipped 1 blank line.*\n)?ottla: line 4: .*\nottla: 2 records were sent\n$/);
    expect(err).toContain(cause);
    expect(await kafka.records('one')).toHaveLength(2);
  });

  test('with --json keeps numbers and the order of fields as they are written', async () => {
    const json = '{"b":10.0,"2":1.50,"1":[1e3,-0],"b":"\\u00e9"}';
    await out(
      'produce one --json',
      `{"Key": 1.0, "value": ${json.replaceAll(',', ', ')}, "headers": {"2": 2.0, "1": ${json}}}`,
    );
    await out(
      'produce one --json',
      '{"value": 1E2, "headers": [{"key": "a", "value": "x"}, {"key": "b", "value": 0.10}]}',
    );
    expect(await consumed('one --format %k|%v|%h\\n')).toBe(`1.0|${json}|2=2.0,1=${json} null|1E2|a=x,b=0.10`);
  });

  test.each([
    ['partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner', [2, 2, 2]],
    ['partitioner.class=org.apache.kafka.clients.producer.internals.DefaultPartitioner', [6]],
    ['partitioner.ignore.keys=true -X batch.size=1', [2, 2, 2]],
    ['partitioner=consistent_random -X queue.buffering.max.ms=0.5 -X message.timeout.ms=0', [6]],
  ])('with %s spreads the records of one key as %j', async (property, counts) => {
    await out(`produce three -k k -X ${property}`, 'x\n'.repeat(6));
    const partitions = (await kafka.records('three')).map(({ partition }) => partition);
    expect([...new Set(partitions)].map((one) => partitions.filter((other) => other === one).length)).toEqual(counts);
  });

  test('creates a topic only if the broker does so for producers', async () => {
    expect(await run('produce new', { input: 'a' })).toMatchObject({
      code: 0,
      err: 'Created topic new with 1 partition.\n',
    });
    const strict = await broker({ config: { 'auto.create.topics.enable': 'false' } });
    expect((await run(`produce new --timeout 1h -b ${strict.bootstrapServers}`)).err).toContain('ottla topics create');
  });
});

test('consume --json | produce --json copies every byte, null, header, timestamp and partition', async () => {
  const headers = [
    { key: 'h', value: null },
    { key: 'h', valueBase64: '/w==' },
    { key: '', value: '' },
  ];
  const records = [
    { partition: 2, offset: 0, timestamp: 5, keyBase64: 'AP8=', value: null, headers },
    { partition: 2, offset: 1, timestamp: 0, key: '', value: '\ufeff{ "a": 1.0 }\r\n\u009b\0', headers: [] },
    { partition: 2, offset: 2, timestamp: 7, key: null, valueBase64: 'AAAAAAkB', headers: [] },
  ];
  await out('produce three --json', JSON.stringify(records));
  const json = await out('consume three --json');
  await out('produce other --json', json);
  const copied = (await out('consume other --json')).trim().split('\n');
  expect(copied.map((line): unknown => JSON.parse(line))).toEqual(records.map((each) => ({ topic: 'other', ...each })));
  expect(json).not.toContain('\u009b');
  expect(await out('produce one --json', json)).toBe('{"topic":"one","records":3}\n');
});

describe('consume', () => {
  const START = Date.UTC(2026, 0, 1);

  beforeEach(async () => {
    const records = Array.from({ length: 100 }, (_, n) => ({
      partition: n < 90 ? n % 3 : 1,
      timestamp: START + 1_000 * n,
      key: `k${n % 40}`,
      value: n,
      headers: n < 3 ? { early: `=${n}` } : {},
    }));
    await out('produce three --json', JSON.stringify(records));
  });

  test.each([
    ['--last 13', '87 88 89 90 91 92 93 94 95 96 97 98 99'],
    ['--last 2 --key k39 --key k0', '79 80'],
    ['--last 9 --header early', '0 1 2'],
    ['--last 2 -p 0,2', '87 89'],
    ['--last 3 --max 2 --until 2026-01-01T00:00:10Z', '7 8'],
    ['--from 2026-01-01T00:01:38Z', '98 99'],
    ['--offset 38 -p 1', '98 99'],
    ['--header early==1', '1'],
    ['--value 7 --value 2', '27 72'],
    ['--match ^9[89]$', '98 99'],
    ['--from now --idle 10ms', ''],
    ['--last 2 -X auto.offset.reset=latest', '98 99'],
    ['--value 99 -X auto.offset.reset=largest', '99'],
    ['--value 99 -X auto.offset.reset=by_duration:PT1S', '99'],
    ['--last 1 --long', '2026-01-01T00:01:39.000Z  three-1@39  k19  []  99'],
  ])('%s', async (flags, expected) => expect(await consumed(`three ${flags}`)).toBe(expected));

  test.each([
    ['missing', 1, 'topic missing: '],
    ['three -p 3', 1, 'partition 3 does not exist'],
    ['three --from 01/02/2026', 2, 'is not a time'],
    ['three --format %x', 2, 'no field %x'],
    ['three --from-beginning', 2, 'starts at the beginning by default'],
    ['three -o -2', 2, 'Use --last 2'],
    ['three -o s@1772366400000', 2, 'Use --from 1772366400000'],
    ['three -X auto.offset.reset=by_duration:1h', 2, 'such as by_duration:PT1H'],
    ['three --last 1 -g a', 2, 'cannot be used with'],
  ])('%s is refused', async (flags, code, cause) => {
    expect(await run(`consume ${flags}`)).toEqual({ code, out: '', err: expect.stringContaining(cause) });
  });

  test('in a group continues after the last printed record', async () => {
    const all = `${await consumed('three -g a --max 7')} ${await consumed('three -g a')}`.split(' ');
    expect([all.length, new Set(all).size, await consumed('three -g a')]).toEqual([100, 100, '']);
  });

  test('in a new group starts at auto.offset.reset, and says so', async () => {
    await out('produce three', 'recent');
    expect(await run('consume three -g a -X auto.offset.reset=by_duration:PT1H')).toEqual({
      code: 0,
      out: 'recent\n',
      err: expect.stringContaining('auto.offset.reset=by_duration:PT1H skips earlier records'),
    });
  });

  test('escapes control characters and invalid UTF-8 for a terminal', async () => {
    await out(
      'produce one --json',
      '{"keyBase64": "m/8=", "value": "é\\u001b[2J\\n", "headers": {"\\u0007": "\\u009b"}}',
    );
    expect((await run('consume one --format %k\\t%v\\t%h\\n', { isTerminal: true })).out).toBe(
      '\\x9b\\xff\té\\u001b[2J\\n\t\\u0007=\\u009b\n',
    );
  });

  test('follows over lost connections; it ends quietly at a closed pipe, and commits at Ctrl-C', async () => {
    const [tail, member] = ['--last=1', '--group=a'].map((flag) =>
      ottla(['consume', 'three', '-f', flag, '-b', kafka.bootstrapServers]),
    ) as [Run, Run];
    await Promise.all([printed(tail, /99\n/), printed(member, /(\d+\n){100}/)]);
    await kafka.addFault({ api: 'Fetch', close: 'after', times: 4 }).wait(4, { timeout: '1 min' });
    await out('produce three', 'new');
    await printed(tail, /new\n/);
    tail.process.stdout?.destroy();
    await out('produce three', 'last');
    await printed(member, /(.+\n){102}/);
    member.process.kill('SIGINT');
    expect([await tail.ended, tail.output(), await member.ended]).toEqual([0, '99\nnew\n', 0]);
    expect(await consumed('three -g a')).toBe('');
  });

  test('a signal before the end of the topic gives the exit code 130', async () => {
    await out('produce one', 'tea');
    const held = kafka.addFault({ api: 'Fetch', answer: false });
    const signals = new EventEmitter();
    const ran = run('consume one', { once: (signal, listener) => signals.once(signal, listener) });
    await held.wait(1, { timeout: '1 min' });
    signals.emit('SIGTERM');
    expect(await ran).toEqual({ code: 130, out: '', err: '' });
  });

  test('with auto.offset.reset=none, a group without an offset fails', async () => {
    await out('produce one', 'tea');
    const line = 'consume one -g a -X auto.offset.reset=none';
    expect(await run(line)).toMatchObject({ code: 1, out: '', err: expect.stringContaining('no committed offset') });
    expect(await out(`${line} --from earliest`)).toBe('tea\n');
    expect(await out(line)).toBe('');
  });
});

describe('with a schema', () => {
  async function register(subject: string, schemaType: string, schema: string): Promise<{ id: number; guid: string }> {
    const body = JSON.stringify({ schemaType, schema });
    const url = `${kafka.schemaRegistryUrl}/subjects/${subject}/versions`;
    await fetch(url, { method: 'POST', headers: { 'content-type': 'application/json' }, body });
    return (await (await fetch(`${url}/latest`)).json()) as { id: number; guid: string };
  }

  test('of JSON, numbers and the order of fields stay as they are written', async () => {
    await register('one-value', 'JSON', '{"type": "object"}');
    const json = '{"price":10.0,"2":1,"1":2}';
    await out('produce one --value-schema', json.replaceAll(',', ',\n '));
    await out('produce one --json', (await out('consume one --json')).replace(/"valueBase64":"[^"]*",/, ''));
    expect(await consumed('one')).toBe(`${json} ${json}`);
  });

  test('a Protobuf map that a serializer has registered as repeated entries is an object', async () => {
    const entry = (name: string, key: string, value: string): string =>
      `message ${name} { option map_entry = true; ${key} key = 1; ${value} value = 2; }`;
    await register(
      'one-value',
      'PROTOBUF',
      `syntax = "proto3"; package shop; message Order {
        repeated .shop.Order.TagsEntry tags = 1; repeated LinesEntry lines = 2; oneof kind { string name = 3; }
        ${entry('TagsEntry', 'string', 'string')} ${entry('LinesEntry', 'int64', 'Line')} message Line { int32 n = 1; } }`,
    );
    const json = '{"tags":{"a":"b"},"lines":{"7":{"n":1}},"name":null}';
    await out('produce one --value-schema', `${json}\n${json.replace('{"a":"b"}', '[{"key":"a","value":"b"}]')}`);
    expect(await consumed('one')).toBe(`${json} ${json}`);
  });

  test.each([
    ['AVRO', '"string"', '', '0461 62', '"ab"'],
    ['JSON', '{}', '', '312e30', '1.0'],
    ['PROTOBUF', 'syntax = "proto3"; message A {} message B { int32 n = 1; }', '0202', '0807', '{"n":7}'],
  ])(
    'of type %s that a header names, records are decoded, copied and edited',
    async (type, schema, indexes, data, json) => {
      const { guid } = await register('one-value', type, schema);
      const base64 = (hex: string): string => Buffer.from(hex.replace(/[- ]/g, ''), 'hex').toString('base64');
      const headers = [{ key: '__value_schema_id', valueBase64: base64(`01${guid}${indexes}`) }];
      await out('produce one --json', JSON.stringify({ valueBase64: base64(data), headers }));
      const printed = await out('consume one --json');
      await out('produce copy --json', printed);
      const edited = printed.replace(/"valueBase64":"[^"]*",/, '');
      await out(`produce copy --json${type === 'PROTOBUF' ? ' --value-message B' : ''}`, edited);
      expect(await consumed('copy')).toBe(`${json} ${json}`);
      const copies = await kafka.records('copy');
      expect(copies.map((each) => [each.decodedValue, each.headerList.length])).toEqual([
        [JSON.parse(json), 1],
        [JSON.parse(json), 0],
      ]);
    },
  );

  test('produce refuses plain text', async () => {
    await register('one-value', 'AVRO', '"string"');
    expect(await run('produce one -k key', { input: 'a\nb' })).toMatchObject({
      code: 1,
      err: expect.stringMatching(/one-value has a schema, .* --value-schema encodes JSON[^]*0 records were sent/),
    });
  });

  test('produce does not warn of plain JSON that its topic checks', async () => {
    await register('checked-value', 'JSON', '{"type":"object"}');
    await out('topics create checked --config ottla.schema.content.validation=value');
    expect(await run('produce checked', { input: '{}' })).toMatchObject({ code: 0, err: '' });
  });

  const price = { type: 'bytes', logicalType: 'decimal', precision: 30, scale: 2 };
  const value = '{"id":9007199254740993,"price":"12345678901234567890.10"}';

  test.each([
    [
      'AVRO',
      JSON.stringify({
        type: 'record',
        name: 'Order',
        fields: [
          { name: 'id', type: 'long' },
          { name: 'price', type: price },
        ],
      }),
    ],
    ['PROTOBUF', 'syntax = "proto3"; message Order { int64 id = 1; string price = 2; }'],
    ['JSON', '{"type": "object", "properties": {"id": {"type": "integer"}}}'],
  ])('of type %s, numbers stay exact, copies keep their bytes, and edits are not lost', async (schemaType, schema) => {
    await register('one-value', schemaType, schema);
    const { err } = await run('produce one --value-schema', { input: `${value}\n{"id":"x","price":"1"}` });
    expect(err).toMatch(/line 2: .*id.* \(the value does not fit .*\n.*1 record was sent/);
    expect(await consumed('one --value 740993')).toBe(value);
    const json = await out('consume one --json');
    await out('produce copy --json', json);
    expect(await out('consume copy --json --raw')).toBe((await out('consume one --json --raw')).replace('one', 'copy'));
    const edited = json.replace('740993', '740995');
    expect((await run('produce copy --json', { input: edited })).err).toContain('"value" differs from "valueBase64"');
    await out('produce copy --json', edited.replace(/"valueBase64":"[^"]*",/, ''));
    expect(await consumed('copy --last 1')).toBe(value.replace('740993', '740995'));
  });
});

test('consume --idle fails for a topic that does not exist by its end', async () => {
  expect(await run('consume misspelt --idle 10ms')).toMatchObject({ code: 1 });
});
