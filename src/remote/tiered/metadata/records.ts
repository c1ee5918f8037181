/** The records of `__remote_log_metadata` (Kafka's RemoteLogMetadataSerde). */
import { isValidTopicName } from '../../../metadata/index.ts';
import type { RemoteSegment, SegmentName } from '../../remote-segments/index.ts';
import {
  array,
  bool,
  bytes,
  decodeMessage,
  encodeMessage,
  int32,
  int64,
  int8,
  message,
  string,
  struct,
  uuid,
  WireError,
} from '../../../wire/index.ts';

/** Kafka's RemoteLogSegmentState, in the order of its ids. A segment's state only moves forward. */
export const SEGMENT_STATES = ['copy started', 'copy finished', 'delete started', 'delete finished'] as const;
export type SegmentState = (typeof SEGMENT_STATES)[number];

export interface SegmentAdded {
  readonly kind: 'added';
  readonly segment: RemoteSegment;
  readonly state: SegmentState;
  /** Set by the storage plug-in of Apache Kafka that copied the segment. */
  readonly customMetadata: Buffer | null;
}

export interface SegmentUpdate {
  readonly kind: 'update';
  readonly segment: Omit<SegmentName, 'startOffset'>;
  readonly state: SegmentState;
  readonly brokerId: number;
  readonly eventTimestampMs: number;
  readonly customMetadata: Buffer | null;
}

export type SegmentEvent = SegmentAdded | SegmentUpdate;

/** The events that record a segment whose objects exist already. */
export function eventsOfCopy(segment: RemoteSegment): SegmentEvent[] {
  const { brokerId, eventTimestampMs } = segment;
  return [
    { kind: 'added', segment, state: 'copy started', customMetadata: null },
    { kind: 'update', segment, state: 'copy finished', brokerId, eventTimestampMs, customMetadata: null },
  ];
}

const FRAME_VERSION = 1;
const ADDED = 0;
const UPDATE = 1;
/** Frame version, type and version of the record: varints of one byte each. */
const FRAME_BYTES = 3;

const segmentId = () =>
  struct({ topicIdPartition: struct({ name: string(), id: uuid(), partition: int32() }), id: uuid() });

const AddedRecord = message(
  'RemoteLogSegmentMetadataRecord',
  { apiKey: ADDED, versions: [0, 0], flexibleSince: 0 },
  () => ({
    remoteLogSegmentId: segmentId(),
    startOffset: int64(),
    endOffset: int64(),
    brokerId: int32(),
    maxTimestampMs: int64(),
    eventTimestampMs: int64(),
    segmentLeaderEpochs: array({ leaderEpoch: int32(), offset: int64() }),
    segmentSizeInBytes: int32(),
    customMetadata: bytes().nullable(),
    remoteLogSegmentState: int8(),
    txnIndexEmpty: bool().tagged(0),
  }),
);

const UpdateRecord = message(
  'RemoteLogSegmentMetadataUpdateRecord',
  { apiKey: UPDATE, versions: [0, 0], flexibleSince: 0 },
  () => ({
    remoteLogSegmentId: segmentId(),
    brokerId: int32(),
    eventTimestampMs: int64(),
    customMetadata: bytes().nullable(),
    remoteLogSegmentState: int8(),
  }),
);

/** The value of the event's record. Its key is null. */
export function encodeEvent(event: SegmentEvent): Buffer {
  const { topic, topicId, partition, id } = event.segment;
  const common = {
    remoteLogSegmentId: { topicIdPartition: { name: topic, id: topicId, partition }, id },
    customMetadata: event.customMetadata,
    remoteLogSegmentState: SEGMENT_STATES.indexOf(event.state),
  };
  const framed = (type: number, body: Buffer): Buffer => Buffer.concat([Buffer.of(FRAME_VERSION, type, 0), body]);
  if (event.kind === 'update') return framed(UPDATE, encodeMessage(UpdateRecord, 0, { ...event, ...common }));
  const { segment } = event;
  const body = encodeMessage(AddedRecord, 0, {
    ...segment,
    ...common,
    segmentLeaderEpochs: segment.leaderEpochs.map(({ epoch, startOffset }) => ({
      leaderEpoch: epoch,
      offset: startOffset,
    })),
    segmentSizeInBytes: segment.sizeInBytes,
    txnIndexEmpty: segment.isTransactionIndexEmpty,
  });
  return framed(ADDED, body);
}

/** Undefined if the value is malformed, or of a type that Apache Kafka's brokers do not write. */
export function decodeEvent(value: Buffer): SegmentEvent | undefined {
  const [frameVersion, type, version] = value;
  if (frameVersion !== FRAME_VERSION || version !== 0 || (type !== ADDED && type !== UPDATE)) return undefined;
  try {
    return eventOf(type, value);
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}

function eventOf(type: typeof ADDED | typeof UPDATE, value: Buffer): SegmentEvent | undefined {
  const added = type === ADDED ? decodeMessage(AddedRecord, 0, value, FRAME_BYTES) : undefined;
  const record = added ?? decodeMessage(UpdateRecord, 0, value, FRAME_BYTES);
  const state = SEGMENT_STATES[record.remoteLogSegmentState];
  if (state === undefined) return undefined;
  const { brokerId, eventTimestampMs } = record;
  const { topicIdPartition: of, id } = record.remoteLogSegmentId;
  // The name becomes part of object keys, and of paths in a folder.
  if (!isValidTopicName(of.name) || of.partition < 0) return undefined;
  const name = { topic: of.name, topicId: of.id, partition: of.partition, id };
  // A copy, so that the event does not keep the fetched batches in memory.
  const customMetadata = record.customMetadata && Buffer.from(record.customMetadata);
  if (added === undefined) return { kind: 'update', segment: name, state, brokerId, eventTimestampMs, customMetadata };
  const { startOffset, endOffset, maxTimestampMs, segmentSizeInBytes: sizeInBytes } = added;
  if (startOffset < 0 || endOffset < startOffset || sizeInBytes < 0) return undefined;
  const leaderEpochs = added.segmentLeaderEpochs
    .map(({ leaderEpoch, offset }) => ({ epoch: leaderEpoch, startOffset: offset }))
    .sort((a, b) => a.epoch - b.epoch);
  const segment = {
    ...name,
    ...{ startOffset, endOffset, maxTimestampMs, brokerId, eventTimestampMs, leaderEpochs, sizeInBytes },
    isTransactionIndexEmpty: added.txnIndexEmpty,
  };
  return { kind: 'added', segment, state, customMetadata };
}
