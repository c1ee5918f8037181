import { expect, test } from '@jest/globals';
import { recordsOf } from '../../../test/support/hunted-runs.ts';
import type { StoredRecord } from '../history/history.ts';
import { changedValues } from './control.ts';

test.each([
  ['{"id":"o-7","n":9,"price":"1.50"}', ['{"id":"o-7","n":10,"price":"2.50"}', '{"id":"o-a","n":9,"price":"1.50"}']],
  ['coffee 9', ['coffee 10', 'coffee a']],
  ['order-7', ['order-a']],
  ['\0\x01', []],
])('a control changes %j', (value, expected) => {
  const inputs = recordsOf('orders', [value, '{"id":"o-8","n":9,"price":"1.50"}']);
  expect(changedValues(inputs[0] as StoredRecord, inputs).map((each) => String(each.value))).toEqual(expected);
});
