/** Finds the leaders of a Produce request, prepares their logs, and verifies the partitions with the transaction coordinator. */
import { awaiting, mapping, type WaitingWork } from '../base/index.ts';
import type { PartitionLeader, Replicas } from '../replication/index.ts';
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

export type TopicData = ProduceRequest['topicData'][number];
type PartitionData = TopicData['partitionData'][number];

/** The batch for one partition, and the partition's leader or an error code. */
export interface Write {
  readonly index: number;
  readonly records: Buffer | null;
  readonly leader: PartitionLeader | number;
}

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
}

/** The leaders of the result are the current ones. */
export function prepare(
  { replicas, membership }: PreparationServices,
  request: ProduceRequest,
  version: number,
): PreparedWrites | Promise<PreparedWrites> {
  const topics = writesOf(replicas, request, version);
  const waits = new Prerequisites(request.transactionalId);
  for (const { topic, writes } of topics) for (const write of writes) waits.add(topic, write);
  const permit = waits.permit(membership, version);
  if (!(permit instanceof Promise)) return { topics, permit };
  return permit.then((known) => ({ topics: writesOf(replicas, request, version), permit: known }));
}

/** Like `prepare`, with a step for each partition. The leaders of the result may be outdated. */
export function* preparing(
  { replicas, membership }: PreparationServices,
  request: ProduceRequest,
  version: number,
): WaitingWork<PreparedWrites> {
  const waits = new Prerequisites(request.transactionalId);
  const topics: TopicWrites[] = [];
  for (const data of withoutRepeats(request.topicData)) {
    const writes = yield* mapping(data.partitionData, (partition) => {
      // Between two steps, another topic can get the name.
      const topic = topicOf(replicas, data, version);
      const write = writeOf(replicas, topic, partition);
      waits.add(topic, write);
      return write;
    });
    topics.push({ name: data.name, topicId: data.topicId, topic: topicOf(replicas, data, version), writes });
  }
  const permit = waits.permit(membership, version);
  return { topics, permit: permit instanceof Promise ? yield* awaiting(permit) : permit };
}

/** What the batches of a request must wait for. */
class Prerequisites {
  readonly #transactionalId: string | null;
  readonly #loading: Promise<unknown>[] = [];
  readonly #transactional: BatchToWrite[] = [];

  constructor(transactionalId: string | null) {
    this.#transactionalId = transactionalId;
  }

  add(topic: string | undefined, { index: partition, records, leader }: Write): void {
    if (topic === undefined || typeof leader === 'number' || records === null) return;
    const preparation = leader.preparationFor(records);
    if (preparation !== undefined) {
      // `permit` passes a rejection on, possibly in a later turn.
      preparation.catch(() => undefined);
      this.#loading.push(preparation);
    }
    if (this.#transactionalId !== null && isTransactional(records))
      this.#transactional.push({ topic, partition, records, leader });
  }

  /** Returns a promise if the coordinator must answer first, or if a log is still being prepared. */
  permit(
    membership: TransactionMembership,
    version: number,
  ): WritePermit | undefined | Promise<WritePermit | undefined> {
    const permit =
      this.#transactionalId === null || this.#transactional.length === 0
        ? undefined
        : permitToWrite(membership, this.#transactionalId, this.#transactional, membershipOf(version));
    return this.#loading.length === 0 ? permit : Promise.all([permit, ...this.#loading]).then(([known]) => known);
  }
}

function writesOf(replicas: Replicas, { topicData }: ProduceRequest, version: number): TopicWrites[] {
  return withoutRepeats(topicData).map((data) => {
    const topic = topicOf(replicas, data, version);
    const writes = data.partitionData.map((partition) => writeOf(replicas, topic, partition));
    return { name: data.name, topicId: data.topicId, topic, writes };
  });
}

export function topicOf(replicas: Replicas, { name, topicId }: TopicData, version: number): string | undefined {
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
