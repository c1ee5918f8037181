import { decodeLeniently, type FileSystem } from '../../../base/index.ts';
import { isJks, readJks } from './jks.ts';
import { readPemCertificates, readPemKey } from './pem.ts';
import { readPkcs12 } from './pkcs12.ts';
import { StoreError, type KeyEntry, type SecurityStore } from './security-store.ts';
import { DerError } from './der.ts';

type KeyStoreConfig =
  | 'ssl.keystore.type'
  | 'ssl.keystore.location'
  | 'ssl.keystore.password'
  | 'ssl.keystore.key'
  | 'ssl.keystore.certificate.chain'
  | 'ssl.key.password';
type TrustStoreConfig =
  | 'ssl.truststore.type'
  | 'ssl.truststore.location'
  | 'ssl.truststore.password'
  | 'ssl.truststore.certificates';

/** Returns the value of a config; null if it is not set. */
type Get<Name> = (name: Name) => string | null;

/** Reads the private key; undefined if no key store is configured. Throws StoreError (DefaultSslEngineFactory). */
export function loadKeyStore(get: Get<KeyStoreConfig>, files: FileSystem): KeyEntry | undefined {
  const [type, path, password] = [
    get('ssl.keystore.type')?.toUpperCase(),
    get('ssl.keystore.location'),
    get('ssl.keystore.password'),
  ];
  const [key, chain] = [get('ssl.keystore.key'), get('ssl.keystore.certificate.chain')];
  const keyPassword = get('ssl.key.password') ?? undefined;
  if (key === null && chain !== null)
    throw new StoreError('ssl.keystore.certificate.chain is set without ssl.keystore.key');
  if (key !== null) {
    if (type !== 'PEM') throw new StoreError(`ssl.keystore.key needs ssl.keystore.type=PEM, not ${type}`);
    if (chain === null) throw new StoreError('ssl.keystore.key is set without ssl.keystore.certificate.chain');
    if (path !== null) throw new StoreError('ssl.keystore.key and ssl.keystore.location are both set: use one of them');
  }
  if (type === 'PEM' && (key !== null || path !== null) && password !== null)
    throw new StoreError('ssl.keystore.password is not for PEM: set ssl.key.password if the private key is encrypted');
  if (key !== null && chain !== null) return readPemKey(key, chain, keyPassword);
  if (path === null && password !== null)
    throw new StoreError('ssl.keystore.password is set without ssl.keystore.location');
  if (path === null) return undefined;
  const bytes = read(files, path);
  if (type === 'PEM') {
    const text = decodeLeniently(bytes);
    return at(path, () => readPemKey(text, text, keyPassword));
  }
  refusePem(path, bytes, 'ssl.keystore.type');
  if (password === null) throw new StoreError('ssl.keystore.location is set without ssl.keystore.password');
  const [entry] = at(path, () => readStore(type, bytes, password, keyPassword ?? password)).keys;
  if (entry === undefined) throw new StoreError(`${path} contains no private key`);
  return entry;
}

/** Reads the trusted certificates (DER); undefined if no trust store is configured. Throws StoreError. */
export function loadTrustStore(get: Get<TrustStoreConfig>, files: FileSystem): readonly Buffer[] | undefined {
  const [type, path, password] = [
    get('ssl.truststore.type')?.toUpperCase(),
    get('ssl.truststore.location'),
    get('ssl.truststore.password'),
  ];
  const certificates = get('ssl.truststore.certificates');
  if (certificates !== null && type !== 'PEM')
    throw new StoreError(`ssl.truststore.certificates needs ssl.truststore.type=PEM, not ${type}`);
  if (certificates !== null && path !== null)
    throw new StoreError('ssl.truststore.certificates and ssl.truststore.location are both set: use one of them');
  if (type === 'PEM' && (certificates !== null || path !== null) && password !== null)
    throw new StoreError('a PEM file has no ssl.truststore.password');
  if (certificates !== null) return readPemCertificates(certificates);
  if (path === null && password !== null)
    throw new StoreError('ssl.truststore.password is set without ssl.truststore.location');
  if (path === null) return undefined;
  const bytes = read(files, path);
  if (type === 'PEM') return at(path, () => readPemCertificates(decodeLeniently(bytes)));
  refusePem(path, bytes, 'ssl.truststore.type');
  const { trusted } = at(path, () => readStore(type, bytes, password ?? undefined));
  if (trusted.length === 0) throw new StoreError(`${path} contains no trusted certificate`);
  return trusted;
}

function refusePem(path: string, bytes: Buffer, config: string): void {
  if (bytes.includes('-----BEGIN ')) throw new StoreError(`${path} is a PEM file: set ${config}=PEM`);
}

/** The types `JKS` and `PKCS12` accept files of both formats, as in Java. */
function readStore(type: string | undefined, bytes: Buffer, password?: string, keyPassword?: string): SecurityStore {
  if (!['JKS', 'PKCS12'].includes(type ?? ''))
    throw new StoreError(`the store type ${type} is not supported: use JKS, PKCS12 or PEM`);
  return isJks(bytes) ? readJks(bytes, password, keyPassword) : readPkcs12(bytes, password, keyPassword);
}

function read(files: FileSystem, path: string): Buffer {
  try {
    return files.readFile(path);
  } catch (error) {
    throw new StoreError(`${path} cannot be read: ${(error as NodeJS.ErrnoException).code}`);
  }
}

/** Adds the path to an error. */
function at<T>(path: string, work: () => T): T {
  try {
    return work();
  } catch (error) {
    throw new StoreError(`${path}: ${storeProblem(error)}`);
  }
}

/** The reason why a store cannot be read. Replaces the messages of other errors, because they may contain parts of the store. */
export function storeProblem(error: unknown): string {
  if (error instanceof StoreError) return error.message;
  return error instanceof DerError
    ? 'it is not a key store, or it is damaged'
    : 'it contains an unsupported or damaged key or certificate';
}
