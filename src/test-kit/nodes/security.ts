import { systemClock, systemRandom } from '../../base/index.ts';
import type { TestSecurity } from '../api/index.ts';
import { signInOf, type SignIn, type SignInWishes } from '../../start/launch/index.ts';

const USER = 'test';

/** Makes keys and a password, and the configs of a listener with SASL. */
export async function secure(wishes: SignInWishes): Promise<{ signIn: SignIn; credentials: TestSecurity }> {
  const { users } = wishes;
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
  const signIn = signInOf(new Map(added), { username: USER, password }, users, wishes);
  const credentials = {
    mechanism: signIn.mechanism.toLowerCase() as Lowercase<SignIn['mechanism']>,
    hasTls: signIn.protocol === 'SASL_SSL',
    username: signIn.username,
    password: signIn.password,
    ca: authority.certificatePem,
    key: client.keyPem,
    cert: client.certificatePem,
  };
  return { signIn, credentials };
}
