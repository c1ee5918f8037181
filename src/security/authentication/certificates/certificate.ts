import { createHash, generateKeyPairSync, sign, type KeyObject } from 'node:crypto';
import { isIP } from 'node:net';
import { addressBytes, type Clock, type Random } from '../../../base/index.ts';
import { toPem } from '../stores/pem.ts';
import { bitString, der, integer, objectId, octetString, sequence, set, tagged, text, utcTime } from './der-writer.ts';

/** A private key with its certificate. */
export interface Identity {
  /** The distinguished name, DER. */
  readonly name: Buffer;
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
}

const DAY_MS = 86_400_000;
const ECDSA_WITH_SHA256 = sequence(objectId('1.2.840.10045.4.3.2'));
const TRUE = Buffer.from([0x01, 0x01, 0xff]);

/**
 * Creates a P-256 key and its certificate.
 * @param issuer the authority that signs the certificate; by default, the result is an authority with a self-signed certificate
 */
export function issueCertificate(
  { commonName, hosts = [], days }: Subject,
  issuer: Identity | undefined,
  { clock, random }: { readonly clock: Pick<Clock, 'now'>; readonly random: Random },
): Identity {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const name = sequence(set(sequence(objectId('2.5.4.3'), text(commonName))));
  const publicDer = publicKey.export({ format: 'der', type: 'spki' });
  const keyId = createHash('sha1').update(publicDer).digest();
  // Valid since yesterday, for machines whose clock is behind.
  const validity = sequence(utcTime(clock.now() - DAY_MS), utcTime(clock.now() + days * DAY_MS));
  const serial = random.bytes(16);
  // Sets the first bits to 01, so that the number is positive and does not begin with a zero byte.
  serial[0] = ((serial[0] as number) & 0x3f) | 0x40;
  const body = sequence(
    tagged(0, integer(Buffer.from([2]))),
    integer(serial),
    ECDSA_WITH_SHA256,
    issuer?.name ?? name,
    validity,
    name,
    publicDer,
    tagged(3, sequence(...extensions({ keyId, issuerKeyId: issuer?.keyId, hosts }))),
  );
  const signature = sign('sha256', body, issuer?.key ?? privateKey);
  const certificate = sequence(body, ECDSA_WITH_SHA256, bitString(signature));
  return {
    name,
    key: privateKey,
    keyId,
    keyPem: toPem('PRIVATE KEY', privateKey.export({ format: 'der', type: 'pkcs8' })),
    certificatePem: toPem('CERTIFICATE', certificate),
  };
}

/** @param issuerKeyId undefined for a self-signed authority */
function extensions(options: {
  readonly keyId: Buffer;
  readonly issuerKeyId: Buffer | undefined;
  readonly hosts: readonly string[];
}): Buffer[] {
  const { keyId, issuerKeyId, hosts } = options;
  const extension = (id: string, isCritical: boolean, content: Buffer): Buffer =>
    sequence(objectId(id), ...(isCritical ? [TRUE] : []), octetString(content));
  const keys = [
    extension('2.5.29.14', false, octetString(keyId)),
    extension('2.5.29.35', false, sequence(der(0x80, issuerKeyId ?? keyId))),
  ];
  if (issuerKeyId === undefined)
    // Basic constraints: is an authority. Key usage: signs certificates and revocation lists.
    return [...keys, extension('2.5.29.19', true, sequence(TRUE)), extension('2.5.29.15', true, keyUsage(0x06, 1))];
  const purposes = sequence(objectId('1.3.6.1.5.5.7.3.1'), objectId('1.3.6.1.5.5.7.3.2'));
  return [
    ...keys,
    extension('2.5.29.15', true, keyUsage(0x80, 7)),
    // Extended key usage: server and client, because a broker is both.
    extension('2.5.29.37', false, purposes),
    ...(hosts.length === 0 ? [] : [extension('2.5.29.17', false, sequence(...hosts.map(alternativeName)))]),
  ];
}

/** A bit string with `unused` bits at its end. */
const keyUsage = (bits: number, unused: number): Buffer => der(0x03, Buffer.from([unused, bits]));

function alternativeName(host: string): Buffer {
  return isIP(host) === 0 ? der(0x82, Buffer.from(host)) : der(0x87, addressBytes(host));
}
