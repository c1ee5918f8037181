import { Sha256Node } from '@smithy/core/checksum';
import { SignatureV4 } from '@smithy/signature-v4';
import { parseTime } from '../../../base/index.ts';
import { isSameText } from './same-text.ts';

/** Allowed difference between the clocks of client and broker, ms. */
const SKEW_MS = 5 * 60_000;
/** Longest accepted validity of a signature, s. */
const MAX_VALIDITY_S = 900;
const SERVICE = 'kafka-cluster';
const ACTION = 'kafka-cluster:Connect';
const ALGORITHM = 'AWS4-HMAC-SHA256';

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
export async function verifySignedUrl(
  { host, parameters, signature }: SignedUrl,
  secretOf: (accessKeyId: string) => string | undefined,
  nowMs: number,
): Promise<{ readonly accessKeyId: string } | { readonly reason: string; readonly accessKeyId?: string }> {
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
  const keys = { accessKeyId, secret: secret ?? '', sessionToken: undefined };
  const expected = await signUrl(host, region, keys, signedAtMs, { query: Object.fromEntries(parameters), validity });
  if (!isSameText(signature, expected['X-Amz-Signature'] ?? '') || secret === undefined)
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
export async function signUrl(
  host: string,
  region: string,
  { accessKeyId, secret, sessionToken }: AwsKeys,
  nowMs: number,
  { query, validity } = { query: { Action: ACTION } as Record<string, string>, validity: MAX_VALIDITY_S },
): Promise<Record<string, string>> {
  const credentials = { accessKeyId, secretAccessKey: secret, ...(sessionToken !== undefined && { sessionToken }) };
  const signer = new SignatureV4({ service: SERVICE, region, credentials, sha256: Sha256Node });
  const request = { method: 'GET', protocol: 'https:', hostname: host, path: '/', headers: { host }, query };
  const signed = await signer.presign(request, { signingDate: nowMs / 1000, expiresIn: validity });
  return signed.query as Record<string, string>;
}
