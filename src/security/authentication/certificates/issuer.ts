/** The certificates and tokens of a start's clients. Their keys follow from one secret, so they stay valid over restarts. */
import { createECDH, createHmac, createPrivateKey, type KeyObject } from 'node:crypto';
import { issueCertificate, type Identity } from './certificate.ts';
import { systemClock, systemRandom } from '../../../base/index.ts';

const DAYS = 825;

/** A P-256 key. Its hash differs from that of `generatedPassword`, so no user's password is a key. */
export function signingKey(secret: string, purpose: string): KeyObject {
  const d = createHmac('sha512', secret).update(purpose).digest().subarray(0, 32);
  const curve = createECDH('prime256v1');
  curve.setPrivateKey(d);
  const point = curve.getPublicKey();
  const [x, y] = [1, 33].map((at) => point.toString('base64url', at, at + 32));
  return createPrivateKey({
    format: 'jwk',
    key: { kty: 'EC', crv: 'P-256', d: d.toString('base64url'), x: x ?? '', y: y ?? '' },
  });
}

const environment = { clock: systemClock, random: systemRandom };

/**
 * All authorities have the same name, because Java and Go would not even send a certificate from an authority with another name.
 * @param secret by default a random one
 */
export const clientAuthority = (secret?: string): Identity =>
  issueCertificate(
    {
      commonName: 'Ottla clients',
      days: DAYS,
      key: secret === undefined ? undefined : signingKey(secret, 'certificates'),
    },
    undefined,
    environment,
  );

export const clientCertificate = (user: string, authority: Identity): Identity =>
  issueCertificate({ commonName: user, days: DAYS }, authority, environment);
