/** With read_committed, a slow read delivers no uncommitted record, whatever changes before its bytes are used. */
import { expect, test } from '@jest/globals';
import { ErrorCode } from '../../src/wire/index.ts';
import { DeleteRecords, Produce, WriteTxnMarkers } from '../../src/wire/messages/index.ts';
import { buildBatch } from '../../src/wire/records/index.ts';
import { configureGroup, ShareSession } from '../support/share-member.ts';
import { TieredStage, TOPIC, valuesOf } from '../tiered/stage.ts';

const BROKER = { 'group.share.assignment.interval.ms': '0', 'transaction.partition.verification.enable': 'false' };
const LOCAL = { 'remote.storage.enable': 'false', 'min.cleanable.dirty.ratio': '0' };
const TRANSACTION = { producerId: 7, producerEpoch: 0, baseSequence: 0, isTransactional: true };

async function produce({ wire, clock }: TieredStage, text: string, producer = {}): Promise<void> {
  const record = { timestampMs: clock.now(), key: Buffer.from(text), value: Buffer.from(text) };
  const records = buildBatch({ baseOffset: 0, records: [record], ...producer });
  const topicData = [{ name: TOPIC, partitionData: [{ index: 0, records }] }];
  const { responses } = await wire.request(Produce, 11, { transactionalId: 'id', acks: -1, timeoutMs: 0, topicData });
  expect(responses[0]?.partitionResponses[0]?.errorCode).toBe(ErrorCode.NONE);
}

async function produceAborted(stage: TieredStage): Promise<void> {
  await produce(stage, 'aborted', TRANSACTION);
  // The new epoch lets compaction remove the producer's last batch.
  const abort = { ...TRANSACTION, producerEpoch: 1, transactionResult: false, coordinatorEpoch: 0 };
  const topics = [{ name: TOPIC, partitionIndexes: [0] }];
  await stage.wire.request(WriteTxnMarkers, 1, { markers: [{ ...abort, topics }] });
}

const isolate = ({ wire }: TieredStage, level: string): Promise<void> =>
  configureGroup(wire, 'workers', { 'share.auto.offset.reset': 'earliest', 'share.isolation.level': level });

/** Restarts the broker. Resolves to a member whose requests have ended before the disk answered. */
async function memberAfterSlowRead(stage: TieredStage): Promise<ShareSession> {
  await stage.stop();
  const open = stage.fs.open.bind(stage.fs);
  let [isReading, release] = [false, (): void => {}];
  const released = new Promise<void>((done) => (release = done));
  stage.fs.open = (path, options) => {
    const file = open(path, options);
    if (!path.includes(TOPIC)) return file;
    return {
      ...file,
      readLater(target, position) {
        isReading = true;
        return released.then(() => file.readLater(target, position));
      },
    };
  };
  await stage.up();
  const member = await ShareSession.join(stage.broker.addresses[0]?.port ?? 0, 'workers', 'first', TOPIC);
  while (!isReading) expect(await member.fetch({ maxWaitMs: 10 })).toEqual([]);
  release();
  return member;
}

test('a share group gets no aborted record that compaction has removed since its read', async () => {
  const stage = await TieredStage.start(LOCAL, BROKER);
  await isolate(stage, 'read_committed');
  await produceAborted(stage);
  await produce(stage, 'a');
  const member = await memberAfterSlowRead(stage);
  await stage.configure({ 'cleanup.policy': 'compact' });
  for (const text of ['b', 'c', 'd']) {
    await produce(stage, text);
    await stage.broker.cleanLogs();
  }
  expect((await member.fetch()).map(({ value }) => value)).toEqual(['a', 'b', 'c', 'd']);
});

test('a share group gets no open transaction that was read before its isolation level changed', async () => {
  const stage = await TieredStage.start(LOCAL, BROKER);
  await isolate(stage, 'read_uncommitted');
  await produce(stage, 'a');
  await produce(stage, 'open', TRANSACTION);
  const member = await memberAfterSlowRead(stage);
  await isolate(stage, 'read_committed');
  expect((await member.fetch()).map(({ value }) => value)).toEqual(['a']);
});

test('a consumer gets no aborted record that is deleted during its remote read', async () => {
  const stage = await TieredStage.start({}, BROKER);
  await produceAborted(stage);
  await stage.produce('a', 'b');
  await stage.broker.cleanLogs();
  const read = stage.store.read.bind(stage.store);
  const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, offset: 2 }] }];
  stage.store.read = async (key, ...more) => {
    const outcome = await read(key, ...more);
    if (key.endsWith('.log')) await stage.broker.request(DeleteRecords, { topics, timeoutMs: 60_000 });
    return outcome;
  };
  const answer = await stage.fetch(0, { isolationLevel: 1 });
  expect([answer.errorCode, valuesOf(answer)]).toEqual([ErrorCode.OFFSET_OUT_OF_RANGE, []]);
});
