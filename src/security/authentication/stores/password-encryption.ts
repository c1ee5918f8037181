/** Password-based encryption as in key stores and encrypted private keys (RFC 8018 and RFC 7292). */
import { createDecipheriv, createHash, getCipherInfo, pbkdf2Sync, scryptSync } from 'node:crypto';
import type { DerValue } from './der.ts';
import { derivedKey } from './derived-keys.ts';
import { decryptRc2 } from './rc2.ts';
import { decryptRc4 } from './rc4.ts';
import { StoreError } from './security-store.ts';

/** Limit of the iterations of a key derivation. Common programs use fewer, and more would take minutes. */
const MAX_ITERATIONS = 10_000_000;

const PBES2 = '1.2.840.113549.1.5.13';
const PBKDF2 = '1.2.840.113549.1.5.12';
const SCRYPT = '1.3.6.1.4.1.11591.4.11';

export const WRONG_PASSWORD = 'the password is wrong';

/** The ciphers of PBES2 by object identifier, with their key sizes. */
const CIPHERS: Readonly<Record<string, readonly [name: string, keyBytes: number]>> = {
  '2.16.840.1.101.3.4.1.2': ['aes-128-cbc', 16],
  '2.16.840.1.101.3.4.1.22': ['aes-192-cbc', 24],
  '2.16.840.1.101.3.4.1.42': ['aes-256-cbc', 32],
  '1.3.14.3.2.7': ['des-cbc', 8],
  '1.2.840.113549.3.7': ['des-ede3-cbc', 24],
};

/** HMACs of PBKDF2. SHA-1 is the default. */
const HMACS: Readonly<Record<string, string>> = {
  '1.2.840.113549.2.7': 'sha1',
  '1.2.840.113549.2.8': 'sha224',
  '1.2.840.113549.2.9': 'sha256',
  '1.2.840.113549.2.10': 'sha384',
  '1.2.840.113549.2.11': 'sha512',
};

/** The older algorithms of PKCS #12, all with SHA-1. */
const OLDER: Readonly<Record<string, readonly [name: string, keyBytes: number]>> = {
  '1.2.840.113549.1.12.1.1': ['rc4', 16],
  '1.2.840.113549.1.12.1.2': ['rc4', 5],
  '1.2.840.113549.1.12.1.3': ['des-ede3-cbc', 24],
  '1.2.840.113549.1.12.1.4': ['des-ede-cbc', 16],
  '1.2.840.113549.1.12.1.5': ['rc2', 16],
  '1.2.840.113549.1.12.1.6': ['rc2', 5],
};

/** PBES1. The first one is the default of `openssl pkcs8` before version 1.1. */
const PBES1: Readonly<Record<string, readonly [hash: string, cipher: string]>> = {
  '1.2.840.113549.1.5.3': ['md5', 'des-cbc'],
  '1.2.840.113549.1.5.6': ['md5', 'rc2'],
  '1.2.840.113549.1.5.10': ['sha1', 'des-cbc'],
  '1.2.840.113549.1.5.11': ['sha1', 'rc2'],
};

/**
 * Derives key material from a password (PKCS #12, RFC 7292, appendix B). `purpose` is 1 for a key, 2 for an IV, 3 for a MAC key.
 */
export function deriveKey(password: string, salt: Buffer, iterations: number, kind: KeyKind): Buffer {
  const parameters = ['pkcs12', password, salt, iterations, kind.purpose, kind.hash, kind.bytes];
  return derivedKey(parameters, () => computeKey(password, salt, iterations, kind));
}

interface KeyKind {
  readonly purpose: 1 | 2 | 3;
  readonly hash: string;
  readonly bytes: number;
}

function repeatedHash(hash: string, input: Buffer, iterations: number): Buffer {
  let digest = input;
  for (let i = 0; i < iterations; i++) digest = createHash(hash).update(digest).digest();
  return digest;
}

function computeKey(password: string, salt: Buffer, iterations: number, { purpose, hash, bytes }: KeyKind): Buffer {
  const blockBytes = hash === 'sha384' || hash === 'sha512' ? 128 : 64;
  const filled = (source: Buffer): Buffer =>
    Buffer.alloc(Math.ceil(source.length / blockBytes) * blockBytes, source.length === 0 ? 0 : source);
  const text = Buffer.from(`${password}\0`, 'utf16le').swap16();
  const input = Buffer.concat([filled(salt), filled(text)]);
  const parts: Buffer[] = [];
  for (let made = 0; made < bytes;) {
    const digest = repeatedHash(hash, Buffer.concat([Buffer.alloc(blockBytes, purpose), input]), iterations);
    parts.push(digest);
    made += digest.length;
    // Each block of the input becomes itself + the repeated digest + 1.
    const added = Buffer.alloc(blockBytes, digest);
    for (let block = 0; block < input.length; block += blockBytes) {
      let carry = 1;
      for (let i = blockBytes - 1; i >= 0; i--) {
        carry += (input[block + i] as number) + (added[i] as number);
        input[block + i] = carry & 0xff;
        carry >>= 8;
      }
    }
  }
  return Buffer.concat(parts).subarray(0, bytes);
}

export function checkIterations(iterations: number): number {
  if (iterations < 1 || iterations > MAX_ITERATIONS) throw new StoreError(`${iterations} iterations are not supported`);
  return iterations;
}

/** Decrypts data with the algorithm of an AlgorithmIdentifier. Throws StoreError for a wrong password. */
export function decrypt(algorithm: DerValue, data: Buffer, password: string): Buffer {
  const id = algorithm.child(0).objectId();
  const parameters = algorithm.child(1);
  if (id === PBES2) return decryptPbes2(parameters, data, password);
  const pbes1 = PBES1[id];
  if (pbes1 !== undefined) return decryptPbes1(pbes1, parameters, data, password);
  const older = OLDER[id];
  if (older === undefined) throw new StoreError(`the encryption ${id} is not supported`);
  const [name, keyBytes] = older;
  const salt = parameters.child(0).octets();
  const iterations = checkIterations(parameters.child(1).integer());
  const key = deriveKey(password, salt, iterations, { purpose: 1, hash: 'sha1', bytes: keyBytes });
  const iv = deriveKey(password, salt, iterations, { purpose: 2, hash: 'sha1', bytes: 8 });
  return decipher(name, key, iv, data);
}

/** Decrypts a key with the header `DEK-Info`, whose key derivation is OpenSSL's EVP_BytesToKey. Throws StoreError. */
export function decryptTraditional(cipher: string, iv: Buffer, data: Buffer, password: string): Buffer {
  const keyBytes = cipher === 'des-cbc' ? 8 : getCipherInfo(cipher)?.keyLength;
  if (keyBytes === undefined) throw new StoreError(`the encryption ${cipher} is not supported`);
  let key = Buffer.alloc(0);
  while (key.length < keyBytes)
    key = Buffer.concat([
      key,
      createHash('md5').update(key.subarray(-16)).update(password).update(iv.subarray(0, 8)).digest(),
    ]);
  return decipher(cipher, key.subarray(0, keyBytes), iv, data);
}

function decryptPbes1(
  [hash, cipher]: readonly [string, string],
  parameters: DerValue,
  data: Buffer,
  password: string,
): Buffer {
  const input = Buffer.concat([Buffer.from(password), parameters.child(0).octets()]);
  const iterations = checkIterations(parameters.child(1).integer());
  const derived = derivedKey(['pbes1', hash, input, iterations], () => repeatedHash(hash, input, iterations));
  return decipher(cipher, derived.subarray(0, 8), derived.subarray(8, 16), data);
}

function decryptPbes2(parameters: DerValue, data: Buffer, password: string): Buffer {
  const [kdf, encryption] = [parameters.child(0), parameters.child(1)];
  const cipher = CIPHERS[encryption.child(0).objectId()];
  const derive = { [PBKDF2]: pbkdf2Key, [SCRYPT]: scryptKey }[kdf.child(0).objectId()];
  if (derive === undefined || cipher === undefined)
    throw new StoreError('the encryption is not supported: convert the store with AES');
  const [name, keyBytes] = cipher;
  return decipher(name, derive(kdf.child(1), password, keyBytes), encryption.child(1).octets(), data);
}

/** RFC 7914. Node refuses more than 32 MiB of memory, as OpenSSL does. */
function scryptKey(parameters: DerValue, password: string, keyBytes: number): Buffer {
  const salt = parameters.child(0).octets();
  const [N = 0, r = 0, p = 0] = [1, 2, 3].map((at) => parameters.child(at).integer());
  return derivedKey(['scrypt', password, salt, keyBytes, N, r, p], () =>
    scryptSync(password, salt, keyBytes, { N, r, p }),
  );
}

function pbkdf2Key(parameters: DerValue, password: string, keyBytes: number): Buffer {
  const [salt, iterations, ...options] = parameters.children();
  if (salt === undefined || iterations === undefined) throw new StoreError('the encryption has no salt');
  const hmac = options.find(({ tag }) => tag === 0x30);
  const hash = hmac === undefined ? 'sha1' : HMACS[hmac.child(0).objectId()];
  if (hash === undefined) throw new StoreError('the key derivation is not supported');
  const inputs = [password, salt.octets(), checkIterations(iterations.integer()), keyBytes, hash] as const;
  return derivedKey(['pbkdf2', ...inputs], () => pbkdf2Sync(...inputs));
}

function decipher(name: string, key: Buffer, iv: Buffer, data: Buffer): Buffer {
  if (name === 'rc2') return withoutPadding(decryptRc2(key, iv, data));
  if (name === 'rc4') return decryptRc4(key, data);
  // OpenSSL 3 has only DES with three keys. With repeated keys, it is the same as DES with one or two.
  const cipher = /^des-.*cbc$/.test(name)
    ? createDecipheriv('des-ede3-cbc', Buffer.alloc(24, key), iv)
    : createDecipheriv(name, key, iv);
  try {
    return Buffer.concat([cipher.update(data), cipher.final()]);
  } catch {
    throw new StoreError(WRONG_PASSWORD);
  }
}

function withoutPadding(data: Buffer): Buffer {
  const count = data.at(-1) ?? 0;
  if (count < 1 || count > 8 || count > data.length) throw new StoreError(WRONG_PASSWORD);
  return data.subarray(0, -count);
}
