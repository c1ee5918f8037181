/** Creates over the wire what no script can create: members of groups, open transactions, and records with given times. */
import assert from 'node:assert/strict';
import { encodeVersioned } from '../../../src/wire/index.ts';
import { ConsumerProtocolSubscription, JoinGroup, OffsetCommit, Produce } from '../../../src/wire/messages/index.ts';
import { buildBatch } from '../../../src/wire/records/index.ts';
import { StreamsMember, topologyOf } from '../../../test/support/streams-member.ts';
import { until } from '../../../test/support/until.ts';
import { WireClient } from '../../../test/support/wire-client.ts';
import { startTransaction } from '../../clients/apache-tools/open-transaction.ts';
import { MARKS } from './case.ts';
import { TIMES } from './spelling-cases.ts';

const HEARTBEAT_MS = 5_000;

/** Returns a function that ends the heartbeats of the streams group `shop`. */
export async function prepareOverWire(port: number): Promise<() => void> {
  const wire = await WireClient.connect(port);
  await produceTimes(wire);
  const shop = await joinStreams(wire, 'shop');
  const transaction = { partition: 0, values: ['a', 'b'] };
  await startTransaction(port, { ...transaction, transactionalId: 'open', topic: 'ledger' });
  await startTransaction(port, {
    ...transaction,
    transactionalId: 'old',
    topic: 'ledger',
    partition: 1,
    isHanging: true,
  });
  for (const mark of Object.values(MARKS)) {
    await (await joinStreams(wire, `s${mark}`)).heartbeat(wire, { memberEpoch: -1 });
    await joinClassic(wire, `busy${mark}`);
    const topic = `ledger${mark}`;
    await startTransaction(port, { ...transaction, transactionalId: `old${mark}`, topic, isHanging: true });
    await startTransaction(port, { ...transaction, transactionalId: `open${mark}`, topic, partition: 1 });
  }
  const timer = setInterval(() => void shop.heartbeat(wire), HEARTBEAT_MS);
  return () => {
    clearInterval(timer);
    wire.close();
  };
}

async function produceTimes(wire: WireClient): Promise<void> {
  const records = buildBatch({
    baseOffset: 0,
    records: TIMES.map((timestampMs) => ({ timestampMs, key: null, value: null })),
  });
  const topicData = [{ name: 'times', partitionData: [{ index: 0, records }] }];
  const { responses } = await wire.request(Produce, 11, { acks: -1, timeoutMs: 5_000, topicData });
  assert.equal(responses[0]?.partitionResponses[0]?.errorCode, 0);
}

/** The member reads `orders`, and commits the offset 1 of three partitions. */
async function joinStreams(wire: WireClient, groupId: string): Promise<StreamsMember> {
  const member = new StreamsMember(groupId, 'thread', topologyOf(['orders'], `${groupId}-store-changelog`));
  await until(async () => (await member.heartbeat(wire)) && member.partitions.length > 0, `the tasks of ${groupId}`);
  await member.heartbeat(wire);
  const partitions = [0, 1, 2].map((partitionIndex) => ({ partitionIndex, committedOffset: 1, committedMetadata: '' }));
  const { topics } = await wire.request(OffsetCommit, 9, {
    groupId,
    memberId: member.memberId,
    generationIdOrMemberEpoch: member.epoch,
    topics: [{ name: 'orders', partitions }],
  });
  assert.equal(topics[0]?.partitions[0]?.errorCode, 0);
  return member;
}

/** A member that stays without heartbeats, as that of a crashed application does. */
async function joinClassic(wire: WireClient, groupId: string): Promise<void> {
  const metadata = encodeVersioned(ConsumerProtocolSubscription, 0, { topics: ['numbers'] });
  const { errorCode } = await wire.request(JoinGroup, 3, {
    groupId,
    memberId: '',
    sessionTimeoutMs: 900_000,
    rebalanceTimeoutMs: 900_000,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata }],
  });
  assert.equal(errorCode, 0);
}
