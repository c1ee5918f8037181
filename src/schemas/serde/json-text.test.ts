import { expect, test } from '@jest/globals';
import { fc } from '../../../test/support/fast-check.ts';
import { membersOf } from './json-text.ts';

test('the members of any object or list are those that JSON.parse finds', async () => {
  await fc.assert(
    fc.property(fc.oneof(fc.dictionary(fc.string(), fc.jsonValue()), fc.array(fc.jsonValue())), (container) => {
      const members = membersOf(Buffer.from(JSON.stringify(container, null, '\r\n\t ')));
      expect(members.map(({ name, json }) => [name, json.toString()])).toEqual(
        Object.entries(container).map(([name, value]) => [Array.isArray(container) ? '' : name, JSON.stringify(value)]),
      );
    }),
  );
});
