import { expect, test } from '@jest/globals';
import * as v from 'valibot';
import { check, whole } from './index.ts';

const reset = v.variant('to', [
  v.object({ to: v.picklist(['earliest', 'latest']) }),
  v.object({ to: v.picklist(['offset', 'time']) }),
  v.object({ to: v.literal('shift') }),
]);
const request = v.object({ records: v.array(v.strictObject({ value: v.optional(v.string()) })) });

test.each<[string, v.GenericSchema, unknown]>([
  ['to must be earliest or latest or offset or time or shift', reset, { to: 'never' }],
  ['to must be of type string, not number', reset, { to: 5 }],
  ['records.0 must be of type object, not array', request, { records: [['tea']] }],
  ['count is 9007199254740992: it must be at most 9007199254740991', v.object({ count: whole }), { count: 2 ** 53 }],
])('the message is "%s"', (message, schema, value) => {
  expect(() => check(schema, value, 'the request')).toThrow(new Error(message));
});
