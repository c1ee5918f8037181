import { failure, type FailureKind, type StoreFailure } from './object-store.ts';

/** The fields of the errors of the AWS SDK and of Node's sockets. */
export interface S3Error {
  readonly name?: string;
  readonly code?: string;
  readonly message?: string;
  readonly $metadata?: { readonly httpStatusCode?: number; readonly attempts?: number };
}

type Cause = readonly [kind: FailureKind, text: string];

const FULL: Cause = ['full', 'is full'];
const SLOW: Cause = ['slow', 'does not answer in time'];
const DENIED: Cause = ['denied', 'denies access'];

/** By the code of S3, or the name or code of the error. Checked in this order. */
const CAUSES: readonly (readonly [RegExp, Cause])[] = [
  [/^NoSuchBucket$/, ['unreachable', 'does not exist: create the bucket']],
  [
    /^(Credentials|Token)ProviderError$/,
    ['denied', 'needs credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, a profile or a role'],
  ],
  [/Quota|StorageFull|InsufficientStorage/, FULL],
  [/^(TimeoutError|ETIMEDOUT|RequestTimeout)$/, SLOW],
  [/^SlowDown|Throttl/, ['slow', 'limits the rate of requests']],
  [/^(BadDigest|IncompleteBody|InvalidPart)$/, ['damaged', 'has received damaged data']],
  [/^(ExpiredToken|InvalidToken|AuthorizationHeaderMalformed)$/, DENIED],
];

const BY_STATUS: Readonly<Record<number, Cause>> = {
  401: DENIED,
  403: DENIED,
  429: ['slow', 'limits the rate of requests'],
  // The response to HEAD has no body, and so no code that tells SlowDown from another cause.
  503: ['slow', 'limits the rate of requests or is overloaded'],
  504: SLOW,
  507: FULL,
};

const MAX_DETAIL_LENGTH = 200;

/** Describes an error that is about the store instead of one object. */
export function failureOf(store: string, error: S3Error): StoreFailure {
  // The SDK calls a reset connection a TimeoutError, but keeps its code.
  const code = error.code ?? error.name ?? 'Error';
  const status = error.$metadata?.httpStatusCode;
  const [kind, text] =
    CAUSES.find(([pattern]) => pattern.test(code))?.[1] ??
    BY_STATUS[status ?? 0] ??
    (['unreachable', status === undefined ? 'cannot be reached' : `answers with status ${status}`] as const);
  const [line = ''] = (error.message ?? '').split(/[\r\n]/, 1);
  const detail = line.slice(0, MAX_DETAIL_LENGTH).replace(/\.$/, '');
  return failure(kind, `${store} ${text} (${detail.includes(code) ? detail : `${code}: ${detail}`})`);
}
