/** Writes rejected and undeliverable records to the dead-letter topic of their group (KIP-1191, ShareGroupDLQStateManager). */
import { resultInSlices, type Clock, type Logger, type WaitingWork } from '../base/index.ts';
import type { MetadataImage } from '../metadata/index.ts';
import { readCurrentLog, type RemoteTier } from '../replication/index.ts';
import type { PartitionLog } from '../storage/index.ts';
import { ErrorCode, errorName, isRetriable } from '../wire/index.ts';
import { buildBatch, openingRecords, scanBatches, visitingRecords, type RecordInput } from '../wire/records/index.ts';
import type { Leaders } from './leaders.ts';
import type { LedPartition } from './partition/led-partition.ts';
import type { DeadRange } from './partition/share-partition.ts';
import type { Retries } from './retries.ts';
import type { GroupSettings } from './settings.ts';

/** The effective configs of the broker and of a dead-letter topic. */
export interface DeadLetterRules {
  readonly namePrefix: string;
  readonly createsTopics: boolean;
  /** `errors.deadletterqueue.group.enable` */
  readonly isEnabled: boolean;
  readonly maxMessageBytes: number;
}

export interface DeadLettersOptions {
  readonly remoteTier: () => RemoteTier | undefined;
  readonly image: () => MetadataImage;
  readonly settingsOf: (groupId: string) => GroupSettings;
  readonly rulesOf: (topic: string) => DeadLetterRules;
  /** Resolves when this broker knows the topic, or to the error code if its creation has failed. */
  readonly createTopic: (topic: string) => Promise<number | undefined>;
  readonly leaders: Pick<Leaders, 'append'>;
  readonly retries: Retries;
  readonly counts: { written: number; failed: number };
  readonly clock: Clock;
  readonly logger: Logger;
}

const CAUSES = {
  rejected: 'Offset rejected by client.',
  'delivery limit': 'Offset delivery count exceeded the threshold.',
} as const;

const NOT_CREATED = 'it was not created in time';

/** The size of a batch header, and the maximum size that lengths and deltas add to a record and to each of its headers. */
const BATCH_OVERHEAD_BYTES = 61;
const RECORD_OVERHEAD_BYTES = 36;
const HEADER_OVERHEAD_BYTES = 10;
const READ_BYTES = 1024 * 1024;
const MAX_DECOMPRESSED_BYTES = 256 * 1024 * 1024;

/**
 * Resolves to false if the leadership has ended meanwhile. As in Apache Kafka, records that cannot be written are given up,
 * so that they do not stop the group.
 */
export async function writeDeadLetters(
  options: DeadLettersOptions,
  source: LedPartition,
  ranges: readonly DeadRange[],
): Promise<boolean> {
  const { image, rulesOf, leaders, retries, counts, logger } = options;
  const settings = options.settingsOf(source.key.groupId).deadLetters;
  if (settings === undefined) return true;
  const { topic, copiesRecords } = settings;
  const giveUp = (records: number, reason: string): void => {
    counts.failed += records;
    const { log } = source.leader;
    const fields = { group: source.key.groupId, source: `${log.topic}-${log.partition}`, topic, records };
    logger.error(`records were not written to the dead-letter topic: ${reason}`, fields);
  };
  // The end of the share partition is no reason to stop: after a reset, no stored state lists these records.
  const isLeader = (): boolean => source.leader.checkEpoch(-1) === ErrorCode.NONE && !retries.isClosed;
  if (!isLeader()) return false;
  const problem = await retries.run(
    () => topicProblem(options, topic),
    (reason) => reason === NOT_CREATED && isLeader(),
  );
  if (!isLeader()) return false;
  if (problem !== undefined) {
    giveUp(
      ranges.reduce((sum, { firstOffset, lastOffset }) => sum + lastOffset - firstOffset + 1, 0),
      problem,
    );
    return true;
  }
  const partition = source.key.partition % (image().topics.byName(topic)?.partitions.length ?? 1);
  const letters = lettersOf(options, source, ranges, copiesRecords);
  for await (const records of inBatches(letters, rulesOf(topic).maxMessageBytes)) {
    if (!isLeader()) return false;
    const errorCode = await retries.run(
      () => leaders.append({ topic, partition }, buildBatch({ baseOffset: 0, records })),
      (code) => isRetriable(code) && isLeader(),
    );
    if (errorCode === ErrorCode.NONE) counts.written += records.length;
    else if (isLeader()) giveUp(records.length, errorName(errorCode));
  }
  return isLeader();
}

/** Creates the topic if that is allowed. Resolves to the reason if it cannot be used. */
async function topicProblem({ image, rulesOf, createTopic }: DeadLettersOptions, topic: string) {
  const exists = (): boolean => image().topics.byName(topic) !== undefined;
  const { namePrefix, createsTopics } = rulesOf(topic);
  if (!topic.startsWith(namePrefix))
    return `its name must start with '${namePrefix}' (errors.deadletterqueue.topic.name.prefix)`;
  if (!exists() && !createsTopics)
    return 'it does not exist, and errors.deadletterqueue.auto.create.topics.enable is false';
  const errorCode = exists() ? undefined : await createTopic(topic);
  if (errorCode !== undefined && !isRetriable(errorCode)) return `it could not be created: ${errorName(errorCode)}`;
  if (!exists()) return NOT_CREATED;
  return rulesOf(topic).isEnabled ? undefined : 'its config errors.deadletterqueue.group.enable is false';
}

/** One record for each offset. A copy has the key, the value and the headers of the original (KAFKA-21197), unless that is gone or cannot be read. */
async function* lettersOf(
  { clock, logger, remoteTier, retries }: DeadLettersOptions,
  { key, leader }: LedPartition,
  ranges: readonly DeadRange[],
  copiesRecords: boolean,
): AsyncGenerator<RecordInput> {
  let originals = new Map<number, RecordInput>();
  let [readFrom, readUpTo] = [0, 0];
  for (const { firstOffset, lastOffset, deliveryCount, cause } of ranges) {
    for (let offset = firstOffset; offset <= lastOffset; offset++) {
      const { log } = leader;
      if (copiesRecords && (offset < readFrom || offset >= readUpTo) && offset >= log.logStartOffset) {
        readFrom = offset;
        const reading = readCurrentLog(leader, async (current) =>
          resultInSlices(clock, decoding(await readBatches(current, offset, remoteTier(), retries), offset, clock)),
        );
        [originals, readUpTo] = await reading.catch((error: unknown) => {
          logger.warn('records could not be copied to the dead-letter topic', { topic: log.topic, offset, error });
          return [new Map<number, RecordInput>(), lastOffset + 1] as const;
        });
      }
      const ofFailure = Object.entries({
        topic: log.topic,
        partition: key.partition,
        offset,
        group: key.groupId,
        'delivery.count': deliveryCount,
        message: CAUSES[cause],
      }).map(([name, value]) => ({ key: `__dlq.errors.${name}`, value: Buffer.from(String(value)) }));
      const original = originals.get(offset);
      const headers = [...(original?.headers ?? []), ...ofFailure];
      yield { timestampMs: clock.now(), key: original?.key ?? null, value: original?.value ?? null, headers };
    }
  }
}

async function readBatches(
  log: PartitionLog,
  from: number,
  tier: RemoteTier | undefined,
  retries: Retries,
): Promise<Buffer> {
  await log.prepareRead(from, READ_BYTES);
  const request = { from, maxBytes: READ_BYTES, upTo: log.highWatermark, minOneBatch: true };
  if (tier !== undefined && from < log.localStartOffset) {
    // One read waits only as long as a Fetch may, and fails while a restarted broker loads the list of segments.
    const read = await retries.run(
      () => tier.read(log, { ...request, needsAborted: false }),
      (result) => (typeof result === 'number' ? result !== ErrorCode.OFFSET_OUT_OF_RANGE : result.records.length === 0),
    );
    if (typeof read === 'number') throw new Error(errorName(read));
    if (read.records.length === 0) throw new Error('remote storage did not answer in time');
    return read.records;
  }
  const plan = log.plan(request);
  if (plan.kind === 'refused') throw new Error(errorName(plan.errorCode));
  return log.readLater(plan);
}

/** Some records from `from` on by offset, and the offset after them. */
function* decoding(
  batches: Buffer,
  from: number,
  clock: Clock,
): WaitingWork<readonly [Map<number, RecordInput>, number]> {
  const records = new Map<number, RecordInput>();
  let next = from + 1;
  let bytes = 0;
  for (const batch of scanBatches(batches).batches) {
    next = batch.nextOffset;
    if (batch.isControl) continue;
    const cursor = yield* openingRecords(batch, { maxBytes: MAX_DECOMPRESSED_BYTES }, clock);
    const isWhole = yield* visitingRecords(cursor, () => {
      if (cursor.offset < from) return true;
      const { offset, timestampMs, key, value, bodyBytes } = cursor;
      records.set(offset, { timestampMs, key, value, headers: cursor.headers() });
      bytes += RECORD_OVERHEAD_BYTES + bodyBytes;
      return bytes < READ_BYTES;
    });
    if (!isWhole) return [records, cursor.offset + 1];
    yield;
  }
  return [records, next];
}

const sizeOf = ({ key, value, headers = [] }: RecordInput): number =>
  headers.reduce(
    (sum, header) => sum + HEADER_OVERHEAD_BYTES + Buffer.byteLength(header.key) + (header.value?.length ?? 0),
    RECORD_OVERHEAD_BYTES + (key?.length ?? 0) + (value?.length ?? 0),
  );

async function* inBatches(records: AsyncIterable<RecordInput>, maxBytes: number): AsyncGenerator<RecordInput[]> {
  let batch: RecordInput[] = [];
  let bytes = BATCH_OVERHEAD_BYTES;
  for await (const record of records) {
    if (batch.length > 0 && bytes + sizeOf(record) > maxBytes) {
      yield batch;
      [batch, bytes] = [[], BATCH_OVERHEAD_BYTES];
    }
    batch.push(record);
    bytes += sizeOf(record);
  }
  if (batch.length > 0) yield batch;
}
