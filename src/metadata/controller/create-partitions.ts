import { occurrences } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { CreatePartitionsRequest } from '../../wire/messages/index.ts';
import { partitionRecord } from '../snapshot-records.ts';
import type { MetadataRecord } from '../record.ts';
import type { Answer } from './apis.ts';
import { MAX_RECORDS_PER_REQUEST, type ControllerContext, type Decision } from './context.ts';
import type { MutationQuota, MutationRequest } from './mutation-quotas.ts';
import { assignmentProblem, newPartition, placeReplicas } from './placement.ts';
import { refused, type Refusal } from './refusal.ts';

type Response = Answer<'createPartitions'>;
type RequestedTopic = CreatePartitionsRequest['topics'][number];

/** CreatePartitions: raises the number of partitions of each topic to `count`. */
export function createPartitions(
  context: ControllerContext,
  request: CreatePartitionsRequest & MutationRequest,
): Decision<Response> {
  const times = occurrences(request.topics.map(({ name }) => name));
  // Repeated topics are refused regardless of the timeout.
  if (request.timeoutMs <= 0 && [...times.values()].includes(1)) {
    const timedOut = refused(ErrorCode.REQUEST_TIMED_OUT, null);
    return { records: [], response: { results: request.topics.map(({ name }) => ({ name, ...timedOut })) } };
  }
  const distinct = request.topics.filter(({ name }) => times.get(name) === 1);
  if (additionalPartitions(context, distinct) > MAX_RECORDS_PER_REQUEST) {
    const tooMany = refused(
      ErrorCode.POLICY_VIOLATION,
      'Excessively large number of additional partitions per request.',
    );
    return { records: [], response: { results: request.topics.map(({ name }) => ({ name, ...tooMany })) } };
  }
  const quota = context.mutationQuotas.of(request);
  const records: MetadataRecord[] = [];
  const twice = [...times.keys()].filter((name) => (times.get(name) ?? 0) > 1);
  const results: Response['results'][number][] = twice.map((name) => ({
    name,
    errorCode: ErrorCode.INVALID_REQUEST,
    errorMessage: 'Duplicate topic name.',
  }));
  for (const topic of distinct) {
    const { name } = topic;
    const outcome = addPartitions(context, topic, quota);
    if ('errorCode' in outcome) {
      results.push({ name, ...outcome });
    } else {
      results.push({ name, errorCode: ErrorCode.NONE, errorMessage: null });
      if (!request.validateOnly) records.push(...outcome);
    }
  }
  return { records, response: { throttleTimeMs: quota.throttleTimeMs, results } };
}

function additionalPartitions({ image }: ControllerContext, topics: readonly RequestedTopic[]): number {
  return topics.reduce(
    (sum, { name, count }) => sum + Math.max(0, count - (image.topics.byName(name)?.partitions.length ?? count)),
    0,
  );
}

function addPartitions(
  context: ControllerContext,
  { name, count, assignments }: RequestedTopic,
  quota: MutationQuota,
): MetadataRecord[] | Refusal {
  const topic = context.image.topics.byName(name);
  if (topic === undefined) return refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, null);
  const before = topic.partitions.length;
  if (count === before) return refused(ErrorCode.INVALID_PARTITIONS, `Topic already has ${before} partition(s).`);
  if (count < before)
    return refused(
      ErrorCode.INVALID_PARTITIONS,
      `The topic ${name} currently has ${before} partition(s); ${count} would not be an increase.`,
    );
  const additional = count - before;
  if (assignments !== null && assignments.length !== additional)
    return refused(
      ErrorCode.INVALID_REPLICA_ASSIGNMENT,
      `Attempted to add ${additional} additional partition(s), but only ${assignments.length} assignment(s) were specified.`,
    );
  const quotaProblem = quota.take(context, additional);
  if (quotaProblem !== undefined) return quotaProblem;
  const replicationFactor = topic.partitions[0]?.replicas.length ?? 1;
  const placed =
    assignments === null
      ? placeReplicas(context, additional, replicationFactor)
      : chosenReplicas(context, before, assignments, replicationFactor);
  if ('errorCode' in placed) return placed;
  return placed.map((replicas, place) => ({
    type: 'PartitionRecord',
    value: partitionRecord(topic.id, newPartition(context, before + place, replicas)),
  }));
}

function chosenReplicas(
  context: ControllerContext,
  firstPartition: number,
  assignments: NonNullable<RequestedTopic['assignments']>,
  replicationFactor: number,
): (readonly number[])[] | Refusal {
  for (const [place, { brokerIds }] of assignments.entries()) {
    const problem = assignmentProblem(context, firstPartition + place, brokerIds, replicationFactor);
    if (problem !== undefined) return problem;
  }
  return assignments.map(({ brokerIds }) => brokerIds);
}
