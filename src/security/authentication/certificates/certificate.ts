import { createHash, createPublicKey, generateKeyPairSync, sign, type KeyObject } from 'node:crypto';
import { isIP } from 'node:net';
import { AsnConvert, OctetString } from '@peculiar/asn1-schema';
import * as x509 from '@peculiar/asn1-x509';
import type { Clock, Random } from '../../../base/index.ts';
import { toPem } from '../stores/pem.ts';

/** A private key with its certificate. */
export interface Identity {
  readonly name: x509.Name;
  readonly key: KeyObject;
  /** The subject key identifier (SHA-1 of the public key), by which certificates refer to the key. */
  readonly keyId: Buffer;
  /** PEM, PKCS #8. */
  readonly keyPem: string;
  /** PEM. */
  readonly certificatePem: string;
}

export interface Subject {
  /** `CN` */
  readonly commonName: string;
  /** Names and addresses for which a server's certificate is valid. Empty for clients. */
  readonly hosts?: readonly string[];
  readonly days: number;
  /** By default a new one. */
  readonly key?: KeyObject | undefined;
}

const DAY_MS = 86_400_000;
const ECDSA_WITH_SHA256 = new x509.AlgorithmIdentifier({ algorithm: '1.2.840.10045.4.3.2' });
const COMMON_NAME = '2.5.4.3';

/**
 * Creates a P-256 key and its certificate.
 * @param issuer the authority that signs the certificate; by default, the result is an authority with a self-signed certificate
 */
export function issueCertificate(
  { commonName, hosts = [], days, key }: Subject,
  issuer: Identity | undefined,
  { clock, random }: { readonly clock: Pick<Clock, 'now'>; readonly random: Random },
): Identity {
  const privateKey = key ?? generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
  const publicKey = createPublicKey(privateKey);
  const value = new x509.AttributeValue({ utf8String: commonName });
  const name = new x509.Name([
    new x509.RelativeDistinguishedName([new x509.AttributeTypeAndValue({ type: COMMON_NAME, value })]),
  ]);
  const publicDer = publicKey.export({ format: 'der', type: 'spki' });
  const keyId = createHash('sha1').update(publicDer).digest();
  const serial = random.bytes(16);
  // Sets the first bits to 01, so that the number is positive and does not begin with a zero byte.
  serial[0] = ((serial[0] as number) & 0x3f) | 0x40;
  const validity = new x509.Validity();
  // Valid since yesterday, for machines whose clock is behind.
  validity.notBefore = new x509.Time(clock.now() - DAY_MS);
  validity.notAfter = new x509.Time(clock.now() + days * DAY_MS);
  const tbsCertificate = new x509.TBSCertificate({
    version: x509.Version.v3,
    serialNumber: new Uint8Array(serial).buffer,
    signature: ECDSA_WITH_SHA256,
    issuer: issuer?.name ?? name,
    validity,
    subject: name,
    subjectPublicKeyInfo: AsnConvert.parse(publicDer, x509.SubjectPublicKeyInfo),
    extensions: new x509.Extensions(extensions(keyId, issuer, hosts)),
  });
  const signature = sign('sha256', Buffer.from(AsnConvert.serialize(tbsCertificate)), issuer?.key ?? privateKey);
  const signatureValue = new Uint8Array(signature).buffer;
  const certificate = new x509.Certificate({ tbsCertificate, signatureAlgorithm: ECDSA_WITH_SHA256, signatureValue });
  return {
    name,
    key: privateKey,
    keyId,
    keyPem: toPem('PRIVATE KEY', privateKey.export({ format: 'der', type: 'pkcs8' })),
    certificatePem: toPem('CERTIFICATE', Buffer.from(AsnConvert.serialize(certificate))),
  };
}

const extension = (extnID: string, content: object, critical = false): x509.Extension =>
  new x509.Extension({ extnID, critical, extnValue: new OctetString(AsnConvert.serialize(content)) });

function extensions(keyId: Buffer, issuer: Identity | undefined, hosts: readonly string[]): x509.Extension[] {
  const { keyCertSign, cRLSign, digitalSignature } = x509.KeyUsageFlags;
  const keyIdentifier = new x509.KeyIdentifier(issuer?.keyId ?? keyId);
  const common = [
    extension(x509.id_ce_subjectKeyIdentifier, new x509.SubjectKeyIdentifier(keyId)),
    extension(x509.id_ce_authorityKeyIdentifier, new x509.AuthorityKeyIdentifier({ keyIdentifier })),
    extension(
      x509.id_ce_keyUsage,
      new x509.KeyUsage(issuer === undefined ? keyCertSign | cRLSign : digitalSignature),
      true,
    ),
  ];
  if (issuer === undefined)
    return [...common, extension(x509.id_ce_basicConstraints, new x509.BasicConstraints({ cA: true }), true)];
  const names = hosts.map((host) => new x509.GeneralName(isIP(host) === 0 ? { dNSName: host } : { iPAddress: host }));
  return [
    ...common,
    // A broker is both a server and a client.
    extension(x509.id_ce_extKeyUsage, new x509.ExtendedKeyUsage([x509.id_kp_serverAuth, x509.id_kp_clientAuth])),
    ...(names.length === 0 ? [] : [extension(x509.id_ce_subjectAltName, new x509.SubjectAlternativeName(names))]),
  ];
}
