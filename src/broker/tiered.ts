/** Connects tiered storage (KIP-405). A broker without remote storage loads none of its modules. */
import { hostname } from 'node:os';
import { bootId, diskFileSystem, type FileSystem } from '../base/index.ts';
import { readListeners, topicConfig } from '../config/index.ts';
import { ConfigResourceType, type Cluster, type MetadataImage } from '../metadata/index.ts';
import type { Connect } from '../adapters/network/index.ts';
import type { RemoteSegments } from '../remote/remote-segments/index.ts';
import { REMOTE_METADATA_TOPIC, type Replicas } from '../replication/index.ts';
import type { ClaimedStore, SnapshotWriter, SnapshotWriterOptions } from '../remote/restore/saving/index.ts';
import type { BufferPool } from '../server/index.ts';
import type { TieredStorage } from '../remote/tiered/index.ts';
import type { BrokerExtras } from './broker.ts';
import type { BrokerContext } from './context.ts';
import { LOGGERS } from './loggers.ts';
import { peersOf } from './peers.ts';
import { UnusableConfigError } from './settings.ts';

/**
 * Must be called before a broker without remote storage opens its logs. A tiered log would start at its first local record, and its
 * remote segments would be deleted later.
 * @throws UnusableConfigError
 */
export function checkTieredTopics({ staticConfig }: BrokerContext, { topics, configs }: MetadataImage): void {
  if (topics.byName(REMOTE_METADATA_TOPIC) === undefined) return;
  const tiered = [...topics].find(({ name }) =>
    topicConfig(staticConfig, configs.of(ConfigResourceType.topic, name)).get('remote.storage.enable'),
  );
  if (tiered === undefined) return;
  const message = `the topic ${tiered.name} has remote.storage.enable=true, but this broker has no remote storage: start it with --remote-storage, as before`;
  throw new UnusableConfigError([{ name: 'remote.log.storage.system.enable', message }]);
}

export interface TieredOptions extends Pick<BrokerExtras, 'remoteStorage' | 'objectStore'> {
  readonly cluster: Cluster;
  readonly hasController: () => boolean;
  readonly replicas: Replicas;
  readonly connect: Connect;
  readonly pool: BufferPool;
  /** Of the log directories. */
  readonly fs: FileSystem;
}

export interface OpenedTiers {
  readonly tiered: TieredStorage;
  readonly remote: RemoteSegments;
  /** Undefined for a store in memory, which no other cluster can use. */
  readonly claimed: ClaimedStore | undefined;
}

/** Undefined without remote storage. Rejects with UnusableConfigError. */
export async function openTieredStorage(
  { nodeId, staticConfig, current, clock, networkClock, random, levels, cleanups }: BrokerContext,
  { remoteStorage, objectStore, cluster, hasController, replicas, connect, pool, fs }: TieredOptions,
): Promise<OpenedTiers | undefined> {
  if (remoteStorage === undefined) return undefined;
  const { metadataTopicOf, openRemoteStorage, openStore, SOLE_OWNER, TieredStorage } =
    await import('../remote/tiered/index.ts');
  const metadataTopic = metadataTopicOf(staticConfig);
  if ('message' in metadataTopic) throw new UnusableConfigError([metadataTopic]);
  const interBrokerListener = readListeners(staticConfig).listeners.interBrokerName;
  // A folder is on the disk also if the broker's own data is in memory.
  const environment = { fs: diskFileSystem, clock: networkClock, random };
  const store = objectStore ?? (await openStore(remoteStorage.location, environment));
  const logger = levels.logger(LOGGERS.storage);
  const advertised =
    cluster
      .image()
      .brokers.get(nodeId)
      ?.endpoints.map(({ host }) => host) ?? [];
  const saving =
    remoteStorage.location.kind === 'memory' ? undefined : await import('../remote/restore/saving/index.ts');
  const claimed: ClaimedStore | undefined = saving?.claimedStore(
    store,
    new saving.StoreOwnership({
      nodeId,
      store,
      remote: () => remote,
      metadata: () => tiered.metadata,
      cluster,
      hasController,
      replicas,
      origin: new saving.FolderOrigin(
        fs,
        staticConfig.get('metadata.log.dir'),
        [hostname(), ...advertised],
        bootId(),
        remoteStorage.location.kind === 'folder' ? store.name : undefined,
      ),
      sessionMs: staticConfig.get('broker.session.timeout.ms'),
      clock: networkClock,
      logger,
    }),
  );
  const remote: RemoteSegments = await openRemoteStorage(remoteStorage, { ...environment, store: claimed ?? store });
  const tiered: TieredStorage = new TieredStorage({
    ...{ nodeId, cluster, replicas, metadataTopic, clock, networkClock, random, remote, logger },
    ownership: claimed?.ownership ?? SOLE_OWNER,
    peersFor: peersOf({ cluster, interBrokerListener, connect, clock: networkClock }),
    buffers: pool,
    config: () => current.value,
  });
  replicas.remoteTier = tiered.reads;
  replicas.resumeLog = (log, election) => tiered.resumption.resume(log, election);
  cleanups.add(() => tiered.close());
  return { tiered, claimed, remote };
}

/** Saves snapshots for `ottla restore` until the broker stops. Call it when the broker answers requests. Undefined for a store in memory. */
export async function startSnapshots(
  { nodeId, staticConfig, networkClock: clock, levels }: BrokerContext,
  { tiered, remote, claimed }: OpenedTiers,
  { cluster, access }: { readonly cluster: Cluster } & Pick<SnapshotWriterOptions, 'access'>,
): Promise<SnapshotWriter | undefined> {
  if (claimed === undefined) return undefined;
  const { SnapshotWriter } = await import('../remote/restore/saving/index.ts');
  return new SnapshotWriter({
    store: claimed,
    remote,
    metadata: tiered.metadata,
    image: () => cluster.image(),
    subscribe: (listener) => cluster.subscribe(listener),
    access,
    onSnapshot: tiered.onSnapshot,
    nodeId,
    staticConfig,
    clock,
    logger: levels.logger(LOGGERS.storage),
  });
}
