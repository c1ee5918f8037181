import { within, type Clock, type Logger, type Timer } from '../../../base/index.ts';
import { asValue, brokerTransport, Client, type BrokerAccess } from '../../../client/index.ts';
import type { BrokerConfig } from '../../../config/index.ts';
import { NO_LEADER, type Cluster } from '../../../metadata/index.ts';
import { DONE, type Outcome, type StoreFailure } from '../../../adapters/object-store/index.ts';
import { REMOTE_METADATA_TOPIC } from '../../../replication/index.ts';
import type { ClaimedStore } from './claimed-store.ts';
import { MAX_HEARTBEAT_MS } from '../cluster-objects.ts';
import type { ClusterState } from '../cluster-snapshot.ts';
import { skipDeletedSegments } from './deleted-segments.ts';
import { surveyForeignSegments, type SurveyOptions } from './foreign-segments.ts';
import { hasAbsentBroker, isLastToLeave, untilLeaving } from './leaving-brokers.ts';
import { SnapshotObject } from './snapshot-object.ts';
import { readClusterState } from './state-reader.ts';
import { writeHeartbeat } from './write-heartbeat.ts';

/** Limit of one call to the cluster, ms. */
const CALL_MS = 3_000;
/** A shutdown waits for its snapshot this long, plus twice the duration of the last one, ms. */
const CLOSE_MS = 3_000;
/** Keeps that wait below the 30 s after which Kubernetes kills a process. */
const MAX_DURATION_MS = 10_000;
/** Until this broker knows whether it may write, it checks at this interval, ms. */
const FIRST_MS = 200;
/** A usual start has read its metadata after this time, ms. */
const LOAD_MS = 1_000;

/** A heartbeat waits this long for its snapshot, ms. A later one could make the cluster look ended. */
const SLOW_MS = 2_000;
/** After a snapshot, uploads start no other for this multiple of its duration. */
const PAUSE_FACTOR = 9;
/** A snapshot waits this long for the survey of a large store, ms. Later snapshots have its result. */
const SURVEY_MS = 1_000;

const NOT_SAVED = 'the snapshot for `ottla restore` is not saved';

export interface SnapshotWriterOptions extends SurveyOptions {
  readonly nodeId: number;
  readonly store: ClaimedStore;
  readonly subscribe: Cluster['subscribe'];
  readonly staticConfig: BrokerConfig;
  readonly access: BrokerAccess;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called with the failure of the store, and with undefined when there is none. */
  readonly onSnapshot: (failure: StoreFailure | undefined) => void;
}

/**
 * Keeps the snapshot of the cluster in the store current while this broker leads partition 0 of `__remote_log_metadata`. On the
 * other brokers, it only checks the claim.
 */
export class SnapshotWriter {
  readonly #options: SnapshotWriterOptions;
  readonly #client: Client;
  readonly #intervalMs: number;
  #timer: Timer;
  #waitingTimer: Timer;
  #showingWaiting: Promise<void> = Promise.resolve();
  #running: Promise<void> = Promise.resolve();
  /** Infinity while a snapshot is in progress. */
  #pausedUntil = 0;
  #phase: 'open' | 'closing' | 'closed' = 'open';
  readonly #object: SnapshotObject;
  #foreign = new Set<string>();
  /** The topics in the snapshot of another writer, until the store is surveyed. */
  #inherited: ClusterState['topics'] = [];
  /** Undefined if the store must be surveyed. */
  #survey: Promise<void> | undefined;
  /** The time in the heartbeat: when any broker last knew the snapshot to be current. */
  #currentAt = 0;
  readonly #unsubscribe: () => void;
  #savedAt: number | undefined;
  #durationMs = 0;
  /** As of the start of the stop. A broker that is fenced later has stopped too, without partitions to hand over. */
  #hasAbsentBroker = false;
  /** Whether the last attempt could not read the state of the cluster. */
  #isUnreadable = false;

  constructor(options: SnapshotWriterOptions) {
    const { access, clock, staticConfig } = options;
    this.#options = options;
    this.#object = new SnapshotObject(options.store, clock);
    const transport = brokerTransport(access);
    this.#client = new Client({ transport, clock, clientId: 'ottla-snapshot', timeoutMs: CALL_MS });
    this.#intervalMs = Math.min(MAX_HEARTBEAT_MS, staticConfig.get('remote.log.manager.task.interval.ms'));
    // So a restore has the schemas of the uploaded records, and the offsets that were committed before.
    options.store.beforeUpload = () => (clock.elapsed() < this.#pausedUntil ? this.#running : this.#refresh());
    this.#timer = this.#schedule(FIRST_MS);
    this.#waitingTimer = this.#scheduleWaiting(LOAD_MS);
    this.#unsubscribe = options.subscribe(({ configs }, image) => {
      options.store.ownership.follow(image);
      // A restore must not apply a retention that was raised since.
      if (configs.changed.length > 0 && this.#savedAt !== undefined)
        clock.endOfTurn(() => void this.#running.then(() => this.#refresh()));
    });
  }

  /** When the snapshot was last known to be current, ms since the epoch. Only on the broker that writes it. */
  get savedAt(): number | undefined {
    return this.#leaderEpoch === undefined ? undefined : this.#savedAt;
  }

  /**
   * Writes a last snapshot, so that a restore after a shutdown has the last offsets. A second call does nothing.
   * @param options.endsCluster whether all other brokers are known to stop too
   */
  async close({ endsCluster = false } = {}): Promise<void> {
    const { clock, image, nodeId, store, logger } = this.#options;
    if (this.#phase !== 'open') return;
    this.#phase = 'closing';
    this.#waitingTimer.cancel();
    this.#hasAbsentBroker = hasAbsentBroker(this.#options);
    const isAlone = [...image().brokers.values()].every(({ id, fenced }) => id === nodeId || fenced);
    const nextInMs = endsCluster || (isAlone && !this.#hasAbsentBroker) ? 0 : this.#intervalMs;
    const writes = [this.#showingWaiting.then(() => store.ownership.showWaiting(nextInMs))];
    const isWriter = this.#writerId === nodeId;
    if (isWriter && store.ownership.isWatching) logger.warn(`${NOT_SAVED}: this broker still waits for the claim`);
    else if (isWriter) writes.push(this.#running.then(() => this.#run(nextInMs)));
    const ended = await within(clock, CLOSE_MS + 2 * this.#durationMs, Promise.all(writes), undefined);
    if (ended === undefined && isWriter) logger.warn(`${NOT_SAVED}: it was not ready before this broker stopped`);
    this.abandon();
  }

  /** Ends without a last snapshot. */
  abandon(): void {
    this.#phase = 'closed';
    this.#timer.cancel();
    this.#waitingTimer.cancel();
    this.#unsubscribe();
    this.#client.close();
  }

  /** If the whole cluster stops, another broker may need this one for its last snapshot. */
  async beforeHandover(): Promise<void> {
    if (this.#writerId !== this.#options.nodeId) await untilLeaving(this.#options, this.#writerId);
  }

  /** Of brokers that stop together, one knows only now that it is the last. */
  async afterHandover(): Promise<void> {
    const { clock, store } = this.#options;
    if (!this.#hasAbsentBroker && (await isLastToLeave(this.#options)))
      await within(clock, CLOSE_MS, store.ownership.showStopped(), undefined);
  }

  /** Undefined if another broker writes the snapshots. */
  get #leaderEpoch(): number | undefined {
    const { image, nodeId } = this.#options;
    const partition = image().topics.partition(REMOTE_METADATA_TOPIC, 0);
    return partition?.leader === nodeId && this.#phase !== 'closed' ? partition.leaderEpoch : undefined;
  }

  #schedule(delayMs: number): Timer {
    const { clock, store } = this.#options;
    return clock.after(delayMs, () => {
      const isStarting = !this.#hasLeader && !store.ownership.isConfirmed;
      void this.#refresh().then(() => {
        if (this.#phase === 'open') this.#timer = this.#schedule(isStarting ? FIRST_MS : this.#intervalMs);
      });
    });
  }

  /** Has its own timer, because a check of the claim waits for unreadable metadata for longer than a heartbeat may. */
  #scheduleWaiting(delayMs: number): Timer {
    const { clock, store } = this.#options;
    return clock.after(delayMs, () => {
      this.#showingWaiting = store.ownership.showWaiting(this.#intervalMs).then(() => {
        if (this.#phase === 'open') this.#waitingTimer = this.#scheduleWaiting(this.#intervalMs);
      });
    });
  }

  get #writerId(): number {
    return this.#options.image().topics.partition(REMOTE_METADATA_TOPIC, 0)?.leader ?? NO_LEADER;
  }

  get #hasLeader(): boolean {
    return this.#writerId !== NO_LEADER;
  }

  /** Joins the snapshot in progress, if there is one. */
  #refresh(): Promise<void> {
    const { clock } = this.#options;
    if (this.#pausedUntil === Infinity || this.#phase !== 'open') return this.#running;
    const startedAt = clock.elapsed();
    this.#pausedUntil = Infinity;
    return (this.#running = this.#run(this.#intervalMs).then(() => {
      this.#pausedUntil = clock.elapsed() + PAUSE_FACTOR * (clock.elapsed() - startedAt);
    }));
  }

  async #run(nextInMs: number): Promise<void> {
    const { logger, onSnapshot, store } = this.#options;
    const { ownership } = store;
    let outcome: Outcome | string;
    if (this.#hasLeader) {
      outcome = await ownership.check();
      const leaderEpoch = this.#leaderEpoch;
      if (outcome.ok && leaderEpoch !== undefined) outcome = await this.#saveAndBeat(leaderEpoch, nextInMs);
    } else outcome = ownership.isConfirmed ? await this.#beat(nextInMs) : ownership.checkWaiting();
    if (this.#phase === 'closed') return;
    if (typeof outcome !== 'string') onSnapshot(outcome.ok ? undefined : outcome);
    else if (!this.#isUnreadable) logger.warn(`${NOT_SAVED}: ${outcome}`);
    this.#isUnreadable = typeof outcome === 'string';
  }

  /** A string is the reason why the state of the cluster cannot be read. */
  async #saveAndBeat(leaderEpoch: number, nextInMs: number): Promise<Outcome | string> {
    const { clock } = this.#options;
    const [takenAt, startedAt] = [clock.now(), clock.elapsed()];
    const saving = this.#save(leaderEpoch, takenAt).catch((error: Error) => error.message);
    let saved = await within(clock, SLOW_MS, saving, undefined);
    while (saved === undefined) {
      if (this.#leaderEpoch === leaderEpoch) await this.#beat(this.#intervalMs);
      saved = await within(clock, this.#intervalMs, saving, undefined);
    }
    if (this.#leaderEpoch !== leaderEpoch) return DONE;
    const isSaved = typeof saved !== 'string' && saved.ok;
    if (isSaved) this.#currentAt = takenAt;
    const beat = await this.#beat(nextInMs);
    if (!isSaved) return saved;
    if (!beat.ok) return beat;
    this.#savedAt = takenAt;
    this.#durationMs = Math.min(clock.elapsed() - startedAt, MAX_DURATION_MS);
    return DONE;
  }

  /** Also without a snapshot, and from each broker if none saves snapshots: a cluster without heartbeats counts as ended. */
  #beat(nextInMs: number): Promise<Outcome> {
    const { store, metadata, clock } = this.#options;
    return writeHeartbeat(store, metadata, () => ({ at: this.#currentAt, nextInMs, sentAt: clock.now() }));
  }

  async #save(leaderEpoch: number, takenAt: number): Promise<Outcome> {
    const { clock, metadata } = this.#options;
    const found = await this.#object.refresh(leaderEpoch);
    if (!found.ok) return found;
    if (found.value !== 'unchanged') this.#survey = undefined;
    if (typeof found.value === 'object') {
      this.#inherited = found.value.topics;
      for (const id of found.value.foreignSegments ?? []) this.#foreign.add(id);
    }
    await within(clock, SURVEY_MS, (this.#survey ??= this.#surveyStore()), undefined);
    if (this.#foreign.size > 0)
      for (const { entries } of metadata.catalog.partitions())
        for (const id of this.#foreign) if (entries.has(id)) this.#foreign.delete(id);
    const image = this.#options.image();
    const state = {
      ...(await readClusterState(this.#client, image, this.#object.state)),
      foreignSegments: [...this.#foreign],
    };
    return this.#object.save(image.clusterId, takenAt, state, () => this.#leaderEpoch === leaderEpoch);
  }

  async #surveyStore(): Promise<void> {
    const found = await surveyForeignSegments(this.#options, this.#client, this.#foreign).catch(asValue);
    if (Array.isArray(found)) this.#foreign = new Set(found);
    if (
      Array.isArray(found) &&
      (await skipDeletedSegments(this.#options, this.#client, this.#inherited).catch(asValue)) === true
    )
      this.#inherited = [];
    else this.#survey = undefined;
  }
}
