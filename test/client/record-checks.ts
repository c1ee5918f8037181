import { deepEqual, equal, rejects } from 'node:assert/strict';
import {
  checked,
  commitOffsets,
  createPartitions,
  deleteTopics,
  describeGroups,
  partitionOfKey,
  partOrError,
  Producer,
  type ConsumedRecord,
} from '../../src/client/index.ts';
import { groupLags } from '../../src/admin/index.ts';
import { ErrorCode } from '../../src/wire/index.ts';
import { EndTxn, InitProducerId, Produce } from '../../src/wire/messages/index.ts';
import { buildBatch, COMPRESSION_TYPES } from '../../src/wire/records/index.ts';
import { eventually, numbers, sortedValues, take, type Check, type Stage } from './stage.ts';

/** Writes one record to partition 0 in a transaction, which stays open without `committed`. */
async function transact({ client, name }: Stage, value: number, committed?: boolean): Promise<void> {
  const transactionalId = `${name}-${value}`;
  const init = { transactionalId, transactionTimeoutMs: 120_000 };
  const { producerId, producerEpoch } = checked(
    await client.toCoordinator('transaction', transactionalId, InitProducerId, init),
  );
  const records = [{ timestampMs: 0, key: null, value: Buffer.from(`${value}`) }];
  const batch = buildBatch({
    baseOffset: 0,
    records,
    isTransactional: true,
    producerId,
    producerEpoch,
    baseSequence: 0,
  });
  const body = {
    transactionalId,
    acks: -1,
    timeoutMs: 30_000,
    topicData: [{ name, partitionData: [{ index: 0, records: batch }] }],
  };
  await client.toLeaders([{ topic: name, partition: 0 }], async (send) => [
    partOrError((await send(Produce, body, { maxVersion: 12 })).responses[0]?.partitionResponses[0]),
  ]);
  if (committed !== undefined)
    checked(
      await client.toCoordinator('transaction', transactionalId, EndTxn, {
        transactionalId,
        producerId,
        producerEpoch,
        committed,
      }),
    );
}

const groupChecks = (protocol: 'classic' | 'consumer'): Check[] => [
  [
    `a ${protocol} group continues after the last processed record`,
    async (stage) => {
      const group = { groupId: await stage.createTopic(), protocol };
      await new Producer(stage.client).send(stage.numbered(30));
      const first = stage.consumer({ group });
      const processed = (await first.poll()).slice(0, 4);
      first.processed(processed[3] as ConsumedRecord);
      await stage.disturb();
      await first.close();
      const second = stage.consumer({ group, end: 'latest' });
      deepEqual(sortedValues([...processed, ...(await take(second, Infinity))]), numbers(30));
      await second.poll(0);
      await second.close();
      deepEqual(
        (await groupLags(stage.client, [group.groupId])).map(({ total, state, type }) => [total.lag, state, type]),
        [[0, 'Empty', protocol]],
      );
    },
  ],
  [
    `two members of a ${protocol} group share the partitions, and no record is read twice`,
    async (stage) => {
      const { client } = stage;
      const group = { groupId: await stage.createTopic({ partitions: 3 }), protocol, heartbeatMs: 50 };
      const producer = new Producer(client);
      await producer.send(stage.numbered(30));
      const first = stage.consumer({ group });
      const read = await take(first, 30);
      await first.poll(0);
      const second = stage.consumer({ group });
      await createPartitions(client, [{ name: stage.name, count: 4 }]);
      await eventually(async () => {
        const [described] = await describeGroups(client, [group.groupId]);
        deepEqual(
          described?.members.map(({ topics, assignment }) => [topics, assignment.length]),
          [
            [[stage.name], 2],
            [[stage.name], 2],
          ],
        );
      });
      await stage.disturb();
      await producer.send(stage.numbered(40, 30).map((record, at) => ({ ...record, partition: at % 4 })));
      read.push(...(await take(second, 20)));
      await second.poll(0);
      await second.close();
      deepEqual(sortedValues([...read, ...(await take(first, 20))]), numbers(70));
    },
  ],
];

export const recordChecks: readonly Check[] = [
  [
    'records keep their bytes, nulls, repeated headers and timestamps with each compression',
    async (stage) => {
      const topic = await stage.createTopic({ partitions: 1 });
      const headers = [
        { key: 'é', value: Buffer.from([0xff]) },
        { key: 'é', value: null },
      ];
      const records = [
        { key: Buffer.from([0, 0xfe]), value: null, headers, timestampMs: 1_700_000_000_000 },
        { key: null, value: Buffer.alloc(0), headers: [], timestampMs: 0 },
      ];
      for (const compression of COMPRESSION_TYPES)
        await new Producer(stage.client, { compression }).send(records.map((each) => ({ ...each, topic })));
      await stage.disturb();
      const read = (await stage.readAll()).map(({ key, value, headers, timestampMs }) => ({
        key,
        value,
        headers,
        timestampMs,
      }));
      deepEqual(
        read,
        COMPRESSION_TYPES.flatMap(() => records),
      );
    },
  ],
  [
    'a stream of records arrives once and in order, in the partitions of its keys',
    async (stage) => {
      const topic = await stage.createTopic();
      const reading = take(stage.consumer(), 6_000);
      const producer = new Producer(stage.client, { batchBytes: 1_000, bufferBytes: 20_000 });
      await producer.open(topic);
      for (const n of numbers(6_000)) {
        if (!producer.write({ topic, key: Buffer.from(`${n}`), value: Buffer.from(`${n}`) })) await producer.drained();
        if (n === 3_000) await stage.disturb();
      }
      await producer.flush();
      equal(producer.delivered, 6_000);
      for (const read of [await reading, await stage.readAll()])
        for (const index of [0, 1, 2])
          deepEqual(
            read.filter(({ partition }) => partition === index).map(({ value }) => Number(value?.toString())),
            numbers(6_000).filter((n) => partitionOfKey(Buffer.from(`${n}`), 3) === index),
          );
    },
  ],
  [
    'a refused record stops the producer after the records before it, or fails alone with onFailed',
    async (stage) => {
      const topic = await stage.createTopic({ partitions: 1, configs: { 'max.message.bytes': '300' } });
      const failed: number[] = [];
      const stopping = new Producer(stage.client);
      const continuing = new Producer(stage.client, { onFailed: (_, tag) => failed.push(tag) });
      const write = async (producer: Producer, from: number): Promise<void> => {
        await producer.open(topic);
        for (const n of numbers(100))
          producer.write({ topic, key: Buffer.alloc(n === 70 ? 400 : 1), value: Buffer.from(`${from + n}`) }, n);
        await producer.flush();
      };
      await rejects(write(stopping, 0), { code: ErrorCode.MESSAGE_TOO_LARGE });
      await stage.disturb();
      await write(continuing, 100);
      deepEqual([stopping.failure?.tag, stopping.delivered, failed, continuing.delivered], [70, 70, [70], 99]);
      deepEqual(sortedValues(await stage.readAll()), [...numbers(70), ...numbers(70, 100), ...numbers(29, 171)]);
    },
  ],
  [
    'a producer creates its topic, names a missing partition, and outlives the deletion of the topic',
    async (stage) => {
      const { client, name: topic } = stage;
      const producer = new Producer(client);
      const record = { topic, partition: 0, key: null, value: null };
      deepEqual(await producer.send([record]), [{ topic, partition: 0, offset: 0 }]);
      await rejects(producer.send([{ ...record, partition: 9 }]), /partition 9 does not exist/);
      await deleteTopics(client, [topic]);
      await stage.createTopic();
      await stage.disturb();
      deepEqual(await producer.send([record]), [{ topic, partition: 0, offset: 0 }]);
    },
  ],
  [
    'read_committed leaves out aborted and open transactions',
    async (stage) => {
      await stage.createTopic();
      for (const [value, committed] of [true, false, true, undefined].entries())
        await transact(stage, value, committed);
      await stage.disturb();
      deepEqual(sortedValues(await stage.readAll()), [0, 1, 2, 3]);
      await eventually(async () =>
        deepEqual(sortedValues(await stage.readAll({ isolation: 'read_committed' })), [0, 2]),
      );
    },
  ],
  [
    'a consumer reads between two times, and reads a new topic from its start',
    async (stage) => {
      const tail = stage.consumer({ topics: (name) => name === stage.name, start: 'latest' });
      await tail.assigned();
      await stage.createTopic();
      await new Producer(stage.client).send(stage.numbered(30));
      await stage.disturb();
      deepEqual(sortedValues(await take(tail, 30)), numbers(30));
      const between = stage.consumer({ start: { timestampMs: 10 }, end: { timestampMs: 29 } });
      deepEqual(sortedValues(await take(between, Infinity)), numbers(19, 10));
    },
  ],
  [
    'the leader names the end of an epoch that a committed offset exceeds',
    async (stage) => {
      const { client, name: topic } = stage;
      await stage.createTopic();
      await new Producer(client).send(stage.numbered(9));
      await commitOffsets(client, topic, [{ topic, partition: 0, offset: 99, leaderEpoch: 0 }]);
      const messages: string[] = [];
      const onIncident = ({ message }: { readonly message: string }): number => messages.push(message);
      await take(stage.consumer({ group: { groupId: topic }, end: 'latest', onIncident }), Infinity);
      deepEqual(messages, [
        `${topic}-0: the log was truncated: it no longer has the records that were read at offsets 3 to 98; reading continues at offset 3`,
      ]);
    },
  ],
  ...groupChecks('classic'),
  ...groupChecks('consumer'),
];
