import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import type { Random } from '../../../base/index.ts';
import { SCRAM_HASHES, type ScramName, type TokenSecret } from './scram.ts';

/** A delegation token in the cluster metadata. */
export interface StoredToken {
  readonly tokenId: string;
  /** Such as `User:alice`. */
  readonly owner: string;
  readonly expirationTimestamp: number;
}

const ITERATIONS = 4096;

/** Derives the SCRAM credentials of delegation tokens, and caches them until the token changes. */
export function tokenCredentials(
  mechanism: ScramName,
  { hmacOf, random }: { readonly hmacOf: (tokenId: string) => Buffer; readonly random: Random },
): (token: StoredToken) => TokenSecret {
  const known = new WeakMap<StoredToken, TokenSecret>();
  const hash = SCRAM_HASHES[mechanism];
  return (token) => {
    let secret = known.get(token);
    if (secret !== undefined) return secret;
    const salt = random.bytes(16);
    const keyBytes = createHash(hash).digest().length;
    const salted = pbkdf2Sync(hmacOf(token.tokenId).toString('base64'), salt, ITERATIONS, keyBytes, hash);
    const keyed = (text: string): Buffer => createHmac(hash, salted).update(text).digest();
    secret = {
      salt,
      iterations: ITERATIONS,
      storedKey: createHash(hash).update(keyed('Client Key')).digest(),
      serverKey: keyed('Server Key'),
      owner: token.owner.slice(token.owner.indexOf(':') + 1),
      expiresAtMs: token.expirationTimestamp,
    };
    known.set(token, secret);
    return secret;
  };
}
