import { X509Certificate } from 'node:crypto';
import type { TLSSocket } from 'node:tls';
import { parseTime, systemClock } from '../../../base/index.ts';
import { toPem } from '../stores/pem.ts';

/** Extended key usages (RFC 5280). */
const USAGE = { server: '1.3.6.1.5.5.7.3.1', client: '1.3.6.1.5.5.7.3.2', any: '2.5.29.37.0' } as const;

/**
 * OpenSSL's trust settings after a certificate (X509_CERT_AUX), which end a chain at an authority that is not self-signed.
 * They also replace its extended key usages, which Java does not check in an anchor.
 * In DER: a sequence that contains the sequence of the usages for servers and clients.
 */
const ANCHOR = Buffer.from('3016301406082b0601050507030106082b06010505070302', 'hex');

/** The errors of OpenSSL after it has chosen the wrong one of several authorities with the same subject. */
const WRONG_ISSUER = ['CERT_SIGNATURE_FAILURE', 'SELF_SIGNED_CERT_IN_CHAIN'];

/**
 * The certificates of a trust store. Each one is an anchor, as in Java (PKIXValidator). OpenSSL alone accepts only chains up to a
 * self-signed certificate, and tries only one certificate for each subject. Node's `allowPartialTrustChain` solves only the first.
 */
export class TrustAnchors {
  /** For the option `ca` of Node. */
  readonly pem: readonly string[];
  readonly #all: readonly X509Certificate[];
  /** The anchors that OpenSSL may not find. */
  readonly #overlooked: readonly X509Certificate[];

  /** @param certificates X.509 in DER */
  constructor(certificates: readonly Buffer[]) {
    const all = [...new Map(certificates.map((der) => [der.toString('base64'), new X509Certificate(der)])).values()];
    const bySubject = new Map<string, X509Certificate[]>();
    for (const each of all) bySubject.set(each.subject, [...(bySubject.get(each.subject) ?? []), each]);
    const hasNamesake = ({ subject }: X509Certificate): boolean => bySubject.get(subject)?.length !== 1;
    const hasIssuer = (each: X509Certificate): boolean =>
      bySubject.get(each.issuer)?.some((issuer) => isSignedBy(each, issuer)) === true;
    this.#all = all;
    this.#overlooked = all.filter((each) => hasNamesake(each) || !hasIssuer(each));
    this.pem = all.map((each) =>
      each.ca && (each.keyUsage !== undefined || !isSignedBy(each, each))
        ? toPem('TRUSTED CERTIFICATE', Buffer.concat([each.raw, ANCHOR]))
        : toPem('CERTIFICATE', each.raw),
    );
  }

  /** If not, a peer that OpenSSL refuses must be checked with `accepts`. */
  get isOpenSslEnough(): boolean {
    return this.#overlooked.length === 0;
  }

  /** Whether the signatures of a chain in PEM lead to an anchor. For checking configs only: it ignores validity and usages. */
  isAnchorOf(chainPem: string): boolean {
    const chain = chainPem.split(/(?=-----BEGIN )/).map((pem) => new X509Certificate(pem));
    return chain.some((each) => this.#all.some((anchor) => anchor.raw.equals(each.raw) || isSignedBy(each, anchor)));
  }

  /** Whether a certificate that OpenSSL has refused is an anchor itself, or is signed by one that OpenSSL did not try. */
  accepts(peer: X509Certificate, role: 'server' | 'client', { authorizationError }: TLSSocket): boolean {
    if (!isCurrent(peer)) return false;
    if (this.#overlooked.some(({ raw }) => raw.equals(peer.raw))) return true;
    const usages = peer.keyUsage as readonly string[] | undefined;
    return (
      WRONG_ISSUER.includes(String(authorizationError)) &&
      (usages?.some((usage) => usage === USAGE[role] || usage === USAGE.any) ?? true) &&
      this.#overlooked.some((anchor) => anchor.ca && isCurrent(anchor) && isSignedBy(peer, anchor))
    );
  }
}

const isSignedBy = (certificate: X509Certificate, issuer: X509Certificate): boolean =>
  certificate.issuer === issuer.subject && certificate.verify(issuer.publicKey);

/** By the time of the system, which OpenSSL uses for all other certificates. */
const isCurrent = ({ validFrom, validTo }: X509Certificate): boolean =>
  (parseTime(validFrom) ?? Infinity) <= systemClock.now() && systemClock.now() <= (parseTime(validTo) ?? -Infinity);
