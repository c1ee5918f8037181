import { createHmac, timingSafeEqual } from 'node:crypto';
import { DerTag, DerValue } from './der.ts';
import { checkIterations, decrypt, deriveKey } from './password-encryption.ts';
import { issuersOf, orderedChain } from './chain.ts';
import { StoreError, type KeyEntry, type SecurityStore } from './security-store.ts';

const DATA = '1.2.840.113549.1.7.1';
const ENCRYPTED_DATA = '1.2.840.113549.1.7.6';
const KEY_BAG = '1.2.840.113549.1.12.10.1.1';
const ENCRYPTED_KEY_BAG = '1.2.840.113549.1.12.10.1.2';
const CERTIFICATE_BAG = '1.2.840.113549.1.12.10.1.3';
/** Attributes of the certificate of a key, and of a trusted entry of keytool. */
const LOCAL_KEY_ID = '1.2.840.113549.1.9.21';
const TRUSTED_USAGE = '2.16.840.1.113894.746875.1.1';

const HASHES: Readonly<Record<string, string>> = {
  '1.3.14.3.2.26': 'sha1',
  '2.16.840.1.101.3.4.2.4': 'sha224',
  '2.16.840.1.101.3.4.2.1': 'sha256',
  '2.16.840.1.101.3.4.2.2': 'sha384',
  '2.16.840.1.101.3.4.2.3': 'sha512',
};

/**
 * Reads a PKCS #12 file (RFC 7292), as written by keytool, OpenSSL and other programs.
 * @param password without one, only unencrypted certificates can be read
 * @param keyPassword without it, keys are not read
 */
export function readPkcs12(
  bytes: Buffer,
  password: string | undefined,
  keyPassword: string | undefined,
): SecurityStore {
  const [, content, mac] = DerValue.read(bytes).children();
  if (content === undefined || content.child(0).objectId() !== DATA)
    throw new StoreError('it is not a PKCS #12 file with a password');
  const safe = content.child(1).child(0).octets();
  if (mac !== undefined && password !== undefined) verify(mac, safe, password);
  const bags = DerValue.read(safe)
    .children()
    .flatMap((part) => DerValue.read(contentOf(part, password)).children());
  const keyBags = bags.filter((bag) => [KEY_BAG, ENCRYPTED_KEY_BAG].includes(kindOf(bag)));
  const certificateBags = bags.filter((bag) => kindOf(bag) === CERTIFICATE_BAG);
  const keys = keyPassword === undefined ? [] : keyBags.map((bag) => keyOf(bag, keyPassword));
  return {
    keys: keys.map((key): KeyEntry => ({ key, chain: orderedChain(key, certificateBags.map(certificateOf)) })),
    trusted: trustedIn(certificateBags, keyBags.length > 0),
  };
}

const kindOf = (bag: DerValue): string => bag.child(0).objectId();
const certificateOf = (bag: DerValue): Buffer => bag.child(1).child(0).child(1).child(0).octets();
const hasAttribute = (bag: DerValue, id: string): boolean =>
  bag
    .children()[2]
    ?.children()
    .some((each) => kindOf(each) === id) === true;

function keyOf(bag: DerValue, password: string): Buffer {
  const value = bag.child(1).child(0);
  return kindOf(bag) === KEY_BAG ? value.whole : decrypt(value.child(0), value.child(1).octets(), password);
}

/** All certificates except those that are only in the file as issuers in the chain of a key. */
function trustedIn(bags: readonly DerValue[], hasKeys: boolean): Buffer[] {
  const marked = bags.filter((bag) => hasAttribute(bag, LOCAL_KEY_ID));
  const ofKeys = hasKeys && marked.length === 0 ? bags.slice(0, 1) : marked;
  const issuers = ofKeys.flatMap((bag) => issuersOf(certificateOf(bag), bags.map(certificateOf)));
  const isEntry = (bag: DerValue): boolean => ofKeys.includes(bag) || hasAttribute(bag, TRUSTED_USAGE);
  return bags
    .filter((bag) => isEntry(bag) || !issuers.some((der) => der.equals(certificateOf(bag))))
    .map(certificateOf);
}

function contentOf(part: DerValue, password: string | undefined): Buffer {
  const kind = part.child(0).objectId();
  const value = part.child(1).child(0);
  if (kind === DATA) return value.octets();
  if (kind !== ENCRYPTED_DATA)
    throw new StoreError('the file is encrypted with a public key, and only passwords are supported');
  if (password === undefined) throw new StoreError('the certificates are encrypted, and no password is set');
  const encrypted = value.child(1, DerTag.sequence);
  return decrypt(encrypted.child(1), encrypted.child(2).octets(), password);
}

function verify(mac: DerValue, content: Buffer, password: string): void {
  const [digest, salt, iterations] = mac.children();
  const hash = HASHES[digest?.child(0).child(0).objectId() ?? ''];
  if (digest === undefined || salt === undefined || hash === undefined)
    throw new StoreError('the checksum of the file has an unsupported algorithm');
  const expected = digest.child(1).octets();
  const key = deriveKey(password, salt.octets(), checkIterations(iterations?.integer() ?? 1), {
    purpose: 3,
    hash,
    bytes: expected.length,
  });
  const actual = createHmac(hash, key).update(content).digest();
  if (actual.length !== expected.length || !timingSafeEqual(actual, expected))
    throw new StoreError('the password is wrong, or the file is damaged');
}
