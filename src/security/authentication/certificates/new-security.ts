import type { Clock, Random } from '../../../base/index.ts';
import { issueCertificate, type Identity } from './certificate.ts';
import { jaasText } from '../../../config/index.ts';

/** New keys and certificates for a broker and its clients, and the configs to use them. */
export interface NewSecurity {
  readonly authority: Identity;
  readonly server: Identity;
  /** A client's certificate for the first user. */
  readonly client: Identity;
  /** Configs of the broker, except those that contain keys and certificates or their paths. */
  readonly properties: ReadonlyMap<string, string>;
}

/** Some clients accept no server certificate with a longer validity. */
const SERVER_DAYS = 825;
const AUTHORITY_DAYS = 3650;

/**
 * Creates a certificate authority, certificates for a broker and a client, and the configs of a SASL_SSL listener.
 * @param users passwords by user name, for PLAIN; the first user gets a certificate too
 */
export function newSecurity(
  { hosts, users }: { readonly hosts: readonly string[]; readonly users: ReadonlyMap<string, string> },
  environment: { readonly clock: Pick<Clock, 'now'>; readonly random: Random },
): NewSecurity {
  const authority = issueCertificate({ commonName: 'Ottla', days: AUTHORITY_DAYS }, undefined, environment);
  const [user = 'client'] = users.keys();
  const options = [...users].map(([name, password]) => [`user_${name}`, password] as const);
  const scram = jaasText('scram.ScramLoginModule');
  return {
    authority,
    server: issueCertificate({ commonName: hosts[0] ?? 'localhost', hosts, days: SERVER_DAYS }, authority, environment),
    client: issueCertificate({ commonName: user, days: SERVER_DAYS }, authority, environment),
    properties: new Map([
      ['security.inter.broker.protocol', 'SASL_SSL'],
      ['sasl.enabled.mechanisms', 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512'],
      ['listener.name.sasl_ssl.plain.sasl.jaas.config', jaasText('plain.PlainLoginModule', options)],
      ['listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config', scram],
      ['listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config', scram],
      ['ssl.keystore.type', 'PEM'],
      ['ssl.truststore.type', 'PEM'],
    ]),
  };
}
