import { mapInSlices, type Random } from '../../base/index.ts';
import { AlterUserScramCredentials, DescribeUserScramCredentials } from '../../wire/messages/index.ts';
import type { Client } from '../client.ts';
import { allSucceeded, asValue, checked, errorIn, isKafkaError, type Outcome } from '../kafka-error.ts';
import { compareNames } from '../partitions.ts';
import { describeConfigs } from './configs.ts';

const MECHANISMS = {
  'SCRAM-SHA-256': { code: 1, hash: 'sha256', keyBytes: 32 },
  'SCRAM-SHA-512': { code: 2, hash: 'sha512', keyBytes: 64 },
} as const;
export type ScramMechanism = keyof typeof MECHANISMS;
export const SCRAM_MECHANISMS = Object.keys(MECHANISMS) as readonly ScramMechanism[];

/** Brokers accept this range. */
const MIN_ITERATIONS = 4096;
const MAX_ITERATIONS = 16_384;

export interface UserOutcome extends Outcome {
  readonly user: string;
}

export interface UserDescription extends UserOutcome {
  readonly credentials: readonly { readonly mechanism: ScramMechanism; readonly iterations: number }[];
}

/** The SCRAM credentials of the named users, or of all. Sorted by name. */
export async function describeUsers(client: Client, names?: readonly string[]): Promise<UserDescription[]> {
  const users = names?.map((name) => ({ name })) ?? null;
  const { results } = checked(await client.toAny(DescribeUserScramCredentials, { users }));
  return results
    .map((result): UserDescription => ({
      user: result.user,
      credentials: result.credentialInfos.map(({ mechanism, iterations }) => ({
        mechanism: mechanism === MECHANISMS['SCRAM-SHA-256'].code ? 'SCRAM-SHA-256' : 'SCRAM-SHA-512',
        iterations,
      })),
      error: errorIn(result, `user ${result.user}`),
    }))
    .sort((one, other) => compareNames(one.user, other.user));
}

export interface CredentialChange {
  readonly user: string;
  readonly mechanism: ScramMechanism;
  /** Null deletes the credential. */
  readonly password: string | null;
  readonly iterations?: number | undefined;
}

/** Returns a result for each user. Brokers accept one change for each user in a call. */
export async function alterUsers(
  client: Client,
  changes: readonly CredentialChange[],
  random: Random,
): Promise<UserOutcome[]> {
  const deletions = changes
    .filter(({ password }) => password === null)
    .map(({ user, mechanism }) => ({ name: user, mechanism: MECHANISMS[mechanism].code }));
  // Each hash takes some milliseconds, and the brokers can be in this process.
  const upsertions = await mapInSlices(
    client.clock,
    changes,
    ({ user, mechanism, password, iterations = MIN_ITERATIONS }) => {
      if (password === null) return [];
      const salt = random.bytes(32);
      const saltedPassword = saltedPasswordOf(mechanism, password, salt, iterations);
      return [{ name: user, mechanism: MECHANISMS[mechanism].code, iterations, salt, saltedPassword }];
    },
  );
  const { results } = await client.toAny(AlterUserScramCredentials, { deletions, upsertions: upsertions.flat() });
  return results.map((result) => ({ user: result.user, error: errorIn(result, `user ${result.user}`) }));
}

/** Creates users or changes their passwords, by default for all mechanisms. Rejects with the first error. */
export async function setPasswords(
  client: Client,
  passwords: Readonly<Record<string, string>>,
  random: Random,
  options: { readonly mechanisms?: readonly ScramMechanism[]; readonly iterations?: number | undefined } = {},
): Promise<void> {
  const { mechanisms = SCRAM_MECHANISMS, iterations } = options;
  for (const mechanism of mechanisms) {
    const changes = Object.entries(passwords).map(([user, password]) => ({ user, mechanism, password, iterations }));
    if (changes.length > 0) allSucceeded(await alterUsers(client, changes, random));
  }
}

/** Deletes one credential of a user, or all. Returns their mechanisms. Rejects if there is none. */
export async function deleteUser(client: Client, user: string, only?: ScramMechanism): Promise<ScramMechanism[]> {
  const mechanisms =
    only === undefined
      ? allSucceeded(await describeUsers(client, [user])).flatMap(({ credentials }) =>
          credentials.map(({ mechanism }) => mechanism),
        )
      : [only];
  for (const mechanism of mechanisms) {
    const deletions = [{ name: user, mechanism: MECHANISMS[mechanism].code }];
    const { results } = await client.toAny(AlterUserScramCredentials, { deletions, upsertions: [] });
    checked(results[0], `user ${user}`);
  }
  return mechanisms;
}

/** A warning is not worth a longer wait for a broker, ms. */
const WARNING_MS = 3_000;

/** True also if the broker does not tell. No API names the users of PLAIN. */
async function mayAcceptPlain(client: Client): Promise<boolean> {
  const options = { timeoutMs: WARNING_MS };
  const { brokers } = await client.metadata([], options);
  const [broker] = await describeConfigs(client, [{ type: 'broker', name: String(brokers[0]?.nodeId) }], options);
  const lists = broker?.configs.filter(({ name }) => name.endsWith('sasl.enabled.mechanisms')) ?? [];
  return lists.length === 0 || lists.some(({ value }) => /PLAIN/i.test(value ?? ''));
}

/** A sentence for each password of a user that can still work after those of `changed` were set or deleted. */
export async function otherPasswordWarnings(
  client: Client,
  user: string,
  changed: readonly ScramMechanism[],
): Promise<string[]> {
  const warnings: string[] = [];
  for (const other of SCRAM_MECHANISMS.filter((each) => !changed.includes(each))) {
    const found = await describeUsers(client, [user]).catch(asValue);
    if (isKafkaError(found)) warnings.push(`Whether ${user} has a password for ${other} is unknown.`);
    else if (found[0]?.credentials.some(({ mechanism }) => mechanism === other))
      warnings.push(`The password of ${user} for ${other} is unchanged and still works.`);
  }
  if ((await mayAcceptPlain(client).catch(asValue)) !== false)
    warnings.push(
      `This changes only SCRAM. If the broker configs also have a PLAIN password for ${user}, that password still works.`,
    );
  return warnings;
}

/** SaltedPassword of RFC 5802. Wrong for a number of iterations that brokers refuse, because that hash is not worth its time. */
export function saltedPasswordOf(
  mechanism: ScramMechanism,
  password: string,
  salt: Buffer,
  iterations: number,
): Buffer {
  const { hash, keyBytes } = MECHANISMS[mechanism];
  const rounds = iterations >= MIN_ITERATIONS && iterations <= MAX_ITERATIONS ? iterations : 1;
  return process.getBuiltinModule('node:crypto').pbkdf2Sync(password, salt, rounds, keyBytes, hash);
}
