/**
 * Decides what a broker may do with its store.
 *
 * - A cluster owns the segments in its `__remote_log_metadata`, and deletes no others.
 * - It writes while the claim names a broker that it has seen running. A copy of the cluster has the same ids, but other processes.
 * - A broker that has not seen that one takes the claim, unless a broker outside of this cluster writes heartbeats.
 * - After a sign that the cluster exists twice, a hold keeps both from deleting: either of them may be the one that counts.
 */
import { Backoff, isoTime, sleep, type Clock, type Logger } from '../../base/index.ts';
import { ConfigResourceType, type Cluster } from '../../metadata/index.ts';
import { DONE, failure, success, type ObjectStore, type Outcome, type StoreFailure } from '../../object-store/index.ts';
import type { RemoteSegments } from '../../remote-segments/index.ts';
import { REMOTE_METADATA_TOPIC, type Replicas } from '../../replication/index.ts';
import type { MetadataLog, Ownership } from '../../tiered/index.ts';
import {
  CLAIM_KEY,
  HEARTBEAT_KEY,
  HOLD_KEY,
  jsonBytes,
  MAX_HEARTBEAT_MS,
  readClaim,
  readHeartbeat,
  readHold,
  READ_ONLY_CONFIG,
  type Claim,
} from '../cluster-objects.ts';
import { HeartbeatWatch } from '../heartbeat-watch.ts';
import { readSnapshot } from '../stored-snapshots.ts';
import type { FolderOrigin } from './folder-origin.ts';
import { checkContent, checkSegments, ofOtherCluster, type ClusterView } from './store-content.ts';

/** For this long after a check, writes and deletions need no other, ms. */
const VALID_MS = 1_000;
const POLL_MS = { first: 10, max: 1_000 } as const;
/** A check waits this long for the metadata or for the claim of another broker, before it fails, ms. */
const PATIENCE_MS = 15_000;
/** For this long after its start, a broker leaves a new store to the broker that saves the snapshots, ms. */
const DEFERENCE_MS = 60_000;
/** A replaced process and its replacement may see this many heartbeats of each other. */
const LATE_HEARTBEATS = 2;
const HOLD_MS = 7 * 24 * 3600_000;
/** A hold is written again when it is this old, ms. */
const RENEW_MS = 3600_000;

export interface StoreOwnershipOptions {
  readonly nodeId: number;
  /** Without the guard of `claimedStore`. */
  readonly store: ObjectStore;
  readonly remote: () => RemoteSegments;
  readonly metadata: () => MetadataLog;
  readonly cluster: Pick<Cluster, 'image' | 'brokerEpoch'>;
  readonly replicas: Pick<Replicas, 'logs'>;
  readonly origin: FolderOrigin;
  /** `broker.session.timeout.ms` */
  readonly sessionMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

type StoredClaim = Claim & { readonly version: string };
/** `pending` is the result if nothing changes for `PATIENCE_MS`. */
type Step = Outcome | { readonly pending: StoreFailure } | 'watching';

export class StoreOwnership implements Ownership {
  readonly #options: StoreOwnershipOptions;
  readonly #startedAt: number;
  /** The processes that this one has seen running in its cluster. */
  readonly #siblings = new Set<string>();
  #watch: HeartbeatWatch;
  #checking: Promise<Outcome> | undefined;
  #confirmed: { readonly claim: Claim; readonly at: number } | undefined;
  #notHeldAt = -Infinity;
  #pendingSince: number | undefined;
  /** The version of the claim for whose replacement this process is recorded as the holder. */
  #recordedFor: string | undefined;
  #reportedHold: string | undefined;
  #isClosed = false;

  constructor(options: StoreOwnershipOptions) {
    this.#options = options;
    this.#startedAt = options.clock.elapsed();
    this.#watch = new HeartbeatWatch(options.clock);
  }

  /** The incarnation id of this process; undefined if another one has replaced it. */
  get incarnationId(): string | undefined {
    const { cluster, nodeId } = this.#options;
    const broker = cluster.image().brokers.get(nodeId);
    return broker?.epoch === cluster.brokerEpoch ? broker.incarnationId : undefined;
  }

  get isConfirmed(): boolean {
    return this.#confirmed !== undefined && this.#confirmed.claim.holder === this.#options.metadata().holders?.at(-1);
  }

  /** When this cluster last took the claim, ms since the epoch. */
  get claimedAt(): number | undefined {
    return this.#confirmed?.claim.since;
  }

  check(): Promise<Outcome> {
    if (this.#options.clock.elapsed() - (this.#confirmed?.at ?? -Infinity) < VALID_MS) return Promise.resolve(DONE);
    return (this.#checking ??= this.#check().finally(() => (this.#checking = undefined)));
  }

  /** Succeeds if this broker may delete objects of its cluster. */
  async checkDeletion(): Promise<Outcome> {
    const claimed = await this.check();
    const isHeld = claimed.ok ? await this.#readHold() : claimed;
    if (!isHeld.ok) return isHeld;
    return isHeld.value ? failure('denied', `${HOLD_KEY} keeps the objects in ${this.#options.store.name}`) : DONE;
  }

  async isHeld(): Promise<boolean> {
    const isHeld = (await this.check()).ok && (await this.#readHold());
    return isHeld !== false && isHeld.ok && isHeld.value;
  }

  async foreignSegments(): Promise<Outcome<ReadonlySet<string>>> {
    const { store } = this.#options;
    if (!this.#isReadOnly) {
      const claimed = await this.check();
      const claim = claimed.ok ? undefined : await readClaim(store);
      // A cluster that has lost the claim still reads the right location.
      if (!claimed.ok && (claimed.kind !== 'conflict' || claim?.ok !== true || claim.value === undefined))
        return claimed;
    }
    const snapshot = await readSnapshot(store);
    if (!snapshot.ok) return snapshot;
    return success(new Set(typeof snapshot.value === 'object' ? snapshot.value.foreignSegments : []));
  }

  close(): void {
    this.#isClosed = true;
  }

  get #isReadOnly(): boolean {
    const { configs } = this.#options.cluster.image();
    return configs.of(ConfigResourceType.topic, REMOTE_METADATA_TOPIC).get(READ_ONLY_CONFIG) === 'true';
  }

  async #check(): Promise<Outcome> {
    const { clock, store } = this.#options;
    const backoff = new Backoff(POLL_MS.first, POLL_MS.max);
    while (!this.#isClosed) {
      const step = await this.#step();
      if (step !== 'watching' && 'ok' in step) {
        this.#pendingSince = undefined;
        return step;
      }
      if (step !== 'watching' && clock.elapsed() - (this.#pendingSince ??= clock.elapsed()) >= PATIENCE_MS)
        return step.pending;
      await sleep(clock, backoff.nextMs());
    }
    return failure('unreachable', `the connection to ${store.name} is closed`);
  }

  async #step(): Promise<Step> {
    const { store, clock, origin } = this.#options;
    const metadata = this.#options.metadata();
    if (this.#isReadOnly)
      return failure('denied', `this cluster was restored with --read-only, so it does not change ${store.name}`);
    if (!metadata.exists) return failure('unreachable', `${store.name} is not claimed yet`);
    const startedAt = clock.elapsed();
    const read = await readClaim(store);
    if (!read.ok) return read;
    const claim = read.value;
    const running = this.#runningBrokers();
    const isOwn = (holder = ''): boolean => running.has(holder) || this.#siblings.has(holder);
    if (origin.isCopy && [...running.keys()].some((each) => !this.#siblings.has(each))) return 'watching';
    const isHeldHere = (): boolean => isOwn(claim?.holder) && claim?.holder === metadata.holders?.at(-1);
    const isCurrent = isHeldHere() || (await metadata.catchUpHolders());
    if (claim !== undefined && isHeldHere()) {
      this.#confirmed = { claim, at: startedAt };
      this.#watch = new HeartbeatWatch(clock);
      origin.adopt();
      return DONE;
    }
    this.#confirmed = undefined;
    if (!isCurrent) return { pending: this.#withoutMetadata() };
    const holderId = running.get(metadata.holders?.at(-1) ?? '') ?? this.#options.nodeId;
    if (holderId === this.#options.nodeId) return this.#take(claim);
    return {
      pending: failure(
        'conflict',
        `${store.name} does not have the claim that broker ${holderId} has written, so this broker neither changes it nor deletes local segments: give all brokers the same location`,
      ),
    };
  }

  /** The ids of the unfenced brokers and of this one, by incarnation id. Adds those that certainly run to the siblings. */
  #runningBrokers(): Map<string, number> {
    const { cluster, clock, sessionMs } = this.#options;
    // The copy of a running cluster has the registrations of the original's brokers, until their sessions end.
    const hasOutlastedSessions = clock.elapsed() - this.#startedAt > sessionMs;
    const running = new Map<string, number>();
    for (const { id, incarnationId, epoch, fenced } of cluster.image().brokers.values()) {
      if (fenced && incarnationId !== this.incarnationId) continue;
      running.set(incarnationId, id);
      if (hasOutlastedSessions || epoch >= cluster.brokerEpoch) this.#siblings.add(incarnationId);
    }
    return running;
  }

  /** Claims the store, for which no other running broker of this cluster is responsible. */
  async #take(claim: StoredClaim | undefined): Promise<Step> {
    const { store, cluster, clock } = this.#options;
    const [metadata, holder, image] = [this.#options.metadata(), this.incarnationId, cluster.image()];
    const metadataTopicId = image.topics.byName(REMOTE_METADATA_TOPIC)?.id;
    if (holder === undefined || metadataTopicId === undefined) return { pending: this.#withoutMetadata() };
    if (claim === undefined && this.#defers)
      return { pending: failure('unreachable', `${store.name} is not claimed yet`) };
    const location = await this.#checkLocation(claim, metadataTopicId);
    if (!location.ok) return location;
    const alone = await this.#checkOthers(claim);
    if (alone !== DONE) return alone;
    const doubt = await this.#signOfCopy(claim);
    if (!doubt.ok) return doubt;
    // A broker that is cut off from its cluster cannot commit this record.
    if (metadata.holders?.at(-1) !== holder || this.#recordedFor !== (claim?.version ?? '')) {
      if (!(await metadata.addHolder(holder))) {
        // This cluster still serves clients, so a restore must not take it for ended.
        const heartbeat = { at: 0, nextInMs: MAX_HEARTBEAT_MS, sentAt: clock.now(), writer: holder };
        if (claim !== undefined) await store.put(HEARTBEAT_KEY, jsonBytes(heartbeat));
        return { pending: this.#withoutMetadata() };
      }
      this.#recordedFor = claim?.version ?? '';
    }
    const again = { pending: failure('conflict', `another writer has changed ${CLAIM_KEY} in ${store.name}`) };
    if (metadata.holders?.at(-1) !== holder) return again;
    const held = doubt.value === undefined ? DONE : await this.#hold(doubt.value);
    if (!held.ok) return held;
    const bytes = jsonBytes({ clusterId: image.clusterId, metadataTopicId, holder, since: clock.now() });
    const written = await store.put(CLAIM_KEY, bytes, claim === undefined ? 'absent' : { version: claim.version });
    // Conditions have no effect on some S3 servers, so the next step reads who has the claim.
    return written.ok || written.kind === 'conflict' ? again : written;
  }

  /** The reason to think that this cluster exists twice; undefined if there is none. */
  async #signOfCopy(claim: Claim | undefined): Promise<Outcome<string | undefined>> {
    const { store, origin } = this.#options;
    const copied = 'the data folder of this cluster is a copy';
    if (origin.isCopy) return success(copied);
    if (claim === undefined) return success(undefined);
    if (claim.holder !== undefined) {
      const isKnown = this.#siblings.has(claim.holder) || this.#options.metadata().holders?.includes(claim.holder);
      return success(isKnown === true ? undefined : 'another copy of this cluster has used it');
    }
    // A restore or release 0.1.0 has written the claim, after the original folder was created. S3 tells the time in whole seconds.
    const info = await store.head(CLAIM_KEY);
    if (!info.ok) return info;
    const { modifiedMs } = info.value;
    return success(origin.createdMs > modifiedMs + (modifiedMs % 1000 === 0 ? 1000 : 0) ? copied : undefined);
  }

  /** If the brokers have different locations, the segments must go where the snapshots go. */
  get #defers(): boolean {
    const { clock, cluster, nodeId } = this.#options;
    const isWriter = cluster.image().topics.partition(REMOTE_METADATA_TOPIC, 0)?.leader === nodeId;
    const isHolder = this.#options.metadata().holders?.at(-1) === this.incarnationId;
    return !isWriter && !isHolder && clock.elapsed() - this.#startedAt < DEFERENCE_MS;
  }

  async #checkLocation(claim: Claim | undefined, metadataTopicId: string): Promise<Outcome<unknown>> {
    const { cluster, replicas } = this.#options;
    const [remote, metadata] = [this.#options.remote(), this.#options.metadata()];
    const hasRemoteRecords = [...replicas.logs()].some((log) => log.logStartOffset < log.localStartOffset);
    const view: ClusterView = { remote, image: cluster.image(), metadata, hasRemoteRecords };
    if (claim === undefined) return checkContent(view);
    if (claim.clusterId !== view.image.clusterId) return ofOtherCluster(view, claim.clusterId);
    // `__remote_log_metadata` may have been deleted and created again.
    if (claim.metadataTopicId !== metadataTopicId)
      return this.#siblings.has(claim.holder ?? '') ? DONE : checkContent(view, claim.clusterId);
    // A later holder may have had another location.
    const position = metadata.holders?.lastIndexOf(claim.holder ?? '') ?? -1;
    const later = position < 0 ? [] : (metadata.holders?.slice(position + 1) ?? []);
    return later.some((each) => each !== this.incarnationId) ? checkSegments(view) : DONE;
  }

  /** Succeeds if no copy of this cluster writes to the store. */
  async #checkOthers(claim: Claim | undefined): Promise<Step> {
    const { store, cluster, nodeId, origin } = this.#options;
    const ofOriginal = failure(
      'conflict',
      `${store.name} belongs to another cluster with the same id, of which this data folder is a copy, so this one does not change it. If the original is gone for good, delete ${CLAIM_KEY}`,
    );
    if (origin.isRehearsal && claim !== undefined) return ofOriginal;
    const read = await readHeartbeat(store);
    if (!read.ok) return read;
    const writer = read.value?.writer;
    const state =
      this.#runningBrokers().has(writer ?? '') || this.#siblings.has(writer ?? '')
        ? 'ended'
        : this.#watch.look(read.value);
    if (state !== 'running') return state === 'ended' ? DONE : 'watching';
    if (writer === undefined && cluster.image().topics.partition(REMOTE_METADATA_TOPIC, 0)?.leader !== nodeId)
      return failure('conflict', `a broker of release 0.1.0 has ${store.name}, so uploads wait for its upgrade`);
    // A broker of this cluster that is stopping or cut off is no sign of a copy.
    const fenced = [...cluster.image().brokers.values()].find(({ incarnationId }) => incarnationId === writer);
    if (fenced !== undefined && !origin.isCopy)
      return { pending: failure('conflict', `broker ${fenced.id} is fenced, but still writes to ${store.name}`) };
    if (origin.isCopy) {
      origin.sawOriginal();
      return ofOriginal;
    }
    if (this.#watch.changes <= LATE_HEARTBEATS) return 'watching';
    const held = await this.#hold('two copies of this cluster have run at the same time');
    if (!held.ok && held.kind !== 'denied') return held;
    return failure(
      'conflict',
      `${store.name} belongs to another cluster with the same id, which runs on a copy of the same data folders, so this one does not change it: stop one of them`,
    );
  }

  async #hold(reason: string): Promise<Outcome<unknown>> {
    const { store, clock } = this.#options;
    const until = clock.now() + HOLD_MS;
    this.#notHeldAt = -Infinity;
    const hold = await readHold(store);
    if (!hold.ok || (hold.value?.until ?? 0) > until - RENEW_MS) return hold;
    return store.put(HOLD_KEY, jsonBytes({ until, reason }));
  }

  async #readHold(): Promise<Outcome<boolean>> {
    const { store, clock, logger } = this.#options;
    const startedAt = clock.elapsed();
    if (startedAt - this.#notHeldAt < VALID_MS) return success(false);
    const hold = await readHold(store);
    if (!hold.ok) return hold;
    if (hold.value === undefined || hold.value.until <= clock.now()) {
      [this.#notHeldAt, this.#reportedHold] = [startedAt, undefined];
      return success(false);
    }
    const { until, reason } = hold.value;
    if (reason !== this.#reportedHold)
      logger.warn(
        `nothing is deleted from ${store.name}${until === Infinity ? '' : ` before ${isoTime(until)}`}, because ${reason}. If no other copy is needed, delete ${HOLD_KEY}`,
      );
    this.#reportedHold = reason;
    return success(true);
  }

  #withoutMetadata(): StoreFailure {
    return failure(
      'unreachable',
      `${this.#options.store.name} is not claimed while ${REMOTE_METADATA_TOPIC} is unavailable`,
    );
  }
}
