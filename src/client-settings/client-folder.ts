/** The clients' part of the folder of `--secure`: the stored settings, and the files that are printed from them. */
import { basename, join } from 'node:path';
import { unescape } from 'node:querystring';
import {
  hasPassword,
  type ClientAddresses,
  type ClientSignIn,
  type Credentials,
  type PasswordMechanism,
  type SignInMethod,
} from './client-settings.ts';
import { diskFileSystem, isFileError, Secret, SharedFolder } from '../base/index.ts';
import { generatedPassword } from '../config/index.ts';
import { clientFiles, javaFiles } from './client-files.ts';

const STORED_FILE = 'clients.json';
const WRONG_FOLDER = 'wrong';
const USERS_FOLDER = 'users';
/** What a start can write beside the broker's files. */
export const CLIENT_FILES = [
  'client.properties',
  'admin.properties',
  'librdkafka.conf',
  'client.py',
  'kafkajs.cjs',
  'schema-registry.cjs',
  'client.pem',
  'admin.pem',
  'token.jwt',
  STORED_FILE,
];
export const CLIENT_FOLDERS = [WRONG_FOLDER, USERS_FOLDER];

/** Has no path, so the folder can move. */
export interface StoredClients extends SignInMethod, Pick<ClientAddresses, 'bootstrapServers' | 'registryUrl'> {
  /** The user of `--user`, or else the super user. */
  readonly user: Credentials;
  readonly superUser: Credentials;
  /** `ca` replaces the authority that the client trusts. */
  readonly wrong?: (Credentials & { readonly ca?: string | undefined }) | undefined;
  /** The users with a password that is not generated. */
  readonly others: readonly (Credentials & Pick<SignInMethod, 'mechanism'>)[];
  readonly passwordKey: Secret;
}

const SECRET_PROPERTIES = ['password', 'key', 'token', 'passwordKey'];

export const privateFiles = (path: string): SharedFolder =>
  new SharedFolder(path, { isPrivate: true, flag: '--secure' });

/** Undefined if the folder has no settings that this user can read. */
export function readStoredClients(folder: string): StoredClients | undefined {
  try {
    const text = diskFileSystem.readFile(join(folder, STORED_FILE)).toString();
    return JSON.parse(text, (name, value: string) =>
      SECRET_PROPERTIES.includes(name) ? new Secret(value) : value,
    ) as StoredClients;
  } catch (error) {
    if (isFileError(error) || error instanceof SyntaxError) return undefined;
    throw error;
  }
}

function withSecrets(this: object, name: string, value: unknown): unknown {
  const own: unknown = Reflect.get(this, name);
  return own instanceof Secret ? own.reveal() : value;
}

function signInWith(
  folder: string,
  { way, protocol, mechanism, tokenUrl }: SignInMethod,
  credentials: Credentials,
): ClientSignIn {
  return { way, protocol, mechanism, tokenUrl, ...credentials, folder, caPath: `${folder}/ca.pem` };
}

/** @param username by default the user of the start */
export function signInOfUser(folder: string, stored: StoredClients, username = stored.user.username): ClientSignIn {
  const { user, superUser, wrong, others, passwordKey } = stored;
  if (username === user.username)
    return {
      ...signInWith(folder, stored, user),
      wrong: wrong && signInWith(`${folder}/${WRONG_FOLDER}`, stored, wrong),
    };
  const known = [superUser, ...others].find((each) => each.username === username);
  const credentials = known ?? { username, password: new Secret(generatedPassword(passwordKey.reveal(), username)) };
  const signIn = signInWith(folder, stored, credentials);
  const way = hasPassword(stored) ? (signIn.mechanism.toLowerCase() as Lowercase<PasswordMechanism>) : stored.way;
  return { ...signIn, way, folder: `${folder}/${USERS_FOLDER}/${folderNameOf(username)}` };
}

/** Only lower-case letters stay, because a disk may ignore their case. */
const folderNameOf = (username: string): string =>
  username.replace(/[^a-z\d_-]/gu, (letter) => Buffer.from(letter).toString('hex').replace(/../g, '%$&'));

/** Like `signInOfUser`, with a new certificate or token if the way needs one. */
export async function issueSignIn(folder: string, stored: StoredClients, username: string): Promise<ClientSignIn> {
  const signIn = signInOfUser(folder, stored, username);
  if ((signIn.key ?? signIn.token) !== undefined || (stored.way !== 'mtls' && stored.way !== 'oauthbearer'))
    return signIn;
  const { clientAuthority, clientCertificate, TokenIssuer } =
    await import('../security/authentication/certificates/index.ts');
  const key = stored.passwordKey.reveal();
  if (stored.way === 'oauthbearer')
    return { ...signIn, token: new Secret(await new TokenIssuer(key).token(username, false)) };
  const { keyPem, certificatePem } = clientCertificate(username, clientAuthority(key));
  return { ...signIn, key: new Secret(keyPem), cert: certificatePem };
}

/** Prints the files of a user other than that of the start. Throws as SharedFolder does. */
export function writeUserFiles(folder: string, stored: StoredClients, signIn: ClientSignIn): void {
  if (signIn.folder === folder) return;
  const { bootstrapServers, registryUrl } = stored;
  privateFiles(folder)
    .folder(USERS_FOLDER)
    .folder(basename(signIn.folder))
    .write(clientFiles({ ...signIn, bootstrapServers, registryUrl }));
}

/** Stores the settings, and prints the files of all users. Throws UnusableConfigError, or as SharedFolder does. */
export function writeClients(folder: string, stored: StoredClients): void {
  const addresses = { bootstrapServers: stored.bootstrapServers, registryUrl: stored.registryUrl };
  const signIn = signInOfUser(folder, stored);
  const superUser = { ...signInWith(folder, stored, stored.superUser), ...addresses };
  const files = {
    ...(superUser.username !== signIn.username && javaFiles(superUser, 'admin')),
    ...clientFiles({ ...signIn, ...addresses }),
    [STORED_FILE]: JSON.stringify(stored, withSecrets),
  };
  const own = privateFiles(folder);
  own.write(files);
  own.remove((name) => CLIENT_FILES.includes(name) && !(name in files));
  if (signIn.wrong !== undefined) {
    const ca = stored.wrong?.ca ?? diskFileSystem.readFile(signIn.caPath).toString();
    own.folder(WRONG_FOLDER).write({ ...clientFiles({ ...signIn.wrong, ...addresses }), 'ca.pem': ca });
  }
  for (const { path } of hasPassword(stored) ? privateFiles(join(folder, USERS_FOLDER)).ownFolders() : [])
    writeUserFiles(folder, stored, signInOfUser(folder, stored, unescape(basename(path))));
}
