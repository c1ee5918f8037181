/** How clients sign in: the broker's configs and the clients' credentials for each way. `--secure` is the way with a password. */
import {
  generatedPassword,
  jaasText,
  PASSWORD_KEY_OPTION,
  splitList,
  withJaasOption,
  type Properties,
} from '../../config/index.ts';
import type { TokenIssuer } from '../../security/authentication/certificates/index.ts';
import { hasPassword, IAM_MODULE, isPrintable, type SignInMethod } from '../../client-settings/index.ts';
import { UnusableConfigError } from '../../broker/index.ts';
import { systemRandom } from '../../base/index.ts';
import { registryConfigs } from '../../schemas/registry/index.ts';
import { surroundingRun } from './test-brokers.ts';

const PROTOCOL = 'security.inter.broker.protocol';
const MECHANISMS = 'sasl.enabled.mechanisms';
export const PLAIN_USERS = 'listener.name.sasl_ssl.plain.sasl.jaas.config';

const WITH_PASSWORD = ['PLAIN', 'SCRAM-SHA-512', 'SCRAM-SHA-256'] as const;

export interface Account {
  readonly username: string;
  readonly password: string;
}

/** The credentials that a client presents. Keys and certificates are PEM. */
export interface Proof extends Account {
  /** Replaces the authority that the client trusts. */
  readonly ca?: string;
  readonly key?: string;
  readonly cert?: string;
  readonly token?: string;
  /** For the token endpoint. */
  readonly scope?: string;
}

export interface SignIn extends Proof, SignInMethod {
  /** Credentials that the broker refuses. Only for a way that was chosen by its name. */
  readonly wrong?: Proof;
  readonly tokens?: TokenIssuer | undefined;
  /** Configs of the broker. */
  readonly properties: Properties;
  /** The passwords that the start must store for SCRAM. */
  readonly users: Readonly<Record<string, string>>;
  readonly superUser: Proof;
  /** The passwords of the listener and of the contents, with a mechanism that takes them. */
  readonly accounts: readonly (Account & Pick<SignInMethod, 'mechanism'>)[];
}

export interface SignInWishes {
  /** The configs of the user. */
  readonly given: Properties;
  /** The passwords of the contents. */
  readonly users: Readonly<Record<string, string>>;
  readonly user: string | undefined;
  /** By default the first of PLAIN and SCRAM that the configs allow. The listener then offers all that they allow. */
  readonly way?: SignIn['way'] | undefined;
  /** The certificate of the brokers' authority, if nodes connect to each other with TLS. */
  readonly ca?: string | undefined;
  /** That of the token endpoint in the last start. */
  readonly tokenPort?: number | undefined;
}

function refuse(name: string, message: string): never {
  throw new UnusableConfigError([{ name, message }]);
}

/**
 * Rejects with UnusableConfigError.
 * @param listener the configs of a listener with TLS and all mechanisms
 * @param plainUsers the passwords that this listener has for PLAIN
 */
export async function signInOf(
  listener: Properties,
  owner: Account,
  plainUsers: Readonly<Record<string, string>>,
  wishes: SignInWishes,
): Promise<SignIn> {
  const { way, given } = wishes;
  const hasOwnPassword = way === undefined || hasPassword({ way });
  for (const name of hasOwnPassword ? [] : [MECHANISMS, PROTOCOL, 'ssl.client.auth'].filter((each) => given.has(each)))
    refuse(name, `the sign-in ${way} sets ${name} itself: remove one of them`);
  const signIn = withPassword(listener, owner, plainUsers, { ...wishes, way: hasOwnPassword ? way : 'plain' });
  if (way === undefined) return signIn;
  const wrong = { username: signIn.username, password: `wrong-${systemRandom.bytes(12).toString('base64url')}` };
  if (hasOwnPassword) return { ...signIn, wrong };
  // The registry knows only passwords.
  const properties = new Map(signIn.properties).set(registryConfigs.authentication, 'none');
  const secrets = new Map(signIn.accounts.map(({ username, password }) => [username, password]));
  const named = { ...signIn, way, properties, wrong };
  if (way === 'aws-msk-iam') return withAccessKeys(named, secrets, owner.password);
  return way === 'oauthbearer'
    ? withTokens(named, secrets, owner.password, wishes.tokenPort)
    : withoutSasl(named, owner.password, wishes.ca);
}

function withPassword(
  listener: Properties,
  owner: Account,
  plainUsers: Readonly<Record<string, string>>,
  wishes: SignInWishes,
): SignIn {
  const { given, users, user: username = owner.username } = wishes;
  const named = wishes.way?.toUpperCase();
  const isChosen = named !== undefined || given.has(MECHANISMS) || username !== owner.username;
  const enabled = splitList(given.get(MECHANISMS) ?? named ?? listener.get(MECHANISMS) ?? '');
  if (named !== undefined && !enabled.includes(named))
    refuse(MECHANISMS, `${MECHANISMS} lacks ${named}, which the sign-in ${wishes.way} needs: remove one of them`);
  const mechanism =
    WITH_PASSWORD.find((each) => (named === undefined ? enabled.includes(each) : each === named)) ?? 'PLAIN';
  const passwords = new Map(
    Object.entries({ [owner.username]: owner.password, ...plainUsers, ...(isChosen && users) }),
  );
  const password = passwords.getOrInsertComputed(username, () => generatedPassword(owner.password, username));
  if (!isPrintable(password))
    refuse(
      'users',
      `the password of ${username} has a control character, or a space at one end, which the files of clients cannot hold`,
    );
  const properties = new Map(listener);
  if (named !== undefined) properties.set(MECHANISMS, named);
  const key = [PASSWORD_KEY_OPTION, owner.password] as const;
  const options = [...passwords].map(([name, text]) => [`user_${name}`, text] as const);
  const written = listener.get(PLAIN_USERS) ?? '';
  // The user may have added other options, such as those with which brokers sign in.
  properties.set(
    PLAIN_USERS,
    isChosen ? jaasText('plain.PlainLoginModule', [...options, key]) : withJaasOption(written, key),
  );
  for (const [name, text] of listener)
    if (/\.scram-sha-\d+\.sasl\.jaas\.config$/.test(name)) properties.set(name, withJaasOption(text, key));
  const superUser = { ...owner, password: passwords.get(owner.username) ?? owner.password };
  const hasTls = given.get(PROTOCOL)?.trim().toUpperCase() !== 'SASL_PLAINTEXT' || given.has('listeners');
  const hasScram = isChosen && enabled.some((each) => each.startsWith('SCRAM-'));
  return {
    username,
    password,
    mechanism,
    way: mechanism.toLowerCase() as Lowercase<typeof mechanism>,
    protocol: hasTls ? 'SASL_SSL' : 'SASL_PLAINTEXT',
    properties: hasTls ? properties : withoutTls(properties),
    users: hasScram ? { [superUser.username]: superUser.password, [username]: password } : {},
    superUser,
    accounts: Object.entries({ ...users, ...Object.fromEntries(passwords) }).map(([name, text]) => ({
      username: name,
      password: text,
      // The users of the contents have only SCRAM credentials, unless the listener has their passwords.
      mechanism: passwords.has(name) ? mechanism : 'SCRAM-SHA-512',
    })),
  };
}

/** Only `--host` lets passwords without TLS leave this machine. */
const withoutTls = (properties: Properties): Properties =>
  new Map(
    [...properties].map(([name, value]) => [
      name.replace('.sasl_ssl.', '.sasl_plaintext.'),
      name === 'listeners' ? value.replace('://:', '://localhost:').replace('SASL_SSL', 'SASL_PLAINTEXT') : value,
    ]),
  );

type Secrets = Map<string, string>;

function withAccessKeys(signIn: SignIn, secrets: Secrets, key: string): SignIn {
  // Amazon's libraries read the variables, which have the keys of the surrounding run.
  const { AWS_ACCESS_KEY_ID: id, AWS_SECRET_ACCESS_KEY: secret } = process.env;
  if (surroundingRun()?.cell?.['sign-in'] === signIn.way && id && secret) secrets.set(id, secret);
  const jaas = jaasText(IAM_MODULE, [
    ...[...secrets].map(([name, text]) => [`user_${name}`, text] as const),
    [PASSWORD_KEY_OPTION, key],
  ]);
  const properties = new Map(signIn.properties).set(MECHANISMS, 'AWS_MSK_IAM,OAUTHBEARER');
  for (const name of ['aws_msk_iam', 'oauthbearer'])
    properties.set(`listener.name.sasl_ssl.${name}.sasl.jaas.config`, jaas);
  const accountOf = ({ username }: Account): Account => ({ username, password: secrets.get(username) ?? '' });
  return { ...signIn, ...accountOf(signIn), superUser: accountOf(signIn.superUser), properties };
}

async function withTokens(signIn: SignIn, secrets: Secrets, key: string, port: number | undefined): Promise<SignIn> {
  const { EXPIRED_SCOPE, TokenIssuer } = await import('../../security/authentication/certificates/index.ts');
  const { username, password, superUser } = signIn;
  const tokens = new TokenIssuer(key, secrets, port);
  return {
    ...signIn,
    properties: new Map([...signIn.properties, [MECHANISMS, 'OAUTHBEARER'], ...tokens.configsOf('sasl_ssl')]),
    tokens,
    token: await tokens.token(username, false),
    superUser: { ...superUser, token: await tokens.token(superUser.username, false) },
    wrong: { username, password, token: await tokens.token(username, true), scope: EXPIRED_SCOPE },
  };
}

/** The ways `tls` and `mtls`. */
async function withoutSasl(signIn: SignIn, key: string, ca = ''): Promise<SignIn> {
  const { clientAuthority, clientCertificate } = await import('../../security/authentication/certificates/index.ts');
  const properties = new Map([...signIn.properties].filter(([name]) => !name.includes('sasl.')));
  properties.set(PROTOCOL, 'SSL').set('listeners', properties.get('listeners')?.replace('SASL_SSL', 'SSL') ?? '');
  const withTls = { ...signIn, protocol: 'SSL', properties } as const;
  const other = clientAuthority();
  if (signIn.way === 'tls')
    return { ...withTls, wrong: { username: signIn.username, password: signIn.password, ca: other.certificatePem } };
  const authority = clientAuthority(key);
  // The nodes of a cluster also need the authority of their own certificate.
  properties.delete('ssl.truststore.location');
  properties
    .set('ssl.truststore.certificates', authority.certificatePem + ca)
    .set('listener.name.ssl.ssl.client.auth', 'required')
    .set('ssl.principal.mapping.rules', 'RULE:^CN=(.*)$/$1/,DEFAULT');
  const certified = ({ username, password }: Account, issuer: typeof authority): Proof => {
    const { keyPem, certificatePem } = clientCertificate(username, issuer);
    return { username, password, key: keyPem, cert: certificatePem };
  };
  return {
    ...withTls,
    ...certified(signIn, authority),
    superUser: certified(signIn.superUser, authority),
    wrong: certified(signIn, other),
  };
}
