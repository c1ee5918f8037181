import { createPrivateKey, createPublicKey, X509Certificate } from 'node:crypto';
import { StoreError } from './security-store.ts';

/** Maximum length of a chain, as in common TLS libraries. */
const MAX_CHAIN = 10;

/**
 * The certificate of a private key, then the one of its issuer, and so on.
 * @param key PKCS #8 in DER
 * @param certificates X.509 in DER, in any order
 */
export function orderedChain(key: Buffer, certificates: readonly Buffer[]): Buffer[] {
  const publicKey = createPublicKey(createPrivateKey({ key, format: 'der', type: 'pkcs8' }));
  const own = certificates.find((der) => new X509Certificate(der).publicKey.equals(publicKey));
  if (own === undefined) throw new StoreError('no certificate belongs to the private key');
  return [own, ...issuersOf(own, certificates)];
}

/** The certificate of the issuer, then the one of its issuer, and so on. */
export function issuersOf(first: Buffer, certificates: readonly Buffer[]): Buffer[] {
  const all = certificates.map((der) => new X509Certificate(der));
  const chain = [new X509Certificate(first)];
  for (const current of chain) {
    const isNew = ({ raw }: X509Certificate): boolean => !chain.some((each) => each.raw.equals(raw));
    // Names are not enough, because several certificates can have the same subject.
    const issuer = all.find((each) => isNew(each) && current.checkIssued(each) && current.verify(each.publicKey));
    if (issuer !== undefined && chain.length < MAX_CHAIN) chain.push(issuer);
  }
  return chain.slice(1).map(({ raw }) => raw);
}
