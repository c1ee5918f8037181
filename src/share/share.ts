import type { Clock, Logger } from '../base/index.ts';
import { SHARE_VERSION, type MetadataDelta, type MetadataImage } from '../metadata/index.ts';
import type { Peers } from '../adapters/network/index.ts';
import type { Replicas } from '../replication/index.ts';
import type { ShareAcknowledgeRequest, ShareFetchRequest } from '../wire/messages/index.ts';
import { writeDeadLetters, type DeadLetterRules } from './dead-letters.ts';
import { shareAcknowledge, type Acknowledged } from './fetch/share-acknowledge.ts';
import { shareFetch, type Fetched } from './fetch/share-fetch.ts';
import type { DeliveryServices, ShareContext } from './fetch/share-request.ts';
import { ShareSessions } from './fetch/share-sessions.ts';
import { GroupState } from './group-state.ts';
import { Leaders } from './leaders.ts';
import type { Buffers } from './partition/led-partition.ts';
import { LedPartitions } from './partition/led-partitions.ts';
import type { RecordCounts } from './partition/share-partition.ts';
import { Retries } from './retries.ts';
import type { GroupSettings } from './settings.ts';
import type { ShareKey } from './share-key.ts';
import { noOpPersister, persister } from './state/persister.ts';
import { ShareCoordinator, type CoordinatorSettings, type StateTopic } from './state/share-coordinator.ts';

export interface ShareSettings {
  readonly coordinator: CoordinatorSettings;
  /** False if `group.share.persister.class.name` turns the share coordinator off. */
  readonly storesState: boolean;
  readonly maxSessions: number;
  /** `ottla.strict` */
  readonly isStrict: boolean;
  readonly requestTimeoutMs: number;
  /** `fetch.max.bytes` */
  readonly maxBytes: () => number;
  /** Computes the settings of a group. They change only with the configs and features in the metadata. */
  readonly ofGroup: (groupId: string) => GroupSettings;
  readonly deadLetterRulesOf: (topic: string) => DeadLetterRules;
}

export interface ShareOptions {
  readonly nodeId: number;
  readonly settings: ShareSettings;
  readonly image: () => MetadataImage;
  readonly replicas: Pick<Replicas, 'leader' | 'remoteTier'>;
  readonly stateTopic: StateTopic;
  /** Resolves when this broker knows the topic, or its creation has failed. The result has the error codes by topic. */
  readonly createTopic: (
    name: string,
    configs?: Readonly<Record<string, string>>,
  ) => Promise<ReadonlyMap<string, number>>;
  readonly peersFor: (clientId: string) => Peers;
  readonly buffers: Buffers;
  /** The clock for locks and records. */
  readonly clock: Clock;
  /** The clock for long polls and retries. Only test brokers have a separate one. */
  readonly networkClock: Clock;
  readonly logger: Logger;
}

/** What the share groups have on this broker, and have done since its start. */
export interface ShareFigures {
  readonly sessions: number;
  readonly partitions: number;
  readonly recordsInFlight: number;
  readonly records: Readonly<RecordCounts>;
  readonly deadLetters: { readonly written: number; readonly failed: number };
}

const DEAD_LETTER_CONFIGS = { 'errors.deadletterqueue.group.enable': 'true', 'message.timestamp.type': 'CreateTime' };
/** Requests can name any group, so the settings of at most this many are kept. */
const MAX_CACHED_SETTINGS = 10_000;

/** Everything that a broker needs for share groups, except their members, which the group coordinator has. */
export class Share {
  readonly coordinator: ShareCoordinator;
  readonly groupState: GroupState;
  readonly #settings: ShareSettings;
  readonly #delivery: DeliveryServices;
  readonly #retries: Retries;
  readonly #peers: readonly Peers[];
  readonly #settingsByGroup = new Map<string, GroupSettings>();
  /** The source of the cached settings. `follow` cannot renew them, because it runs before its image is published. */
  #settingsSource: Pick<MetadataImage, 'configs' | 'features'> | undefined;
  readonly #counts: RecordCounts = { acquired: 0, accept: 0, release: 0, reject: 0, renew: 0, gap: 0, expired: 0 };
  readonly #deadLetterCounts = { written: 0, failed: 0 };

  constructor(options: ShareOptions) {
    const { nodeId, settings, image, replicas, stateTopic, createTopic, clock, networkClock, logger } = options;
    const { requestTimeoutMs } = settings;
    this.#settings = settings;
    const statePeers = options.peersFor(`share-state-persister-${nodeId}`);
    const leaderPeers = options.peersFor(`share-leader-client-${nodeId}`);
    this.#peers = [statePeers, leaderPeers];
    const retries = (this.#retries = new Retries(networkClock));
    const settingsOf = (groupId: string): GroupSettings => this.#settingsOf(groupId);
    this.coordinator = new ShareCoordinator({
      stateTopic,
      settings: settings.coordinator,
      partitionCount: (topicId) => image().topics.byId(topicId)?.partitions.length ?? 0,
      isElected: (partition) => image().topics.partition(stateTopic.topic, partition)?.leader === nodeId,
      clock,
      logger,
    });
    const stored = persister({
      ...{ nodeId, image, stateTopic, retries, requestTimeoutMs },
      createStateTopic: () => createTopic(stateTopic.topic),
      local: this.coordinator,
      peers: statePeers,
    });
    const states = settings.storesState ? stored : noOpPersister;
    const leaders = new Leaders({ nodeId, image, replicas, peers: leaderPeers, requestTimeoutMs, clock: networkClock });
    const deadLetters = {
      ...{ image, settingsOf, leaders, retries, clock, logger },
      rulesOf: settings.deadLetterRulesOf,
      createTopic: async (name: string) => (await createTopic(name, DEAD_LETTER_CONFIGS)).get(name),
      counts: this.#deadLetterCounts,
      remoteTier: () => replicas.remoteTier,
    };
    const partitions = new LedPartitions(replicas, {
      persister: states,
      storesState: settings.storesState,
      settingsOf,
      writeDeadLetters: (source, ranges) => writeDeadLetters(deadLetters, source, ranges),
      buffers: options.buffers,
      remoteTier: () => replicas.remoteTier,
      counts: this.#counts,
      clock,
    });
    const forget = (key: ShareKey): void => partitions.forget(key);
    const sessions = new ShareSessions({
      maxSessions: settings.maxSessions,
      onLeft: (groupId, memberId) => partitions.release(groupId, memberId),
      onGroupGone: (groupId) => partitions.free(groupId),
    });
    this.#delivery = {
      sessions,
      partitions,
      image,
      settingsOf,
      maxBytes: settings.maxBytes,
      isStrict: settings.isStrict,
      clock: networkClock,
    };
    this.groupState = new GroupState({ persister: states, leaders, image, onReplaced: forget, clock, logger });
  }

  /** Resolves to an error code if the request fails as a whole. */
  fetch(request: ShareFetchRequest, context: ShareContext): Promise<Fetched | number> {
    return shareFetch(this.#delivery, request, context);
  }

  /** Resolves to an error code if the request fails as a whole. */
  acknowledge(request: ShareAcknowledgeRequest, context: ShareContext): Promise<Acknowledged | number> {
    return shareAcknowledge(this.#delivery, request, context);
  }

  get figures(): ShareFigures {
    const partitions = this.#delivery.partitions.all();
    return {
      sessions: this.#delivery.sessions.size,
      partitions: partitions.length,
      recordsInFlight: partitions.reduce((sum, { state }) => sum + (state?.inFlight ?? 0), 0),
      records: this.#counts,
      deadLetters: this.#deadLetterCounts,
    };
  }

  get hasDeadLetters(): boolean {
    return this.#delivery.partitions.all().some(({ state }) => state?.hasDeadLetters);
  }

  follow({ topics: { deleted } }: MetadataDelta, { features }: MetadataImage): void {
    if (deleted.length > 0) this.coordinator.forgetTopics(new Set(deleted.map(({ id }) => id)));
    if ((features.get(SHARE_VERSION) ?? 0) === 0) this.#forgetAll();
  }

  close(): void {
    this.#retries.close();
    this.#forgetAll();
    this.coordinator.close();
    for (const peers of this.#peers) peers.close();
  }

  #forgetAll(): void {
    this.#delivery.sessions.closeAll();
    this.#delivery.partitions.forgetAll();
  }

  #settingsOf(groupId: string): GroupSettings {
    const { configs, features } = this.#delivery.image();
    if (configs !== this.#settingsSource?.configs || features !== this.#settingsSource.features) {
      this.#settingsByGroup.clear();
      this.#settingsSource = { configs, features };
    }
    let settings = this.#settingsByGroup.get(groupId);
    if (settings === undefined) {
      if (this.#settingsByGroup.size >= MAX_CACHED_SETTINGS) this.#settingsByGroup.clear();
      this.#settingsByGroup.set(groupId, (settings = this.#settings.ofGroup(groupId)));
    }
    return settings;
  }
}
