import { hostname } from 'node:os';
import { resolve } from 'node:path';
import { STANDARD_AUTHORIZER } from '../../security/authorization/index.ts';
import {
  diskFileSystem,
  readFileIfThere,
  Secret,
  SharedFolder,
  systemClock,
  systemRandom,
  writeNamedFile,
} from '../../base/index.ts';
import { UnusableConfigError, type NodeSettings } from '../../broker/index.ts';
import { listenerProtocol, NODE_LISTENER, type Properties } from '../../config/index.ts';
import {
  BROKER_FILE,
  DEFAULT_SECURE_FOLDER,
  gatherConfigs,
  propertiesText,
  readBrokerFile,
  SECURE_LISTENERS,
  SUPER_USER,
  wordsOf,
  type StartOptions,
} from '../../settings/index.ts';
import type { PlanInput } from './plan-input.ts';
import { PLAIN_USERS, signInOf, type Proof, type SignIn, type SignInWishes } from './sign-in.ts';
import {
  CLIENT_FILES,
  CLIENT_FOLDERS,
  privateFiles,
  readStoredClients,
  signInOfUser,
  writeClients,
  type ClientSignIn,
  type Credentials,
  type StoredClients,
} from '../../client-settings/index.ts';
import { printError } from '../../process/index.ts';

const KEY_FILES = [BROKER_FILE, 'broker.pem', 'ca.pem'];

/** A folder with keys, certificates and settings for the broker and its clients (`--secure`). */
export interface SecureFolder {
  readonly path: string;
  /** Configs of the broker. */
  readonly properties: Properties;
  /** Undefined if the folder's own file has no password of the super user. */
  readonly signIn: SignIn | undefined;
  /** Stores new keys, which only the owner can read. Throws UnusableConfigError or FileError. */
  write(): void;
  /**
   * Writes the settings of clients, and returns lines that explain them.
   * @param registryUrl undefined without a schema registry
   * @param clients who needs these settings
   */
  describe(bootstrapServers: string, registryUrl: string | undefined, clients?: string): string;
  /** Undefined like `signIn`. */
  clientSignIn(): ClientSignIn | undefined;
}

const WITH_ACLS = [
  ['authorizer.class.name', STANDARD_AUTHORIZER],
  ['super.users', `User:${SUPER_USER}`],
] as const;

/** Undefined without `--secure`. Rejects with UnusableConfigError. */
export async function secureFolder(
  options: StartOptions,
  { variables, contents = [], security }: PlanInput,
): Promise<SecureFolder | undefined> {
  const { secure, acls, host, user, signIn: way } = options;
  if (secure === undefined) {
    if (user !== undefined && security === undefined)
      throw new UnusableConfigError([
        {
          name: '--user',
          message: `${wordsOf(options)('--user')} needs ${wordsOf(options)('--secure')}, because clients without a password are all the same user`,
        },
      ]);
    if (acls !== true) return undefined;
    const message = '--acls needs --secure, because clients without a password are all the same user';
    throw new UnusableConfigError([{ name: '--acls', message }]);
  }
  const { given } = gatherConfigs(options, variables);
  const users = Object.fromEntries(contents.flatMap((each) => Object.entries(each.users ?? {})));
  const folder = await readSecureFolder(
    secure === true ? DEFAULT_SECURE_FOLDER : secure,
    host,
    { given, users, user, way: way === 'none' ? undefined : way },
    options.mode !== 'server',
  );
  // The super users of the folder's own file stay.
  const properties = new Map([...(acls === true ? WITH_ACLS : []), ...folder.properties]);
  // Only the flag --secure opens the port to other machines without --host.
  const listeners =
    options.fromFile?.includes('secure') === true || way !== undefined ? properties.get('listeners') : undefined;
  if (listeners !== undefined) properties.set('listeners', listeners.replace('://:', '://localhost:'));
  return { ...folder, properties };
}

/** Without the listener that the nodes of a local cluster have for each other. */
export const listenerNames = ({ listeners, controllerListeners }: NodeSettings): string[] =>
  (listeners.length > 0 ? listeners : controllerListeners)
    .map(({ name }) => name)
    .filter((name) => name !== NODE_LISTENER);

/** Throws UnusableConfigError if other configs undo `--secure` or `--acls`. */
export function refuseUndoneSecurity(settings: NodeSettings, options: StartOptions): void {
  const say = wordsOf(options);
  if (options.acls === true && !settings.config.get('authorizer.class.name')) {
    const message = '--acls would have no effect, because authorizer.class.name is set to nothing: remove that setting';
    throw new UnusableConfigError([{ name: 'authorizer.class.name', message }]);
  }
  const names = listenerNames(settings);
  if (names.some((name) => listenerProtocol(settings.config, name) !== 'PLAINTEXT')) return;
  const message =
    `${say('--secure')} would have no effect, because a file, a variable or ${say('--config')} sets listeners to ${names.join(', ')}, ` +
    'without TLS and passwords: remove that setting, or use SASL_SSL://host:port';
  throw new UnusableConfigError([{ name: 'listeners', message }]);
}

/** Reads the folder, or makes new keys and a new password in memory. */
export async function readSecureFolder(
  path: string,
  host: string | undefined,
  wishes: SignInWishes = { given: new Map(), users: {}, user: undefined },
  isForTests = false,
): Promise<SecureFolder> {
  const { way } = wishes;
  const folder = resolve(path);
  const file = `${folder}/${BROKER_FILE}`;
  const written = readBrokerFile(folder);
  const files = privateFiles(folder);
  const ignored = readFileIfThere(diskFileSystem, `${folder}/.gitignore`)?.toString();
  // Up to release 0.8, only the .gitignore has listed the files of Ottla.
  const formerFiles =
    written === undefined || files.hasList
      ? []
      : CLIENT_FILES.filter((name) => ignored?.split(/\r?\n/).includes(`/${name}`));
  files.check([
    ...(written === undefined ? KEY_FILES : []),
    ...CLIENT_FILES.filter((name) => !formerFiles.includes(name)),
  ]);
  let made = written === undefined ? await newFiles(folder, host) : undefined;
  const properties = written ?? made?.properties ?? new Map<string, string>();
  const { readJaas } = await import('../../security/authentication/index.ts');
  const jaas = readJaas(properties.get(PLAIN_USERS) ?? '');
  const plainUsers = Object.fromEntries(
    [...(typeof jaas === 'string' ? [] : jaas.options)].flatMap(([name, text]) =>
      name.startsWith('user_') ? [[name.slice(5), text] as const] : [],
    ),
  );
  const password = plainUsers[SUPER_USER];
  if (password === undefined && way !== undefined)
    throw new UnusableConfigError([
      { name: '--sign-in', message: `--sign-in needs the password of ${SUPER_USER} in ${file}` },
    ]);
  const ca =
    way === 'mtls' ? (made?.files['ca.pem'] ?? diskFileSystem.readFile(`${folder}/ca.pem`).toString()) : undefined;
  const tokenPort =
    way === 'oauthbearer' ? Number(URL.parse(readStoredClients(folder)?.tokenUrl ?? '')?.port ?? 0) : undefined;
  const signIn =
    password === undefined
      ? undefined
      : await signInOf(properties, { username: SUPER_USER, password }, plainUsers, { ...wishes, tokenPort, ca });
  const storedOf = (own: SignIn, bootstrapServers: string, registryUrl?: string): StoredClients => ({
    way: own.way,
    protocol: own.protocol,
    mechanism: own.mechanism,
    tokenUrl: own.tokens?.url,
    bootstrapServers,
    registryUrl,
    user: credentialsOf(own),
    superUser: credentialsOf(own.superUser),
    wrong: isForTests ? own.wrong && { ...credentialsOf(own.wrong), ca: own.wrong.ca } : undefined,
    others: own.accounts.map((each) => ({ ...credentialsOf(each), mechanism: each.mechanism })),
    passwordKey: new Secret(password ?? ''),
  });
  return {
    path: folder,
    properties: signIn?.properties ?? properties,
    signIn,
    clientSignIn: () => signIn && signInOfUser(folder, storedOf(signIn, '')),
    write() {
      // Another start may have been faster.
      if (made !== undefined && diskFileSystem.info(file) !== undefined)
        throw new UnusableConfigError([
          { name: '--secure', message: `--secure would overwrite ${file}: start again to use it` },
        ]);
      if (formerFiles.length > 0) files.adopt(formerFiles.splice(0));
      new SharedFolder(folder, { isPrivate: true, syncs: true, flag: '--secure' }).write(made?.files ?? {});
      made = undefined;
      ignoreInGit(folder);
    },
    describe: (bootstrapServers, registryUrl, clients = 'Clients') => {
      if (signIn === undefined) return `${clients} need TLS and a password`;
      const isAdmin = signIn.username === SUPER_USER;
      const hasTls = signIn.protocol !== 'SASL_PLAINTEXT';
      writeClients(folder, storedOf(signIn, bootstrapServers, registryUrl));
      const requirement = way === undefined ? `need ${hasTls ? 'TLS and ' : ''}a password` : `sign in with ${way}`;
      const ofAdmin = isAdmin ? '' : ', and admin.properties for the super user';
      return (
        `${clients} ${requirement}. The settings for user ${signIn.username} are in ${folder}:\n` +
        `  client.properties, librdkafka.conf, kafkajs.cjs, client.py${ofAdmin} (docs/operating/security.md)`
      );
    },
  };
}

const credentialsOf = ({ username, password, key, cert, token, scope }: Proof): Credentials => ({
  username,
  password: new Secret(password),
  key: key === undefined ? key : new Secret(key),
  cert,
  token: token === undefined ? token : new Secret(token),
  scope,
});

/** Lists the files by name, because the folder may have other files of the user. Keeps the lines of an existing `.gitignore`. */
function ignoreInGit(folder: string): void {
  const path = `${folder}/.gitignore`;
  const before = readFileIfThere(diskFileSystem, path)?.toString();
  const lines = before?.split(/\r?\n/) ?? [];
  const names = [
    ...(before === undefined ? ['.gitignore'] : []),
    SharedFolder.LIST,
    ...KEY_FILES,
    ...CLIENT_FILES,
    ...CLIENT_FOLDERS,
  ];
  const missing = names.map((name) => `/${name}`).filter((line) => !lines.includes(line));
  if (missing.length === 0) return;
  writeNamedFile(path, [before?.trimEnd() ?? [], missing, ''].flat().join('\n'), { isPrivate: true });
  if (before !== undefined && !lines.includes('/.gitignore'))
    printError(new Error(`added the names of the keys to ${path}`));
}

async function newFiles(
  folder: string,
  host: string | undefined,
): Promise<{ readonly properties: Properties; readonly files: Record<string, string> }> {
  const { newSecurity } = await import('../../security/authentication/certificates/index.ts');
  const password = systemRandom.bytes(18).toString('base64url');
  const isName = host !== undefined && !['', '0.0.0.0', '::', '*'].includes(host);
  const hosts = [...new Set(['localhost', '127.0.0.1', '::1', hostname(), ...(isName ? [host] : [])])];
  const { authority, server, properties } = newSecurity(
    { hosts, users: new Map([[SUPER_USER, password]]) },
    { clock: systemClock, random: systemRandom },
  );
  const settings = new Map([
    ...properties,
    ['listeners', SECURE_LISTENERS],
    ['ssl.keystore.location', `${folder}/broker.pem`],
    ['ssl.truststore.location', `${folder}/ca.pem`],
  ]);
  const files = {
    'ca.pem': authority.certificatePem,
    'broker.pem': server.keyPem + server.certificatePem,
    [BROKER_FILE]: propertiesText(settings),
  };
  return { properties: settings, files };
}
