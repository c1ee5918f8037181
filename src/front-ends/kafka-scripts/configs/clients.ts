/** The quotas of users, client ids and IP addresses, and the SCRAM credentials of users. */
import type { Random } from '../../../base/index.ts';
import {
  allSucceeded,
  alterQuotas,
  alterUsers,
  describeQuotas,
  describeUsers,
  type Client,
  type CredentialChange,
  type Quota,
  type QuotaEntity,
} from '../../../client/index.ts';
import { canonicalDouble } from '../../../config/index.ts';
import { inHashMapOrder } from '../../../coordinator/index.ts';
import { quotaEntityHash, ScramMechanism } from '../../../metadata/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import { fail, misuse } from '../failures.ts';
import { inNameOrder } from '../java/order.ts';
import { parseDouble } from '../java/text.ts';
import type { Session } from '../session.ts';
import type { Changes, Entity } from './flags.ts';

/** The parts of a quota's entity in the order of the output: the type in flags, in requests, and in the output. */
const PARTS = [
  ['users', 'user', 'user-principal'],
  ['clients', 'client-id', 'client-id'],
  ['ips', 'ip', 'ip'],
] as const;

const filterOf = (entities: readonly Entity[]): Partial<QuotaEntity> =>
  Object.fromEntries(
    PARTS.flatMap(([type, key]) =>
      entities.filter((each) => each.type === type).map(({ name }) => [key, name === '' ? null : name]),
    ),
  );

const hasCredentials = (entities: readonly Entity[]): boolean =>
  entities.every(({ type, name }) => type === 'users' && name !== '');

export async function describeClients(client: Client, entities: readonly Entity[], session: Session): Promise<void> {
  const quotas = await describeQuotas(client, filterOf(entities), { strict: true });
  session.printAll(
    inHashMapOrder(quotas, ({ entity }) => quotaEntityHash(Object.entries(entity)), quotas.length).map(quotaLine),
  );
  if (!hasCredentials(entities)) return;
  const name = entities[0]?.name;
  const users = await describeUsers(client, name === undefined ? undefined : [name]);
  const found = allSucceeded(users.filter(({ error }) => error?.code !== ErrorCode.RESOURCE_NOT_FOUND));
  for (const { user, credentials } of inNameOrder(found, (each) => each.user)) {
    const texts = credentials.map(({ mechanism, iterations }) => `${mechanism}=iterations=${iterations}`);
    session.print(`SCRAM credential configs for user-principal '${user}' are ${texts.join(', ')}`);
  }
}

function quotaLine({ entity, values }: Quota): string {
  const parts = PARTS.filter(([, key]) => key in entity).map(([, key, label]) =>
    entity[key] === null ? `the default ${label}` : `${label} '${entity[key]}'`,
  );
  const entries = Object.entries(values);
  const texts = inNameOrder(entries, ([key]) => key, entries.length).map(
    ([key, value]) => `${key}=${canonicalDouble(value)}`,
  );
  return `Quota configs for ${parts.join(', ')} are ${texts.join(', ')}`;
}

const isMechanism = (name: string): name is CredentialChange['mechanism'] => Object.hasOwn(ScramMechanism, name);

export async function alterClient(
  client: Client,
  entities: readonly Entity[],
  changes: Changes,
  random: Random,
): Promise<void> {
  const names = [...changes.deleted, ...changes.added.keys()];
  if (!names.some(isMechanism)) return alterQuota(client, filterOf(entities) as QuotaEntity, changes);
  if (!hasCredentials(entities)) misuse('Only a named user, without a client id, has SCRAM credentials');
  if (!names.every(isMechanism)) misuse('SCRAM credentials and other configs need separate commands');
  const user = entities[0]?.name ?? '';
  const credentials = names.map((mechanism) => ({ user, mechanism, ...parseCredential(changes.added.get(mechanism)) }));
  allSucceeded(await alterUsers(client, credentials, random));
}

function parseCredential(text: string | undefined): Pick<CredentialChange, 'password' | 'iterations'> {
  if (text === undefined) return { password: null };
  const [, iterations, password = ''] =
    /^(?:iterations=(?:-1|(\d{1,9})),)?password=(.+)$/.exec(text) ??
    misuse('A SCRAM credential has the form [password=secret] or [iterations=8192,password=secret]');
  return { password, iterations: iterations === undefined ? undefined : Number(iterations) };
}

async function alterQuota(client: Client, entity: QuotaEntity, { added, deleted }: Changes): Promise<void> {
  const [current] = await describeQuotas(client, entity, { strict: true });
  const missing = deleted.filter((name) => current?.values[name] === undefined);
  if (missing.length > 0) fail(`Invalid config(s): ${missing.join()}. The entity has no such quota.`);
  const values = new Map<string, number | null>(deleted.map((name) => [name, null]));
  for (const [name, text] of added)
    values.set(name, parseDouble(text) ?? misuse(`${name} is neither a quota with a number nor a SCRAM mechanism`));
  allSucceeded(await alterQuotas(client, [{ entity, values: Object.fromEntries(values) }]));
}
