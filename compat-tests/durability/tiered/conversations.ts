/** Requests about tiered topics, whose responses must be the same from Ottla and from Apache Kafka. */
import { buildBatch, type BatchInput } from '../../../src/wire/records/index.ts';
import { pick, type Fields } from '../../protocol/answers/fit.ts';
import type { Talk } from '../../protocol/answers/talk.ts';
import { Transaction } from '../../protocol/answers/transaction.ts';

interface Topic {
  readonly name: string;
  readonly topicId: string;
}

type Configs = Readonly<Record<string, string>>;

const [LATEST, EARLIEST, MAX_TIMESTAMP, EARLIEST_LOCAL, LATEST_TIERED, EARLIEST_PENDING] = [-1, -2, -3, -4, -5, -6];
/** Two records of this size do not fit into one segment. */
const VALUE = Buffer.alloc(600_000, 'x');
const ON = { 'remote.storage.enable': 'true' };
/** Only the active segment stays local. */
const TIERED = { ...ON, 'segment.bytes': '1048576', 'local.retention.bytes': '1', 'retention.ms': '-1' };
/** Of offsets 0 to 5. The greatest one is remote. */
const TIMESTAMPS = [1_000, 2_000, 9_000, 4_000, 5_000, 6_000];

async function append(talk: Talk, { name }: Topic, timestampMs: number, index = 0, of?: Transaction, baseSequence = 0) {
  const producer: Partial<BatchInput> = of === undefined ? {} : { ...of.producer, baseSequence, isTransactional: true };
  const records = buildBatch({ baseOffset: 0, records: [{ timestampMs, key: null, value: VALUE }], ...producer });
  const topicData = [{ name, partitionData: [{ index, records }] }];
  const request = { transactionalId: of?.transactionalId ?? null, acks: -1, timeoutMs: 30_000, topicData };
  await talk.ask('produce', 'Produce', request, { version: 9, limitMs: 60_000 });
}

const listRequest = ({ name }: Topic, timestamp: number, partitionIndex = 0): Fields => ({
  replicaId: -1,
  timeoutMs: 30_000,
  topics: [{ name, partitions: [{ partitionIndex, currentLeaderEpoch: -1, timestamp }] }],
});

const untilOffset = (talk: Talk, topic: Topic, at: number, offset: number, partition = 0): Promise<void> =>
  talk.until(`offset ${offset} at ${at} in ${topic.name}`, async () => {
    const answer = await talk.askUnrecorded('ListOffsets', listRequest(topic, at, partition));
    return pick(answer, 'topics', 0, 'partitions', 0, 'offset') === offset;
  });

async function listAll(talk: Talk, label: string, topic: Topic, times: readonly number[] = []): Promise<void> {
  for (const at of [LATEST, EARLIEST, MAX_TIMESTAMP, EARLIEST_LOCAL, LATEST_TIERED, EARLIEST_PENDING, ...times])
    await talk.ask(`${label}: ListOffsets at ${at}`, 'ListOffsets', listRequest(topic, at), { limitMs: 60_000 });
}

function fetch(talk: Talk, label: string, topic: Topic, partitions: readonly Fields[], more: Fields = {}) {
  const requested = partitions.map((each) => ({ partitionMaxBytes: 700_000, ...each }));
  const topics = [{ topic: topic.name, topicId: topic.topicId, partitions: requested }];
  const request = { maxWaitMs: 20_000, minBytes: 1, maxBytes: 10_000_000, topics, ...more };
  return talk.ask(label, 'Fetch', request, { limitMs: 60_000 });
}

async function alter(talk: Talk, { name }: Topic, changes: Configs): Promise<void> {
  const configs = Object.entries(changes).map(([config, value]) => ({ name: config, configOperation: 0, value }));
  const resources = [{ resourceType: 2, resourceName: name, configs }];
  await talk.ask(`set ${JSON.stringify(changes)}`, 'IncrementalAlterConfigs', { resources });
  await talk.untilConfigsApplied();
}

/** Offsets 0 to 4 are only remote, and 5 is only local. */
async function filled(talk: Talk, partitions = 1): Promise<Topic> {
  const topic = await talk.topic('filled', { partitions, configs: TIERED });
  for (let index = 0; index < partitions; index++)
    for (const timestampMs of TIMESTAMPS) await append(talk, topic, timestampMs, index);
  for (let index = 0; index < partitions; index++) await untilOffset(talk, topic, EARLIEST_LOCAL, 5, index);
  return topic;
}

export const conversations: Readonly<Record<string, (talk: Talk) => Promise<void>>> = {
  async 'configs of new topics'(talk) {
    const cases: Configs[] = [
      {},
      ...['compact', 'compact,delete', 'delete', ''].map((policy) => ({ 'cleanup.policy': policy })),
      ...['ms', 'bytes'].flatMap((unit) => [
        ...['100', '-1'].flatMap((total) =>
          ['-2', '-1', '50', '100', '101'].flatMap((local) => {
            const both = { [`retention.${unit}`]: total, [`local.retention.${unit}`]: local };
            return [both, { ...both, 'remote.log.copy.disable': 'true' }];
          }),
        ),
        ...['-1', '0', '50', '51', '101'].flatMap((lag) =>
          ['-2', '50'].map((local) => ({
            [`retention.${unit}`]: '100',
            [`local.retention.${unit}`]: local,
            [`remote.copy.lag.${unit}`]: lag,
          })),
        ),
      ]),
    ];
    for (const each of cases) {
      const configs = Object.entries({ ...ON, ...each }).map(([name, value]) => ({ name, value }));
      const topics = [{ name: talk.name('new'), numPartitions: 1, replicationFactor: 1, configs }];
      const answer = await talk.askUnrecorded('CreateTopics', { topics, validateOnly: true, timeoutMs: 30_000 });
      talk.note(JSON.stringify(each), pick(answer, 'topics', 0, 'errorCode'));
    }
  },

  async 'before the first upload'(talk) {
    const topic = await talk.topic('new', { configs: TIERED });
    await talk.until('the remote metadata', async () => {
      const answer = await talk.askUnrecorded('ListOffsets', listRequest(topic, 0));
      return pick(answer, 'topics', 0, 'partitions', 0, 'errorCode') === 0;
    });
    await listAll(talk, 'empty', topic, [0]);
    await append(talk, topic, 1_000);
    await listAll(talk, 'one record', topic, [0, 1_001]);
  },

  async 'ListOffsets in both tiers'(talk) {
    await listAll(talk, 'filled', await filled(talk), [0, 1_000, 1_001, 4_000, 5_500, 9_000, 9_001]);
  },

  async 'all records are remote'(talk) {
    const topic = await talk.topic('remote', { configs: { ...TIERED, 'local.retention.ms': '1000' } });
    await append(talk, topic, 1_000);
    await untilOffset(talk, topic, EARLIEST_LOCAL, 1);
    await listAll(talk, 'an empty local log', topic, [0, 1_001]);
    await fetch(talk, 'from 0', topic, [{ fetchOffset: 0 }]);
  },

  async 'Fetch in both tiers'(talk) {
    const topic = await filled(talk, 2);
    for (const fetchOffset of [0, 3, 4, 5, 7]) await fetch(talk, `from ${fetchOffset}`, topic, [{ fetchOffset }]);
    await fetch(talk, 'room for several segments', topic, [{ fetchOffset: 1, partitionMaxBytes: 5_000_000 }]);
    await fetch(talk, 'a batch above the limit', topic, [{ fetchOffset: 1, partitionMaxBytes: 1 }]);
    await fetch(talk, 'two remote partitions', topic, [{ fetchOffset: 1 }, { partition: 1, fetchOffset: 2 }]);
    await fetch(talk, 'a remote and a local one', topic, [{ fetchOffset: 1 }, { partition: 1, fetchOffset: 5 }]);
    await fetch(talk, 'a newer leader epoch', topic, [{ fetchOffset: 1, currentLeaderEpoch: 5 }]);
  },

  async 'read_committed with a marker in a later segment'(talk) {
    const topic = await talk.topic('aborted', { configs: TIERED });
    const transaction = await Transaction.begin(talk);
    await transaction.add(topic.name);
    for (const sequence of [0, 1]) await append(talk, topic, Date.now(), 0, transaction, sequence);
    await append(talk, topic, Date.now());
    await listAll(talk, 'an open transaction', topic);
    await transaction.end(false);
    for (let count = 0; count < 2; count++) await append(talk, topic, Date.now());
    await untilOffset(talk, topic, EARLIEST_LOCAL, 5);
    for (const fetchOffset of [0, 1, 2, 4])
      await fetch(talk, `from ${fetchOffset}`, topic, [{ fetchOffset }], { isolationLevel: 1 });
  },

  async DeleteRecords(talk) {
    const topic = await filled(talk);
    const topics = [{ name: topic.name, partitions: [{ partitionIndex: 0, offset: 2 }] }];
    await talk.ask('in the remote tier', 'DeleteRecords', { topics, timeoutMs: 30_000 });
    await listAll(talk, 'afterwards', topic, [5_500]);
    for (const fetchOffset of [1, 2]) await fetch(talk, `from ${fetchOffset}`, topic, [{ fetchOffset }]);
  },

  async 'retention.bytes covers both tiers'(talk) {
    const topic = await filled(talk);
    await alter(talk, topic, { 'retention.bytes': '1500000' });
    await untilOffset(talk, topic, EARLIEST, 3);
    await listAll(talk, 'afterwards', topic);
    for (const fetchOffset of [2, 3]) await fetch(talk, `from ${fetchOffset}`, topic, [{ fetchOffset }]);
  },

  async 'remote.log.copy.disable'(talk) {
    const topic = await filled(talk);
    await alter(talk, topic, { 'remote.log.copy.disable': 'true' });
    await alter(talk, topic, { 'remote.log.copy.disable': 'true', 'local.retention.bytes': '-2' });
    await append(talk, topic, 7_000);
    await listAll(talk, 'afterwards', topic, [1_001]);
    await fetch(talk, 'a remote offset', topic, [{ fetchOffset: 1 }]);
  },

  async 'turning tiered storage off'(talk) {
    const topic = await filled(talk);
    await alter(talk, topic, { 'cleanup.policy': 'compact' });
    await alter(talk, topic, { 'remote.storage.enable': 'false' });
    await alter(talk, topic, { 'remote.storage.enable': 'false', 'remote.log.delete.on.disable': 'true' });
    await untilOffset(talk, topic, EARLIEST, 5);
    await listAll(talk, 'afterwards', topic, [0]);
    for (const fetchOffset of [4, 5]) await fetch(talk, `from ${fetchOffset}`, topic, [{ fetchOffset }]);
  },
};
