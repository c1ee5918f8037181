import { WaitTimeoutError } from '../access/wait-time.ts';
import { TooManyRecordsError } from '../records/expectations.ts';

/** The `code` of each error response, with its status and its meaning. */
export const FAILURES = {
  invalid: { status: 400, means: 'the body or a parameter is wrong' },
  timeout: { status: 400, means: 'the condition of a wait was still false at the timeout' },
  tooManyRecords: { status: 400, means: 'the topic has more records than an exact wait allows' },
  failed: { status: 400, means: 'the broker refused the operation or could not complete it' },
  unauthorized: { status: 401, means: 'the token is missing or wrong' },
  forbidden: { status: 403, means: 'the host is not localhost, and the API has no token' },
  notFound: { status: 404, means: 'the operation or an id is unknown' },
  tooLarge: { status: 413, means: 'the body is too large' },
  contentType: { status: 415, means: 'the content type is not application/json' },
} as const;

export type FailureCode = keyof typeof FAILURES;

export function failure(code: FailureCode, error: string, more: object = {}): Response {
  const headers = code === 'unauthorized' ? { 'www-authenticate': 'Bearer' } : {};
  return Response.json({ error, code, ...more }, { status: FAILURES[code].status, headers });
}

const BY_ERROR_NAME = new Map<string, FailureCode>([
  ['WaitTimeoutError', 'timeout'],
  ['TooManyRecordsError', 'tooManyRecords'],
  ['UnknownIdError', 'notFound'],
]);

export const failureOf = ({ name, message }: Error, more?: object): Response =>
  failure(BY_ERROR_NAME.get(name) ?? 'failed', message, more);

/** The reverse of `failureOf`, for a client. */
export function errorOf(code: string | undefined, message: string): Error {
  if (code === 'timeout') return new WaitTimeoutError(message);
  if (code === 'tooManyRecords') return new TooManyRecordsError(message);
  const [name = 'Error'] = [...BY_ERROR_NAME].find(([, each]) => each === code) ?? [];
  return Object.assign(new Error(message), { name });
}
