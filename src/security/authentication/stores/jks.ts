import { createHash, timingSafeEqual } from 'node:crypto';
import { DerValue } from './der.ts';
import { StoreError, type KeyEntry, type SecurityStore } from './security-store.ts';

const MAGIC = 0xfeedfeed;
const SHA1_BYTES = 20;
/** Java includes this text in the checksum of a store. */
const WHITENER = 'Mighty Aphrodite';
const KEY_ENTRY = 1;
const TRUSTED_ENTRY = 2;

export const isJks = (bytes: Buffer): boolean => bytes.length > 12 && bytes.readUInt32BE(0) === MAGIC;

/**
 * Reads Java's own store format (JKS, sun.security.provider.JavaKeyStore).
 * @param password without it, the checksum is not verified
 * @param keyPassword without it, keys are not read
 */
export function readJks(bytes: Buffer, password: string | undefined, keyPassword: string | undefined): SecurityStore {
  if (password !== undefined) verify(bytes, password);
  const end = bytes.length - SHA1_BYTES;
  let at = 4;
  const take = (count: number): Buffer => {
    if (count < 0 || at + count > end) throw new StoreError('the store is truncated');
    return bytes.subarray(at, (at += count));
  };
  const int = (): number => take(4).readInt32BE(0);
  const text = (): string => take(take(2).readUInt16BE(0)).toString('utf8');
  const isSecondVersion = int() === 2;
  const certificate = (): Buffer => {
    if (isSecondVersion) text();
    return take(int());
  };
  const keys: KeyEntry[] = [];
  const trusted: Buffer[] = [];
  for (let left = int(); left > 0; left--) {
    const tag = int();
    text();
    take(8);
    if (tag === TRUSTED_ENTRY) trusted.push(certificate());
    else if (tag === KEY_ENTRY) {
      const sealed = take(int());
      const chain: Buffer[] = [];
      for (let links = int(); links > 0; links--) chain.push(certificate());
      trusted.push(...chain.slice(0, 1));
      if (keyPassword !== undefined) keys.push({ key: unseal(sealed, keyPassword), chain });
    } else throw new StoreError(`the store has an entry of unknown kind ${tag}`);
  }
  return { keys, trusted };
}

/** UTF-16, big endian. */
const passwordBytes = (password: string): Buffer => Buffer.from(password, 'utf16le').swap16();

const sha1 = (...parts: readonly (Buffer | string)[]): Buffer => {
  const hash = createHash('sha1');
  for (const part of parts) hash.update(part);
  return hash.digest();
};

function verify(bytes: Buffer, password: string): void {
  const content = bytes.subarray(0, -SHA1_BYTES);
  const expected = sha1(passwordBytes(password), WHITENER, content);
  if (!timingSafeEqual(expected, bytes.subarray(-SHA1_BYTES)))
    throw new StoreError('the password is wrong, or the store is damaged');
}

/** Decrypts a key: it is XORed with a chain of SHA-1 hashes that starts with the salt. */
function unseal(sealed: Buffer, password: string): Buffer {
  const data = DerValue.read(sealed).child(1).octets();
  const secret = passwordBytes(password);
  const plain = Buffer.from(data.subarray(SHA1_BYTES, -SHA1_BYTES));
  let mask = data.subarray(0, SHA1_BYTES);
  for (let at = 0; at < plain.length; at++) {
    if (at % SHA1_BYTES === 0) mask = sha1(secret, mask);
    plain[at] = (plain[at] as number) ^ (mask[at % SHA1_BYTES] as number);
  }
  const check = data.subarray(-SHA1_BYTES);
  if (data.length < 2 * SHA1_BYTES || !timingSafeEqual(sha1(secret, plain), check))
    throw new StoreError('the password of the key is wrong');
  return plain;
}
