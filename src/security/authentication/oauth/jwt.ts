/** JSON Web Tokens and key sets, read by the package jose. Import this file dynamically: only OAUTHBEARER needs it. */
import {
  compactVerify,
  createLocalJWKSet,
  decodeJwt,
  decodeProtectedHeader,
  errors,
  UnsecuredJWT,
  type JWK,
} from 'jose';

/** The parts of a token whose signature has not been verified. */
export interface Jwt {
  readonly header: Readonly<Record<string, unknown>>;
  readonly claims: Readonly<Record<string, unknown>>;
}

export type SignatureVerdict = 'valid' | 'unknown key' | 'unsupported' | 'invalid';
export type SignatureVerifier = (token: string) => Promise<SignatureVerdict>;

/** The members of a public key (RFC 7517, RFC 7518). Apache Kafka accepts key sets that have the private ones too. */
const PUBLIC_MEMBERS: ReadonlySet<string> = new Set(['kty', 'use', 'alg', 'kid', 'n', 'e', 'crv', 'x', 'y']);

/** Undefined if the text is not a JSON Web Token. */
export function readJwt(text: string): Jwt | undefined {
  try {
    return { header: decodeProtectedHeader(text), claims: decodeJwt(text) };
  } catch {
    return undefined;
  }
}

export const unsecuredJwt = (claims: Jwt['claims']): string => new UnsecuredJWT(claims).encode();

/** Verifies with the keys for signatures in a JWKS document; never with a shared secret. Throws if it is no such document. */
export function signatureVerifier(document: unknown): SignatureVerifier {
  const { keys } = (document ?? {}) as { readonly keys?: unknown };
  if (!Array.isArray(keys)) throw new Error('it has no list of keys');
  const keySet = createLocalJWKSet({ keys: (keys as readonly (JWK | null)[]).flatMap(publicPart) });
  return async (token) => {
    try {
      await compactVerify(token, keySet);
      return 'valid';
    } catch (error) {
      const { code } = error as errors.JOSEError;
      if (code === errors.JWKSMultipleMatchingKeys.code)
        return verifyWithEach(token, error as errors.JWKSMultipleMatchingKeys);
      if (code === errors.JWKSNoMatchingKey.code) return 'unknown key';
      return code === errors.JWSSignatureVerificationFailed.code ? 'invalid' : 'unsupported';
    }
  };
}

/** Leaves out `key_ops`, because Web Crypto refuses a public key that lists `sign` beside `verify`. */
function publicPart(key: JWK | null): JWK[] {
  const operations: unknown = key?.key_ops ?? ['verify'];
  if (!Array.isArray(operations) || !operations.includes('verify')) return [];
  return [
    Object.fromEntries(Object.entries(key ?? {}).filter(([name, value]) => PUBLIC_MEMBERS.has(name) && value !== null)),
  ];
}

async function verifyWithEach(token: string, keys: errors.JWKSMultipleMatchingKeys): Promise<SignatureVerdict> {
  for await (const key of keys) if (await compactVerify(token, key).catch(() => false)) return 'valid';
  return 'invalid';
}
