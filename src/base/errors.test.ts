import { runInNewContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import { asError, messageOf } from './errors.ts';

test('an error of another realm, and one that only inherits from Error, keep their message', () => {
  for (const error of [runInNewContext("new Error('full')"), Object.create(new Error('full'))] as unknown[]) {
    expect(asError(error)).toBe(error);
    expect(messageOf(error)).toBe('full');
  }
});

test.each([undefined, null, 'full', { name: 'FileError', message: 'full' }])('%j becomes an error', (value) => {
  expect(asError(value)).toBeInstanceOf(Error);
});
