import { conversation, type Conversation } from '../conversation.ts';
import { pick } from '../fit.ts';
import { unknownId } from '../schema/values.ts';
import { ACCEPT, append, GAP, REJECT, RELEASE, RENEW, ShareMember } from '../share-member.ts';
import type { Talk } from '../talk.ts';
import { produceRequest, Transaction } from '../transaction.ts';

const RECORD_LIMIT = { shareAcquireMode: 1 };
const RENEWING = { isRenewAck: true, maxWaitMs: 0, minBytes: 0, maxBytes: 0, maxRecords: 0 };

const partitionsOf = (topicId: string, ...indexes: readonly number[]) => ({
  topicId,
  partitions: indexes.map((partitionIndex) => ({ partitionIndex })),
});

async function deadLetters(talk: Talk, copies: boolean): Promise<void> {
  const name = `dlq.${talk.name('dead')}`;
  const configs = [{ name: 'errors.deadletterqueue.group.enable', value: 'true' }];
  const topics = [{ name, numPartitions: 1, replicationFactor: 1, configs }];
  await talk.askUnrecorded('CreateTopics', { topics, timeoutMs: 10_000 });
  await talk.untilReady(name, 1);
  const a = await ShareMember.first(talk, [3], {
    configs: {
      'errors.deadletterqueue.topic.name': name,
      'errors.deadletterqueue.copy.record.enable': String(copies),
      'share.delivery.count.limit': '2',
    },
  });
  const read = async (label: string, fetchOffset: number): Promise<void> => {
    const partitions = [{ partition: 0, fetchOffset, partitionMaxBytes: 1_000_000 }];
    const request = { maxWaitMs: 9_000, minBytes: 1, maxBytes: 1_000_000, topics: [{ topic: name, partitions }] };
    await talk.ask(label, 'Fetch', request, { version: 12 });
  };
  await a.fetch('first');
  await a.acknowledge('reject, release and accept', [0, 2, REJECT, RELEASE, ACCEPT]);
  await read('the rejected record', 0);
  await a.fetch('second');
  await a.acknowledge('release at the limit', [1, 1, RELEASE]);
  await read('the undeliverable record', 1);
}

export const shareFetchConversations: readonly Conversation[] = [
  conversation('ShareFetch', 'limits', async (talk) => {
    const a = await ShareMember.first(talk, [2, 1, 3, 2, 2, 2, 4, 1, 1]);
    await a.fetch('one record takes its batch', { maxRecords: 1 });
    await a.fetch('two records take two batches', { maxRecords: 2 });
    await a.fetch('in ranges of the batch size', { maxRecords: 6, batchSize: 3 });
    await a.fetch('one byte takes a batch', { maxBytes: 1 });
    await a.fetch('no records', { maxRecords: 0 });
    await a.fetch('no bytes', { maxBytes: 0 });
    await a.fetchBriefly('fewer than the minimum', { minBytes: 100_000 });
    await a.fetchBriefly('nothing left');
    await a.fetch('no minimum', { minBytes: 0 });
  }),
  conversation('ShareFetch', 'two members', async (talk) => {
    const a = await ShareMember.first(talk, [3, 3, 3]);
    const b = a.other('b');
    await a.fetch('a', { maxRecords: 3 });
    await b.fetch('b', { maxRecords: 3 });
    await a.fetch('accept and fetch', {}, [0, 2, ACCEPT]);
    await a.stored('after the first');
    await a.fetchBriefly('records of another member', {}, [3, 5, ACCEPT]);
    await b.acknowledge('mixed', [3, 5, ACCEPT, RELEASE, REJECT]);
    await a.fetch('the released record');
    await a.stored('after the second');
    await a.fetch('closing', { shareSessionEpoch: -1 }, [4, 4, ACCEPT]);
    await b.fetch('the records of the closed session');
    await b.acknowledge('the rest', [6, 8, ACCEPT]);
    await a.stored('at the end');
    const waiting = b.fetch('waits for new records');
    await append(talk, a.topic, 2);
    await waiting;
  }),
  conversation('ShareFetch', 'sessions', async (talk) => {
    const a = await ShareMember.first(talk, [1], { partitions: 2 });
    const { topicId } = a.topic;
    await a.fetch('no session', { shareSessionEpoch: 1 });
    await a.fetch('closing no session', { shareSessionEpoch: -1 });
    await a.fetch('acknowledging in the first request', {}, [0, 0, ACCEPT]);
    for (const memberId of [null, '', 'x'.repeat(37)]) await a.fetch(`member ${memberId}`, { memberId });
    await a.fetch('no group', { groupId: null });
    await a.fetch('first');
    await a.fetch('a wrong epoch', { shareSessionEpoch: 5 });
    await append(talk, a.topic, 1, 1);
    await a.fetch('another partition', { topics: [partitionsOf(topicId, 1)] });
    await a.fetchBriefly('unknown partitions', { topics: [partitionsOf(topicId, 7), partitionsOf(unknownId, 0)] });
    const forgottenTopicsData = [
      { topicId, partitions: [1, 7] },
      { topicId: unknownId, partitions: [0] },
    ];
    await append(talk, a.topic, 1, 1);
    await a.fetchBriefly('forgotten partitions', { topics: [], forgottenTopicsData });
    await a.fetchBriefly('a new session', { shareSessionEpoch: 0 });
    await a.acknowledge('the records of the replaced session', [0, 0, ACCEPT]);
    await a.fetch('a group without a state', { groupId: talk.name('nobody'), shareSessionEpoch: 0, maxWaitMs: 3_000 });
  }),
  conversation('ShareFetch', 'deliveries up to the limit', async (talk) => {
    const a = await ShareMember.first(talk, [4]);
    for (let i = 0; i < 20; i++) {
      const answer = await a.fetch(`delivery ${i}`, { maxWaitMs: i === 0 ? 8_000 : 300 });
      const range = pick(answer, 'responses', 0, 'partitions', 0, 'acquiredRecords', 0);
      if (range === undefined) break;
      await a.acknowledge(`release ${i}`, [
        pick(range, 'firstOffset') as number,
        pick(range, 'lastOffset') as number,
        RELEASE,
      ]);
    }
    await a.stored('at the end');
  }),
  conversation('ShareFetch', 'records in flight', async (talk) => {
    const a = await ShareMember.first(talk, [60, 60, 60], { configs: { 'share.partition.max.record.locks': '100' } });
    await a.fetch('up to the limit');
    await a.fetchBriefly('at the limit');
    await a.acknowledge('later records', [60, 118, ACCEPT], [119, 119, RELEASE]);
    await a.fetch('a released record at the limit');
    await a.acknowledge('the first records', [0, 59, ACCEPT]);
    await a.fetch('below the limit');
  }),
  conversation('ShareFetch', 'expired locks', async (talk) => {
    const a = await ShareMember.first(talk, [2], { configs: { 'share.record.lock.duration.ms': '2000' } });
    await a.fetch('first');
    await a.other('b').fetch('after the expiry');
    await a.acknowledge('too late', [0, 1, ACCEPT]);
  }),
  conversation('ShareFetch', 'deleted records', async (talk) => {
    const a = await ShareMember.first(talk, [2, 4]);
    await a.fetch('first', { maxRecords: 1 });
    const topics = [{ name: a.topic.name, partitions: [{ partitionIndex: 0, offset: 4 }] }];
    await talk.askUnrecorded('DeleteRecords', { topics, timeoutMs: 5000 });
    // Apache Kafka moves the start offset with one request, and returns the records with the next.
    const request = { groupId: a.groupId, memberId: 'b', topics: [partitionsOf(a.topic.topicId, 0)] };
    const limits = { maxWaitMs: 100, minBytes: 1, maxRecords: 10, batchSize: 10 };
    await talk.until('records', async () => {
      const answer = await talk.askUnrecorded('ShareFetch', { ...request, ...limits });
      const acquired = pick(answer, 'responses', 0, 'partitions', 0, 'acquiredRecords', 0);
      if (acquired !== undefined) talk.note('from the log start offset', acquired);
      return acquired !== undefined;
    });
    await a.acknowledge('deleted records', [0, 1, ACCEPT]);
  }),
  conversation('ShareFetch', 'read_committed', async (talk) => {
    const a = await ShareMember.first(talk, [1], { configs: { 'share.isolation.level': 'read_committed' } });
    const transaction = await Transaction.begin(talk);
    await a.fetch('before');
    for (const [baseSequence, isCommitted] of [false, true].entries()) {
      await transaction.add(a.topic.name);
      await talk.askUnrecorded('Produce', produceRequest(transaction, a.topic, { baseSequence }), { version: 9 });
      await a.fetchBriefly(`open ${baseSequence}`);
      await transaction.end(isCommitted);
      const answer = await a.fetch(`ended ${baseSequence}`);
      talk.note('acquired', pick(answer, 'responses', 0, 'partitions', 0, 'acquiredRecords'));
    }
    await a.acknowledge('with the markers', [0, 0, ACCEPT], [2, 4, GAP, ACCEPT, GAP]);
  }),
  conversation(
    'ShareFetch',
    'an exact number of records',
    async (talk) => {
      const a = await ShareMember.first(talk, [5, 5]);
      await a.fetch('a part of a batch', { ...RECORD_LIMIT, maxRecords: 2 });
      await a.other('b').fetch('across batches', { ...RECORD_LIMIT, maxRecords: 4 });
      await a.acknowledge('release', [0, 1, RELEASE]);
      await a.fetch('released and new records', { ...RECORD_LIMIT, maxRecords: 3 });
      await a.fetch('the rest in the other mode', { maxRecords: 1 });
      await a.fetch('renewing', RENEWING, [0, 1, RENEW]);
      await a.fetch('renewing with limits', { isRenewAck: true }, [0, 1, RENEW]);
      await a.fetchBriefly('renewing without the flag', {}, [0, 1, RENEW]);
    },
    { versions: [2] },
  ),
  conversation('ShareAcknowledge', 'valid and invalid batches', async (talk) => {
    const a = await ShareMember.first(talk, [3, 3]);
    await a.acknowledge('the initial epoch', [0, 0, ACCEPT]);
    await a.acknowledgeWith('no session', { shareSessionEpoch: 1 }, [0, 0, ACCEPT]);
    await a.fetch('fetch');
    await a.acknowledgeWith('a wrong epoch', { shareSessionEpoch: 9 }, [0, 0, ACCEPT]);
    await a.acknowledge('nothing');
    await a.acknowledge('backwards', [2, 1, ACCEPT]);
    await a.acknowledge('out of order', [2, 2, ACCEPT], [0, 0, ACCEPT]);
    await a.acknowledge('overlapping', [0, 1, ACCEPT], [1, 2, ACCEPT]);
    await a.acknowledge('no type', [0, 0]);
    await a.acknowledge('too few types', [0, 2, ACCEPT, ACCEPT]);
    await a.acknowledge('an unknown type', [0, 0, 5]);
    await a.acknowledge('beyond the acquired records', [0, 0, ACCEPT], [5, 6, ACCEPT]);
    await a.acknowledge('after the acquired records', [8, 9, ACCEPT]);
    await a.acknowledgeWith('renew', { isRenewAck: true }, [0, 1, RENEW]);
    await a.acknowledge('valid', [1, 2, ACCEPT], [3, 5, GAP, RELEASE, REJECT]);
    await a.acknowledge('twice', [1, 1, ACCEPT]);
    await a.stored('in part');
    const acknowledgementBatches = [{ firstOffset: 0, lastOffset: 0, acknowledgeTypes: [ACCEPT] }];
    const topics = [a.topic.topicId, unknownId].map((topicId) => ({
      topicId,
      partitions: [{ partitionIndex: 4, acknowledgementBatches }],
    }));
    await a.acknowledgeWith('unknown partitions', { topics });
    await a.acknowledgeWith('closing', { shareSessionEpoch: -1 }, [0, 0, ACCEPT]);
    await a.acknowledgeWith('closed', { shareSessionEpoch: -1 });
  }),
  conversation(
    'ShareAcknowledge',
    'renewing is disabled',
    async (talk) => {
      const a = await ShareMember.first(talk, [1], { configs: { 'share.renew.acknowledge.enable': 'false' } });
      await a.fetch('fetch');
      await a.acknowledgeWith('renew', { isRenewAck: true }, [0, 0, RENEW]);
    },
    { versions: [2] },
  ),
  conversation('ShareAcknowledge', 'dead letters', (talk) => deadLetters(talk, false), { versions: [1] }),
  conversation('ShareAcknowledge', 'dead letters with copies', (talk) => deadLetters(talk, true), { versions: [2] }),
];
