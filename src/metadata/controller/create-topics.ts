import { occurrences, randomUuid } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { CreateTopicsRequest } from '../../wire/messages/index.ts';
import { ConfigResourceType } from '../configs.ts';
import { partitionRecord } from '../snapshot-records.ts';
import type { MetadataRecord } from '../record.ts';
import { isValidTopicName, METADATA_TOPIC, topicNameProblem } from '../topic-name.ts';
import type { Answer } from './apis.ts';
import { configRefusal } from './config-rules.ts';
import { MAX_RECORDS_PER_REQUEST, type ControllerContext, type Decision, type PartialDecision } from './context.ts';
import type { MutationQuota, MutationRequest } from './mutation-quotas.ts';
import { assignmentProblem, newPartition, placeReplicas } from './placement.ts';
import { refused, type Refusal } from './refusal.ts';

type Response = Answer<'createTopics'>;
type Result = Response['topics'][number];
type RequestedTopic = CreateTopicsRequest['topics'][number];

/** Maximum number of partitions, of one or more topics, that are created in one turn of the event loop. */
const PARTITIONS_PER_TURN = 500;
/** The result of each topic describes all its configs. */
const TOPICS_PER_TURN = 32;

/** A CreateTopics request in progress. */
export interface TopicsBeingCreated {
  readonly validateOnly: boolean;
  readonly left: readonly RequestedTopic[];
  readonly created: readonly Result[];
  readonly failed: readonly Result[];
  /** Errors for duplicate names, at the end of the response. */
  readonly duplicates: readonly Result[];
  readonly quota: MutationQuota;
}

type TopicsDecision = Decision<Response> | PartialDecision<TopicsBeingCreated>;

/**
 * CreateTopics: creates each topic completely or not at all. Checks names, then configs, replicas and partitions, in
 * the order of Kafka's ReplicationControlManager.
 */
export function createTopics(
  context: ControllerContext,
  request: CreateTopicsRequest & MutationRequest,
): TopicsDecision {
  const times = occurrences(request.topics.map(({ name }) => name));
  const once = request.topics.filter(({ name }) => times.get(name) === 1);
  // Repeated topics and `__cluster_metadata` are refused regardless of the timeout.
  if (request.timeoutMs <= 0 && once.some(({ name }) => name !== METADATA_TOPIC)) {
    const topics = request.topics.map(({ name }) => failure(name, refused(ErrorCode.REQUEST_TIMED_OUT, null)));
    return { records: [], response: { topics } };
  }
  const duplicates = [...times.keys()]
    .filter((name) => (times.get(name) ?? 0) > 1)
    .map((name) => failure(name, refused(ErrorCode.INVALID_REQUEST, 'Duplicate topic name.')));
  const quota = context.mutationQuotas.of(request);
  const begun = { validateOnly: request.validateOnly, left: once, created: [], failed: [], duplicates, quota };
  if (!isTooLarge(context, once)) return createNextTopics(context, begun);
  const tooMany = 'Excessively large number of partitions per request.';
  const failed = request.topics.map(({ name }) => failure(name, refused(ErrorCode.POLICY_VIOLATION, tooMany)));
  return { records: [], response: { topics: failed } };
}

/** Whether the topics have too many partitions, or need too many records. Topics with a name that is refused need no records. */
function isTooLarge(context: ControllerContext, topics: readonly RequestedTopic[]): boolean {
  let [partitions, records] = [0, 0];
  for (const topic of topics) {
    const wanted = partitionsWanted(context, topic);
    partitions += wanted;
    if (nameRefusal(context, topic.name) === undefined) records += 1 + topic.configs.length + wanted;
  }
  return Math.max(partitions, records) > MAX_RECORDS_PER_REQUEST;
}

/** Continues a request in progress. */
export function createNextTopics(context: ControllerContext, begun: TopicsBeingCreated): TopicsDecision {
  const { validateOnly, duplicates, quota } = begun;
  const records: MetadataRecord[] = [];
  const created = [...begun.created];
  const failed = [...begun.failed];
  const spellings = new Map<string, string>();
  let done = 0;
  for (
    let partitions = 0;
    done < Math.min(begun.left.length, TOPICS_PER_TURN) && partitions < PARTITIONS_PER_TURN;
    done++
  ) {
    const topic = begun.left[done] as RequestedTopic;
    const outcome = diskRefusal(context, topic.name, spellings) ?? createTopic(context, topic, quota);
    if ('errorCode' in outcome) failed.push(failure(topic.name, outcome));
    else {
      created.push(outcome.result);
      spellings.set(topic.name.toLowerCase(), topic.name);
      if (!validateOnly) records.push(...outcome.records);
    }
    partitions += 'errorCode' in outcome ? 1 : outcome.partitions;
  }
  const left = begun.left.slice(done);
  if (left.length > 0) return { records, rest: { validateOnly, left, created, failed, duplicates, quota } };
  const { throttleTimeMs } = quota;
  return { records, response: { throttleTimeMs, topics: [...created, ...failed, ...duplicates] } };
}

function failure(name: string, { errorCode, errorMessage }: Refusal): Result {
  return { name, errorCode, errorMessage, configs: [] };
}

function partitionsWanted({ config }: ControllerContext, { assignments, numPartitions }: RequestedTopic): number {
  if (assignments.length > 0) return assignments.length;
  return numPartitions === -1 ? config.get('num.partitions') : Math.max(numPartitions, 0);
}

interface Created {
  readonly records: readonly MetadataRecord[];
  readonly result: Result;
  readonly partitions: number;
}

function createTopic(context: ControllerContext, topic: RequestedTopic, quota: MutationQuota): Created | Refusal {
  const { name } = topic;
  const nameProblem = nameRefusal(context, name);
  if (nameProblem !== undefined) return nameProblem;
  const configs = new Map<string, string>();
  const withoutValue: string[] = [];
  for (const { name: key, value } of topic.configs) {
    if (value === null) withoutValue.push(key);
    else configs.set(key, value);
  }
  if (withoutValue.length > 0)
    return refused(ErrorCode.INVALID_CONFIG, `Null value not supported for topic configs: ${withoutValue.join(',')}`);
  const configProblem = configRefusal(context, { type: ConfigResourceType.topic, name }, configs);
  if (configProblem !== undefined) return configProblem;
  const assignment = topic.assignments.length > 0 ? chosenReplicas(context, topic) : spreadReplicas(context, topic);
  if ('errorCode' in assignment) return assignment;
  const quotaProblem = quota.take(context, assignment.length);
  if (quotaProblem !== undefined) return quotaProblem;

  const topicId = newTopicId(context);
  const records: MetadataRecord[] = [{ type: 'TopicRecord', value: { name, topicId } }];
  for (const [key, value] of configs)
    records.push({
      type: 'ConfigRecord',
      value: { resourceType: ConfigResourceType.topic, resourceName: name, name: key, value },
    });
  for (const [index, replicas] of assignment.entries())
    records.push({ type: 'PartitionRecord', value: partitionRecord(topicId, newPartition(context, index, replicas)) });
  const result: Result = {
    name,
    topicId,
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    numPartitions: assignment.length,
    replicationFactor: assignment[0]?.length ?? 0,
    configs: describedConfigs(context, configs),
  };
  return { records, result, partitions: assignment.length };
}

function describedConfigs(context: ControllerContext, configs: ReadonlyMap<string, string>): Result['configs'] {
  return context.configs.describeTopic(configs).map(({ name, value, readOnly, configSource, isSensitive }) => ({
    name,
    // The value as it is in the request, including white space.
    value: configs.get(name) ?? value,
    readOnly,
    configSource,
    isSensitive,
  }));
}

function nameRefusal({ image }: ControllerContext, name: string): Refusal | undefined {
  if (name === METADATA_TOPIC)
    return refused(ErrorCode.INVALID_REQUEST, `Creation of internal topic ${name} is prohibited.`);
  const problem = topicNameProblem(name);
  if (problem !== undefined) return refused(ErrorCode.INVALID_TOPIC_EXCEPTION, problem);
  if (image.topics.byName(name) !== undefined)
    return refused(ErrorCode.TOPIC_ALREADY_EXISTS, `Topic '${name}' already exists.`);
  const other = image.topics.collidingWith(name);
  if (other === undefined) return undefined;
  return refused(ErrorCode.INVALID_TOPIC_EXCEPTION, `Topic '${name}' collides with existing topic: ${other}`);
}

/** @param spellings the new topics that the image lacks so far, by their names in lower case */
function diskRefusal(
  { image, diskNameRule }: ControllerContext,
  name: string,
  spellings: ReadonlyMap<string, string>,
): Refusal | undefined {
  if (!isValidTopicName(name) || name === METADATA_TOPIC || image.topics.byName(name) !== undefined) return undefined;
  const lower = name.toLowerCase();
  const twin = lower === METADATA_TOPIC ? lower : (spellings.get(lower) ?? image.topics.inOtherCase(name));
  const problem = diskNameRule?.(name, twin);
  return problem === undefined ? undefined : refused(ErrorCode.INVALID_TOPIC_EXCEPTION, `${problem}.`);
}

function newTopicId({ image, random }: ControllerContext): string {
  for (;;) {
    const id = randomUuid(random);
    if (image.topics.byId(id) === undefined) return id;
  }
}

function chosenReplicas(context: ControllerContext, topic: RequestedTopic): (readonly number[])[] | Refusal {
  if (topic.replicationFactor !== -1)
    return refused(
      ErrorCode.INVALID_REQUEST,
      'A manual partition assignment was specified, but replication factor was not set to -1.',
    );
  if (topic.numPartitions !== -1)
    return refused(
      ErrorCode.INVALID_REQUEST,
      'A manual partition assignment was specified, but numPartitions was not set to -1.',
    );
  const byIndex = new Map<number, readonly number[]>();
  let replicaCount: number | undefined;
  for (const { partitionIndex, brokerIds } of topic.assignments) {
    if (byIndex.has(partitionIndex))
      return refused(
        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
        `Found multiple manual partition assignments for partition ${partitionIndex}`,
      );
    const problem = assignmentProblem(context, partitionIndex, brokerIds, replicaCount);
    if (problem !== undefined) return problem;
    replicaCount = brokerIds.length;
    byIndex.set(partitionIndex, brokerIds);
  }
  const assignment: (readonly number[])[] = [];
  for (let index = 0; index < byIndex.size; index++) {
    const replicas = byIndex.get(index);
    if (replicas === undefined)
      return refused(
        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
        'partitions should be a consecutive 0-based integer sequence',
      );
    assignment.push(replicas);
  }
  return assignment;
}

function spreadReplicas(context: ControllerContext, topic: RequestedTopic): (readonly number[])[] | Refusal {
  const { numPartitions, replicationFactor } = topic;
  if (replicationFactor < -1 || replicationFactor === 0)
    return refused(
      ErrorCode.INVALID_REPLICATION_FACTOR,
      'Replication factor must be larger than 0, or -1 to use the default value.',
    );
  if (numPartitions < -1 || numPartitions === 0)
    return refused(ErrorCode.INVALID_PARTITIONS, 'Number of partitions was set to an invalid non-positive value.');
  const { config } = context;
  const replicas = replicationFactor === -1 ? config.get('default.replication.factor') : replicationFactor;
  const placed = placeReplicas(context, numPartitions === -1 ? config.get('num.partitions') : numPartitions, replicas);
  if (!('errorCode' in placed)) return placed;
  return refused(placed.errorCode, `Unable to replicate the partition ${replicas} time(s): ${placed.errorMessage}`);
}
