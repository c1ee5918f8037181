import { Command } from 'commander';
import {
  deleteUser,
  describeUsers,
  otherPasswordWarnings,
  SCRAM_MECHANISMS,
  setPasswords,
  unlimitedRightsWarning,
  type ScramMechanism,
} from '../../client/index.ts';
import { defaultCommand, type Define } from '../session/action.ts';
import { oneOf, UsageError, wholeNumber } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';

interface UserOptions {
  readonly mechanism?: ScramMechanism;
  readonly password?: string;
  readonly passwordFile?: string;
  readonly iterations?: number;
}

export function usersCommand(define: Define): Command {
  const users = new Command('users').description('list, create and delete SCRAM users');
  const mechanism = [
    '--mechanism <name>',
    `${SCRAM_MECHANISMS.join(' or ')} (default: both)`,
    oneOf(SCRAM_MECHANISMS),
  ] as const;
  define(defaultCommand(users, 'list'), list).description('list the users');
  define(users.command('set <user>').alias('create'), set)
    .description('create a user or change its password; without a password, generate and print one')
    .option('--password <text>', 'visible to other users of this machine while the command runs')
    .option('--password-file <file>', 'read the password from the first line of a file, or of stdin with -')
    .option(...mechanism)
    .option('--iterations <count>', 'default 4096', wholeNumber(4096, 16_384));
  define(users.command('delete <user>'), remove)
    .description('delete a user; its ACLs and quotas stay')
    .option(...mechanism);
  return users;
}

async function list(session: Session): Promise<void> {
  const users = session.output.succeeded(await describeUsers(await session.client()));
  await session.output.list(
    users,
    ({ user, credentials }) => ({ user, mechanisms: credentials.map(({ mechanism }) => mechanism) }),
    'There are no SCRAM users. Create one with `ottla users set NAME`.',
  );
}

async function set(session: Session, user: string, options: UserOptions): Promise<void> {
  const { passwordFile, iterations } = options;
  if (passwordFile !== undefined && options.password !== undefined)
    throw new UsageError('give --password or --password-file, not both');
  const given =
    passwordFile === undefined ? options.password : (await session.readText(passwordFile)).split(/[\r\n]/, 1)[0];
  if (given === '') throw new UsageError('the password is empty');
  const { random } = session.environment;
  const password = given ?? random.bytes(18).toString('base64url');
  const mechanisms = options.mechanism === undefined ? SCRAM_MECHANISMS : [options.mechanism];
  const client = await session.client();
  await setPasswords(client, { [user]: password }, random, { mechanisms, iterations });
  const warning = await unlimitedRightsWarning(client, user);
  await session.output.result(
    { user, mechanisms, ...(warning && { warning }), ...(given === undefined && { password }) },
    `${user} can sign in with ${mechanisms.join(' and ')}.`,
    given === undefined ? { Password: password } : '',
    warning ?? '',
  );
  await warnOfOtherPasswords(session, user, mechanisms);
}

async function remove(session: Session, user: string, options: UserOptions): Promise<void> {
  const mechanisms = await deleteUser(await session.client(), user, options.mechanism);
  await session.output.result({ user, mechanisms }, `Deleted the password of ${user} for ${mechanisms.join(' and ')}.`);
  await warnOfOtherPasswords(session, user, mechanisms);
}

async function warnOfOtherPasswords(session: Session, user: string, changed: readonly ScramMechanism[]): Promise<void> {
  for (const warning of await otherPasswordWarnings(await session.client(), user, changed))
    session.output.note(`Warning: ${warning}`);
}
