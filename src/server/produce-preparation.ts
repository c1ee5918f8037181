/** Finds the leaders of a Produce request, prepares their logs, checks schemas, and verifies the partitions with the transaction coordinator. */
import { forEachInSlices, type Clock } from '../base/index.ts';
import type { PartitionLeader, Replicas } from '../replication/index.ts';
import type { Refusal } from '../storage/index.ts';
import { ErrorCode } from '../wire/index.ts';
import type { ProduceRequest } from '../wire/messages/index.ts';
import type { Membership, TransactionMembership } from './coordinators/transaction-membership.ts';
import {
  isTransactional,
  permitToWrite,
  type BatchToWrite,
  type WritePermit,
} from './coordinators/transactional-writes.ts';

const FIRST_ABORTABLE = 11;
const FIRST_ADDING = 12;
const FIRST_BY_TOPIC_ID = 13;

type TopicData = ProduceRequest['topicData'][number];
type PartitionData = TopicData['partitionData'][number];

/** The batch for one partition, and the partition's leader or an error code. */
export interface Write {
  readonly index: number;
  readonly records: Buffer | null;
  readonly leader: PartitionLeader | number;
  /** The result of the topic's `BatchCheck`. */
  refusal?: Refusal | undefined;
}

/** Checks a batch against the schemas of its topic. The result is undefined if it passes. */
export type BatchCheck = (records: Buffer) => Refusal | undefined | Promise<Refusal | undefined>;

interface TopicWrites {
  /** Topic name in the request. */
  readonly name: string;
  readonly topicId: string;
  /** Undefined if the topic id is unknown. */
  readonly topic: string | undefined;
  readonly writes: readonly Write[];
}

export interface PreparedWrites {
  readonly topics: readonly TopicWrites[];
  /** Undefined for non-transactional batches. */
  readonly permit: WritePermit | undefined;
}

export interface PreparationServices {
  readonly replicas: Replicas;
  readonly membership: TransactionMembership;
  readonly clock: Clock;
  /** Undefined for a topic without validation. */
  readonly checkOf: (topic: string) => BatchCheck | undefined;
}

/** Returns a promise only if something must be awaited. The leaders of the result are the current ones. */
export function prepare(
  services: PreparationServices,
  request: ProduceRequest,
  version: number,
): PreparedWrites | Promise<PreparedWrites> {
  const opening = openDeferredLogs(services, request, version);
  return (
    opening?.then(() => prepareOpenLogs(services, request, version)) ?? prepareOpenLogs(services, request, version)
  );
}

/** The look-up of a leader opens a log that the start has deferred. Thousands of them take seconds. */
function openDeferredLogs(
  { replicas, clock }: PreparationServices,
  { topicData }: ProduceRequest,
  version: number,
): Promise<void> | undefined {
  if (replicas.opening === undefined) return undefined;
  const partitions = topicData.flatMap((data) => data.partitionData.map(({ index }) => ({ data, index })));
  return forEachInSlices(clock, partitions, ({ data, index }) => {
    replicas.leader(topicOf(replicas, data, version) ?? '', index);
  });
}

function prepareOpenLogs(
  { replicas, membership, checkOf }: PreparationServices,
  request: ProduceRequest,
  version: number,
): PreparedWrites | Promise<PreparedWrites> {
  const { transactionalId } = request;
  const topics = writesOf(replicas, request, version);
  const preparations: Promise<unknown>[] = [];
  const transactional: BatchToWrite[] = [];
  for (const { topic, writes } of topics)
    for (const write of writes) {
      const { index: partition, records, leader } = write;
      if (topic === undefined || typeof leader === 'number' || records === null) continue;
      const preparation = leader.preparationFor(records);
      if (preparation !== undefined) preparations.push(preparation);
      const refusal = checkOf(topic)?.(records);
      if (refusal instanceof Promise) preparations.push(refusal.then((known) => (write.refusal = known)));
      else write.refusal = refusal;
      if (transactionalId !== null && isTransactional(records))
        transactional.push({ topic, partition, records, leader });
    }
  const permit =
    transactionalId === null || transactional.length === 0
      ? undefined
      : permitToWrite(membership, transactionalId, transactional, membershipOf(version));
  if (preparations.length === 0 && !(permit instanceof Promise)) return { topics, permit };
  return Promise.all([permit, ...preparations]).then(([known]) => ({
    topics: withResults(topics, writesOf(replicas, request, version), checkOf),
    permit: known,
  }));
}

/** Keeps the results of the checks. A batch whose partition has just arrived here was not checked, so its producer must retry. */
function withResults(
  prepared: readonly TopicWrites[],
  current: readonly TopicWrites[],
  checkOf: PreparationServices['checkOf'],
): TopicWrites[] {
  return current.map((each, at) => {
    if (each.topic === undefined || checkOf(each.topic) === undefined) return each;
    const writes = each.writes.map((write, i) => {
      const before = prepared[at]?.writes[i];
      const wasChecked = typeof write.leader === 'number' || typeof before?.leader === 'object';
      return wasChecked
        ? { ...write, refusal: before?.refusal }
        : { ...write, leader: ErrorCode.NOT_LEADER_OR_FOLLOWER };
    });
    return { ...each, writes };
  });
}

function writesOf(replicas: Replicas, { topicData }: ProduceRequest, version: number): TopicWrites[] {
  return withoutRepeats(topicData).map((data) => {
    const topic = topicOf(replicas, data, version);
    const writes = data.partitionData.map((partition) => writeOf(replicas, topic, partition));
    return { name: data.name, topicId: data.topicId, topic, writes };
  });
}

function topicOf(replicas: Replicas, { name, topicId }: TopicData, version: number): string | undefined {
  return version >= FIRST_BY_TOPIC_ID ? replicas.topicName(topicId) : name;
}

function writeOf(replicas: Replicas, topic: string | undefined, { index, records }: PartitionData): Write {
  return { index, records, leader: topic === undefined ? ErrorCode.UNKNOWN_TOPIC_ID : replicas.leader(topic, index) };
}

/** Keeps the last entry of a partition that appears twice. */
function withoutRepeats(topicData: readonly TopicData[]): readonly TopicData[] {
  if (topicData.length === 1 && topicData[0]?.partitionData.length === 1) return topicData;
  const topics = new Map<string, { readonly first: TopicData; readonly partitions: Map<number, PartitionData> }>();
  let partitionCount = 0;
  for (const topic of topicData) {
    const { name, topicId, partitionData } = topic;
    const key = name === '' ? topicId : name;
    const { first, partitions } = topics.get(key) ?? { first: topic, partitions: new Map<number, PartitionData>() };
    for (const data of partitionData) partitions.set(data.index, data);
    if (partitions.size > 0) topics.set(key, { first, partitions });
    partitionCount += Math.max(1, partitionData.length);
  }
  let distinct = 0;
  for (const { partitions } of topics.values()) distinct += partitions.size;
  if (distinct === partitionCount && topics.size === topicData.length) return topicData;
  return [...topics.values()].map(({ first, partitions }) => ({ ...first, partitionData: [...partitions.values()] }));
}

function membershipOf(version: number): Membership {
  if (version >= FIRST_ADDING) return 'add';
  return version >= FIRST_ABORTABLE ? 'verify, abortable' : 'verify';
}
