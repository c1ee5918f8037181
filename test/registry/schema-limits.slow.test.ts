import { expect, test } from '@jest/globals';
import { SeededRandom } from '../../src/base/index.ts';
import { refusal, registryOfFile, type Answer } from '../support/registry-client.ts';

const send = registryOfFile();

const times = <T>(count: number, make: (index: number) => T): T[] =>
  Array.from({ length: count }, (_, index) => make(index));

const register = (subject: string, schemaType: string, schema: unknown, references: object[] = []): Promise<Answer> =>
  send('POST', `/subjects/${subject}/versions`, {
    schemaType,
    schema: typeof schema === 'string' ? schema : JSON.stringify(schema),
    references,
  });

const LONG_NAME = 'customer_shipping_address_additional_line_of_the_order2';
const [accepted, incompatible] = [{ status: 200 }, refusal(40901)];
const invalid = (reason: string): object => ({ status: 422, body: { message: expect.stringContaining(reason) } });
let subjects = 0;

test.each([
  ['^([a-z]+_?)+$', LONG_NAME, accepted],
  ['^(?!_)([a-z]+_?)+$', LONG_NAME, invalid('cannot be matched within')],
  ['^(?!_)[a-z]+$', 'note', incompatible],
  ['(?i)^X\\-\\p{Alnum}+$', 'x-note', incompatible],
  ['^\\u{6e}[^]', 'note', incompatible],
  ['\\p{InOgham}', 'note', invalid('InOgham')],
])('the pattern %s for strings, and a new number %s', async (pattern, name, expected) => {
  const subject = `pattern-${subjects++}`;
  const schema = { type: 'object', patternProperties: { [pattern]: { type: 'string' } }, additionalProperties: false };
  expect(await register(subject, 'JSON', schema)).toMatchObject(accepted);
  expect(await register(subject, 'JSON', { ...schema, properties: { [name]: { type: 'number' } } })).toMatchObject({
    ...expected,
  });
});

// Comparing each member with each would exceed the limits of time and memory.
test('a oneOf with 8,000 constants gets its verdict', async () => {
  const codes = (first: number, description: string): object[] =>
    times(8_000, (index) => ({ const: first + index, description }));
  await register('codes', 'JSON', { oneOf: codes(0, 'a') });
  expect(await register('codes', 'JSON', { oneOf: codes(0, 'b').reverse() })).toMatchObject(accepted);
  expect(await register('codes', 'JSON', { oneOf: codes(4_000, 'c') })).toMatchObject({ ...incompatible });
});

test('an Avro union of 8,000 records gets its verdict', async () => {
  const events = (count: number): object[] =>
    times(count, (index) => ({ type: 'record', name: `E${index}`, fields: [] }));
  await register('events', 'AVRO', events(8_000));
  expect(await register('events', 'AVRO', events(7_999))).toMatchObject({ ...incompatible });
});

test('an imported Protobuf type is compared once, however many paths lead to it', async () => {
  const levels = times(40, (level) => `message L${level} { L${level + 1} a = 1; L${level + 1} b = 2; }`).join('');
  await register('levels', 'PROTOBUF', `syntax = "proto3"; ${levels} message L40 {}`);
  const references = [{ name: 'levels.proto', subject: 'levels', version: 1 }];
  for (const name of ['root', 'top'])
    expect(
      await register(
        'tree',
        'PROTOBUF',
        `syntax = "proto3"; import "levels.proto"; message T { L0 ${name} = 1; }`,
        references,
      ),
    ).toMatchObject(accepted);
});

test('a request above a limit is refused with that limit', async () => {
  expect(await register('large', 'AVRO', 'x'.repeat(4 * 1024 * 1024 + 1))).toMatchObject({
    body: { error_code: 42209, message: 'The schema is too large: it has more than 4194304 characters' },
  });
  expect(
    await register(
      'large',
      'AVRO',
      '"int"',
      times(20_000, () => ({})),
    ),
  ).toMatchObject({ body: { error_code: 413, message: 'a request has at most 20000 JSON values' } });
});

test('a list that is sent in pieces is complete', async () => {
  for (const name of ['a', 'b', 'c']) await register(`long-${name}`, 'JSON', { title: name.repeat(200_000) });
  expect((await send('GET', '/schemas?subjectPrefix=long-')).body).toHaveLength(3);
});

test('concurrent registrations get one version and one id for each schema', async () => {
  const answers = await Promise.all(times(12, (index) => register('race', 'JSON', { title: `${index % 6}` })));
  expect(new Set(answers.map(({ body }) => (body as { id: number }).id)).size).toBe(6);
  expect((await send('GET', '/subjects/race/versions')).body).toEqual([1, 2, 3, 4, 5, 6]);
});

test('the list of subjects stays sorted and complete while subjects come and go', async () => {
  const random = new SeededRandom(1);
  const existing = new Set<string>();
  for (let step = 0; step < 100; step++) {
    const subject = `listed-${random.below(5)}`;
    if (existing.delete(subject))
      for (const query of ['', '?permanent=true']) await send('DELETE', `/subjects/${subject}${query}`);
    else {
      existing.add(subject);
      await register(subject, 'AVRO', '"int"');
    }
    if (random.chance(30))
      expect((await send('GET', '/subjects?subjectPrefix=listed-')).body).toEqual([...existing].sort());
  }
});
