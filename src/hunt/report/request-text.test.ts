import { expect, test } from '@jest/globals';
import { requestOf } from '../../../test/support/hunted-runs.ts';
import { requestDescriber } from './request-text.ts';

const SIGN_IN = 'a request that may be a sign-in';
const describe = requestDescriber([requestOf('CLAIM 17\n')]);

test.each([
  ['a query of PostgreSQL', 3, 'Q\0\0\0\x0bCOMMIT\0', '"COMMIT"'],
  [
    'one whose length is a letter',
    4,
    'Q\0\0\0Jinsert into authors\n  values (1)\0',
    '"insert into authors values (1)"',
  ],
  ['a query of MySQL', 2, '\x07\0\0\0\x03COMMIT', '"COMMIT"'],
  ['a command of Redis', 9, '*3\r\n$3\r\nSET\r\n$10\r\nm\xc3\xbcller-17\r\n$3\r\ntea\r\n', '"SET müller-17 tea"'],
  ['HTTP, without query and headers', 1, 'PUT /rows/7?k=hunter2 HTTP/1.1\r\nCookie: hunter2\r\n\r\n', '"PUT /rows/7"'],
  ['a command that is also sent later', 1, 'CLAIM 18\n', '"CLAIM 18"'],
  ['a long request', 9, 'x'.repeat(100), `"${'x'.repeat(80)}..."`],
  ['TLS', 9, '\x17\x03\x03\0\x20abc\x01def', 'a request without readable text'],
  ['the start of a session of PostgreSQL', 2, '\0\0\0\x20\0\x03\0\0user\0shop\0database\0shop\0\0', SIGN_IN],
  ['its password', 3, 'p\0\0\0\x0chunter2\0', SIGN_IN],
  ['a password that looks like SQL', 3, 'p\0\0\0\x0edelete me\0', SIGN_IN],
  ['a password of MySQL', 2, '\x08\0\0\x03hunter2\0', SIGN_IN],
  ['a password of AMQP', 2, '\x01\0\0\0\0\0\x20\x05PLAIN\0guest\0hunter2', SIGN_IN],
  ['a password of SMTP', 4, 'aHVudGVyMg==\r\n', SIGN_IN],
  ['a late sign-in to Redis', 50, '*2\r\n$4\r\nAUTH\r\n$7\r\nhunter2\r\n', SIGN_IN],
  ['a sign-in over HTTP', 50, 'POST /login/hunter2 HTTP/1.1\r\n\r\n', SIGN_IN],
])('%s, as request %i of its connection', (_, numberInConnection, text, expected) => {
  expect(describe(requestOf(text, { numberInConnection }))).toBe(expected);
});
