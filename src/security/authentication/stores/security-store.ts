/** A private key with its certificate chain, the key's own certificate first. */
export interface KeyEntry {
  /** PKCS #8 in DER. */
  readonly key: Buffer;
  /** X.509 in DER. */
  readonly chain: readonly Buffer[];
}

/** The content of a key store or trust store. */
export interface SecurityStore {
  /** Empty without the password of the keys. */
  readonly keys: readonly KeyEntry[];
  /** What Java trusts: trusted entries, and the first certificate of each key (TrustStoreUtil). X.509 in DER. */
  readonly trusted: readonly Buffer[];
}

/** A store cannot be read. The message is the reason and contains no secret. */
export class StoreError extends Error {
  override name = 'StoreError';
}
