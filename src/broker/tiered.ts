/** Connects tiered storage (KIP-405). A broker without remote storage loads none of its modules. */
import type { FileSystem } from '../base/index.ts';
import { readListeners, topicConfig } from '../config/index.ts';
import { ConfigResourceType, type Cluster, type MetadataImage } from '../metadata/index.ts';
import type { Connect } from '../network/index.ts';
import { REMOTE_METADATA_TOPIC, type Replicas } from '../replication/index.ts';
import type { TieredStorage } from '../tiered/index.ts';
import type { BrokerExtras } from './broker.ts';
import type { BrokerContext } from './context.ts';
import { LOGGERS } from './loggers.ts';
import { peersOf } from './peers.ts';
import { UnusableConfigError } from './settings.ts';

const ENABLE = 'remote.log.storage.system.enable';

/**
 * Must be called before logs are opened. Without remote storage, a tiered log would start at its first local record, and its
 * remote segments would be deleted later.
 * @throws UnusableConfigError
 */
export function checkTieredTopics({ staticConfig }: BrokerContext, { topics, configs }: MetadataImage): void {
  if (staticConfig.get(ENABLE) || topics.byName(REMOTE_METADATA_TOPIC) === undefined) return;
  const tiered = [...topics].find(({ name }) =>
    topicConfig(staticConfig, configs.of(ConfigResourceType.topic, name)).get('remote.storage.enable'),
  );
  if (tiered === undefined) return;
  const message = `the topic ${tiered.name} has remote.storage.enable=true, but this broker has no remote storage: start it with --remote-storage, as before`;
  throw new UnusableConfigError([{ name: ENABLE, message }]);
}

export interface TieredOptions extends Pick<BrokerExtras, 'remoteStorage' | 'objectStore'> {
  readonly fs: FileSystem;
  readonly cluster: Cluster;
  readonly replicas: Replicas;
  readonly connect: Connect;
}

/** Undefined without remote storage. Rejects with UnusableConfigError. */
export async function openTieredStorage(
  { nodeId, staticConfig, current, clock, networkClock, random, levels, cleanups }: BrokerContext,
  { remoteStorage, objectStore, fs, cluster, replicas, connect }: TieredOptions,
): Promise<TieredStorage | undefined> {
  if (remoteStorage === undefined) return undefined;
  const { metadataTopicOf, openRemoteStorage, TieredStorage } = await import('../tiered/index.ts');
  const metadataTopic = metadataTopicOf(staticConfig);
  if ('message' in metadataTopic) throw new UnusableConfigError([metadataTopic]);
  const interBrokerListener = readListeners(staticConfig).listeners.interBrokerName;
  const tiered = new TieredStorage({
    ...{ nodeId, cluster, replicas, metadataTopic, clock, networkClock, random },
    remote: await openRemoteStorage(remoteStorage, { fs, clock: networkClock, random, store: objectStore }),
    peersFor: peersOf({ cluster, interBrokerListener, connect, clock: networkClock }),
    config: () => current.value,
    logger: levels.logger(LOGGERS.storage),
  });
  replicas.remoteTier = tiered.reads;
  cleanups.add(() => tiered.close());
  return tiered;
}
