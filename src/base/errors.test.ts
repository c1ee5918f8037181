import { runInNewContext } from 'node:vm';
import { expect, test } from '@jest/globals';
import { asError, isError, messageOf } from './errors.ts';
import { FileError, isFileError } from './file-system.ts';

test('an error of another realm is recognized', () => {
  const copy: unknown = runInNewContext("new (class extends Error { name = 'FileError' })('full')");
  expect([copy, new FileError('EIO', 'read', 'a'), new Error('a')].map(isFileError)).toEqual([false, true, false]);
  expect(isError(copy, 'WireError', 'FileError')).toBe(true);
  expect(asError(copy)).toBe(copy);
  expect(messageOf(copy)).toBe('full');
});

test('the reason of an aborted signal is an error', () => {
  expect(isError(AbortSignal.abort().reason, 'AbortError')).toBe(true);
});

test.each([undefined, null, 'FileError', { name: 'FileError', message: 'a topic can have this name' }])(
  '%j is no error',
  (value) => {
    expect([isError(value), isFileError(value), isError(asError(value))]).toEqual([false, false, true]);
  },
);
