import { createHash } from 'node:crypto';
import type { Clock, Logger, Timer } from '../../base/index.ts';
import { brokerTransport, Client, type BrokerAccess } from '../../client/index.ts';
import type { BrokerConfig } from '../../config/index.ts';
import type { MetadataImage } from '../../metadata/index.ts';
import { DONE, type Outcome, type StoreFailure } from '../../object-store/index.ts';
import { REMOTE_METADATA_TOPIC } from '../../replication/index.ts';
import type { ClaimedStore } from './claimed-store.ts';
import { HEARTBEAT_KEY, jsonBytes, SNAPSHOT_KEY } from '../cluster-objects.ts';
import { decodeClusterSnapshot, encodeClusterSnapshot, type ClusterState } from '../cluster-snapshot.ts';
import { readClusterState } from './state-reader.ts';

/** Limit of one call to the cluster, ms. */
const CALL_MS = 3_000;
/** A shutdown waits this long for its snapshot, ms. */
const CLOSE_MS = 3_000;
/** Until this broker knows whether it may write, it checks at this interval, ms. */
const FIRST_MS = 200;

/** A restore after a crash waits for longer than this, ms. */
const MAX_INTERVAL_MS = 30_000;
/** After a snapshot, uploads start no other for this multiple of its duration. */
const PAUSE_FACTOR = 9;

export interface SnapshotWriterOptions {
  readonly nodeId: number;
  readonly store: ClaimedStore;
  readonly image: () => MetadataImage;
  readonly staticConfig: BrokerConfig;
  readonly access: BrokerAccess;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Called with the failure of the store, and with undefined when there is none. */
  readonly onSnapshot: (failure: StoreFailure | undefined) => void;
}

/** Keeps the snapshot of the cluster in the store current while this broker leads partition 0 of `__remote_log_metadata`. */
export class SnapshotWriter {
  readonly #options: SnapshotWriterOptions;
  readonly #client: Client;
  readonly #intervalMs: number;
  #timer: Timer;
  #running: Promise<void> = Promise.resolve();
  /** Infinity while a snapshot is in progress. */
  #pausedUntil = 0;
  #phase: 'open' | 'closing' | 'closed' = 'open';
  /** The content of the store, as long as no other broker can have written it. */
  #stored: { readonly leaderEpoch: number; readonly state: ClusterState; readonly hash: string } | undefined;
  #savedAt: number | undefined;
  /** Whether the last attempt could not read the state of the cluster. */
  #isUnreadable = false;

  constructor(options: SnapshotWriterOptions) {
    const { access, clock, staticConfig } = options;
    this.#options = options;
    const transport = brokerTransport(access);
    this.#client = new Client({ transport, clock, clientId: 'ottla-snapshot', timeoutMs: CALL_MS });
    this.#intervalMs = Math.min(MAX_INTERVAL_MS, staticConfig.get('remote.log.manager.task.interval.ms'));
    // So a restore has the schemas of the uploaded records, and the offsets that were committed before.
    options.store.beforeUpload = () => (clock.elapsed() < this.#pausedUntil ? this.#running : this.#refresh());
    this.#timer = this.#schedule(FIRST_MS);
  }

  /** When the snapshot was last known to be current, ms since the epoch. Only on the broker that writes it. */
  get savedAt(): number | undefined {
    return this.#leaderEpoch === undefined ? undefined : this.#savedAt;
  }

  /** Writes a last snapshot, so that a restore after a shutdown has the last offsets. */
  async close(): Promise<void> {
    const { clock, image, nodeId } = this.#options;
    this.#timer.cancel();
    this.#phase = 'closing';
    const isLast = [...image().brokers.values()].every(({ id, fenced }) => id === nodeId || fenced);
    const saved = this.#running.then(() => this.#run(isLast ? 0 : this.#intervalMs));
    await Promise.race([saved, new Promise<void>((done) => (this.#timer = clock.after(CLOSE_MS, done)))]);
    this.#timer.cancel();
    this.#phase = 'closed';
    this.#client.close();
  }

  /** Undefined if another broker writes the snapshots. */
  get #leaderEpoch(): number | undefined {
    const { image, nodeId } = this.#options;
    const partition = image().topics.partition(REMOTE_METADATA_TOPIC, 0);
    return partition?.leader === nodeId && this.#phase !== 'closed' ? partition.leaderEpoch : undefined;
  }

  #schedule(delayMs: number): Timer {
    const { clock, image } = this.#options;
    return clock.after(delayMs, () => {
      const leader = image().topics.partition(REMOTE_METADATA_TOPIC, 0)?.leader ?? -1;
      void this.#refresh().then(() => {
        if (this.#phase === 'open') this.#timer = this.#schedule(leader < 0 ? FIRST_MS : this.#intervalMs);
      });
    });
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
    const { logger, onSnapshot } = this.#options;
    const leaderEpoch = this.#leaderEpoch;
    if (leaderEpoch === undefined) return this.#phase === 'open' ? onSnapshot(undefined) : undefined;
    const outcome = await this.#save(leaderEpoch, nextInMs).catch((error: Error) => error.message);
    if (this.#phase === 'closed') return;
    if (typeof outcome !== 'string') onSnapshot(outcome.ok ? undefined : outcome);
    else if (!this.#isUnreadable) logger.warn(`the snapshot for \`ottla restore\` is not saved: ${outcome}`);
    this.#isUnreadable = typeof outcome === 'string';
  }

  async #save(leaderEpoch: number, nextInMs: number): Promise<Outcome> {
    const { store, clock, staticConfig } = this.#options;
    const claimed = await store.checkClaim();
    if (!claimed.ok) return claimed;
    if (this.#stored?.leaderEpoch !== leaderEpoch) {
      const loaded = await this.#load(leaderEpoch);
      if (!loaded.ok) return loaded;
    }
    const [takenAt, image] = [clock.now(), this.#options.image()];
    const state = await readClusterState(this.#client, { image, staticConfig }, this.#stored?.state);
    const hash = createHash('sha256').update(JSON.stringify(state)).digest('base64');
    if (hash !== this.#stored?.hash) {
      const bytes = await encodeClusterSnapshot({ clusterId: image.clusterId, takenAt, ...state });
      if (this.#leaderEpoch !== leaderEpoch) return DONE;
      // After a failure, it is unknown which snapshot the store has.
      this.#stored = { leaderEpoch, state, hash: '' };
      const written = await store.put(SNAPSHOT_KEY, bytes);
      if (!written.ok) return written;
      this.#stored = { leaderEpoch, state, hash };
    }
    if (this.#leaderEpoch !== leaderEpoch) return DONE;
    const beat = await store.put(HEARTBEAT_KEY, jsonBytes({ at: takenAt, nextInMs }));
    if (!beat.ok) return beat;
    this.#savedAt = takenAt;
    return DONE;
  }

  async #load(leaderEpoch: number): Promise<Outcome> {
    const read = await this.#options.store.get(SNAPSHOT_KEY);
    if (!read.ok && read.kind !== 'absent') return read;
    const state = read.ok ? await decodeClusterSnapshot(read.value.bytes) : undefined;
    this.#stored = typeof state === 'object' ? { leaderEpoch, state, hash: '' } : undefined;
    return DONE;
  }
}
