/** The removed versions that differ from the oldest current one in more than their fields. */
import type { Clock } from '../../../base/index.ts';
import type { Replicas } from '../../../replication/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import type {
  FetchRequest,
  FetchResponse,
  ListOffsetsRequest,
  ListOffsetsResponse,
  ProduceRequest,
  ProduceResponse,
} from '../../../wire/messages/index.ts';
import { batchAt } from '../../../wire/records/index.ts';
import { toBatch, toMessages } from './records.ts';

export interface ConversionServices {
  readonly clock: Clock;
  readonly replicas: Replicas;
  /** The config `message.downconversion.enable` of a topic. */
  readonly convertsDown: (topic: string) => boolean;
}

/** Changes a decoded request in place, and returns the function that does the same with its response. */
export type Conversion<Request = never, Response = never> = (
  request: Request,
  version: number,
  services: ConversionServices,
) => Promise<ChangeResponse<Response>> | ChangeResponse<Response>;

type ChangeResponse<Response> = (response: Response) => Promise<void> | void;

const NO_RECORDS = Buffer.alloc(0);
const FIRST_FETCH_WITH_TIMESTAMPS = 2;
/** From this version on, the first batch may exceed the limits of the request (KIP-74). */
const FIRST_FETCH_WITH_SOFT_LIMIT = 3;
const LATEST = -1;
const EARLIEST = -2;

const produce: Conversion<ProduceRequest, ProduceResponse> = async ({ topicData }, _, { clock }) => {
  const errors = new Map<string, number>();
  for (const { name, partitionData } of topicData)
    for (const partition of partitionData) {
      const batch = partition.records && (await toBatch(partition.records, clock));
      if (typeof batch === 'number') errors.set(`${name} ${partition.index}`, batch);
      // The handler refuses a partition without a batch, after it has checked the rights and the leader.
      partition.records = typeof batch === 'number' ? NO_RECORDS : batch;
    }
  return ({ responses }) => {
    for (const { name, partitionResponses } of responses)
      for (const partition of partitionResponses)
        if (partition.errorCode === ErrorCode.INVALID_RECORD)
          partition.errorCode = errors.get(`${name} ${partition.index}`) ?? partition.errorCode;
  };
};

const fetch: Conversion<FetchRequest, FetchResponse> = ({ topics }, version, { clock, convertsDown }) => {
  const asked = new Map(
    topics.flatMap(({ topic, partitions }) => partitions.map((each) => [`${topic} ${each.partition}`, each])),
  );
  const convert = async (topic: string, partition: number, records: Buffer): Promise<Buffer | number> => {
    const { fetchOffset = 0, partitionMaxBytes = 0 } = asked.get(`${topic} ${partition}`) ?? {};
    if (!convertsDown(topic)) return ErrorCode.UNSUPPORTED_VERSION;
    if (version < FIRST_FETCH_WITH_SOFT_LIMIT && (batchAt(records)?.sizeInBytes ?? 0) > partitionMaxBytes)
      return NO_RECORDS;
    return toMessages(records, version < FIRST_FETCH_WITH_TIMESTAMPS ? 0 : 1, fetchOffset, clock);
  };
  return async ({ responses }) => {
    for (const { topic, partitions } of responses)
      for (const partition of partitions.filter(({ errorCode }) => errorCode === ErrorCode.NONE)) {
        const messages = await convert(topic, partition.partitionIndex, partition.records ?? NO_RECORDS);
        if (typeof messages !== 'number') partition.records = messages;
        else Object.assign(partition, { errorCode: messages, highWatermark: -1, records: NO_RECORDS });
      }
  };
};

/** Version 0 returns the starts of the segments that end before a time, newest first (Kafka's legacyFetchOffsetsBefore). */
const listOffsets: Conversion<ListOffsetsRequest, ListOffsetsResponse> = ({ topics }, _, { clock, replicas }) => {
  const asked = new Map<string, { readonly timestamp: number; readonly maxNumOffsets?: number }>(
    topics.flatMap(({ name, partitions }) =>
      partitions.map((each) => [`${name} ${each.partitionIndex}`, each] as const),
    ),
  );
  const offsetsOf = (topic: string, partition: number, found: number): number[] => {
    const { timestamp = LATEST, maxNumOffsets = 1 } = asked.get(`${topic} ${partition}`) ?? {};
    const leader = replicas.leader(topic, partition);
    if (typeof leader === 'number') return [];
    const starts = leader.log.segmentSizes.map(([baseOffset]) => Math.max(baseOffset, leader.logStartOffset));
    const end = timestamp === LATEST ? found : leader.highWatermark;
    let offsets = starts.filter((start) => start <= end);
    if (timestamp === EARLIEST) offsets = [found];
    else if (timestamp === LATEST || timestamp >= clock.now()) offsets.push(end);
    else if (found >= 0) offsets = offsets.filter((start) => start <= found).slice(0, -1);
    return [...new Set(offsets)].reverse().slice(0, Math.max(maxNumOffsets, 0));
  };
  return (response) => {
    for (const { name, partitions } of response.topics)
      for (const partition of partitions) {
        const { errorCode, partitionIndex, offset } = partition;
        Object.assign(partition, {
          oldStyleOffsets: errorCode === ErrorCode.NONE ? offsetsOf(name, partitionIndex, offset) : [],
        });
      }
  };
};

/** By the name of the API. */
export const conversions: Readonly<Record<string, Conversion>> = {
  Produce: produce,
  Fetch: fetch,
  ListOffsets: listOffsets,
};
