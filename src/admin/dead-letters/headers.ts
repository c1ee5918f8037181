/** Dead letters of Spring for Apache Kafka, Spring Cloud Stream, Kafka Connect (KIP-298), Kafka Streams (KIP-1034), Quarkus and share groups (KIP-1191). */
import type { RecordHeader } from '../../wire/records/index.ts';
import { offsetsAt, readRanges, type Client, type ConsumedRecord, type ProducerRecord } from '../../client/index.ts';

const SHARE_GROUPS = '__dlq.errors.';
const QUARKUS = 'dead-letter-';
/** The headers have these prefixes, followed by `topic`, `partition` and `offset`. Spring's numbers are binary. */
const ORIGINS = new Map([
  ['kafka_dlt-original-', 'binary'],
  ['kafka_original-', 'binary'],
  ['x-original-', 'binary'],
  ['__connect.errors.', 'text'],
  ['__streams.errors.', 'text'],
  [QUARKUS, 'text'],
  [SHARE_GROUPS, 'text'],
]);
/** With these headers, a record that fails again would count its earlier attempts, or name an outdated place. */
const FAILURE_HEADER =
  /^(kafka_dlt-|kafka_original-|kafka_(key-)?exception-|retry_topic-|x-original-|x-exception-|__(connect|streams|dlq)\.errors\.|dead-letter-|deserialization-failure-)/;
/** These match the headers of the frameworks above, and common names such as `error`. */
const MESSAGE_HEADER = /(exception|errors?)[-._]?message$|(^|[-._])(reason|error)$/i;
const CLASS_HEADER = /exception([-._](cause-)?(fqcn|class[-._]name))?$/i;

export interface Origin {
  readonly topic: string;
  readonly partition: number | undefined;
  readonly offset: number | undefined;
  readonly isOfShareGroup: boolean;
}

const prefixOf = ({ key }: RecordHeader): string => (key.endsWith('topic') ? key.slice(0, -'topic'.length) : '');

/** Where a dead letter last failed; undefined for other records. */
export function originOf({ headers }: { readonly headers: readonly RecordHeader[] }): Origin | undefined {
  const named = headers.findLast((header) => ORIGINS.has(prefixOf(header)));
  if (named === undefined || named.value === null) return undefined;
  const prefix = prefixOf(named);
  const numberOf = (name: string): number | undefined => {
    const bytes = headers.findLast(({ key }) => key === prefix + name)?.value ?? Buffer.alloc(0);
    if (ORIGINS.get(prefix) === 'binary' && (bytes.length === 4 || bytes.length === 8) && bytes[0] === 0)
      return bytes.length === 4 ? bytes.readInt32BE() : Number(bytes.readBigInt64BE());
    return /^\d{1,15}$/.test(bytes.toString()) ? Number(bytes.toString()) : undefined;
  };
  const isOfShareGroup = prefix === SHARE_GROUPS;
  return {
    topic: named.value.toString(),
    partition: numberOf('partition'),
    offset: numberOf('offset'),
    isOfShareGroup,
  };
}

/** Why a dead letter last failed, as far as its headers tell. */
export function reasonOf({ headers }: ConsumedRecord): string | undefined {
  const textOf = (name: RegExp): string => headers.findLast(({ key }) => name.test(key))?.value?.toString() ?? '';
  const exception = textOf(CLASS_HEADER).replace(/^[a-z][\w.]*\.(?=[A-Z])/, '');
  return [exception, textOf(MESSAGE_HEADER)].filter(Boolean).join(': ') || undefined;
}

/** A copy of the record with the headers of Quarkus, whose names mention no framework. */
export function deadLetterOf(record: ConsumedRecord, to: string, reason: string): ProducerRecord {
  const { topic, partition, offset, key, value } = record;
  const ofFailure = Object.entries({ topic, partition, offset, reason }).map(([name, text]) => ({
    key: QUARKUS + name,
    value: Buffer.from(String(text)),
  }));
  return { topic: to, key, value, headers: [...record.headers, ...ofFailure] };
}

/**
 * The record that a dead letter stands for, or the reason why there is none. By default a share group copies nothing of
 * the record, so its original is read again.
 * @param partitions the number that the topic of the origin has
 */
export async function revived(
  client: Client,
  letter: ConsumedRecord,
  origin: Origin,
  partitions: number,
): Promise<ProducerRecord | string> {
  const original = origin.isOfShareGroup ? await originalOf(client, letter, origin, partitions) : undefined;
  if (origin.isOfShareGroup && original === undefined && letter.key === null && letter.value === null)
    return 'the dead letter has no copy of the record, and the original is deleted';
  const { key, value, headers } = original ?? letter;
  if (value === null && headers.some((each) => each.key.startsWith('deserialization-failure-')))
    return 'the value could not be deserialized, and the dead letter would arrive as a tombstone';
  const partition = (origin.partition ?? partitions) < partitions ? origin.partition : undefined;
  return {
    topic: origin.topic,
    partition,
    key,
    value,
    headers: headers.filter((each) => !FAILURE_HEADER.test(each.key)),
  };
}

async function originalOf(
  client: Client,
  letter: ConsumedRecord,
  { topic, partition, offset }: Origin,
  partitions: number,
): Promise<ConsumedRecord | undefined> {
  if (partition === undefined || offset === undefined || partition >= partitions) return undefined;
  const [[start = 0], [end = 0]] = await Promise.all([
    offsetsAt(client, [{ topic, partition }], 'earliest', undefined),
    offsetsAt(client, [{ topic, partition }], 'latest', undefined),
  ]);
  if (offset < start || offset >= end) return undefined;
  for await (const [record] of readRanges(client, [{ topic, partition, offset, end: offset + 1 }], {
    partitionMaxBytes: 1,
  })) {
    // A topic that was created again has other records at the same offsets.
    const hasCopy = letter.key !== null || letter.value !== null;
    const isSame = hasCopy
      ? isEqual(record?.key, letter.key) && isEqual(record?.value, letter.value)
      : (record?.timestampMs ?? Infinity) <= letter.timestampMs;
    return isSame ? record : undefined;
  }
  return undefined;
}

const isEqual = (one: Buffer | null | undefined, other: Buffer | null): boolean =>
  one && other ? one.equals(other) : one === other;
