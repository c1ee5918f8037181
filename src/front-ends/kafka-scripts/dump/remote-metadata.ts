import type { SegmentEvent } from '../../../remote/tiered/index.ts';

const STATES = {
  'copy started': 'COPY_SEGMENT_STARTED',
  'copy finished': 'COPY_SEGMENT_FINISHED',
  'delete started': 'DELETE_SEGMENT_STARTED',
  'delete finished': 'DELETE_SEGMENT_FINISHED',
} as const;

const objectText = (name: string, fields: Iterable<readonly [unknown, unknown]>): string =>
  `${name}{${[...fields].map((field) => field.join('=')).join(', ')}}`;

/** The `toString` of Kafka's RemoteLogSegmentMetadata and RemoteLogSegmentMetadataUpdate. */
export function segmentEventText(event: SegmentEvent): string {
  const { topicId, topic, partition, id } = event.segment;
  const remoteLogSegmentId = `RemoteLogSegmentId{topicIdPartition=${topicId}:${topic}-${partition}, id=${id}}`;
  const customMetadata =
    event.customMetadata === null ? 'Optional.empty' : `Optional[CustomMetadata{${event.customMetadata.length} bytes}]`;
  const state = STATES[event.state];
  if (event.kind === 'update') {
    const { eventTimestampMs, brokerId } = event;
    const fields = { remoteLogSegmentId, customMetadata, state, eventTimestampMs, brokerId };
    return objectText('RemoteLogSegmentMetadataUpdate', Object.entries(fields));
  }
  const { startOffset, endOffset, brokerId, maxTimestampMs, eventTimestampMs, leaderEpochs } = event.segment;
  const fields = {
    remoteLogSegmentId,
    startOffset,
    endOffset,
    brokerId,
    maxTimestampMs,
    eventTimestampMs,
    segmentLeaderEpochs: objectText(
      '',
      leaderEpochs.map((each) => [each.epoch, each.startOffset]),
    ),
    segmentSizeInBytes: event.segment.sizeInBytes,
    customMetadata,
    state,
    txnIdxEmpty: event.segment.isTransactionIndexEmpty,
  };
  return objectText('RemoteLogSegmentMetadata', Object.entries(fields));
}
