import { expect, test } from '@jest/globals';
import type { MetadataImage } from '../../metadata/index.ts';
import { encodeRequestFrame, type Input, type Message, type MessagePair } from '../../wire/index.ts';
import {
  AddPartitionsToTxn,
  AlterConfigs,
  ConsumerGroupDescribe,
  ConsumerGroupHeartbeat,
  Fetch,
  JoinGroup,
  ListGroups,
  Produce,
  StreamsGroupDescribe,
  WriteTxnMarkers,
} from '../../wire/messages/index.ts';
import { ConnectionContext } from '../connections/connection-context.ts';
import type { ChangeReply } from '../interceptor.ts';
import { strict } from './strict.ts';

const connection = new ConnectionContext({ id: 1, listener: 'PLAINTEXT', clientAddress: '127.0.0.1' });

interface Outcome {
  readonly isDone: boolean;
  readonly isAnswered: boolean;
  readonly change: ChangeReply | undefined;
}

/** Whether a strict broker handles a request, and whether it sends a response. */
async function outcome<Q extends Message>(
  { request }: MessagePair<Q>,
  version: number,
  body: Input<Q>,
): Promise<Outcome> {
  const header = { correlationId: 1, clientId: 'test' };
  const frame = Buffer.concat(encodeRequestFrame(request, version, header, body)).subarray(4);
  let isDone = false;
  let change: ChangeReply | undefined;
  const { reply } = strict(() => ({}) as MetadataImage)(frame, connection, (given) => {
    isDone = true;
    change = given;
    return { ready: undefined, reply: [], timing: undefined };
  });
  const isAnswered = await Promise.race([Promise.resolve(reply).then(() => true), Promise.resolve().then(() => false)]);
  return { isDone, isAnswered, change };
}

const nothing = { isDone: false, isAnswered: false };
const all = { isDone: true, isAnswered: true };

const produced = (records: Buffer | null) => ({
  acks: -1,
  timeoutMs: 1_000,
  topicData: [{ name: 'orders', partitionData: [{ index: 0, records }] }],
});

test('a Produce request with null as records gets no answer', async () => {
  expect(await outcome(Produce, 9, produced(null))).toMatchObject(nothing);
  expect(await outcome(Produce, 9, produced(Buffer.alloc(0)))).toMatchObject(all);
});

test('JoinGroup with an unreadable subscription, or with the same protocol twice, gets no answer', async () => {
  const joining = (protocols: { name: string; metadata: Buffer }[]) =>
    outcome(JoinGroup, 5, {
      groupId: 'kitchen',
      sessionTimeoutMs: 1_000,
      memberId: '',
      protocolType: 'consumer',
      protocols,
    });
  // Version 0, no topics, no user data.
  const metadata = Buffer.from('000000000000ffffffff', 'hex');
  expect(await joining([{ name: 'range', metadata }])).toMatchObject(all);
  for (const cutAt of [0, 1, 4, 8])
    expect(await joining([{ name: 'range', metadata: metadata.subarray(0, cutAt) }])).toMatchObject(all);
  expect(await joining([{ name: 'range', metadata: Buffer.from('unreadable') }])).toMatchObject(nothing);
  expect(
    await joining([
      { name: 'range', metadata },
      { name: 'range', metadata },
    ]),
  ).toMatchObject(nothing);
});

test('AlterConfigs with the same resource twice, and AddPartitionsToTxn without transactions, get no answer', async () => {
  const resource = { resourceType: 2, resourceName: 'orders', configs: [] };
  expect(await outcome(AlterConfigs, 1, { resources: [resource], validateOnly: false })).toMatchObject(all);
  expect(await outcome(AlterConfigs, 1, { resources: [resource, resource], validateOnly: false })).toMatchObject(
    nothing,
  );
  expect(await outcome(AddPartitionsToTxn, 4, { transactions: [] })).toMatchObject(nothing);
});

test('WriteTxnMarkers with the same partition twice writes the markers, but gets no answer', async () => {
  const marking = (partitionIndexes: number[]) =>
    outcome(WriteTxnMarkers, 1, {
      markers: [
        {
          producerId: 1,
          producerEpoch: 0,
          transactionResult: true,
          coordinatorEpoch: 0,
          topics: [{ name: 'orders', partitionIndexes }],
        },
      ],
    });
  expect(await marking([0, 1])).toMatchObject(all);
  expect(await marking([0, 0])).toMatchObject({ isDone: true, isAnswered: false });
});

test('groups and their members are in the order of Kafka’s hash tables', async () => {
  const listed = await outcome(ListGroups, 5, {});
  const groups = [{ groupId: 'grp-1' }, { groupId: 'grp-4' }];
  expect(listed.change?.({ groups })).toEqual({ groups: [...groups].reverse() });
  const described = await outcome(ConsumerGroupDescribe, 1, { groupIds: [], includeAuthorizedOperations: false });
  const members = [{ memberId: 'member-1' }, { memberId: 'member-2' }];
  expect(described.change?.({ groups: [{ members }] })).toEqual({ groups: [{ members: [...members].reverse() }] });
});

test('the error for a disabled group protocol has no message', async () => {
  const { change } = await outcome(ConsumerGroupHeartbeat, 1, { groupId: 'a', memberId: 'b', memberEpoch: 0 });
  expect(change?.({ errorCode: 35, errorMessage: 'raise it' })).toEqual({ errorCode: 35, errorMessage: null });
  const described = await outcome(StreamsGroupDescribe, 0, { groupIds: ['a'], includeAuthorizedOperations: false });
  expect(described.change?.({ groups: [{ errorCode: 35, errorMessage: 'raise it' }] })).toEqual({
    groups: [{ errorCode: 35, errorMessage: null }],
  });
});

test('aborted transactions are in the order of their markers', async () => {
  const { change } = await outcome(Fetch, 12, { maxWaitMs: 0, minBytes: 0, topics: [] });
  const [first, second] = [
    { producerId: 1, firstOffset: 0, lastOffset: 9 },
    { producerId: 2, firstOffset: 3, lastOffset: 5 },
  ];
  const reply = { responses: [{ topic: 'orders', partitions: [{ abortedTransactions: [first, second] }] }] };
  expect(change?.(reply)).toEqual({
    responses: [{ topic: 'orders', partitions: [{ abortedTransactions: [second, first] }] }],
  });
});
