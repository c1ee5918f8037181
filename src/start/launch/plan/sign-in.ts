/** How clients sign in to the listener of `--secure`, which follows the configs and `--user`. */
import { jaasText, splitList, type Properties } from '../../../config/index.ts';
import type { TokenIssuer } from '../../../security/authentication/certificates/index.ts';
import type { SignInWay } from '../../settings/index.ts';

export const PROTOCOL = 'security.inter.broker.protocol';
export const MECHANISMS = 'sasl.enabled.mechanisms';
export const PLAIN_USERS = 'listener.name.sasl_ssl.plain.sasl.jaas.config';

const WITH_PASSWORD = ['PLAIN', 'SCRAM-SHA-512', 'SCRAM-SHA-256'] as const;

export interface Account {
  readonly username: string;
  readonly password: string;
}

/** What a client shows. Keys and certificates are PEM. */
export interface Proof extends Account {
  /** Replaces the authority that the client trusts. */
  readonly ca?: string;
  readonly key?: string;
  readonly cert?: string;
  readonly token?: string;
  /** For the token endpoint. */
  readonly scope?: string;
}

export interface SignIn extends Proof {
  readonly way: Exclude<SignInWay, 'none'>;
  readonly protocol: 'SASL_SSL' | 'SASL_PLAINTEXT' | 'SSL';
  /** For the ways with a password. */
  readonly mechanism: (typeof WITH_PASSWORD)[number];
  /** What the broker refuses. Only for a way that was chosen by its name. */
  readonly wrong?: Proof;
  readonly tokens?: TokenIssuer | undefined;
  /** Configs of the broker. */
  readonly properties: Properties;
  /** The passwords that the start must store for SCRAM. */
  readonly users: Readonly<Record<string, string>>;
  readonly superUser: Proof;
}

export interface SignInWishes {
  /** The configs of the user. */
  readonly given: Properties;
  /** The passwords of the contents. */
  readonly users: Readonly<Record<string, string>>;
  readonly user: string | undefined;
}

/**
 * @param listener the configs of a listener with TLS and all mechanisms
 * @param plainUsers the passwords that this listener has for PLAIN
 */
export function signInOf(
  listener: Properties,
  owner: Account,
  plainUsers: Readonly<Record<string, string>>,
  { given, users, user: username = owner.username }: SignInWishes,
): SignIn {
  const isChosen = given.has(MECHANISMS) || username !== owner.username;
  const enabled = splitList(given.get(MECHANISMS) ?? listener.get(MECHANISMS) ?? '');
  const mechanism = WITH_PASSWORD.find((each) => enabled.includes(each)) ?? 'PLAIN';
  // It stays the same over restarts, and tells nothing about that of the super user.
  const derived = (): string =>
    process.getBuiltinModule('node:crypto').createHmac('sha256', owner.password).update(username).digest('base64url');
  const passwords = new Map(
    Object.entries({ [owner.username]: owner.password, ...plainUsers, ...(isChosen && users) }),
  );
  const password = passwords.getOrInsertComputed(username, derived);
  const properties = new Map(listener);
  if (isChosen) {
    const options = [...passwords].map(([name, text]) => [`user_${name}`, text] as const);
    properties.set(PLAIN_USERS, jaasText('plain.PlainLoginModule', options));
  }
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
