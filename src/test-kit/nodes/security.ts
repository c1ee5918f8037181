import { systemClock, systemRandom } from '../../base/index.ts';
import type { TestSecurity } from '../api/index.ts';
import type { Properties } from '../../config/index.ts';

const USER = 'test';

/**
 * Makes keys and a password, and the configs of a listener with TLS and SASL.
 * @param users passwords of additional users, by name
 */
export async function secure(
  users: Readonly<Record<string, string>>,
): Promise<{ properties: Properties; credentials: TestSecurity }> {
  const { newSecurity } = await import('../../security/authentication/certificates/index.ts');
  const password = users[USER] ?? systemRandom.bytes(18).toString('base64url');
  const { authority, server, client, properties } = newSecurity(
    { hosts: ['localhost', '127.0.0.1', '::1'], users: new Map([[USER, password], ...Object.entries(users)]) },
    { clock: systemClock, random: systemRandom },
  );
  const added = [
    ...properties,
    ['listeners', 'SASL_SSL://127.0.0.1:0'],
    ['ssl.keystore.key', server.keyPem],
    ['ssl.keystore.certificate.chain', server.certificatePem],
    ['ssl.truststore.certificates', authority.certificatePem],
  ] as const;
  const credentials = {
    username: USER,
    password,
    ca: authority.certificatePem,
    key: client.keyPem,
    cert: client.certificatePem,
  };
  return { properties: new Map(added), credentials };
}
