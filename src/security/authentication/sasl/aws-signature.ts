import { createHash, createHmac } from 'node:crypto';
import { isoTime, parseTime } from '../../../base/index.ts';
import { isSameText } from './same-text.ts';

/** Allowed difference between the clocks of client and broker, ms. */
const SKEW_MS = 5 * 60_000;
/** Longest accepted validity of a signature, s. */
const MAX_VALIDITY_S = 900;
const SERVICE = 'kafka-cluster';
const ACTION = 'kafka-cluster:Connect';
const ALGORITHM = 'AWS4-HMAC-SHA256';
const EMPTY_HASH = createHash('sha256').digest('hex');

export interface SignedUrl {
  readonly host: string;
  /** The signed query parameters, with their names as in the signature. */
  readonly parameters: ReadonlyMap<string, string>;
  readonly signature: string;
}

/**
 * Verifies a presigned URL for `kafka-cluster:Connect` (AWS Signature Version 4). Returns the access key id, or the reason if the
 * URL is invalid.
 * @param secretOf returns the secret access key of an access key id
 */
export function verifySignedUrl(
  { host, parameters, signature }: SignedUrl,
  secretOf: (accessKeyId: string) => string | undefined,
  nowMs: number,
): { readonly accessKeyId: string } | { readonly reason: string; readonly accessKeyId?: string } {
  const get = (name: string): string => parameters.get(name) ?? '';
  const date = get('X-Amz-Date');
  const [accessKeyId = '', day = '', region = '', service, end] = get('X-Amz-Credential').split('/');
  const validity = Number(get('X-Amz-Expires'));
  const signedAtMs = parseTime(date.replace(/^(\d{4})(\d\d)(\d\dT\d\d)(\d\d)(\d\dZ)$/, '$1-$2-$3:$4:$5'));
  if (get('Action') !== ACTION) return { reason: `the signature is not for ${ACTION}` };
  if (get('X-Amz-Algorithm') !== ALGORITHM || get('X-Amz-SignedHeaders') !== 'host' || signedAtMs === undefined)
    return { reason: 'the signature is malformed' };
  if (service !== SERVICE || end !== 'aws4_request' || !date.startsWith(day))
    return { reason: 'the credential is malformed' };
  if (!(validity > 0 && validity <= MAX_VALIDITY_S))
    return { reason: `X-Amz-Expires must be from 1 to ${MAX_VALIDITY_S}`, accessKeyId };
  if (nowMs > signedAtMs + validity * 1000 || nowMs < signedAtMs - SKEW_MS)
    return { reason: 'the signature has expired, or the clocks differ', accessKeyId };
  const secret = secretOf(accessKeyId);
  const expected = signatureOf(host, parameters, scopeOf(day, region), secret ?? '');
  if (!isSameText(signature, expected) || secret === undefined)
    return { reason: 'the access key is unknown, or the client has another secret for it', accessKeyId };
  return { accessKeyId };
}

export interface AwsKeys {
  readonly accessKeyId: string;
  readonly secret: string;
  /** Only temporary keys have one. */
  readonly sessionToken: string | undefined;
}

/** Returns the query parameters of a presigned URL for `kafka-cluster:Connect`. */
export function signUrl(host: string, region: string, keys: AwsKeys, nowMs: number): [name: string, value: string][] {
  const date = isoTime(nowMs).replace(/[-:]|\.\d+/g, '');
  const scope = scopeOf(date.slice(0, 8), region);
  const parameters = new Map([
    ['Action', ACTION],
    ['X-Amz-Algorithm', ALGORITHM],
    ['X-Amz-Credential', `${keys.accessKeyId}/${scope}`],
    ['X-Amz-Date', date],
    ['X-Amz-Expires', String(MAX_VALIDITY_S)],
    ['X-Amz-SignedHeaders', 'host'],
  ]);
  if (keys.sessionToken !== undefined) parameters.set('X-Amz-Security-Token', keys.sessionToken);
  return [...parameters, ['X-Amz-Signature', signatureOf(host, parameters, scope, keys.secret)]];
}

const scopeOf = (day: string, region: string): string => `${day}/${region}/${SERVICE}/aws4_request`;

function signatureOf(host: string, parameters: SignedUrl['parameters'], scope: string, secret: string): string {
  const query = [...parameters]
    .map(([name, value]) => `${encoded(name)}=${encoded(value)}`)
    .sort()
    .join('&');
  const request = ['GET', '/', query, `host:${host}`, '', 'host', EMPTY_HASH].join('\n');
  const text = [
    ALGORITHM,
    parameters.get('X-Amz-Date'),
    scope,
    createHash('sha256').update(request).digest('hex'),
  ].join('\n');
  const hmac = (key: Buffer | string, value: string): Buffer => createHmac('sha256', key).update(value).digest();
  return hmac(scope.split('/').reduce<Buffer | string>(hmac, `AWS4${secret}`), text).toString('hex');
}

/** Percent-encoding of everything but letters, digits and `-._~`. */
const encoded = (text: string): string =>
  encodeURIComponent(text).replace(/[!'()*]/g, (letter) => `%${letter.charCodeAt(0).toString(16).toUpperCase()}`);
