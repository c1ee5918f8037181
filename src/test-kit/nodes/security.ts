import { systemClock, systemRandom } from '../../base/index.ts';
import type { KafkajsPassword, TestCredentials, TestSecurity } from '../api/index.ts';
import { signInOf, type Proof, type SignIn, type SignInWishes } from '../../launch/index.ts';
import { hasPassword } from '../../client-settings/index.ts';

const USER = 'test';

/** Makes keys and a password, and the configs of a listener. */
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
  const signIn = await signInOf(new Map(added), { username: USER, password }, users, wishes);
  const hasTls = signIn.protocol !== 'SASL_PLAINTEXT';
  const mechanism = signIn.mechanism.toLowerCase() as Lowercase<SignIn['mechanism']>;
  const credentialsOf = (proof: Proof): TestCredentials => {
    const { username, password: secret, token, ca = authority.certificatePem } = proof;
    const { key = client.keyPem, cert = client.certificatePem } = proof;
    const ofPassword = hasPassword(signIn) && { sasl: { mechanism, username, password: secret } as KafkajsPassword };
    const ofToken = token !== undefined && {
      sasl: { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: token }) } as const,
    };
    const kafkajs = { ssl: hasTls && { ca, ...(proof.key !== undefined && { key, cert }) }, ...ofPassword, ...ofToken };
    return { username, password: secret, ca, key, cert, token, kafkajs };
  };
  const credentials = {
    ...credentialsOf(signIn),
    signIn: signIn.way,
    mechanism,
    hasTls,
    wrong: credentialsOf(signIn.wrong ?? { username: signIn.username, password: 'wrong-password' }),
    get tokenUrl() {
      return signIn.tokens?.url;
    },
  };
  return { signIn, credentials };
}
