import { conversation, type Conversation } from '../conversation.ts';
import { pick, type Fields } from '../fit.ts';
import {
  addPartitionsRequest,
  produceRequest,
  readBack,
  Transaction,
  type Topics,
  type Written,
} from '../transaction.ts';

const unknownProducer = 987_654_321;

/** Producers other than the current one of a transaction. */
function otherProducers({ producer }: Transaction): [string, Transaction['producer']][] {
  return [
    ['an unknown transactional id', { ...producer, transactionalId: `${producer.transactionalId}-unknown` }],
    ['no transactional id', { ...producer, transactionalId: '' }],
    ['another producer', { ...producer, producerId: unknownProducer }],
    ['an epoch below', { ...producer, producerEpoch: producer.producerEpoch - 1 }],
    ['an epoch above', { ...producer, producerEpoch: producer.producerEpoch + 1 }],
  ];
}

export const transactionConversations: readonly Conversation[] = [
  conversation('InitProducerId', 'transactional producers', async (talk) => {
    const transaction = await Transaction.begin(talk);
    const ask = async (label: string, of: Fields): Promise<void> => {
      const request = { transactionalId: transaction.transactionalId, transactionTimeoutMs: 60_000, ...of };
      const answer = await talk.ask(label, 'InitProducerId', request);
      if (pick(answer, 'errorCode') === 0) transaction.setProducer(answer);
    };
    await ask('another producer with the same transactional id', {});
    for (const transactionTimeoutMs of [1, 900_000, 0, -1, 900_001, 2147483647])
      await ask(`a timeout of ${transactionTimeoutMs}`, { transactionTimeoutMs });
    await ask('no name', { transactionalId: '' });
    await transaction.describe('after these requests');
    if (talk.version < 3) return;
    const { producerId, producerEpoch } = transaction;
    await ask('with the current id and epoch', { producerId, producerEpoch });
    await ask('the same again', { producerId, producerEpoch });
    await ask('with the previous epoch', { producerId, producerEpoch: producerEpoch - 1 });
    await ask('with a future epoch', { producerId, producerEpoch: producerEpoch + 5 });
    await ask('with another producer id', { producerId: unknownProducer, producerEpoch: 0 });
    await ask('with another producer id and the last epoch', { producerId: unknownProducer, producerEpoch: 32766 });
    await ask('without an epoch', { producerId });
    await ask('without an id', { producerEpoch });
    const stranger = { transactionalId: talk.name('new'), producerId: unknownProducer, producerEpoch: 7 };
    await ask('with a new transactional id', stranger);
    await transaction.describe('at the end');
  }),
  conversation('InitProducerId', 'during an open transaction', async (talk) => {
    const topic = await talk.topic('open');
    for (const version of [3, 5] as const) {
      const transaction = await Transaction.begin(talk, `txn${version}`);
      await transaction.add(topic.name, version);
      const { transactionalId, producerId, producerEpoch } = transaction.producer;
      const request = { transactionalId, transactionTimeoutMs: 60_000 };
      await talk.ask('during the transaction', 'InitProducerId', request);
      await transaction.complete();
      await transaction.describe('aborted');
      await talk.ask('after the transaction', 'InitProducerId', request);
      if (talk.version >= 3)
        await talk.ask('with the previous epoch', 'InitProducerId', { ...request, producerId, producerEpoch });
      await talk.ask('the previous producer ends its transaction', 'EndTxn', {
        ...transaction.producer,
        committed: true,
      });
      await transaction.describe('at the end');
    }
  }),
  conversation(
    'InitProducerId',
    'with its own id and epoch during an open transaction',
    async (talk) => {
      const topic = await talk.topic('own');
      const transaction = await Transaction.begin(talk);
      await transaction.add(topic.name);
      const { transactionalId, producerId, producerEpoch } = transaction.producer;
      const request = { transactionalId, transactionTimeoutMs: 60_000, producerId, producerEpoch };
      await talk.ask('during the transaction', 'InitProducerId', request);
      await transaction.complete();
      await talk.ask('after the transaction', 'InitProducerId', request);
      await transaction.describe('at the end');
    },
    { versions: [3, 4, 5] },
  ),
  conversation('AddPartitionsToTxn', 'one transaction', async (talk) => {
    const topic = await talk.topic('added', { partitions: 3 });
    const other = await talk.topic('other');
    const transaction = await Transaction.begin(talk);
    const ask = (label: string, topics: Topics, producer = transaction.producer): Promise<Fields> =>
      talk.ask(label, 'AddPartitionsToTxn', addPartitionsRequest(producer, topics));
    await ask('a partition', [[topic.name, [0]]]);
    await ask('the same again', [[topic.name, [0]]]);
    await ask('two more', [[topic.name, [1, 2]]]);
    await ask('an unknown partition', [[topic.name, [2, 3]]]);
    await ask('an unknown topic', [
      [other.name, [0]],
      [talk.name('none'), [0]],
    ]);
    await ask('an internal one', [['__consumer_offsets', [0]]]);
    for (const [label, producer] of otherProducers(transaction)) await ask(label, [[other.name, [0]]], producer);
    await transaction.describe('content of the transaction');
    await talk.askUnrecorded('EndTxn', { ...transaction.producer, committed: true }, { version: 4 });
    await transaction.complete();
    await ask('the next transaction', [[other.name, [0]]]);
    await transaction.describe('content of the next transaction');
  }),
  conversation(
    'AddPartitionsToTxn',
    'several transactions, and verification',
    async (talk) => {
      const topic = await talk.topic('several', { partitions: 2 });
      const [one, two] = [await Transaction.begin(talk, 'one'), await Transaction.begin(talk, 'two')];
      await one.add(topic.name);
      const transactionFields = (producer: Transaction['producer'], verifyOnly: boolean, topics: Topics): Fields =>
        (addPartitionsRequest(producer, topics, verifyOnly)['transactions'] as Fields[])[0] as Fields;
      const ask = (label: string, ...transactions: Fields[]): Promise<Fields> =>
        talk.ask(label, 'AddPartitionsToTxn', { transactions });
      await ask('verify an added partition', transactionFields(one.producer, true, [[topic.name, [0]]]));
      await ask('verify a partition that was not added', transactionFields(one.producer, true, [[topic.name, [0, 1]]]));
      await ask('verify without a transaction', transactionFields(two.producer, true, [[topic.name, [0]]]));
      for (const [label, producer] of otherProducers(one))
        await ask(`verify ${label}`, transactionFields(producer, true, [[topic.name, [0]]]));
      await ask('verify an unknown partition', transactionFields(one.producer, true, [[topic.name, [0, 9]]]));
      await ask(
        'add to two',
        transactionFields(one.producer, false, [[topic.name, [1]]]),
        transactionFields(two.producer, false, [[topic.name, [0]]]),
      );
      await one.describe('content of the first transaction');
      await two.describe('content of the second transaction');
    },
    { versions: [4, 5] },
  ),
  conversation('AddOffsetsToTxn', 'offsets of groups', async (talk) => {
    const transaction = await Transaction.begin(talk);
    const ask = (label: string, groupId: string, producer = transaction.producer): Promise<Fields> =>
      talk.ask(label, 'AddOffsetsToTxn', { ...producer, groupId });
    await ask('a group', 'group');
    await ask('the same again', 'group');
    await ask('a group without a name', '');
    for (const [label, producer] of otherProducers(transaction)) await ask(label, 'another', producer);
    await transaction.describe('content of the transaction');
  }),
  conversation('EndTxn', 'commits and aborts', async (talk) => {
    const topic = await talk.topic('ended');
    const adds = talk.version >= 5 ? 5 : 3;
    for (const committed of [true, false]) {
      const transaction = await Transaction.begin(talk, `txn-${committed}`);
      const ask = async (label: string, decision: boolean, producer = transaction.producer): Promise<void> => {
        const answer = await talk.ask(label, 'EndTxn', { ...producer, committed: decision });
        if (pick(answer, 'errorCode') === 0) await transaction.complete();
        if (pick(answer, 'errorCode') === 0 && talk.version >= 5) transaction.setProducer(answer);
        await transaction.describe(`after: ${label}`);
      };
      await ask('nothing to commit', true);
      await ask('nothing to abort', false);
      await transaction.add(topic.name, adds);
      for (const [label, producer] of otherProducers(transaction)) await ask(label, committed, producer);
      const before = transaction.producer;
      await ask('an open transaction', committed);
      await ask('the same again', committed, before);
      await ask('the opposite', !committed, before);
      await ask('once more, with the current epoch', committed);
      await ask('the opposite, with the current epoch', !committed);
      await transaction.add(topic.name, adds);
      await ask('the next transaction', committed);
    }
  }),
  conversation(
    'TxnOffsetCommit',
    'offsets in a transaction',
    async (talk) => {
      const topic = await talk.topic('offsets', { partitions: 2 });
      const groupId = talk.name('group');
      const transaction = await Transaction.begin(talk);
      const commit = (label: string, of: Fields = {}, offset = 7, partitions = [0]): Promise<Fields> =>
        talk.ask(label, 'TxnOffsetCommit', {
          ...transaction.producer,
          groupId,
          topics: [
            {
              name: topic.name,
              topicId: topic.topicId,
              partitions: partitions.map((partitionIndex) => ({
                partitionIndex,
                committedOffset: offset,
                committedMetadata: 'm',
              })),
            },
          ],
          ...of,
        });
      const fetch = async (label: string): Promise<void> => {
        for (const requireStable of [true, false])
          await talk.ask(`${label}, ${requireStable ? 'stable' : 'as it is'}`, 'OffsetFetch', {
            groups: [{ groupId, topics: [{ name: topic.name, topicId: topic.topicId, partitionIndexes: [0, 1] }] }],
            requireStable,
          });
      };
      await talk.until('a coordinator of groups', async () => {
        await talk.askUnrecorded('FindCoordinator', { coordinatorKeys: [groupId] }, { version: 4 });
        const answer = await talk.askUnrecorded('OffsetFetch', { groups: [{ groupId, topics: null }] }, { version: 8 });
        return pick(answer, 'groups', 0, 'errorCode') === 0;
      });
      if (talk.version < 5) {
        await commit('before the group was added');
        await talk.askUnrecorded('AddOffsetsToTxn', { ...transaction.producer, groupId }, { version: 3 });
      }
      await commit('an offset');
      await transaction.describe('content of the transaction');
      await fetch('while it is open');
      await commit('another', {}, 8, [0, 1]);
      await commit('unknown partitions', {}, 8, [0, 5]);
      await commit('an unknown topic', {
        topics: [
          { name: talk.name('none'), partitions: [{ partitionIndex: 0, committedOffset: 1, committedMetadata: null }] },
        ],
      });
      await commit('no topics', { topics: [] });
      await commit('a group without a name', { groupId: '' });
      await commit('metadata too long', {
        topics: [
          {
            name: topic.name,
            topicId: topic.topicId,
            partitions: [{ partitionIndex: 1, committedOffset: 1, committedMetadata: 'x'.repeat(5000) }],
          },
        ],
      });
      if (talk.version >= 3) {
        await commit('with a generation', { generationIdOrMemberEpoch: 5, memberId: 'm' });
        await commit('with a member', { memberId: 'm' });
      }
      for (const [label, producer] of otherProducers(transaction)) await commit(label, producer);
      await transaction.end(true, talk.version >= 5 ? 5 : 4);
      await fetch('committed');
      await commit('after the end', { producerEpoch: transaction.producerEpoch - 1 });
      if (talk.version < 5)
        await talk.askUnrecorded('AddOffsetsToTxn', { ...transaction.producer, groupId }, { version: 3 });
      await commit('to be aborted', {}, 100);
      await fetch('before the abort');
      await transaction.end(false, talk.version >= 5 ? 5 : 4);
      await fetch('aborted');
    },
    // For requests that wait for the coordinator together, Apache Kafka returns the errors of the first request's version.
    { alone: true },
  ),
  conversation(
    'Produce',
    'within transactions',
    async (talk) => {
      const topic = await talk.topic('written');
      const transaction = await Transaction.begin(talk);
      const ask = (label: string, written: Written = {}): Promise<Fields> =>
        talk.ask(label, 'Produce', produceRequest(transaction, topic, written));
      const adds = talk.version < 12;
      if (adds) {
        await ask('before the partition was added');
        await transaction.add(topic.name);
      }
      await ask('a first record');
      await ask('the same again');
      await ask('a second record', { baseSequence: 1 });
      await ask('with a gap', { baseSequence: 9 });
      await ask('outside of the transaction', { baseSequence: 2, isTransactional: false });
      await ask('without the transactional id', { baseSequence: 2, transactionalId: null });
      await ask('under another transactional id', { baseSequence: 2, transactionalId: talk.name('other') });
      await ask('with a lower epoch', { producerEpoch: transaction.producerEpoch - 1 });
      await ask('with a higher epoch', { producerEpoch: transaction.producerEpoch + 1 });
      await ask('of another producer', { producerId: unknownProducer });
      await readBack(talk, topic);
      await talk.ask('active producers', 'DescribeProducers', {
        topics: [{ name: topic.name, partitionIndexes: [0] }],
      });
      await transaction.describe('content of the transaction');
      await transaction.end(false, adds ? 4 : 5);
      await readBack(talk, topic);
      await talk.ask('previous producers', 'DescribeProducers', {
        topics: [{ name: topic.name, partitionIndexes: [0] }],
      });
      const next = adds ? 2 : 0;
      if (adds) await ask('after the end', { baseSequence: next });
      if (adds) await transaction.add(topic.name);
      await ask('in the next transaction', { baseSequence: next });
      await transaction.end(true, adds ? 4 : 5);
      await ask('a late batch of the previous transaction', {
        producerEpoch: transaction.producerEpoch - 1,
        baseSequence: 1,
      });
      await readBack(talk, topic);
    },
    // For requests that wait for the coordinator together, Apache Kafka returns the errors of the first request's version.
    { versions: [3, 6, 7, 8, 9, 10, 11, 12, 13], alone: true },
  ),
  conversation('Fetch', 'aborted transactions', async (talk) => {
    const topic = await talk.topic('interleaved');
    const writers = [
      await Transaction.begin(talk, 'a'),
      await Transaction.begin(talk, 'b'),
      await Transaction.begin(talk, 'c'),
    ];
    for (const writer of writers) await talk.askUnrecorded('Produce', produceRequest(writer, topic), { version: 12 });
    const [a, b, c] = writers as [Transaction, Transaction, Transaction];
    await readBack(talk, topic);
    await c.end(false, 5);
    await readBack(talk, topic);
    await a.end(false, 5);
    await readBack(talk, topic);
    await b.end(true, 5);
    await readBack(talk, topic);
  }),
  conversation('WriteTxnMarkers', 'markers', async (talk) => {
    const topic = await talk.topic('marked', { partitions: 2 });
    // A marker written by request fences the coordinator. Apache Kafka could then not abort the transaction after its timeout.
    const transaction = await Transaction.begin(talk, 'txn', 900_000);
    await transaction.add(topic.name);
    await talk.askUnrecorded('Produce', produceRequest(transaction, topic), { version: 11 });
    const { producerId, producerEpoch } = transaction;
    const ask = (label: string, of: Fields = {}, topics: Topics = [[topic.name, [0]]]): Promise<Fields> =>
      talk.ask(label, 'WriteTxnMarkers', {
        markers: [
          {
            producerId,
            producerEpoch,
            coordinatorEpoch: 0,
            topics: topics.map(([name, partitionIndexes]) => ({ name, partitionIndexes })),
            ...of,
          },
        ],
      });
    await ask('with a lower epoch', { producerEpoch: producerEpoch - 1 });
    await ask('for unknown partitions', {}, [
      [topic.name, [1, 7]],
      [talk.name('none'), [0]],
    ]);
    if (talk.version >= 2) {
      await ask('transactions v2, with the epoch of the records', { transactionVersion: 2 });
      await ask('of transactions v1', { transactionVersion: 1 });
    }
    await ask('an abort');
    await ask('the same again');
    if (talk.version >= 2) {
      await ask('again, transactions v2', { transactionVersion: 2 });
      await ask('transactions v2, with a higher epoch', { transactionVersion: 2, producerEpoch: producerEpoch + 1 });
    }
    await ask('a commit of a newer coordinator', {
      transactionResult: true,
      coordinatorEpoch: 5,
      producerEpoch: producerEpoch + 1,
    });
    await ask('of an older coordinator', { coordinatorEpoch: 4, producerEpoch: producerEpoch + 1 });
    await ask('of an unknown producer', { producerId: unknownProducer });
    await talk.ask('nothing', 'WriteTxnMarkers', { markers: [] });
    await talk.ask('previous producers', 'DescribeProducers', {
      topics: [{ name: topic.name, partitionIndexes: [0, 1] }],
    });
    await readBack(talk, topic);
  }),
  conversation(
    'AddPartitionsToTxn',
    'requests without a response from Apache Kafka',
    async (talk) => {
      await talk.ask('no transactions', 'AddPartitionsToTxn', { transactions: [] }, { limitMs: 1000 });
    },
    { versions: [4, 5] },
  ),
  conversation('WriteTxnMarkers', 'requests without a response from Apache Kafka', async (talk) => {
    const topic = await talk.topic('twice');
    const transaction = await Transaction.begin(talk);
    const { producerId, producerEpoch } = transaction;
    const topics = [{ name: topic.name, partitionIndexes: [0, 0] }];
    const markers = [{ producerId, producerEpoch, coordinatorEpoch: 0, topics }];
    await talk.ask('a partition twice', 'WriteTxnMarkers', { markers }, { limitMs: 1000 });
  }),
  conversation('DescribeTransactions', 'states', async (talk) => {
    const topic = await talk.topic('described', { partitions: 2 });
    const transaction = await Transaction.begin(talk, 'txn', 12_345);
    await transaction.describe('new');
    await transaction.add(topic.name);
    await transaction.describe('open');
    await transaction.end(true);
    await transaction.describe('committed');
    const { transactionalId } = transaction;
    const transactionalIds = [talk.name('none'), '', transactionalId, transactionalId];
    await talk.ask('several', 'DescribeTransactions', { transactionalIds });
    await talk.ask('none', 'DescribeTransactions', { transactionalIds: [] });
  }),
  conversation('ListTransactions', 'filters', async (talk) => {
    const topic = await talk.topic('listed');
    const all = [];
    for (const what of ['a', 'b', 'c.d']) all.push(await Transaction.begin(talk, what));
    const [a, b] = all as [Transaction, Transaction];
    await a.add(topic.name);
    await b.add(topic.name);
    await b.end(false);
    const producerIds = all.map(({ producerId }) => producerId);
    const ask = (label: string, of: Fields): Promise<Fields> =>
      talk.ask(label, 'ListTransactions', { producerIdFilters: producerIds, ...of });
    await ask('all of these', {});
    for (const states of [
      ['Ongoing'],
      ['CompleteAbort', 'Empty'],
      ['ongoing'],
      ['Nonsense', 'Empty'],
      ['Nonsense'],
      ['Dead'],
      [''],
    ])
      await ask(`in state ${states.join()}`, { stateFilters: states });
    await ask('of one producer', { producerIdFilters: [a.producerId] });
    await ask('of an unknown producer', { producerIdFilters: [unknownProducer] });
    if (talk.version >= 1)
      for (const durationFilter of [0, 3_600_000, -1, -5]) await ask(`for ${durationFilter} ms`, { durationFilter });
    if (talk.version >= 2)
      for (const transactionalIdPattern of ['.*-a', '.*', 'a', '', '(', null, '.*-c[.]d', '.*-[ab]$', '\\Q', '(?=a)'])
        await ask(`like ${transactionalIdPattern}`, { transactionalIdPattern });
  }),
  conversation(
    'EndTxn',
    'a transaction that exceeds its timeout',
    async (talk) => {
      const topic = await talk.topic('late');
      const adds = talk.version >= 5 ? 5 : 3;
      const transaction = await Transaction.begin(talk, 'txn', 100);
      await transaction.add(topic.name, adds);
      await talk.askUnrecorded('Produce', produceRequest(transaction, topic), { version: 11 });
      await talk.until('the transaction to be aborted', async () => {
        const request = { transactionalIds: [transaction.transactionalId] };
        const answer = await talk.askUnrecorded('DescribeTransactions', request, { version: 0 });
        return pick(answer, 'transactionStates', 0, 'transactionState') === 'CompleteAbort';
      });
      await transaction.describe('after the timeout');
      await talk.ask('commit', 'EndTxn', { ...transaction.producer, committed: true });
      await talk.ask('abort', 'EndTxn', { ...transaction.producer, committed: false });
      await talk.ask('add', 'AddPartitionsToTxn', addPartitionsRequest(transaction.producer, [[topic.name, [0]]]), {
        version: 3,
      });
      await talk.ask('write', 'Produce', produceRequest(transaction, topic, { baseSequence: 1 }), { version: 12 });
      const { producerId, producerEpoch, transactionalId } = transaction;
      const back = { transactionalId, transactionTimeoutMs: 1000, producerId, producerEpoch };
      await talk.ask('initialise again', 'InitProducerId', back, { version: 5 });
      await transaction.describe('at the end');
      await readBack(talk, topic);
    },
    { versions: [0, 1, 2, 4, 5] },
  ),
];
