/**
 * Produce v3-13: appends batches to partitions.
 *
 * - A request is appended before the next one of its connection begins, so offsets follow the order of arrival.
 * - acks 0 has no response. If such an append fails, the connection closes, as in Apache Kafka. For acks 1, the response follows
 *   when the batches are written; for -1, when all in-sync replicas have them, or after the request's timeout.
 * - Each partition gets exactly one batch of magic 2; zstd needs v7. If a partition appears twice, only its last batch counts.
 * - The retry of a stored batch gets the original offset. Unlike in Apache Kafka, this also holds beyond the last five batches of
 *   its producer; if the original is no longer in the local log, the result is DUPLICATE_SEQUENCE_NUMBER.
 * - Unlike in Apache Kafka, a batch gets NOT_LEADER_OR_FOLLOWER if it would overtake one that got a retriable error.
 * - As in Apache Kafka, only errors about specific records have a message, and errors found before the log is accessed have no
 *   log start offset.
 * - The first batch of a transaction for a partition, and all later requests on the connection, wait until the transaction
 *   coordinator has confirmed that the partition belongs to the transaction. Up to v11 the client has added the partition; from
 *   v12 on the broker adds it (KIP-890). v11 can return TRANSACTION_ABORTABLE, older versions return INVALID_TXN_STATE.
 * - On a topic with schema validation, a bad record gives INVALID_RECORD; one that cannot be checked now, NOT_ENOUGH_REPLICAS.
 * - v8 returns the invalid records (KIP-467); v10 the current leader (KIP-951); v13 uses topic ids.
 * - ApiVersions lists v0-2, although they are not supported: librdkafka disables compression without them (KAFKA-18659).
 */
import type { LogLevels } from '../../base/index.ts';
import type { MetadataImage } from '../../metadata/index.ts';
import type { Appended, AppendRefused } from '../../storage/index.ts';
import { ErrorCode, isRetriable } from '../../wire/index.ts';
import { frameAt, RecordBatch, type CompressionType } from '../../wire/records/index.ts';
import { Produce, type ProduceRequest } from '../../wire/messages/index.ts';
import { isTransactional, type WritePermit } from '../coordinators/transactional-writes.ts';
import { withCurrentLeaders, failedPartition, unverifiedPartition, type TopicAnswer } from '../produce-answer.ts';
import { prepare, type PreparationServices, type PreparedWrites, type Write } from '../produce-preparation.ts';
import {
  afterSearches,
  hasNoSearch,
  resultOf,
  whenAcknowledged,
  withoutAnswer,
  type PartitionResult,
  type SearchingTopic,
  type TopicResults,
} from '../produce-waits.ts';
import { route, type RequestContext, type Route } from '../route.ts';
import { isInternalTopic } from '../internal-topics.ts';
import type { Note } from '../watch/watched-broker.ts';

export const SCHEMA_LOGGER = 'ottla.schema-registry';
const FIRST_WITH_ZSTD = 7;
/** The only client id that may write to internal topics, as in Apache Kafka. */
const ADMIN_CLIENT_ID = '__admin_client';

/** Errors of an append whose cause can end before the next pipelined batch. */
const TEMPORARY: ReadonlySet<number> = new Set([
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.KAFKA_STORAGE_ERROR,
]);

export interface ProduceServices extends PreparationServices {
  readonly image: () => MetadataImage;
  /** Whether retries and gaps in sequences are treated as in Apache Kafka. */
  readonly isStrict: boolean;
  readonly levels: LogLevels;
}

export function produce(services: ProduceServices): Route {
  return route(
    Produce,
    {
      versions: [3, 13],
      advertised: [0, 13],
      pipelined: true,
      preparation: (request, { version }) => prepare(services, request, version),
    },
    (request, context, prepared) => {
      const pending = appendAll(services, request, context, prepared);
      const respond = (results: readonly TopicResults[]) => {
        if (request.acks === 0) return withoutAnswer(results, context, services.image);
        const responses = whenAcknowledged(results, request, services.clock);
        const answer = (topics: TopicAnswer[]) => withCurrentLeaders(topics, services.image, context);
        return responses instanceof Promise ? responses.then(answer) : answer(responses);
      };
      return hasNoSearch(pending) ? respond(pending) : afterSearches(pending).then(async (results) => respond(results));
    },
  );
}

function appendAll(
  services: ProduceServices,
  request: ProduceRequest,
  context: RequestContext,
  { topics, permit }: PreparedWrites,
): SearchingTopic[] {
  const refusal = requestError(request);
  return topics.map(({ name, topicId, topic, writes }) => ({
    name,
    topicId,
    partitions: writes.map((write) =>
      refusal === undefined
        ? append(topic, name || topicId, write, permit, request.acks, context, services)
        : { ...failedPartition(write.index, refusal.errorCode), errorMessage: refusal.errorMessage },
    ),
  }));
}

/** @param requested the name or the id of the topic in the request */
function append(
  topic: string | undefined,
  requested: string,
  { index, records, leader, refusal: ofSchemas }: Write,
  permit: WritePermit | undefined,
  acks: number,
  { version, clientId, connection, notes }: RequestContext,
  { isStrict, replicas, levels }: ProduceServices,
): PartitionResult | Promise<PartitionResult> {
  const refused = isStrict || acks === 0 ? undefined : connection.refusedBatches;
  if (typeof leader === 'number') refused?.add(requested, index, records);
  if (topic === undefined) return failedPartition(index, ErrorCode.UNKNOWN_TOPIC_ID);
  if (leader === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return failedPartition(index, leader);
  if (acks < -1 || acks > 1) return failedPartition(index, ErrorCode.INVALID_REQUIRED_ACKS);
  if (typeof leader === 'number') return failedPartition(index, leader);
  if (isInternalTopic(topic) && clientId !== ADMIN_CLIENT_ID)
    return failedPartition(index, ErrorCode.INVALID_TOPIC_EXCEPTION);
  if (records === null || records.length === 0) return failedPartition(index, ErrorCode.INVALID_RECORD);
  if (version < FIRST_WITH_ZSTD) {
    const compression = compressionOf(records);
    if (compression === 'zstd') return failedPartition(index, ErrorCode.UNSUPPORTED_COMPRESSION_TYPE);
    if (compression === undefined) return failedPartition(index, ErrorCode.UNKNOWN_SERVER_ERROR);
  }
  const refusal = permit?.refusal(topic, index) ?? ErrorCode.NONE;
  if (refusal !== ErrorCode.NONE) {
    if (isRetriable(refusal)) refused?.add(requested, index, records);
    return unverifiedPartition(index, refusal, version);
  }
  if (refused?.admit(requested, index, records, leader.log) === false)
    return failedPartition(index, ErrorCode.NOT_LEADER_OR_FOLLOWER);
  const options = { verification: permit?.verification(topic, index), refusal: ofSchemas };
  const outcome =
    acks === -1 ? leader.appendForAll(records, 'client', options) : leader.append(records, 'client', options);
  if (acks !== -1 && outcome.kind === 'appended') leader.confirmEarly();
  notes?.push(noteOf(topic, index, records, outcome));
  // Most clients show only their own text for the error code.
  if (outcome.kind === 'refused' && outcome.errorMessage === ofSchemas?.errorMessage)
    levels
      .logger(SCHEMA_LOGGER)
      .warn(`refused a batch for ${topic}-${index}`, { client: clientId, reason: outcome.errorMessage });
  if (outcome.kind === 'refused' && TEMPORARY.has(outcome.errorCode)) refused?.add(requested, index, records);
  if (outcome.kind === 'appended' || outcome.outOfOrder === undefined || isStrict || acks === 0)
    return resultOf(index, leader, outcome);
  return leader.recognizeRetry(outcome, replicas.remoteTier).then((recognized) => resultOf(index, leader, recognized));
}

function noteOf(topic: string, partition: number, bytes: Buffer, outcome: Appended | AppendRefused): Note {
  const records = bytes.length < RecordBatch.HEADER_BYTES ? 0 : new RecordBatch(bytes).recordCount;
  if (outcome.kind === 'appended')
    return { errorCode: ErrorCode.NONE, topic, batch: { partition, offset: outcome.baseOffset, records } };
  const rule = outcome.recordErrors[0]?.message ?? outcome.errorMessage;
  return { errorCode: outcome.errorCode, topic, rule, batch: { partition, offset: -1, records } };
}

/**
 * Returns the error if the whole request fails. As in Apache Kafka, the check for transactional records reads the partitions in
 * order, and an invalid batch before the first transactional one makes the request fail (RequestUtils.hasTransactionalRecords).
 */
function requestError({
  topicData,
  transactionalId,
}: ProduceRequest): { readonly errorCode: number; readonly errorMessage: string | null } | undefined {
  for (const { partitionData } of topicData) {
    for (const { records } of partitionData) {
      if (records === null) continue;
      const frame = frameAt(records, 0);
      if (frame.kind === 'malformed' || frame.kind === 'unsupported-magic') {
        return { errorCode: ErrorCode.CORRUPT_MESSAGE, errorMessage: frame.message };
      }
      if (frame.kind === 'truncated' || !isTransactional(records)) continue;
      // Transactional records need a transactional id in the request.
      const errorCode = ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
      return transactionalId === null ? { errorCode, errorMessage: null } : undefined;
    }
  }
  return undefined;
}

/** The compression type of the first batch; undefined for an unknown id. */
function compressionOf(records: Buffer): CompressionType | undefined {
  const frame = frameAt(records, 0);
  const hasHeader = frame.kind === 'batch' && frame.magic === 2 && frame.sizeInBytes >= RecordBatch.HEADER_BYTES;
  return hasHeader ? new RecordBatch(records).knownCompressionType : 'none';
}
