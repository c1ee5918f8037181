/** Incidents of the disks and of the clients of single nodes. */
import { equal } from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  batchOf,
  createTopic,
  deleteTopic,
  fetchFrom,
  findCoordinator,
  produceTo,
} from '../../../test/support/requests.ts';
import { eventually } from '../../../test/support/until.ts';
import { WireClient } from '../../../test/support/wire-client.ts';
import {
  AlterClientQuotas,
  ConsumerGroupHeartbeat,
  DeleteGroups,
  InitProducerId,
  OffsetCommit,
  Produce,
  SaslAuthenticate,
  SaslHandshake,
} from '../../../src/wire/messages/index.ts';
import { freePort } from '../../support/brokers.ts';
import type { Incident } from './alerts.ts';
import { Node } from './node.ts';

const MIB = 1024 * 1024;
const MAX_SERIES = 10;
/** With this user, about 250 lines use up the audit log's budget for failed sign-ins. */
const LONG_NAME = '€'.repeat(300);

/** Puts a file in the place of a folder. */
function breakFolder(path: string): void {
  renameSync(path, `${path}.away`);
  writeFileSync(path, '');
}

function mendFolder(path: string): void {
  rmSync(path);
  renameSync(`${path}.away`, path);
}

const TRANSACTION = { transactionalId: 'billing', transactionTimeoutMs: 900_000 };

async function beginTransaction(wire: WireClient, name: string): Promise<void> {
  const { transactionalId } = TRANSACTION;
  await createTopic(wire, name, 1, { 'retention.ms': '-1' });
  await findCoordinator(wire, 'transaction', transactionalId);
  const { producerId, producerEpoch } = await wire.request(InitProducerId, 4, TRANSACTION);
  const records = batchOf(['one'], { producerId, producerEpoch, baseSequence: 0, isTransactional: true });
  const topicData = [{ name, partitionData: [{ index: 0, records }] }];
  await wire.request(Produce, 12, { transactionalId, acks: -1, timeoutMs: 5_000, topicData });
}

export async function startForDisks(folder: string): Promise<{ metricsPorts: number[]; incidents: Incident[] }> {
  const port = await freePort();
  const metricsPort = await freePort();
  const store = join(folder, 'store');
  const first = join(folder, 'first-disk');
  const second = join(folder, 'second-disk');
  const node = new Node(port, {
    listeners: `PLAINTEXT://127.0.0.1:${port}`,
    'log.dirs': `${first},${second}`,
    'ottla.metrics.listener': `127.0.0.1:${metricsPort}`,
    'ottla.remote.storage': store,
    'remote.log.manager.task.interval.ms': 500,
    'remote.log.manager.task.retry.backoff.max.ms': 1_000,
    'rlmm.config.remote.log.metadata.topic.num.partitions': 1,
    'transaction.state.log.num.partitions': 1,
  });
  await node.start();
  await node.with((wire) => createTopic(wire, 'tiered', 1, { 'remote.storage.enable': 'true', 'segment.ms': '100' }));
  const write = (topic: string, partition = 0) => {
    const records = [{ offset: 0, timestampMs: Date.now(), key: null, value: Buffer.from('one'), headers: [] }];
    return node.with((wire) => produceTo(wire, topic, batchOf([], { records }), { partition }));
  };
  const incidents: Incident[] = [
    {
      what: 'the folder of remote storage disappears',
      alerts: ['OttlaRemoteStorageFailing'],
      cause: () => eventually(() => breakFolder(store)),
      keepUp: () => write('tiered'),
      mend: () => mendFolder(store),
    },
    {
      what: 'a consumer reaches a damaged batch',
      alerts: ['OttlaLogDamaged'],
      async cause() {
        await node.with((wire) => createTopic(wire, 'damaged', 1));
        await write('damaged');
        for (const disk of [first, second]) {
          const segment = join(disk, 'damaged-0', `${'0'.repeat(20)}.log`);
          if (existsSync(segment)) writeFileSync(segment, readFileSync(segment).fill(0xff));
        }
        await node.with((wire) => fetchFrom(wire, 'damaged', 0));
      },
      mend: () => node.with((wire) => deleteTopic(wire, 'damaged')),
    },
    {
      what: 'a transaction stays open',
      alerts: ['OttlaTransactionHanging'],
      cause: () => node.with((wire) => beginTransaction(wire, 'pending')),
      mend: () => node.with((wire) => wire.request(InitProducerId, 4, TRANSACTION)),
    },
    {
      what: 'a log directory disappears',
      alerts: ['OttlaLogDirectoryOffline', 'OttlaOfflineReplicas'],
      async cause() {
        await node.with((wire) => createTopic(wire, 'spread', 8));
        breakFolder(second);
        for (let partition = 0; partition < 8; partition++) await write('spread', partition);
      },
      async mend() {
        await node.stop();
        mendFolder(second);
        await node.start();
      },
    },
  ];
  return { metricsPorts: [metricsPort], incidents };
}

/** Its data folder is a disk of 64 MiB in a mount namespace of its own. */
export async function startForClients(folder: string): Promise<{ metricsPorts: number[]; incidents: Incident[] }> {
  const port = await freePort();
  const saslPort = await freePort();
  const metricsPort = await freePort();
  const disk = join(folder, 'small-disk');
  mkdirSync(disk);
  const mount = ['sh', '-c', 'mount -t tmpfs -o size=64m tmpfs "$0" && exec "$@"', disk];
  const configs = {
    listeners: `PLAINTEXT://127.0.0.1:${port},SASL_PLAINTEXT://127.0.0.1:${saslPort}`,
    'sasl.enabled.mechanisms': 'PLAIN',
    'ottla.metrics.authentication': 'none',
    'listener.name.sasl_plaintext.plain.sasl.jaas.config':
      'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="right";',
    'connection.failed.authentication.delay.ms': 0,
    'log.dirs': join(disk, 'data'),
    'offsets.topic.num.partitions': 1,
    'ottla.metrics.listener': `127.0.0.1:${metricsPort}`,
    'ottla.metrics.max.series': MAX_SERIES,
  };
  const node = new Node(port, configs, ['unshare', '--user', '--map-root-user', '--mount', ...mount]);
  await node.start();
  const filler = `/proc/${node.pid}/root${disk}/filler`;
  await node.with(async (wire) => {
    await createTopic(wire, 'orders', MAX_SERIES + 1);
    // Its timestamp is in 1970.
    await produceTo(wire, 'orders', batchOf(['one']));
    await createTopic(wire, 'refunds');
    await produceTo(wire, 'refunds', batchOf(['one']));
    await findCoordinator(wire, 'group', 'billing');
    // For the panel of errors.
    equal((await produceTo(wire, 'missing', batchOf(['one']))).errorCode, 3);
  });
  const commit = (groupId: string, count: number, committedOffset: number) =>
    eventually(async () => {
      const partitions = Array.from({ length: count }, (_, partitionIndex) => ({
        partitionIndex,
        committedOffset,
        committedMetadata: '',
      }));
      const request = { groupId, memberId: '', topics: [{ name: 'orders', partitions }] };
      const { topics } = await node.with((wire) => wire.request(OffsetCommit, 8, request));
      equal(topics[0]?.partitions[0]?.errorCode, 0);
    });
  /** The epoch 0 joins the group, and -1 leaves it. */
  const heartbeat = async (memberEpoch: number): Promise<void> => {
    const request = { groupId: 'hung', memberId: 'a', memberEpoch, rebalanceTimeoutMs: 60_000 };
    const subscription = { subscribedTopicNames: ['refunds'], topicPartitions: [] };
    await node.with((wire) => wire.request(ConsumerGroupHeartbeat, 1, { ...request, ...subscription }));
  };
  const setQuota = (remove: boolean) => {
    const ops = [{ key: 'producer_byte_rate', value: 100, remove }];
    const entries = [{ entity: [{ entityType: 'client-id', entityName: null }], ops }];
    return node.with((wire) => wire.request(AlterClientQuotas, 1, { entries, validateOnly: false }));
  };
  const signInWrongly = async (): Promise<void> => {
    const wire = await WireClient.connect(saslPort);
    await wire.request(SaslHandshake, 1, { mechanism: 'PLAIN' });
    await wire.request(SaslAuthenticate, 2, { authBytes: Buffer.from(`\0${LONG_NAME}\0wrong`) });
    wire.close();
  };
  const incidents: Incident[] = [
    {
      what: 'a disk fills up',
      alerts: ['OttlaDiskAlmostFull'],
      cause: () => writeFileSync(filler, Buffer.alloc(56 * MIB)),
      mend: () => rmSync(filler),
    },
    {
      what: 'a group stands before an old record',
      alerts: ['OttlaGroupLagging'],
      cause: () => commit('billing', 1, 0),
      mend: () => commit('billing', 1, 1),
    },
    {
      what: 'a member hangs before its first commit',
      alerts: ['OttlaGroupWithoutCommit'],
      keepUp: () => heartbeat(0),
      mend: () => heartbeat(-1),
    },
    {
      what: 'groups have more offsets than the limit of series',
      alerts: ['OttlaGroupMetricsIncomplete'],
      cause: () => commit('wide', MAX_SERIES + 1, 1),
      mend: () => node.with((wire) => wire.request(DeleteGroups, 2, { groupsNames: ['wide'] })),
    },
    {
      what: 'a producer exceeds its quota',
      alerts: ['OttlaClientsThrottled'],
      cause: () => setQuota(false),
      keepUp: () => node.with((wire) => produceTo(wire, 'orders', batchOf(['x'.repeat(2_000)]), { partition: 1 })),
      mend: () => setQuota(true),
    },
    {
      what: 'a client retries with a wrong password',
      alerts: ['OttlaFailedSignIns', 'OttlaAuditLogIncomplete'],
      keepUp: () => Promise.all(Array.from({ length: 40 }, signInWrongly)),
    },
  ];
  return { metricsPorts: [metricsPort], incidents };
}
