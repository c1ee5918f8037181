import { Command, InvalidArgumentError } from 'commander';
import {
  allSucceeded,
  alterQuotas,
  compareNames,
  describeQuotas,
  quotaWarnings,
  type QuotaEntity,
} from '../../client/index.ts';
import { defaultCommand, type Define } from '../session/action.ts';
import { assignment, listOf, oneOf, repeated, UsageError } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';

const ENTITY_TYPES = ['user', 'client-id', 'ip'] as const;
const QUOTAS = [
  'producer_byte_rate',
  'consumer_byte_rate',
  'request_percentage',
  'controller_mutation_rate',
  'connection_creation_rate',
];

interface EntityOptions {
  readonly user?: string;
  readonly clientId?: string;
  readonly ip?: string;
  readonly default?: readonly string[];
}

/** The value null removes the quota. */
type QuotaChange = readonly [name: string, value: number | null];

export function quotasCommand(define: Define): Command {
  const quotas = new Command('quotas').description('list, set and remove the quotas of clients');
  define(defaultCommand(quotas, 'list'), list).description('list the quotas');
  define(quotas.command('set'), change)
    .description('set quotas, and keep the others')
    .argument('<name=value...>', QUOTAS.join(', '), repeated(newQuota));
  define(quotas.command('unset'), change)
    .description('remove quotas')
    .argument(
      '<name...>',
      QUOTAS.join(', '),
      repeated((name): QuotaChange => [oneOf(QUOTAS)(name), null]),
    );
  for (const command of quotas.commands)
    command
      .option('-u, --user <name>', 'of a user')
      .option('--client-id <id>', 'of a client id, also together with --user')
      .option('--ip <address>', 'of an IP address')
      .option('--default <types>', `the default for each ${ENTITY_TYPES.join(', ')}`, listOf(oneOf(ENTITY_TYPES)));
  return quotas;
}

function newQuota(text: string): QuotaChange {
  const [name, value] = assignment(text);
  if (!(Number(value) > 0 && Number(value) < Infinity))
    throw new InvalidArgumentError('Expected a positive number without a unit.');
  return [oneOf(QUOTAS)(name), Number(value)];
}

function entityOf({ user, clientId, ip, default: defaults = [] }: EntityOptions): QuotaEntity {
  const entity: Record<string, string | null> = Object.fromEntries(defaults.map((type) => [type, null]));
  for (const [type, name] of Object.entries({ user, 'client-id': clientId, ip })) {
    if (name === undefined) continue;
    if (type in entity) throw new UsageError(`give --${type} or --default ${type}, not both`);
    entity[type] = name;
  }
  return entity;
}

const entityText = (entity: QuotaEntity): string =>
  Object.entries(entity)
    .map(([type, name]) => (name === null ? `default ${type}` : `${type} ${name}`))
    .join(', ');

async function list(session: Session, options: EntityOptions): Promise<void> {
  const quotas = (await describeQuotas(await session.client(), entityOf(options)))
    .flatMap(({ entity, values }) => Object.entries(values).map(([quota, value]) => ({ entity, quota, value })))
    .sort(
      (one, other) =>
        compareNames(entityText(one.entity), entityText(other.entity)) || compareNames(one.quota, other.quota),
    );
  await session.output.list(quotas, (each) => ({ ...each, entity: entityText(each.entity) }), 'There are no quotas.');
}

async function change(session: Session, changes: readonly QuotaChange[], options: EntityOptions): Promise<void> {
  const [entity, values] = [entityOf(options), Object.fromEntries(changes)];
  if (Object.keys(entity).length === 0) throw new UsageError('give --user, --client-id, --ip or --default');
  allSucceeded(await alterQuotas(await session.client(), [{ entity, values }]));
  if (changes.some(([, value]) => value !== null))
    for (const warning of quotaWarnings(entity)) session.output.note(`Warning: ${warning}`);
  await session.output.result(
    { entity, values },
    `Changed ${Object.keys(values).join(', ')} of ${entityText(entity)}.`,
  );
}
