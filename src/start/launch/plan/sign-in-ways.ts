/** The broker's configs and the clients' proofs for each word of `--sign-in`. */
import { systemClock, systemRandom } from '../../../base/index.ts';
import { UnusableConfigError } from '../../../broker/index.ts';
import { jaasText, PASSWORD_KEY_OPTION } from '../../../config/index.ts';
import { registryConfigs } from '../../../schemas/registry/index.ts';
import { MECHANISMS, PROTOCOL, signInOf, type Account, type Proof, type SignIn } from './sign-in.ts';
import { surroundingRun } from './test-brokers.ts';
import { hasPassword, IAM_MODULE } from '../../clients/index.ts';

const DAYS = 825;

/** Like `signInOf`, for a listener that offers only this way. Rejects with UnusableConfigError. */
export async function signInBy(
  way: SignIn['way'],
  ...[listener, owner, plainUsers, wishes]: Parameters<typeof signInOf>
): Promise<SignIn> {
  for (const name of [MECHANISMS, PROTOCOL, 'ssl.client.auth'].filter((each) => wishes.given.has(each)))
    throw new UnusableConfigError([{ name, message: `the sign-in ${way} sets ${name} itself: remove one of them` }]);
  const mechanism = way.toUpperCase();
  const given = new Map(wishes.given).set(MECHANISMS, hasPassword({ way }) ? mechanism : 'PLAIN');
  const signIn = { ...signInOf(listener, owner, plainUsers, { ...wishes, given }), way };
  const { username, password, superUser } = signIn;
  const properties = new Map(signIn.properties).set(MECHANISMS, mechanism);
  const wrong = { username, password: `wrong-${systemRandom.bytes(12).toString('base64url')}` };
  if (hasPassword(signIn)) return { ...signIn, properties, wrong };

  // The registry knows only passwords.
  properties.set(registryConfigs.authentication, 'none');
  const secrets = new Map([
    ...Object.entries(wishes.users),
    [superUser.username, superUser.password],
    [username, password],
  ]);
  if (way === 'aws-msk-iam') {
    // Amazon's libraries read the variables, which have the keys of the surrounding run.
    const { AWS_ACCESS_KEY_ID: id, AWS_SECRET_ACCESS_KEY: secret } = process.env;
    if (surroundingRun()?.cell?.values['sign-in'] === way && id && secret) secrets.set(id, secret);
    const jaas = jaasText(IAM_MODULE, [
      ...[...secrets].map(([name, text]) => [`user_${name}`, text] as const),
      [PASSWORD_KEY_OPTION, owner.password],
    ]);
    for (const name of ['aws_msk_iam', 'oauthbearer'])
      properties.set(`listener.name.sasl_ssl.${name}.sasl.jaas.config`, jaas);
    const of = (account: Account): Account => ({
      username: account.username,
      password: secrets.get(account.username) ?? '',
    });
    return {
      ...signIn,
      ...of(signIn),
      superUser: of(superUser),
      properties: properties.set(MECHANISMS, 'AWS_MSK_IAM,OAUTHBEARER'),
      wrong,
    };
  }
  const { EXPIRED_SCOPE, issueCertificate, TokenIssuer } =
    await import('../../../security/authentication/certificates/index.ts');
  if (way === 'oauthbearer') {
    const tokens = new TokenIssuer(secrets);
    const expired = { username, password, token: await tokens.token(username, true), scope: EXPIRED_SCOPE };
    const token = await tokens.token(username, false);
    return {
      ...signIn,
      properties: new Map([...properties, ...tokens.configsOf('sasl_ssl')]),
      tokens,
      token,
      wrong: expired,
    };
  }
  const issue = (
    commonName: string,
    issuer?: ReturnType<typeof issueCertificate>,
  ): ReturnType<typeof issueCertificate> =>
    issueCertificate({ commonName, days: DAYS }, issuer, { clock: systemClock, random: systemRandom });
  for (const name of properties.keys()) if (name.includes('sasl.')) properties.delete(name);
  properties.set(PROTOCOL, 'SSL').set('listeners', properties.get('listeners')?.replace('SASL_SSL', 'SSL') ?? '');
  const withTls = { ...signIn, protocol: 'SSL', properties } as const;
  // Both authorities have one name, because Java and Go would not even send a certificate of an authority with another.
  const [authority, other] = [issue('Ottla clients'), issue('Ottla clients')];
  if (way === 'tls') return { ...withTls, wrong: { username, password, ca: other.certificatePem } };
  properties.delete('ssl.truststore.location');
  properties
    .set('ssl.truststore.certificates', authority.certificatePem)
    .set('ssl.client.auth', 'required')
    .set('ssl.principal.mapping.rules', 'RULE:^CN=(.*)$/$1/,DEFAULT');
  const certified = (account: Account, issuer: typeof authority): Proof => {
    const { keyPem: key, certificatePem: cert } = issue(account.username, issuer);
    return { username: account.username, password: account.password, key, cert };
  };
  return {
    ...withTls,
    ...certified(signIn, authority),
    superUser: certified(superUser, authority),
    wrong: certified(signIn, other),
  };
}
