import { expect, test } from '@jest/globals';
import { SimulatedClock } from '../../base/index.ts';
import { sharedLookup } from './name-lookup.ts';

/** Name servers that answer when the test says so, with an address or the code of an error. */
function nameServers() {
  const clock = new SimulatedClock();
  const asked: ((answer: string) => void)[] = [];
  const lookup = sharedLookup(async () => {
    const answer = await new Promise<string>((answered) => asked.push(answered));
    if (answer.startsWith('E')) throw Object.assign(new Error(answer), { code: answer });
    return [{ address: answer, family: 4 }];
  }, clock);
  const find = (): Promise<unknown> =>
    new Promise((found) => lookup('controller.test', {}, (error, address) => found(error?.code ?? address)));
  const answered = (answer: string): Promise<unknown> => {
    const found = find();
    asked.at(-1)?.(answer);
    return found;
  };
  return { clock, asked, find, answered };
}

test('while the name servers are slow, connections share one lookup and use the previous address', async () => {
  const { clock, asked, find, answered } = nameServers();
  await answered('192.0.2.1');
  const found = Promise.all([find(), find()]);
  clock.advance(200);
  expect(await found).toEqual(['192.0.2.1', '192.0.2.1']);
  expect(asked).toHaveLength(2);
});

test.each([
  ['a new address is used at once', '192.0.2.2', '192.0.2.2'],
  ['the previous address is used if no name server answers', 'EAI_AGAIN', '192.0.2.1'],
  ['a removed name is an error', 'ENOTFOUND', 'ENOTFOUND'],
])('%s', async (_, answer, expected) => {
  const { answered } = nameServers();
  await answered('192.0.2.1');
  expect(await answered(answer)).toBe(expected);
});
