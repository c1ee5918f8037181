import { expect, test } from '@jest/globals';
import { ErrorCode } from '../../src/wire/index.ts';
import { Produce, WriteTxnMarkers } from '../../src/wire/messages/index.ts';
import { buildBatch } from '../../src/wire/records/index.ts';
import { configureGroup, ShareSession } from '../kit/share-member.ts';
import { TieredStage, TOPIC } from '../tiered/stage.ts';

test('a share group gets no aborted record that was read from disk before its compaction', async () => {
  const stage = await TieredStage.start(
    { 'remote.storage.enable': 'false', 'min.cleanable.dirty.ratio': '0' },
    { 'group.share.assignment.interval.ms': '0', 'transaction.partition.verification.enable': 'false' },
  );
  const producer = { producerId: 7, producerEpoch: 0 };
  const produce = async (text: string, isTransactional = false): Promise<void> => {
    const records = [{ timestampMs: stage.clock.now(), key: Buffer.from(text), value: Buffer.from(text) }];
    const batch = buildBatch({
      baseOffset: 0,
      records,
      ...(isTransactional && { ...producer, baseSequence: 0, isTransactional }),
    });
    const topicData = [{ name: TOPIC, partitionData: [{ index: 0, records: batch }] }];
    const request = { transactionalId: 'writer', acks: -1, timeoutMs: 5_000, topicData };
    const { responses } = await stage.wire.request(Produce, 11, request);
    expect(responses[0]?.partitionResponses[0]?.errorCode).toBe(ErrorCode.NONE);
  };
  await configureGroup(stage.wire, 'workers', {
    'share.auto.offset.reset': 'earliest',
    'share.isolation.level': 'read_committed',
  });
  await produce('aborted', true);
  // The new epoch lets compaction remove the producer's last batch.
  const abort = { ...producer, producerEpoch: 1, transactionResult: false, coordinatorEpoch: 0 };
  await stage.wire.request(WriteTxnMarkers, 1, {
    markers: [{ ...abort, topics: [{ name: TOPIC, partitionIndexes: [0] }] }],
  });
  await produce('a');
  await stage.stop();
  await stage.up();

  // The member's requests end before the disk has answered.
  let [isReading, release] = [false, (): void => {}];
  const released = new Promise<void>((done) => (release = done));
  const open = stage.fs.open.bind(stage.fs);
  stage.fs.open = (path, options) => {
    const file = open(path, options);
    if (!path.includes(TOPIC)) return file;
    return { ...file, readLater: (...given) => ((isReading = true), released.then(() => file.readLater(...given))) };
  };
  const member = await ShareSession.join(stage.broker.addresses[0]?.port ?? 0, 'workers', 'first', TOPIC);
  while (!isReading) expect(await member.fetch({ maxWaitMs: 10 })).toEqual([]);
  release();

  await stage.configure({ 'cleanup.policy': 'compact' });
  for (const text of ['b', 'c', 'd']) {
    await produce(text);
    await stage.broker.cleanLogs();
  }
  expect((await member.fetch()).map(({ value }) => value)).toEqual(['a', 'b', 'c', 'd']);
});
