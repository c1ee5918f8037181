/**
 * Decides what a broker may do with its store.
 *
 * - A cluster owns the segments in its `__remote_log_metadata`, and deletes no others.
 * - It writes while the claim names a broker that it has seen running. A copy of the cluster has the same ids, but other processes.
 * - A broker that has not seen that one takes the claim, unless a broker outside of this cluster writes heartbeats.
 * - After a sign that the cluster exists twice, a hold keeps both from deleting: either of them may be the one that counts.
 * - The snapshot of a disk shows no such sign. So after a start on another machine or disk, a hold delays deletions.
 */
import { Backoff, sleep, type Logger } from '../../../base/index.ts';
import { ConfigResourceType, type MetadataImage } from '../../../metadata/index.ts';
import {
  DONE,
  failure,
  success,
  type ObjectStore,
  type Outcome,
  type StoreFailure,
} from '../../../adapters/object-store/index.ts';
import type { RemoteSegments } from '../../remote-segments/index.ts';
import { REMOTE_METADATA_TOPIC, type Replicas } from '../../../replication/index.ts';
import type { MetadataLog, Ownership } from '../../tiered/index.ts';
import {
  CLAIM_KEY,
  HEARTBEAT_KEY,
  HOLD_KEY,
  jsonBytes,
  MAX_HEARTBEAT_MS,
  readClaim,
  readHeartbeat,
  READ_ONLY_CONFIG,
  WAITING_KEY,
  type Claim,
} from '../cluster-objects.ts';
import { HeartbeatWatch } from '../heartbeat-watch.ts';
import { DELAY_MS, Holds, type HoldKind } from '../holds.ts';
import { readSnapshot } from '../stored-snapshots.ts';
import type { FolderOrigin } from './folder-origin.ts';
import { RunningBrokers, type RunningBrokersOptions } from './running-brokers.ts';
import { checkContent, checkCurrent, checkSegments, ofOtherCluster, type ClusterView } from './store-content.ts';
import { WaitingHeartbeat } from './waiting-heartbeat.ts';

/** For this long after a check, writes and deletions need no other, ms. */
const VALID_MS = 1_000;
const POLL_MS = { first: 10, max: 1_000 } as const;
/** A check waits this long for the metadata or for the claim of another broker, before it fails, ms. */
const PATIENCE_MS = 15_000;
/** For this long after its start, a broker leaves a new store to the broker that saves the snapshots, ms. */
const DEFERENCE_MS = 60_000;
/** A replaced process and its replacement may see this many heartbeats of each other. */
const LATE_HEARTBEATS = 2;

export interface StoreOwnershipOptions extends RunningBrokersOptions {
  /** Without the guard of `claimedStore`. */
  readonly store: ObjectStore;
  readonly remote: () => RemoteSegments;
  readonly metadata: () => MetadataLog;
  readonly replicas: Pick<Replicas, 'logs'>;
  readonly origin: FolderOrigin;
  readonly hasController: () => boolean;
  readonly logger: Logger;
}

type StoredClaim = Claim & { readonly version: string };
/** `pending` is the result if nothing changes for `PATIENCE_MS`. */
type Step = Outcome | { readonly pending: StoreFailure } | 'watching';

export class StoreOwnership implements Ownership {
  readonly #options: StoreOwnershipOptions;
  readonly #brokers: RunningBrokers;
  readonly #holds: Holds;
  readonly #waiting: WaitingHeartbeat;
  #watch: HeartbeatWatch;
  #checking: Promise<Outcome> | undefined;
  #confirmed: { readonly claim: Claim; readonly at: number } | undefined;
  #confirmations = 0;
  /** Whether the claim was unreadable since the last confirmation. The store may have been restored meanwhile. */
  #wasAway = false;
  #pendingSince: number | undefined;
  /** The version of the claim for whose replacement this process is recorded as the holder. */
  #recordedFor: string | undefined;
  #isWatching = false;
  #isClosed = false;

  constructor(options: StoreOwnershipOptions) {
    this.#options = options;
    this.#brokers = new RunningBrokers(options);
    this.#holds = new Holds(options.store, options.clock, options.logger);
    this.#waiting = new WaitingHeartbeat(options);
    this.#watch = new HeartbeatWatch(options.clock);
  }

  /** The incarnation id of this process; undefined if another one has replaced it. */
  get incarnationId(): string | undefined {
    return this.#brokers.own;
  }

  get isConfirmed(): boolean {
    return this.#confirmed !== undefined && this.#confirmed.claim.holder === this.#options.metadata().holders?.at(-1);
  }

  get confirmations(): number {
    return this.#confirmations;
  }

  get claimedAt(): number | undefined {
    return this.#confirmed?.claim.since;
  }

  /** Whether a check waits until the heartbeat of an unknown process changes or is overdue. */
  get isWatching(): boolean {
    return this.#isWatching;
  }

  follow(image: MetadataImage): void {
    this.#brokers.follow(image);
  }

  check(): Promise<Outcome> {
    if (this.#options.clock.elapsed() - (this.#confirmed?.at ?? -Infinity) < VALID_MS) return Promise.resolve(DONE);
    return this.#joinCheck();
  }

  /** Like `check`, but reads the store again. */
  async checkNow(): Promise<Outcome> {
    // A check in progress may have read the claim before this call.
    await this.#checking;
    return this.#joinCheck();
  }

  async checkUnchanged(claimedAt: number | undefined): Promise<Outcome> {
    const claimed = await this.checkNow();
    if (!claimed.ok || this.claimedAt === claimedAt) return claimed;
    return failure('conflict', `${this.#options.store.name} was claimed again during an upload, which is repeated`);
  }

  #joinCheck(): Promise<Outcome> {
    return (this.#checking ??= this.#check().finally(() => (this.#checking = undefined)));
  }

  /** Succeeds if this broker may delete objects of its cluster. */
  async checkDeletion(): Promise<Outcome> {
    const hold = await this.#readHold();
    if (!hold.ok) return hold;
    return hold.value === 'full'
      ? failure('denied', `${HOLD_KEY} keeps the objects in ${this.#options.store.name}`)
      : DONE;
  }

  async isHeld(): Promise<boolean> {
    const hold = await this.#readHold();
    return hold.ok && hold.value === 'full';
  }

  async mayBeWrongLocation(): Promise<boolean> {
    const { store, origin, metadata } = this.#options;
    if (this.#isReadOnly || origin.isRehearsal || (await this.check()).ok) return false;
    const claim = await readClaim(store);
    // A cluster that has lost the claim must follow the retention of the one that has it.
    return !claim.ok || claim.value === undefined || metadata().holders?.includes(claim.value.holder ?? '') !== false;
  }

  async deletionDelayMs(): Promise<Outcome<number>> {
    const hold = await this.#readHold();
    return hold.ok ? success(hold.value === undefined ? 0 : DELAY_MS) : hold;
  }

  async #readHold(): Promise<Outcome<HoldKind | undefined>> {
    const claimed = await this.check();
    return claimed.ok ? this.#holds.read() : claimed;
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

  /** Whether an unavailable partition of the metadata may keep this broker from confirming the claim. */
  get #isWaiting(): boolean {
    const partitions = this.#options.cluster.image().topics.byName(REMOTE_METADATA_TOPIC)?.partitions;
    if (partitions === undefined || this.isConfirmed) return false;
    return !this.#options.metadata().isComplete || partitions.some(({ leader }) => leader < 0);
  }

  /** Fails if this broker waits for the metadata for longer than a start takes. */
  checkWaiting(): Outcome {
    return this.#isWaiting && this.#brokers.uptime >= PATIENCE_MS ? this.#withoutMetadata() : DONE;
  }

  /**
   * Writes a heartbeat while this broker waits for its metadata, the claim or a controller. Without a controller, no broker replaces a
   * writer of heartbeats that has ended.
   * @param nextInMs 0 if the cluster stops
   */
  async showWaiting(nextInMs: number): Promise<void> {
    const { origin, hasController } = this.#options;
    const isClaiming = this.#checking !== undefined && !this.isConfirmed;
    if (nextInMs === 0 || !(this.#isWaiting || isClaiming || !hasController())) return this.#waiting.remove();
    // A copy may run beside its original, so it writes only after waiting longer than a normal start does.
    if (this.#isReadOnly || origin.isRehearsal || (origin.isCopy && this.checkWaiting().ok)) return;
    await this.#waiting.write(nextInMs, this.incarnationId);
  }

  /** Marks the heartbeats of this cluster as final, so that the next start and a restore need not wait. */
  async showStopped(): Promise<void> {
    const { store, origin } = this.#options;
    if (this.#isReadOnly || origin.isRehearsal || origin.isCopy) return;
    this.#brokers.look();
    for (const key of [HEARTBEAT_KEY, WAITING_KEY]) {
      const read = await readHeartbeat(store, key);
      const heartbeat = read.ok ? read.value : undefined;
      if (heartbeat === undefined || heartbeat.nextInMs === 0) continue;
      if (this.#brokers.wasSeen(heartbeat.writer)) await store.put(key, jsonBytes({ ...heartbeat, nextInMs: 0 }));
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#options.origin.close();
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
      this.#isWatching &&= step === 'watching';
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
    this.#wasAway ||= !read.ok;
    if (!read.ok) return read;
    const claim = read.value;
    const running = this.#brokers.look();
    const isOwn = (holder = ''): boolean => running.has(holder) || this.#brokers.wasSeen(holder);
    if (origin.isCopy && [...running.keys()].some((each) => !this.#brokers.wasSeen(each))) return 'watching';
    const isHeldHere = (): boolean => isOwn(claim?.holder) && claim?.holder === metadata.holders?.at(-1);
    const isCurrent = isHeldHere() || (await metadata.catchUpHolders());
    if (claim !== undefined && isHeldHere()) {
      const current = await this.#checkCurrent();
      if (!current.ok) return current;
      if (this.#confirmed === undefined || claim.since !== this.claimedAt || this.#wasAway) this.#confirmations++;
      this.#wasAway = false;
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

  async #checkCurrent(): Promise<Outcome> {
    const metadata = this.#options.metadata();
    // A failure is ignored, so that one offline partition of the metadata does not stop all uploads.
    if (this.#confirmations === 0) await metadata.catchUpAll();
    const current = await checkCurrent(this.#options.remote(), metadata);
    if (!current.ok) this.#confirmed = undefined;
    return current;
  }

  /** Claims the store, for which no other running broker of this cluster is responsible. */
  async #take(claim: StoredClaim | undefined): Promise<Step> {
    const { store, cluster, clock, logger } = this.#options;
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
    const hasHadClaim = this.#confirmations > 0 || (metadata.holders?.some((each) => each !== holder) ?? false);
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
    const held =
      doubt.value === undefined ? await this.#delayIfMoved(claim) : await this.#holds.place('full', doubt.value);
    if (!held.ok) return held;
    const bytes = jsonBytes({ clusterId: image.clusterId, metadataTopicId, holder, since: clock.now() });
    const written = await store.put(CLAIM_KEY, bytes, claim === undefined ? 'absent' : { version: claim.version });
    if (written.ok && claim === undefined && hasHadClaim)
      logger.warn(
        `${store.name} had no ${CLAIM_KEY}, although this cluster has written one before, and is now used for uploads: check that it is the right location and that it is mounted`,
      );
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
      const isKnown = this.#brokers.wasSeen(claim.holder) || this.#options.metadata().holders?.includes(claim.holder);
      return success(isKnown === true ? undefined : 'another copy of this cluster has used it');
    }
    // A restore or release 0.1.0 has written the claim, after the original folder was created. S3 tells the time in whole seconds.
    const info = await store.head(CLAIM_KEY);
    if (!info.ok) return info;
    const { modifiedMs } = info.value;
    return success(origin.createdMs > modifiedMs + (modifiedMs % 1000 === 0 ? 1000 : 0) ? copied : undefined);
  }

  /** A broker that has seen the last holder running belongs to the original, wherever it runs. */
  async #delayIfMoved(claim: Claim | undefined): Promise<Outcome<unknown>> {
    if (claim === undefined || !this.#options.origin.hasMoved || this.#brokers.wasSeen(claim.holder)) return DONE;
    return this.#holds.place(
      'delay',
      'the cluster has started after a reboot, an upgrade from 0.1.0 or on another disk, where it looks like its own snapshot',
    );
  }

  /** If the brokers have different locations, the segments must go where the snapshots go. */
  get #defers(): boolean {
    const { cluster, nodeId } = this.#options;
    const isWriter = cluster.image().topics.partition(REMOTE_METADATA_TOPIC, 0)?.leader === nodeId;
    const isHolder = this.#options.metadata().holders?.at(-1) === this.incarnationId;
    return !isWriter && !isHolder && this.#brokers.uptime < DEFERENCE_MS;
  }

  async #checkLocation(claim: Claim | undefined, metadataTopicId: string): Promise<Outcome<unknown>> {
    const { cluster, replicas, origin } = this.#options;
    const { hasUsedStoreFolder } = origin;
    const [remote, metadata] = [this.#options.remote(), this.#options.metadata()];
    const hasRemoteRecords = replicas.logs().some((log) => log.logStartOffset < log.localStartOffset);
    const view: ClusterView = { remote, image: cluster.image(), metadata, hasRemoteRecords, hasUsedStoreFolder };
    if (claim === undefined) return checkContent(view);
    if (claim.clusterId !== view.image.clusterId) return ofOtherCluster(view, claim.clusterId);
    // `__remote_log_metadata` may have been deleted and created again.
    if (claim.metadataTopicId !== metadataTopicId)
      return this.#brokers.wasSeen(claim.holder) ? DONE : checkContent(view, claim.clusterId);
    // A later holder may have had another location.
    const position = metadata.holders?.lastIndexOf(claim.holder ?? '') ?? -1;
    const later = position < 0 ? [] : (metadata.holders?.slice(position + 1) ?? []);
    return later.some((each) => each !== this.incarnationId) ? checkSegments(view) : DONE;
  }

  /** Succeeds if no copy of this cluster writes to the store. */
  async #checkOthers(claim: Claim | undefined): Promise<Step> {
    const { store, cluster, origin, logger } = this.#options;
    const ofOriginal = failure(
      'conflict',
      `${store.name} belongs to another cluster with the same id, of which this data folder is a copy, so this one does not change it. If the original is gone for good, delete ${CLAIM_KEY}`,
    );
    if (origin.isRehearsal && claim !== undefined) return ofOriginal;
    const read = await readHeartbeat(store);
    if (!read.ok) return read;
    const writer = read.value?.writer;
    const state =
      this.#brokers.look().has(writer ?? '') || this.#brokers.wasSeen(writer) ? 'ended' : this.#watch.look(read.value);
    if (state === 'unknown' && !this.#isWatching)
      logger.info(
        `uploads and snapshots wait until the last heartbeat in ${store.name} is overdue, because its writer may still run`,
      );
    this.#isWatching = state === 'unknown';
    if (state !== 'running') return state === 'ended' ? DONE : 'watching';
    // A broker of this cluster that is stopping or cut off is no sign of a copy.
    const fenced = [...cluster.image().brokers.values()].find(({ incarnationId }) => incarnationId === writer);
    if (fenced !== undefined && !origin.isCopy) {
      this.#watch.excuse();
      return { pending: failure('conflict', `broker ${fenced.id} is fenced, but still writes to ${store.name}`) };
    }
    if (origin.isCopy) {
      await origin.sawOriginal();
      return ofOriginal;
    }
    if (this.#watch.changes <= LATE_HEARTBEATS) return 'watching';
    const held = await this.#holds.place('full', 'two copies of this cluster have run at the same time');
    if (!held.ok && held.kind !== 'denied') return held;
    return failure(
      'conflict',
      `${store.name} belongs to another cluster with the same id, which runs on a copy of the same data folders, so this one does not change it: stop one of them`,
    );
  }

  #withoutMetadata(): StoreFailure {
    return failure(
      'unreachable',
      `${this.#options.store.name} is not claimed while ${REMOTE_METADATA_TOPIC} is unavailable`,
    );
  }
}
