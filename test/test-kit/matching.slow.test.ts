import { describe, expect, test } from '@jest/globals';
import {
  matchers,
  type BrokerMatchers,
  type Content,
  type RecordMatch,
  type RecordToProduce,
  type TestBroker,
} from '../../src/test-kit/index.ts';
import { broker } from '../support/broker.ts';
import { fc } from '../support/fast-check.ts';

expect.extend(matchers);
const expectOf = (subject: unknown) => expect(subject) as unknown as BrokerMatchers & { not: BrokerMatchers };
const now = { timeout: 0 };

const offsetsOf = async (started: TestBroker, match: unknown, topic = 'o'): Promise<number[]> =>
  (await started.waitForRecords(topic, match as RecordMatch, { count: 0, exact: false })).map(({ offset }) => offset);

describe('after .not', () => {
  test.each<[unknown, object, string]>([
    [{ drink: 'cola' }, {}, 'a match has no drink'],
    [{ offset: '0' }, {}, 'offset must be of type number'],
    [{ topic: 'other' }, {}, 'for another topic'],
    [{ value: { drink: () => true } }, {}, 'value.drink of a match cannot be a Function'],
    [{ value: new Map() }, {}, 'cannot be a Map'],
    [{ headers: new Map() }, {}, 'not a Map'],
    [Promise.resolve('tea'), {}, 'cannot be a Promise'],
    [null, {}, 'a match must be of type object, not null'],
    [() => Promise.reject(new Error('broken')), {}, 'broken'],
    ['tea', { cuont: 2 }, 'no cuont'],
    ['tea', { count: NaN }, 'count must be of type number, not NaN'],
  ])('the mistake in %p with %j fails the test', async (match, options, message) => {
    const started = await broker({ records: { o: ['coffee'] } });
    await expect(expectOf(started).not.toHaveRecord('o', match as RecordMatch, options)).rejects.toThrow(message);
  });

  test.each(['toHaveTopic', 'toHaveRecord', 'toHaveGroup', 'toHaveZeroLag'] as const)(
    '%s needs a running broker and a name',
    async (name) => {
      const started = await broker();
      await expectOf(started).not[name]('o');
      await expect(expectOf(started).not[name](undefined as never)).rejects.toThrow('must be of type string');
      await expect(expectOf(undefined).not[name]('o')).rejects.toThrow('needs a test broker');
      await started.stop();
      await expect(expectOf(started).not[name]('o')).rejects.toThrow('stopped');
    },
  );

  test('`during` sees a record that arrives later, and shows it', async () => {
    const started = await broker();
    const watching = expect(expectOf(started).not.toHaveRecord('o', /cola/, { during: '30 s' })).rejects.toThrow(
      'offset 0: value "cola"',
    );
    await started.produce('o', 'cola');
    await watching;
  });

  test('records that need a missing registry are an error', async () => {
    const started = await broker({ records: { o: [Buffer.from([0, 0, 0, 0, 1, 2])] } });
    await expect(expectOf(started).not.toHaveRecord('o', { value: { n: 1 } })).rejects.toThrow('no schema registry');
  });
});

describe('a match', () => {
  const KEPT = [{ name: 'o', config: { 'retention.ms': -1 } }];
  const records: RecordToProduce[] = [
    {
      value: Buffer.from([255]),
      timestamp: 5,
      headers: [
        ['hop', 'a'],
        ['hop', 'b'],
        ['none', null],
      ],
    },
    { key: 7, value: { id: 2n ** 53n + 1n, at: '1970-01-01T01:00:00+01:00', items: [{ name: 'tea' }] } },
    '{"share": 0.10000000000000001}',
  ];

  test.each<[unknown, number[]]>([
    [async () => false, []],
    [async ({ key }: { key: string }) => key === '7', [1]],
    [{ valueBytes: Buffer.from([254]) }, []],
    [{ valueBytes: '/w==' }, [0]],
    ['\ufffd', []],
    [{ keyBytes: null }, [0, 2]],
    [{ offset: 1 }, [1]],
    [{ timestamp: new Date(5) }, [0]],
    [{ key: 7 }, [1]],
    [{ value: { id: 2n ** 53n + 1n } }, [1]],
    [{ value: { id: 2 ** 53 } }, []],
    [{ value: { id: undefined } }, [2]],
    [{ value: { share: 0.1 } }, [2]],
    [{ value: { at: new Date(0) } }, [1]],
    [{ value: { at: new Date(1) } }, []],
    [{ timestamp: Temporal.Instant.fromEpochMilliseconds(5) }, [0]],
    [{ value: { at: Temporal.Instant.fromEpochMilliseconds(0) } }, [1]],
    [{ value: { at: Temporal.Instant.fromEpochNanoseconds(1n) } }, []],
    [{ value: { items: [{ name: /^t/ }] } }, [1]],
    [{ value: { items: [/tea/] } }, []],
    [{ value: { items: expect.any(Array) } }, [1]],
    [{ value: expect.not.stringContaining('tea') }, [0, 2]],
    [expect.objectContaining({ key: expect.any(String) }), [1]],
    [{ headers: { hop: 'b' } }, [0]],
    [{ headers: { none: '' } }, []],
    [{ headers: { toString: /./ } }, []],
    [
      {
        headers: [
          ['hop', 'a'],
          ['hop', /b/],
        ],
      },
      [0],
    ],
    [{ headers: [['hop', 'b']] }, []],
  ])('%p selects the offsets %j', async (match, offsets) => {
    expect(await offsetsOf(await broker({ topics: KEPT, records: { o: records } }), match)).toEqual(offsets);
  });

  test('a received record is copied exactly, and matches its copy in another topic', async () => {
    const started = await broker({ topics: KEPT, records: { o: records, copy: ['first'] } });
    const all = await started.records('o');
    await started.produce('copy', all);
    expect((await started.records('copy')).slice(1)).toEqual(
      all.map((each) => ({ ...each, topic: 'copy', offset: each.offset + 1 })),
    );
    for (const each of all) expect(await offsetsOf(started, each, 'copy')).toEqual([each.offset + 1]);
    await started.produce('changed', { ...all[0], value: 'new', headers: { a: '1' } });
    expect(await started.records('changed')).toMatchObject([{ value: 'new', headers: { a: '1' } }]);
  });

  test('a received record matches its copy in a topic of the same name, unless the test gives it an offset', async () => {
    const started = await broker({ records: { o: [{ value: 'tea', headers: { a: '1' } }] } });
    const [record] = await started.records('o');
    await started.clear();
    await started.produce(
      'o',
      record as RecordToProduce,
      { ...record, headers: { a: '1', b: '2' } } as RecordToProduce,
    );
    expect(await offsetsOf(started, record)).toEqual([1]);
    expect(await offsetsOf(started, { ...record, offset: 9 })).toEqual([]);
  });

  test('whatever can be produced matches itself, and no changed record does', async () => {
    type Pair = readonly [original: Content, changed: Content];
    const leaf: fc.Arbitrary<Pair> = fc.oneof(
      fc.string({ unit: 'binary' }).map((text): Pair => [text, `${text} `]),
      fc.double({ noNaN: true, noDefaultInfinity: true }).map((number): Pair => [number, number === 0 ? 1 : -number]),
      fc.bigInt().map((integer): Pair => [integer, integer + 1n]),
      fc.boolean().map((truth): Pair => [truth, !truth]),
      fc.integer().map((ms): Pair => [new Date(ms), new Date(ms + 1)]),
      fc.uint8Array().map((bytes): Pair => [bytes, Uint8Array.of(...bytes, 0)]),
      fc.uint8Array().map((bytes): Pair => [Buffer.of(...bytes, 255), Buffer.of(...bytes, 254)]),
      fc.constant<Pair>([null, '']),
    );
    const layers = fc.array(fc.tuple(fc.option(fc.string(), { freq: 2 }), fc.jsonValue({ maxDepth: 2 })), {
      maxLength: 3,
    });
    const content = fc
      .tuple(leaf, layers)
      .map(([pair, around]) =>
        pair.map((inner) =>
          around.reduce<Content>(
            (part, [name, other]) => (name === null ? [other, part] : { other, [name]: part }),
            inner,
          ),
        ),
      );
    const started = await broker();
    const property = fc.asyncProperty(
      content,
      content,
      content,
      async ([key, otherKey], [value, otherValue], [h, otherH]) => {
        await started.clear();
        const record = { key, value, headers: { h }, timestamp: started.clock.now() };
        const changes = [
          {},
          { key: otherKey },
          { value: otherValue },
          { headers: { h: otherH } },
          { timestamp: record.timestamp + 1 },
        ];
        const [first] = await started.produce(
          'o',
          changes.map((change) => ({ ...record, ...change }) as RecordToProduce),
        );
        expect(await offsetsOf(started, record)).toEqual([first?.offset]);
        expect(await offsetsOf(started, (await started.records('o'))[0])).toEqual([first?.offset]);
      },
    );
    await fc.assert(property, { numRuns: 200 });
  });
});

test('a timestamp may be a month in ISO form', async () => {
  const started = await broker();
  await started.produce('o', { value: 1, timestamp: '2020-12' });
  expect(await started.records('o')).toMatchObject([{ timestamp: Date.UTC(2020, 11) }]);
});

test.each<[unknown, string]>([
  [{ value: { tags: new Set([1]) } }, 'a Set cannot be written as JSON (record 2 for o)'],
  [{ value: 1, timestamp: '01/02/2026' }, '01/02/2026 is ambiguous'],
  [{ valueBytes: 'no base64!' }, 'is not bytes or base64'],
  [{ value: 1, schema: true }, 'no schema registry'],
])('%p is refused before any record is written', async (record, message) => {
  const started = await broker();
  await expect(started.produce('o', 'first', record as RecordToProduce)).rejects.toThrow(message);
  expect(await started.records('o')).toEqual([]);
});

describe('counts and order', () => {
  const withRecords = async () => expectOf(await broker({ records: { o: ['a', 'b', 'a'] } }));

  test('an exact count fails for a duplicate, and a count of 0 for any match', async () => {
    const expected = await withRecords();
    await expected.toHaveRecord('o', 'a', { count: 2, exact: true });
    await expect(expected.toHaveRecord('o', 'a', { exact: true })).rejects.toThrow(
      'o has 2 records with the value a, not 1',
    );
    await expect(expected.toHaveRecord('o', 'b', { count: 0 })).rejects.toThrow('not 0');
  });

  test.each<[RecordMatch[], object, boolean]>([
    [['a', 'b', 'a'], {}, true],
    [['a', 'a', 'b'], {}, false],
    [['a', 'b'], {}, false],
    [[], {}, false],
    [['b', 'a'], { exact: false }, true],
    [['b', 'b'], { exact: false }, false],
    [[/./, 'a', 'a'], { ordered: false }, true],
    [[/./, 'b', 'b'], { ordered: false }, false],
  ])('a, b, a are %p with %j: %p', async (matches, options, passes) => {
    const expected = await withRecords();
    await (passes ? expected : expected.not).toHaveRecords('o', matches, options);
  });

  test('the order is by partition, whichever record arrives first', async () => {
    const started = await broker({
      topics: [{ name: 'o', partitions: 2 }],
      records: { o: [{ value: 'b', partition: 1 }] },
    });
    const waiting = started.waitForRecords('o', ['a', 'b'], { timeout: '30 s' });
    await started.records('o');
    await started.produce('o', 'a');
    expect(await waiting).toMatchObject([{ partition: 0 }, { partition: 1 }]);
    await expect(started.waitForRecords('o', ['b', 'a'], now)).rejects.toThrow(
      /match 2 of 2.*out of order.*by partition/s,
    );
  });
});

test('a failed match shows the nearest records first', async () => {
  const started = await broker({
    records: { o: [{ key: '7', value: { drink: 'tea' } }, { value: { drink: 'cola' } }, 'x', '\x1b[2J'] },
  });
  const message = await started.waitForRecords('o', { value: { drink: 'tee' } }, now).then(String, String);
  expect(message.split('\n').slice(1)).toEqual([
    'The nearest records:',
    '  partition 0, offset 0: key "7", value {"drink":"tea"}',
    '    value.drink is "tea", expected "tee"',
    '  partition 0, offset 1: value {"drink":"cola"}',
    '    value.drink is "cola", expected "tee"',
    '  partition 0, offset 3: value "\\u001b[2J"',
    '    value is "\\u001b[2J", expected {"drink":"tee"}',
  ]);
});

test('more empty records than fit on the stack or in one batch are produced, read and matched', async () => {
  const started = await broker();
  await started.produce('o', new Array<string>(150_000).fill(''), 'last');
  expect((await started.records('o')).length).toBe(150_001);
  expect(await started.waitForRecords('o', 'last', now)).toMatchObject([{ offset: 150_000 }]);
});
