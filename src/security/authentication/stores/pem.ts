import { createPrivateKey } from 'node:crypto';
import { orderedChain } from './chain.ts';
import { DerError, DerValue } from './der.ts';
import { decrypt, decryptTraditional, WRONG_PASSWORD } from './password-encryption.ts';
import { StoreError, type KeyEntry } from './security-store.ts';

interface Block {
  readonly label: string;
  /** The header `DEK-Info` of a key in OpenSSL's traditional encryption (RFC 1421). */
  readonly encryption: { readonly cipher: string; readonly iv: Buffer } | undefined;
  readonly der: Buffer;
}

const BOUNDARY = /-----(BEGIN|END) ([A-Z0-9 ]{1,40})-----/g;
/** The IV has a fixed length, because continuation lines of a properties file leave no space after it. */
const ENCRYPTION = /^Proc-Type:4,ENCRYPTEDDEK-Info:((?:AES|CAMELLIA|ARIA)[\w-]+,[\dA-F]{32}|[\w-]+,[\dA-F]{16})/i;
const CERTIFICATES = ['CERTIFICATE', 'TRUSTED CERTIFICATE', 'X509 CERTIFICATE'];
const KEY_TYPES: Readonly<Record<string, 'pkcs1' | 'sec1' | 'pkcs8'>> = {
  'PRIVATE KEY': 'pkcs8',
  'ENCRYPTED PRIVATE KEY': 'pkcs8',
  'RSA PRIVATE KEY': 'pkcs1',
  'EC PRIVATE KEY': 'sec1',
};
/** The tag of the rejected usages in OpenSSL's trust settings, and the usages for TLS: server, client, any. */
const REJECTED = 0xa0;
const TLS_USAGES = ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2', '2.5.29.37.0'];

/** Lines may be indented, joined, or separated by a literal `\n`, as in properties files, YAML and environment variables. */
function blocksOf(text: string): Block[] {
  const boundaries = [...text.matchAll(BOUNDARY)];
  return boundaries.flatMap(({ 0: line, 1: kind, 2: label = '', index }, at) => {
    if (kind !== 'BEGIN') return [];
    const end = boundaries[at + 1];
    if (end?.[1] !== 'END' || end[2] !== label) throw new StoreError(`-----END ${label}----- is missing`);
    const body = text.slice(index + line.length, end.index).replace(/\\[rn]|\s/g, '');
    const [headers = '', info] = ENCRYPTION.exec(body) ?? [];
    const [cipher, iv = ''] = info?.split(',') ?? [];
    const encryption = cipher === undefined ? undefined : { cipher: cipher.toLowerCase(), iv: Buffer.from(iv, 'hex') };
    return [{ label, encryption, der: Buffer.from(body.slice(headers.length), 'base64') }];
  });
}

/** The certificates in a PEM text, in DER, except those marked as rejected for TLS. Throws StoreError if there is none. */
export function readPemCertificates(text: string): Buffer[] {
  const blocks = blocksOf(text).filter(({ label }) => CERTIFICATES.includes(label));
  if (blocks.length === 0) throw new StoreError('it contains no certificate (-----BEGIN CERTIFICATE-----)');
  const found = blocks.flatMap(({ der }) => {
    const { whole } = DerValue.read(der);
    return isRejected(der.subarray(whole.length)) ? [] : [whole];
  });
  if (found.length === 0) throw new StoreError('all its certificates are marked as rejected for TLS');
  return found;
}

function isRejected(trustSettings: Buffer): boolean {
  if (trustSettings.length === 0) return false;
  const rejected = DerValue.read(trustSettings)
    .children()
    .find(({ tag }) => tag === REJECTED);
  return rejected?.children().some((usage) => TLS_USAGES.includes(usage.objectId())) === true;
}

/**
 * Reads the private key in `key` and its certificates in `chain`. Both may be the same text.
 * @param password decrypts the key, if it is encrypted
 */
export function readPemKey(key: string, chain: string, password: string | undefined): KeyEntry {
  const keys = blocksOf(key).filter(({ label }) => label.endsWith('PRIVATE KEY'));
  const [block] = keys;
  if (block === undefined || keys.length > 1)
    throw new StoreError(`it contains ${keys.length} private keys instead of one`);
  const der = privateKeyDer(block, password);
  return { key: der, chain: orderedChain(der, readPemCertificates(chain)) };
}

function privateKeyDer(block: Block, password: string | undefined): Buffer {
  const type = KEY_TYPES[block.label];
  if (type === undefined) throw new StoreError(`${block.label} is not supported: convert the key to PKCS #8`);
  const isEncrypted = block.encryption !== undefined || block.label.startsWith('ENCRYPTED');
  if (isEncrypted && password === undefined)
    throw new StoreError('the private key is encrypted, and no password is set');
  const read = (key: Buffer): Buffer | undefined => {
    try {
      return createPrivateKey({ key, format: 'der', type, passphrase: password }).export({
        format: 'der',
        type: 'pkcs8',
      });
    } catch {
      return undefined;
    }
  };
  let der: Buffer | undefined;
  try {
    der = read(isEncrypted ? decrypted(block, password ?? '') : block.der);
  } catch (error) {
    // OpenSSL 3 has further algorithms, such as Camellia, but lacks the older ones, and its keys are not cached.
    der =
      (error instanceof StoreError || error instanceof DerError) && error.message !== WRONG_PASSWORD
        ? read(block.der)
        : undefined;
    if (der === undefined) throw error;
  }
  if (der === undefined) throw new StoreError(isEncrypted ? WRONG_PASSWORD : 'the private key is damaged');
  return der;
}

function decrypted({ der, encryption }: Block, password: string): Buffer {
  if (encryption !== undefined) return decryptTraditional(encryption.cipher, encryption.iv, der, password);
  const info = DerValue.read(der);
  return decrypt(info.child(0), info.child(1).octets(), password);
}

/** Encodes a certificate or key as PEM. */
export function toPem(label: 'CERTIFICATE' | 'TRUSTED CERTIFICATE' | 'PRIVATE KEY', der: Buffer): string {
  const lines = der.toString('base64').match(/.{1,64}/g) ?? [];
  return `-----BEGIN ${label}-----\n${lines.join('\n')}\n-----END ${label}-----\n`;
}
