import { createHash } from 'node:crypto';
import { mapInSlices, type Clock } from '../../../base/index.ts';
import { DONE, success, type Outcome } from '../../../adapters/object-store/index.ts';
import { SNAPSHOT_KEY } from '../cluster-objects.ts';
import { decodeClusterSnapshot, encodeClusterSnapshot, type ClusterState } from '../cluster-snapshot.ts';
import { jsonPieces } from '../json-pieces.ts';
import { keepEarlier } from '../stored-snapshots.ts';
import type { ClaimedStore } from './claimed-store.ts';

/** A replaced snapshot is kept at most this often, unless another broker has written it, ms. */
const KEEP_EVERY_MS = 3600_000;
/** An unchanged snapshot is written again at this age, so that no lifecycle rule of the bucket removes it, ms. */
const MAX_AGE_MS = 12 * 3600_000;

interface Stored {
  readonly state: ClusterState;
  readonly bytes: Buffer;
  /** Of `state`; empty if this broker has not written it. */
  readonly hash: string;
  /** Size and time of the object, which change when it is removed or replaced. */
  readonly mark: string;
  readonly writtenAt: number;
  /** ms since the epoch */
  readonly takenAt: number;
}

/** The snapshot in the store: notices other writers, skips writes without a change, and keeps earlier snapshots. */
export class SnapshotObject {
  readonly #store: ClaimedStore;
  readonly #clock: Clock;
  #stored: Stored | undefined;
  /** The leader epoch in which `#stored` was read. */
  #loadedIn: number | undefined;
  #keptAt = -Infinity;

  constructor(store: ClaimedStore, clock: Clock) {
    this.#store = store;
    this.#clock = clock;
  }

  /** The last known one, also if the object is absent or damaged. */
  get state(): ClusterState | undefined {
    return this.#stored?.state;
  }

  /** Reads what another writer has left, if there may have been one. */
  async refresh(leaderEpoch: number): Promise<Outcome<ClusterState | 'unchanged' | 'unusable'>> {
    const marked = await this.#mark();
    if (!marked.ok) return marked;
    const mark = marked.value;
    if (this.#loadedIn === leaderEpoch && mark === (this.#stored?.mark ?? '')) return success('unchanged');
    const read = await this.#store.get(SNAPSHOT_KEY);
    if (!read.ok && read.kind !== 'absent') return read;
    const state = read.ok ? await decodeClusterSnapshot(read.value.bytes) : undefined;
    this.#loadedIn = leaderEpoch;
    if (!read.ok || typeof state !== 'object') {
      this.#stored &&= { ...this.#stored, hash: '', mark };
      return success('unusable');
    }
    this.#stored = { state, bytes: read.value.bytes, hash: '', mark, writtenAt: 0, takenAt: state.takenAt };
    return success(state);
  }

  /** @param mayWrite is asked last before the write */
  async save(clusterId: string, takenAt: number, state: ClusterState, mayWrite: () => boolean): Promise<Outcome> {
    const [store, clock, stored] = [this.#store, this.#clock, this.#stored];
    const sha = createHash('sha256');
    await mapInSlices(clock, jsonPieces(state), (piece) => sha.update(piece));
    const hash = sha.digest('base64');
    if (hash === stored?.hash && clock.elapsed() - stored.writtenAt < MAX_AGE_MS) return DONE;
    const bytes = await encodeClusterSnapshot({ clusterId, takenAt, ...state }, clock);
    if (stored !== undefined && (stored.hash === '' || clock.elapsed() - this.#keptAt >= KEEP_EVERY_MS)) {
      // A snapshot from before the claim may be that of another history, which has ended with the claim.
      const { claimedAt = 0 } = store.ownership;
      const kept = await keepEarlier(store, stored.bytes, claimedAt > stored.takenAt ? claimedAt : clock.now());
      if (!kept.ok) return kept;
      this.#keptAt = clock.elapsed();
    }
    if (!mayWrite()) return DONE;
    const written = await store.put(SNAPSHOT_KEY, bytes);
    const after = written.ok ? await this.#mark() : written;
    if (!after.ok) return after;
    if (stored === undefined) this.#keptAt = clock.elapsed();
    this.#stored = { state, bytes, hash, takenAt, mark: after.value, writtenAt: clock.elapsed() };
    return DONE;
  }

  /** Empty if the store has no snapshot. */
  async #mark(): Promise<Outcome<string>> {
    const info = await this.#store.head(SNAPSHOT_KEY);
    if (!info.ok) return info.kind === 'absent' ? success('') : info;
    return success(`${info.value.size}/${info.value.modifiedMs}`);
  }
}
