import { occurrences } from '../../base/index.ts';
import { brokerConfigs, topicConfigs, type ConfigDefinition } from '../../config/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { AlterConfigsRequest, IncrementalAlterConfigsRequest } from '../../wire/messages/index.ts';
import { ConfigResourceType } from '../configs.ts';
import { METADATA_VERSION, missingFeature } from '../features.ts';
import { CORDONED_DIRECTORIES_LEVEL, type MetadataRecord } from '../record.ts';
import { topicNameProblem } from '../topic-name.ts';
import type { Answer } from './apis.ts';
import { configRefusal, MIN_ISR, type ConfigRequestOrigin } from './config-rules.ts';
import type { ControllerContext, Decision } from './context.ts';
import { refused, type Refusal } from './refusal.ts';

type IncrementalResponse = Answer<'incrementalAlterConfigs'>;
type LegacyResponse = Answer<'alterConfigs'>;

const Operation = { set: 0, delete: 1, append: 2, subtract: 3 } as const;

const CORDONED = 'cordoned.log.dirs';

interface Resource {
  readonly resourceType: number;
  readonly resourceName: string;
}

/** The config changes of one resource; null removes a config. */
export type Changes = ReadonlyMap<string, string | null>;

/**
 * IncrementalAlterConfigs (KIP-339). Applies all changes of a resource or none. Error codes follow Kafka's
 * ConfigAdminManager and ConfigurationControlManager.
 */
export function incrementalAlterConfigs(
  context: ControllerContext,
  request: IncrementalAlterConfigsRequest & ConfigRequestOrigin,
): Decision<IncrementalResponse> {
  return alter(context, request, (resource) =>
    incrementalChanges(resource, context.image.configs.of(resource.resourceType, resource.resourceName)),
  );
}

/** The changes of one resource of an IncrementalAlterConfigs request, or the error if they are not valid. */
export function incrementalChanges(
  { resourceType, configs }: IncrementalAlterConfigsRequest['resources'][number],
  now: ReadonlyMap<string, string>,
): Changes | Refusal {
  const malformed = malformedChanges(configs);
  if (malformed !== undefined) return malformed;
  const changes = new Map<string, string | null>();
  for (const { name, configOperation, value } of configs) {
    switch (configOperation) {
      case Operation.set:
        changes.set(name, value);
        break;
      case Operation.delete:
        changes.set(name, null);
        break;
      case Operation.append:
      case Operation.subtract: {
        if (definitionsOf(resourceType)?.get(name)?.type !== 'list')
          return refused(
            ErrorCode.INVALID_CONFIG,
            `Can't ${configOperation === Operation.append ? 'APPEND' : 'SUBTRACT'} to key ${name} because its type is not LIST.`,
          );
        const items = (value ?? '').split(',');
        const before = listOf(resourceType, name, now.get(name));
        const after =
          configOperation === Operation.append
            ? [...before, ...new Set(items.filter((item) => !before.includes(item)))]
            : before.filter((item) => !items.includes(item));
        changes.set(name, after.join(','));
        break;
      }
      default:
        return refused(ErrorCode.UNKNOWN_SERVER_ERROR, null);
    }
  }
  return changes;
}

/** The error for changes that name a config twice or lack a value. */
export function malformedChanges(
  configs: readonly { readonly name: string; readonly value: string | null; readonly configOperation?: number }[],
): Refusal | undefined {
  if (new Set(configs.map(({ name }) => name)).size < configs.length)
    return refused(ErrorCode.INVALID_REQUEST, 'Error due to duplicate config keys');
  const missing = configs.filter(
    ({ configOperation, value }) => configOperation !== Operation.delete && value === null,
  );
  if (missing.length === 0) return undefined;
  return refused(
    ErrorCode.INVALID_REQUEST,
    `Null value not supported for : ${missing.map(({ name }) => name).join(', ')}`,
  );
}

/** AlterConfigs, the older API: it removes the configs that the request omits. */
export function alterConfigs(
  context: ControllerContext,
  request: AlterConfigsRequest & ConfigRequestOrigin,
): Decision<LegacyResponse> {
  return alter(context, request, (resource) =>
    replacingChanges(resource, context.image.configs.of(resource.resourceType, resource.resourceName)),
  );
}

/** The changes of one resource of an AlterConfigs request, or the error if they are not valid. */
export function replacingChanges(
  { configs }: AlterConfigsRequest['resources'][number],
  now: ReadonlyMap<string, string>,
): Changes | Refusal {
  const malformed = malformedChanges(configs);
  if (malformed !== undefined) return malformed;
  const changes = new Map<string, string | null>();
  for (const name of now.keys()) changes.set(name, null);
  for (const { name, value } of configs) changes.set(name, value);
  return changes;
}

function alter<R extends Resource>(
  context: ControllerContext,
  {
    resources,
    validateOnly,
    isDirect = false,
  }: { readonly resources: readonly R[]; readonly validateOnly: boolean } & ConfigRequestOrigin,
  changesOf: (resource: R) => Changes | Refusal,
): Decision<{ responses: (Refusal & Resource)[] }> {
  const records: MetadataRecord[] = [];
  const keyOf = ({ resourceType, resourceName }: Resource): string => `${resourceType}:${resourceName}`;
  const times = occurrences(resources.map(keyOf));
  const responses = resources.map((resource) => {
    const { resourceType, resourceName } = resource;
    const outcome =
      times.get(keyOf(resource)) === 1
        ? alterResource(context, resource, changesOf, isDirect)
        : refused(ErrorCode.INVALID_REQUEST, 'Each resource must appear at most once.');
    if (!Array.isArray(outcome)) return { ...outcome, resourceType, resourceName };
    records.push(...outcome);
    return { errorCode: ErrorCode.NONE, errorMessage: null, resourceType, resourceName };
  });
  return { records: validateOnly ? [] : records, response: { responses } };
}

function alterResource<R extends Resource>(
  context: ControllerContext,
  resource: R,
  changesOf: (resource: R) => Changes | Refusal,
  isDirect: boolean,
): MetadataRecord[] | Refusal {
  const { resourceType, resourceName } = resource;
  const resourceRefusal = resourceProblem(resource);
  if (resourceRefusal !== undefined) return resourceRefusal;
  const changes = changesOf(resource);
  if ('errorCode' in changes) return changes;
  const now = context.image.configs.of(resourceType, resourceName);
  const after = new Map(now);
  const records: MetadataRecord[] = [];
  for (const [name, value] of changes) {
    if (name === MIN_ISR && context.isElrEnabled && resourceType === ConfigResourceType.broker) {
      if (resourceName !== '')
        return refused(
          ErrorCode.INVALID_CONFIG,
          'Broker-level min.insync.replicas cannot be altered while ELR is enabled.',
        );
      if (value === null)
        return refused(
          ErrorCode.INVALID_CONFIG,
          'Cluster-level min.insync.replicas cannot be removed while ELR is enabled.',
        );
    }
    if (name === CORDONED && resourceType === ConfigResourceType.broker) {
      const refusal = cordonRefusal(context, now.get(name), value, isDirect);
      if (refusal !== undefined) return refusal;
    }
    if (value === null) after.delete(name);
    else after.set(name, value);
    // A broker reloads the files that a config names, such as a key store, even if the value is unchanged.
    if (resourceType === ConfigResourceType.broker || (now.get(name) ?? null) !== value)
      records.push({ type: 'ConfigRecord', value: { resourceType, resourceName, name, value } });
  }
  const problem = configRefusal(context, { type: resourceType, name: resourceName }, after);
  if (problem !== undefined) return problem;
  if (resourceType === ConfigResourceType.topic && context.image.topics.byName(resourceName) === undefined)
    return refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `The topic '${resourceName}' does not exist.`);
  if (resourceType === ConfigResourceType.broker && resourceName !== '' && !isNode(context, Number(resourceName)))
    return refused(ErrorCode.BROKER_ID_NOT_REGISTERED, `No node with id ${resourceName} found.`);
  records.push(...elrResets(context, resource, changes));
  return records;
}

/** A controller does not know the paths of a broker's directories, so a client that bypasses the broker can only uncordon some. */
function cordonRefusal(
  { image }: ControllerContext,
  before: string | undefined,
  after: string | null,
  isDirect: boolean,
): Refusal | undefined {
  const advice = missingFeature(image.features, METADATA_VERSION, CORDONED_DIRECTORIES_LEVEL);
  if (advice !== undefined)
    return refused(
      ErrorCode.INVALID_CONFIG,
      `The ${CORDONED} configuration value cannot be set because it requires metadata.version >= 4.3-IV0. ${advice}`,
    );
  const cordoned = new Set(listOf(ConfigResourceType.broker, CORDONED, before));
  if (!isDirect || listOf(ConfigResourceType.broker, CORDONED, after ?? '').every((path) => cordoned.has(path)))
    return undefined;
  return refused(
    ErrorCode.INVALID_CONFIG,
    `When updating ${CORDONED} via controllers,  the new value must be a subset of the current configuration value.`,
  );
}

/** Controllers have configs too. */
function isNode({ image, config }: ControllerContext, id: number): boolean {
  return image.brokers.has(id) || id === config.get('node.id');
}

/** A changed min.insync.replicas invalidates the eligible leader replicas (KIP-966). */
function elrResets(
  { image, isElrEnabled }: ControllerContext,
  { resourceType, resourceName }: Resource,
  changes: Changes,
): MetadataRecord[] {
  if (!isElrEnabled || !changes.has(MIN_ISR)) return [];
  if ((image.configs.of(resourceType, resourceName).get(MIN_ISR) ?? null) === changes.get(MIN_ISR)) return [];
  if (resourceType === ConfigResourceType.topic)
    return [{ type: 'ClearElrRecord', value: { topicName: resourceName } }];
  return resourceType === ConfigResourceType.broker ? [{ type: 'ClearElrRecord', value: { topicName: '' } }] : [];
}

function resourceProblem({ resourceType, resourceName }: Resource): Refusal | undefined {
  switch (resourceType) {
    case ConfigResourceType.topic:
      return topicProblem(resourceName);
    case ConfigResourceType.group:
      return resourceName === ''
        ? refused(ErrorCode.INVALID_REQUEST, 'Default group resources are not allowed.')
        : undefined;
    case ConfigResourceType.clientMetrics:
      return resourceName === '' ? refused(ErrorCode.INVALID_REQUEST, "Subscription name can't be empty") : undefined;
    case ConfigResourceType.broker:
      return /^\d*$/.test(resourceName)
        ? undefined
        : refused(ErrorCode.INVALID_REQUEST, `Node id must be an integer, but it is: ${resourceName}`);
    default:
      return refused(ErrorCode.INVALID_REQUEST, `Unknown resource type ${resourceType}`);
  }
}

function topicProblem(name: string): Refusal | undefined {
  if (name === '') return refused(ErrorCode.INVALID_REQUEST, 'Default topic resources are not allowed.');
  const problem = topicNameProblem(name);
  return problem === undefined ? undefined : refused(ErrorCode.INVALID_TOPIC_EXCEPTION, problem);
}

/** The definitions of configs that APPEND and SUBTRACT can change. */
function definitionsOf(resourceType: number): ReadonlyMap<string, ConfigDefinition> | undefined {
  switch (resourceType) {
    case ConfigResourceType.topic:
      return topicConfigs;
    case ConfigResourceType.broker:
      return brokerConfigs;
    default:
      // Kafka's controller supports no list operations for groups and client metrics.
      return undefined;
  }
}

/**
 * The items of a list config that a resource sets, or of Kafka's default. Values that a topic inherits from the broker do not
 * count, as in Apache Kafka.
 */
function listOf(resourceType: number, name: string, own: string | undefined): string[] {
  const text = own ?? definitionsOf(resourceType)?.get(name)?.defaultValue ?? '';
  return text
    .split(',')
    .map((item) => item.trim())
    .filter((item) => item !== '');
}
