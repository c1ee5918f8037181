import { occurrences } from '../../base/index.ts';
import { inHashMapOrder, javaHashCode } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { AlterClientQuotasRequest } from '../../wire/messages/index.ts';
import { quotaEntityKey, type QuotaEntity } from '../client-quotas.ts';
import { fitsRecord, MAX_TEXT_BYTES, type MetadataRecord } from '../record.ts';
import type { Answer } from './apis.ts';
import type { ControllerContext, Decision } from './context.ts';
import { refused } from './refusal.ts';

type Response = Answer<'alterClientQuotas'>;
type Op = AlterClientQuotasRequest['entries'][number]['ops'][number];
type EntityPart = AlterClientQuotasRequest['entries'][number]['entity'][number];

const INT_MAX = 2_147_483_647;
const LONG_MAX = 2 ** 63;

/**
 * Maximum of each quota that must be a whole number; undefined for those that accept any positive number (QuotaConfig).
 */
const userAndClientKeys: ReadonlyMap<string, number | undefined> = new Map([
  ['producer_byte_rate', LONG_MAX],
  ['consumer_byte_rate', LONG_MAX],
  ['request_percentage', undefined],
  ['controller_mutation_rate', undefined],
]);
const ipKeys: ReadonlyMap<string, number | undefined> = new Map([['connection_creation_rate', INT_MAX]]);

/** Rounding error allowed in quotas that must be whole numbers. */
const ROUNDING_TOLERANCE = 1e-6;

/**
 * AlterClientQuotas (KIP-546). Applies all changes of an entity or none. As in Kafka's ClientQuotaControlManager, an
 * entity that the request contains twice gets an error, although its first changes are applied. The broker that
 * received the request checks IP addresses.
 */
export function alterClientQuotas(
  { image }: ControllerContext,
  { entries, validateOnly }: AlterClientQuotasRequest,
): Decision<Response> {
  const records: MetadataRecord[] = [];
  const results = new Map<string, Response['entries'][number]>();
  for (const { entity: parts, ops } of entries) {
    const entity: QuotaEntity = new Map(parts.map(({ entityType, entityName }) => [entityType, entityName]));
    const named = inHashMapOrder(entity, ([type]) => javaHashCode(type), parts.length).map(
      ([entityType, entityName]): EntityPart => ({ entityType, entityName }),
    );
    const key = quotaEntityKey(entity);
    const isDuplicate = results.has(key);
    const problem = isDuplicate
      ? `Ignoring duplicate entity ${entityText(named)}`
      : (entityProblem(entity) ?? opsProblem(entity, named, ops));
    results.set(key, {
      ...refused(problem === undefined ? ErrorCode.NONE : ErrorCode.INVALID_REQUEST, problem ?? null),
      entity: named,
    });
    if (problem === undefined) records.push(...changes(image.clientQuotas.of(entity), named, ops));
  }
  return { records: validateOnly ? [] : records, response: { entries: [...results.values()] } };
}

function changes(
  now: ReadonlyMap<string, number>,
  entity: readonly EntityPart[],
  ops: readonly Op[],
): MetadataRecord[] {
  return ops.flatMap(({ key, value, remove }): MetadataRecord[] => {
    if (remove ? !now.has(key) : Object.is(now.get(key), value)) return [];
    return [{ type: 'ClientQuotaRecord', value: { entity: [...entity], key, value: remove ? 0 : value, remove } }];
  });
}

function entityProblem(entity: QuotaEntity): string | undefined {
  if (entity.size === 0) return 'Invalid empty client quota entity';
  for (const [type, name] of entity) {
    if (!['user', 'client-id', 'ip'].includes(type)) return `Unhandled client quota entity type: ${type}`;
    if (name === '') return `Empty ${type} not supported`;
    if (name !== null && !fitsRecord(name)) return `the name of the ${type} is longer than ${MAX_TEXT_BYTES} bytes`;
  }
  return entity.has('ip') && entity.size > 1
    ? 'Invalid quota entity combination, IP entity shouldnot be combined with User or ClientId'
    : undefined;
}

const entityText = (parts: readonly EntityPart[]): string =>
  `ClientQuotaEntity(entries={${parts.map(({ entityType, entityName }) => `${entityType}=${entityName}`).join(', ')}})`;

function opsProblem(entity: QuotaEntity, parts: readonly EntityPart[], ops: readonly Op[]): string | undefined {
  const keys = entity.has('ip') ? ipKeys : userAndClientKeys;
  for (const [key, times] of occurrences(ops.map(({ key }) => key)))
    if (times > 1) return `Duplicate quota key ${key} not updating quota for this entity ${entityText(parts)}`;
  for (const { key, value, remove } of ops) {
    // Removing an unknown quota is not an error.
    if (remove) continue;
    if (!keys.has(key)) return `Invalid configuration key ${key}`;
    if (!Number.isFinite(value)) return `Quota ${key} must be a finite number`;
    if (value <= 0) return `Quota ${key} must be greater than 0`;
    const most = keys.get(key);
    if (most === undefined) continue;
    if (value > most) return `Proposed value for ${key} is too large for ${most === INT_MAX ? 'an INT' : 'a LONG'}.`;
    if (Math.abs(value - Math.trunc(value)) > ROUNDING_TOLERANCE) return `${key} cannot be a fractional value.`;
  }
  return undefined;
}
