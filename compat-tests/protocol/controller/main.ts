/**
 * Sends the same random requests of brokers and admin clients to a controller of Ottla and of Apache Kafka: heartbeats, shutdowns,
 * changes of the ISR, elections, reassignments, log directories and configs. The responses and the metadata must be equal.
 * `SEED=7 ROUNDS=100 controller/run`
 */
import { randomUuid, SeededRandom } from '../../../src/base/index.ts';
import { ConfigResourceType, type MetadataImage } from '../../../src/metadata/index.ts';
import { errorName } from '../../../src/wire/index.ts';
import {
  AlterPartition,
  AlterPartitionReassignments,
  AssignReplicasToDirs,
  BrokerHeartbeat,
  BrokerRegistration,
  CreateTopics,
  ElectLeaders,
  IncrementalAlterConfigs,
  UnregisterBroker,
} from '../../../src/wire/messages/index.ts';
import { Tally } from '../../support/tally.ts';
import { CLUSTER_ID } from './apache-controller.ts';
import { Both } from './both.ts';

const seed = Number(process.env['SEED'] ?? 5);
const rounds = Number(process.env['ROUNDS'] ?? 40);
const STEPS = 25;
const BROKERS = [1, 2, 3, 4, 5];
const FEATURES = Object.entries({
  'metadata.version': [7, 33],
  'transaction.version': [0, 2],
  'group.version': [0, 1],
  'eligible.leader.replicas.version': [0, 1],
  'share.version': [0, 2],
  'streams.version': [0, 1],
}).map(([name, [minSupportedVersion = 0, maxSupportedVersion = 0]]) => ({
  name,
  minSupportedVersion,
  maxSupportedVersion,
}));

const random = new SeededRandom(seed);
const chance = (percent: number): boolean => random.below(100) < percent;
const pick = <T>(list: readonly T[]): T => list[random.below(list.length)] as T;
const sample = (list: readonly number[], count: number): number[] => {
  const left = [...list];
  return Array.from({ length: Math.min(count, left.length) }, () => left.splice(random.below(left.length), 1)[0] ?? 0);
};

/** Brokers with an even id have two log directories. */
const directories = new Map(
  BROKERS.map((id) => [id, Array.from({ length: 2 - (id % 2) }, () => randomUuid(random))] as const),
);
const epochOf = (image: MetadataImage, id: number): number => image.brokers.get(id)?.epoch ?? -1;
const topicIdOf = (image: MetadataImage, name: string): string => image.topics.byName(name)?.id ?? '';

const both = await Both.start();
const { ours } = both;

async function register(brokerId: number): Promise<void> {
  const incarnationId = randomUuid(random);
  const registration = {
    ...{
      brokerId,
      clusterId: CLUSTER_ID,
      incarnationId,
      rack: null,
      isMigratingZkBroker: false,
      previousBrokerEpoch: -1,
    },
    listeners: [{ name: 'PLAINTEXT', host: 'localhost', port: 9000 + brokerId, securityProtocol: 0 }],
    features: FEATURES,
    logDirs: [...(directories.get(brokerId) ?? [])],
  };
  const result = ({ errorCode }: { errorCode: number }): string => errorName(errorCode);
  await both.ask('registerBroker', [BrokerRegistration, 4], `register ${brokerId}`, () => registration, result);
}

async function heartbeat(id: number, purpose: 'join' | 'fence' | 'shut down'): Promise<void> {
  await both.ask(
    'brokerHeartbeat',
    [BrokerHeartbeat, 2],
    `${purpose} ${id}`,
    (image) => ({
      ...{ brokerId: id, brokerEpoch: epochOf(image, id), currentMetadataOffset: 1_000_000_000 },
      ...{
        wantFence: purpose === 'fence',
        wantShutDown: purpose === 'shut down',
        offlineLogDirs: [],
        cordonedLogDirs: null,
      },
    }),
    ({ errorCode, isFenced, shouldShutDown }) => [errorName(errorCode), isFenced, shouldShutDown],
  );
}

/** Sends two heartbeats, because Apache Kafka unfences a broker only on the second one. */
async function join(id: number): Promise<void> {
  await heartbeat(id, 'join');
  await heartbeat(id, 'join');
}

/** Makes all brokers active. A broker in controlled shutdown is registered anew. */
async function activateBrokers(): Promise<void> {
  for (const id of BROKERS) {
    const broker = ours.image.brokers.get(id);
    if (broker?.inControlledShutdown === true) {
      const result = ({ errorCode }: { errorCode: number }): string => errorName(errorCode);
      await both.ask('unregisterBroker', [UnregisterBroker, 0], `unregister ${id}`, () => ({ brokerId: id }), result);
    }
    if (!ours.image.brokers.has(id)) await register(id);
    await join(id);
  }
}

async function create(name: string): Promise<void> {
  const assignments = [0, 1].map((partitionIndex) => ({ partitionIndex, brokerIds: sample(BROKERS, 3) }));
  const configs = chance(50) ? [{ name: 'min.insync.replicas', value: '2' }] : [];
  const topic = { name, numPartitions: -1, replicationFactor: -1, assignments, configs };
  await both.ask(
    'createTopics',
    [CreateTopics, 7],
    `create ${assignments.map(({ brokerIds }) => `[${brokerIds.join()}]`).join(' ')}`,
    () => ({ topics: [topic], timeoutMs: 1000, validateOnly: false }),
    ({ topics }) => topics.map(({ errorCode }) => errorName(errorCode)),
  );
}

async function alterIsr(name: string, index: number): Promise<void> {
  const { leader, replicas } = ours.partition(name, index);
  if (leader < 0) return;
  const followers = replicas.filter(
    (id) => id !== leader && (chance(10) || ours.image.brokers.get(id)?.fenced === false),
  );
  const isr = [leader, ...sample(followers, random.below(followers.length + 1))];
  const leaderRecoveryState = chance(20) ? 1 : 0;
  await both.ask(
    'alterPartition',
    [AlterPartition, 3],
    `ISR of ${index}: ${isr.join()}`,
    (image) => {
      const { leaderEpoch = 0, partitionEpoch = 0 } = image.topics.partition(name, index) ?? {};
      const newIsrWithEpochs = isr.map((brokerId) => ({ brokerId, brokerEpoch: epochOf(image, brokerId) }));
      const partition = { partitionIndex: index, leaderEpoch, partitionEpoch, newIsr: [], newIsrWithEpochs };
      const topics = [{ topicId: topicIdOf(image, name), partitions: [{ ...partition, leaderRecoveryState }] }];
      return { brokerId: leader, brokerEpoch: epochOf(image, leader), topics };
    },
    ({ topics = [] }) => topics.map(({ partitions }) => partitions.map(({ errorCode }) => errorName(errorCode))),
  );
}

/** Starts a reassignment, or cancels the one in progress. */
async function reassign(name: string, partitionIndex: number): Promise<void> {
  const { addingReplicas, removingReplicas } = ours.partition(name, partitionIndex);
  const isReassigning = addingReplicas.length + removingReplicas.length > 0;
  const replicas = isReassigning || chance(10) ? null : sample(BROKERS, 1 + random.below(4));
  const request = { allowReplicationFactorChange: chance(70), timeoutMs: 1000 };
  await both.ask(
    'alterPartitionReassignments',
    [AlterPartitionReassignments, 1],
    `reassign ${partitionIndex} to ${replicas?.join() ?? 'none'}`,
    () => ({ ...request, topics: [{ name, partitions: [{ partitionIndex, replicas }] }] }),
    ({ responses }) => responses.map(({ partitions }) => partitions.map(({ errorCode }) => errorName(errorCode ?? 0))),
  );
}

async function elect(topic: string, index: number): Promise<void> {
  const electionType = random.below(2);
  await both.ask(
    'electLeaders',
    [ElectLeaders, 2],
    `elect ${electionType === 0 ? 'preferred' : 'unclean'} ${index}`,
    () => ({ electionType, topicPartitions: [{ topic, partitions: [index] }], timeoutMs: 1000 }),
    ({ replicaElectionResults }) =>
      replicaElectionResults.map(({ partitionResult }) => partitionResult.map(({ errorCode }) => errorName(errorCode))),
  );
}

async function configure(resourceName: string): Promise<void> {
  const name = pick(['min.insync.replicas', 'unclean.leader.election.enable']);
  const value = pick(name === 'min.insync.replicas' ? ['1', '2', '3'] : ['true', 'false']);
  const configs = [{ name, value, configOperation: 0 }];
  const resources = [{ resourceType: ConfigResourceType.topic, resourceName, configs }];
  await both.ask(
    'incrementalAlterConfigs',
    [IncrementalAlterConfigs, 1],
    `${name}=${value}`,
    () => ({ resources, validateOnly: false }),
    ({ responses }) => responses.map(({ errorCode }) => errorName(errorCode)),
  );
}

async function reportDirectory(name: string, partitionIndex: number, brokerId: number): Promise<void> {
  const id = pick(directories.get(brokerId) ?? []);
  await both.ask(
    'assignReplicasToDirs',
    [AssignReplicasToDirs, 0],
    `directory of ${partitionIndex} on ${brokerId}`,
    (image) => {
      const topics = [{ topicId: topicIdOf(image, name), partitions: [{ partitionIndex }] }];
      return { brokerId, brokerEpoch: epochOf(image, brokerId), directories: [{ id, topics }] };
    },
    ({ directories: results }) =>
      results?.map(({ topics }) => topics.map(({ partitions }) => partitions.map((each) => errorName(each.errorCode)))),
  );
}

async function step(topic: string): Promise<void> {
  const broker = pick(BROKERS);
  const index = random.below(2);
  const { inControlledShutdown = false, fenced = true } = ours.image.brokers.get(broker) ?? {};
  if (inControlledShutdown && !fenced) return heartbeat(broker, 'shut down');
  switch (random.below(10)) {
    case 0:
      return heartbeat(broker, 'fence');
    case 1:
      return heartbeat(broker, 'shut down');
    case 2:
    case 3:
      return join(broker);
    case 4:
    case 5:
      return alterIsr(topic, index);
    case 6:
      return reassign(topic, index);
    case 7:
      return elect(topic, index);
    case 8:
      return configure(topic);
    default:
      return reportDirectory(topic, index, broker);
  }
}

/**
 * Whether Apache Kafka has kept a removed replica among the eligible leader replicas (ELR). Its elections differ from then on, so the round
 * ends.
 */
const hasRemovedReplicaInElr = (topic: string): boolean =>
  both.apache.image.topics
    .byName(topic)
    ?.partitions.some(({ replicas, eligibleLeaderReplicas: elr }) => elr.some((id) => !replicas.includes(id))) === true;

const tally = new Tally('controller');
for (let round = 0; round < rounds; round++) {
  const topic = `topic-${round}`;
  const passed = await tally.check(`seed ${seed}, round ${round}`, async () => {
    both.trace.length = 0;
    await activateBrokers();
    await create(topic);
    both.compare(topic);
    for (let count = 0; count < STEPS; count++) {
      await step(topic);
      if (hasRemovedReplicaInElr(topic)) break;
      both.compare(topic);
    }
  });
  if (!passed) break;
}
tally.close();
both.close();
process.exit();
