import { expect, test } from '@jest/globals';
import { fc } from '../../../test/support/fast-check.ts';
import { isMisspelt, misspellingsIn } from './wrong-topic.ts';

const word = fc.constantFrom('orders', 'order', 'odrers', 'Orders', 'or', 'ders', 'bills', 'bill', '1', '2', '-', '.');
const name = fc.array(word, { minLength: 1, maxLength: 3 }).map((words) => words.join('-'));

test('the index of names finds the same misspellings as a comparison with each name', async () => {
  await fc.assert(
    fc.property(fc.array(name, { minLength: 30, maxLength: 60 }), (names) => {
      const expected = names.map((one) => names.flatMap((other, at) => (isMisspelt(one, other) ? at : [])));
      expect(names.map(misspellingsIn(names))).toEqual(expected);
    }),
  );
});
