import { randomUuid, type Clock, type Random } from '../../../base/index.ts';
import type { SignedUrl } from './aws-signature.ts';
import { refused, type SaslMechanism, type SaslStep } from './exchange.ts';
import type { TokenValidator } from './oauthbearer.ts';

export const AWS_MESSAGE_VERSION = '2020_10_22';
/** Fields that are not part of the signature. */
const UNSIGNED: ReadonlySet<string> = new Set(['version', 'host', 'user-agent', 'x-amz-signature']);

const LONE_SURROGATE = /\p{Surrogate}/u;

/** Returns the secret access key of an access key id from the broker's config. */
type SecretOf = (accessKeyId: string) => string | undefined;

/**
 * AWS_MSK_IAM, the mechanism of Amazon MSK, with the access keys in the broker's config. The user is the access key id. The
 * client's only message is a presigned URL as JSON, with names in lower case.
 */
export function awsMskIam(
  secretOf: SecretOf,
  { clock, random }: { readonly clock: Clock; readonly random: Random },
): SaslMechanism {
  const check = async (bytes: Buffer): Promise<SaslStep> => {
    const url = fromJson(bytes.toString('utf8'));
    if (url === undefined) return refused('the message is malformed');
    const { verifySignedUrl } = await import('./aws-signature.ts');
    const result = await verifySignedUrl(url, secretOf, clock.now());
    if ('reason' in result) return refused(result.reason, { user: result.accessKeyId });
    const answer = Buffer.from(JSON.stringify({ version: AWS_MESSAGE_VERSION, 'request-id': randomUuid(random) }));
    return { kind: 'signed in', answer, user: result.accessKeyId };
  };
  return () => ({ next: check });
}

function fromJson(text: string): SignedUrl | undefined {
  let fields: unknown;
  try {
    fields = JSON.parse(text);
  } catch {
    return undefined;
  }
  if (typeof fields !== 'object' || fields === null) return undefined;
  const values = new Map<string, string>();
  for (const [name, value] of Object.entries(fields) as [string, unknown][]) {
    // A string with a lone surrogate cannot be part of a URL.
    if (!['string', 'number'].includes(typeof value) || LONE_SURROGATE.test(`${name} ${String(value)}`))
      return undefined;
    values.set(name.toLowerCase(), String(value));
  }
  const [host, signature] = [values.get('host'), values.get('x-amz-signature')];
  if (values.get('version') !== AWS_MESSAGE_VERSION || host === undefined || signature === undefined) return undefined;
  const signed = [...values].filter(([name]) => !UNSIGNED.has(name));
  return { host, signature, parameters: new Map(signed.map(([name, value]) => [originalName(name), value])) };
}

/** `x-amz-signedheaders` becomes `X-Amz-SignedHeaders`. */
const originalName = (name: string): string =>
  name.replace(/(^|-)[a-z]/g, (start) => start.toUpperCase()).replace('Signedheaders', 'SignedHeaders');

/** Validates the tokens that Amazon's libraries for OAUTHBEARER send: a presigned URL in base64url. */
export function awsTokens(secretOf: SecretOf, clock: Clock): TokenValidator {
  return async (token) => {
    const text = Buffer.from(token, 'base64url').toString('utf8');
    const url = URL.canParse(text) ? new URL(text) : undefined;
    const signature = url?.searchParams.get('X-Amz-Signature');
    if (url === undefined || typeof signature !== 'string') return { reason: 'the token is not a presigned URL' };
    const signed = [...url.searchParams].filter(([name]) => !UNSIGNED.has(name.toLowerCase()));
    const { verifySignedUrl } = await import('./aws-signature.ts');
    const result = await verifySignedUrl(
      { host: url.host, signature, parameters: new Map(signed) },
      secretOf,
      clock.now(),
    );
    return 'reason' in result ? { reason: result.reason } : { user: result.accessKeyId, expiresAtMs: undefined };
  };
}
