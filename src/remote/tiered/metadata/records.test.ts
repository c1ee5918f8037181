import { describe, expect, test } from '@jest/globals';
import { fc } from '../../../../test/support/fast-check.ts';
import { metadataPartitionOf } from './metadata-topic.ts';
import { decodeEvent, encodeEvent, type SegmentAdded, type SegmentUpdate } from './records.ts';

const NAME = { topic: 'events', topicId: 'q7Zx0Lw9TTq1y8vJkP3m_A', partition: 3, id: 'BfG2n4u8R0e6sD1cXy9hKw' };
const ADDED: SegmentAdded = {
  kind: 'added',
  state: 'copy started',
  customMetadata: null,
  segment: {
    ...NAME,
    startOffset: 100,
    endOffset: 199,
    maxTimestampMs: 1_700_000_000_000,
    brokerId: 2,
    eventTimestampMs: 1_700_000_005_000,
    sizeInBytes: 4096,
    leaderEpochs: [
      { epoch: 1, startOffset: 100 },
      { epoch: 4, startOffset: 150 },
    ],
    isTransactionIndexEmpty: true,
  },
};
const UPDATE: SegmentUpdate = {
  kind: 'update',
  state: 'copy finished',
  customMetadata: Buffer.of(1, 2),
  segment: NAME,
  brokerId: 2,
  eventTimestampMs: 1_700_000_006_000,
};

/** The events as the RemoteLogMetadataSerde of Apache Kafka 4.4.0 writes them. */
const WRITTEN = [
  [
    ADDED,
    '010000076576656e7473abb671d0bc3d4d3ab5cbcbc990fde6fc000000030005f1b69f8bbc4747bab03d5c5f2f612b00000000000000006400000000000000c7000000020000018bcfe568000000018bcfe57b8803000000010000000000000064000000000400000000000000960000001000000001000101',
  ],
  [
    UPDATE,
    '010100076576656e7473abb671d0bc3d4d3ab5cbcbc990fde6fc000000030005f1b69f8bbc4747bab03d5c5f2f612b00000000020000018bcfe57f700301020100',
  ],
] as const;

describe('the records of __remote_log_metadata', () => {
  test.each(WRITTEN)('have the bytes of Apache Kafka (%#)', (event, hex) => {
    expect(encodeEvent(event).toString('hex')).toBe(hex);
    expect(decodeEvent(Buffer.from(hex, 'hex'))).toEqual(event);
  });

  test('are in the partitions that Apache Kafka chooses', () => {
    expect([0, 1, 2, 3, 4, 5].map((partition) => metadataPartitionOf({ ...NAME, partition }, 50))).toEqual([
      5, 18, 46, 40, 0, 38,
    ]);
  });

  test('are ignored if their topic name could lead out of a folder', () => {
    expect(decodeEvent(encodeEvent({ ...UPDATE, segment: { ...NAME, topic: '../events' } }))).toBeUndefined();
  });

  test('are decoded or ignored, whatever their bytes are', async () => {
    await fc.assert(
      fc.property(fc.constantFrom(...WRITTEN), fc.nat(), fc.nat(255), fc.nat(20), ([, hex], at, byte, cut) => {
        const bytes = Buffer.from(hex, 'hex');
        bytes[at % bytes.length] = byte;
        expect(() => decodeEvent(bytes.subarray(0, bytes.length - cut))).not.toThrow();
      }),
    );
  });
});
