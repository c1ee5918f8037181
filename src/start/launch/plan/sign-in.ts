/** How clients sign in to the listener of `--secure`, which follows the configs and `--user`. */
import {
  generatedPassword,
  jaasText,
  PASSWORD_KEY_OPTION,
  splitList,
  withJaasOption,
  type Properties,
} from '../../../config/index.ts';
import type { TokenIssuer } from '../../../security/authentication/certificates/index.ts';
import { isPrintable, type SignInMethod } from '../../clients/index.ts';
import { UnusableConfigError } from '../../../broker/index.ts';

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

export interface SignIn extends Proof, SignInMethod {
  /** What the broker refuses. Only for a way that was chosen by its name. */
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
  const passwords = new Map(
    Object.entries({ [owner.username]: owner.password, ...plainUsers, ...(isChosen && users) }),
  );
  const password = passwords.getOrInsertComputed(username, () => generatedPassword(owner.password, username));
  if (!isPrintable(password)) {
    const message = `the password of ${username} has a control character, or a space at one end, which the files of clients cannot hold`;
    throw new UnusableConfigError([{ name: 'users', message }]);
  }
  const properties = new Map(listener);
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
