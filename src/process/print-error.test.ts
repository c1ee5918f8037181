import { expect, test } from '@jest/globals';
import { FileError } from '../base/index.ts';
import { adviceOn, failureLines } from './print-error.ts';

test.each<[string, Error]>([
  ['the file system', new FileError('EACCES', 'open', 'data')],
  [
    'the file system, as the cause of another error',
    new Error('no data', { cause: new FileError('EACCES', 'open', 'data') }),
  ],
])('there is advice on an error of %s', (_what, error) => {
  expect(adviceOn(error)).toMatch(/^permission denied; grant/);
});

test('a broker on a full disk says which folders may go', () => {
  const error = new Error('no data', { cause: new FileError('ENOSPC', 'write', 'data/.lock') });
  expect(failureLines(error)).toMatch(/the disk is full.*\nottla: to make room .*-delete/);
});
