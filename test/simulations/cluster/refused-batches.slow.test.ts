/** A producer can learn of a leader before that broker does, and sends several batches without waiting. */
import { expect, test } from '@jest/globals';
import { ErrorCode } from '../../../src/wire/index.ts';
import { CreateTopics, Produce } from '../../../src/wire/messages/index.ts';
import { buildBatch } from '../../../src/wire/records/index.ts';
import { SimulatedClient, TOPIC } from './client.ts';
import { simulate, type SimulatedCluster } from './cluster.ts';

const { NONE, NOT_LEADER_OR_FOLLOWER, OUT_OF_ORDER_SEQUENCE_NUMBER, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;

interface Stage {
  readonly send: (brokerId: number, baseSequence: number) => Promise<number | undefined>;
  /** Creates the topic with broker 1 as its leader. */
  readonly create: () => Promise<void>;
  /** Makes broker 2 the leader. */
  readonly move: () => Promise<void>;
  readonly cluster: SimulatedCluster;
  readonly sleep: (ms: number) => Promise<void>;
}

const run = (scenario: (stage: Stage) => Promise<void>, configs: Record<string, string> = {}): Promise<void> =>
  simulate({ seed: 1, configs }, (cluster) => {
    const client = new SimulatedClient(cluster);
    const sleep = (ms: number): Promise<void> => cluster.time.sleep(ms);
    return scenario({
      send: async (brokerId, baseSequence) =>
        (await client.produceAttempt(0, 'tea', { producerId: 7, producerEpoch: 0, baseSequence })(brokerId))?.errorCode,
      create: () => client.createTopic([[1, 2]], { 'min.insync.replicas': '2' }).then(() => sleep(300)),
      move: () => client.moveLeadersTo(2).then(() => sleep(300)),
      sleep,
      cluster,
    });
  });

test('the second batch for a new topic is not stored before the refused first one', () =>
  run(async ({ send, create }) => {
    expect(await send(1, 0)).toBe(UNKNOWN_TOPIC_OR_PARTITION);
    await create();
    expect([await send(1, 1), await send(1, 0), await send(1, 1)]).toEqual([NOT_LEADER_OR_FOLLOWER, NONE, NONE]);
  }));

test.each([
  ['is refused in the same way', 0, {}, NOT_LEADER_OR_FOLLOWER],
  ['is out of order if it is the fifth', 4, {}, OUT_OF_ORDER_SEQUENCE_NUMBER],
  ['is out of order with --strict', 0, { 'ottla.strict': 'true' }, OUT_OF_ORDER_SEQUENCE_NUMBER],
])('the batch after one that came too early for the new leader %s', (_, earlier, configs, expected) =>
  run(async ({ send, create, move }) => {
    await create();
    expect([await send(1, 0), await send(2, 1)]).toEqual([NONE, NOT_LEADER_OR_FOLLOWER]);
    await move();
    for (let i = 0; i < earlier; i++) expect(await send(2, 2)).toBe(NOT_LEADER_OR_FOLLOWER);
    expect([await send(2, 2), await send(2, 1), await send(2, 2)]).toEqual([expected, NONE, NONE]);
  }, configs),
);

test('the next batch is accepted if the former leader has stored the refused one', () =>
  run(async ({ send, create, move }) => {
    await create();
    expect([await send(2, 0), await send(1, 0)]).toEqual([NOT_LEADER_OR_FOLLOWER, NONE]);
    await move();
    expect(await send(2, 1)).toBe(NONE);
  }));

test('the second batch is not stored before a first one that had too few replicas', () =>
  run(async ({ send, create, cluster, sleep }) => {
    await create();
    await cluster.down(cluster.brokers[1]);
    expect(await send(1, 0)).toBe(ErrorCode.NOT_ENOUGH_REPLICAS);
    await cluster.up(cluster.brokers[1]);
    await sleep(3_000);
    expect([await send(1, 1), await send(1, 0), await send(1, 1)]).toEqual([NOT_LEADER_OR_FOLLOWER, NONE, NONE]);
  }));

test('with an authorizer, the second batch is not stored before a first one whose topic id was unknown', () =>
  run(
    async ({ cluster, sleep }) => {
      const { network, brokers, controller } = cluster;
      const client = new SimulatedClient(cluster);
      network.separate(brokers[0].host, [controller.host]);
      const assignments = [{ partitionIndex: 0, brokerIds: [1] }];
      const topics = [{ name: TOPIC, numPartitions: -1, replicationFactor: -1, assignments, configs: [] }];
      await client.send(2, CreateTopics, { topics, timeoutMs: 100, validateOnly: false });
      const send = async (baseSequence: number): Promise<number | undefined> => {
        const records = buildBatch({
          baseOffset: 0,
          producerId: 7,
          producerEpoch: 0,
          baseSequence,
          records: [{ timestampMs: 1, key: null, value: null }],
        });
        const topicData = [
          { topicId: String(cluster.image.topics.byName(TOPIC)?.id), partitionData: [{ index: 0, records }] },
        ];
        return (await client.send(1, Produce, { acks: -1, timeoutMs: 1_000, topicData }))?.responses[0]
          ?.partitionResponses[0]?.errorCode;
      };
      expect(await send(0)).toBe(ErrorCode.UNKNOWN_TOPIC_ID);
      network.heal();
      await sleep(5_000);
      expect([await send(1), await send(0), await send(1)]).toEqual([NOT_LEADER_OR_FOLLOWER, NONE, NONE]);
    },
    {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    },
  ));
