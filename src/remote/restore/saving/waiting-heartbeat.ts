import type { Clock } from '../../../base/index.ts';
import type { Cluster } from '../../../metadata/index.ts';
import type { ObjectStore } from '../../../adapters/object-store/index.ts';
import { REMOTE_METADATA_TOPIC } from '../../../replication/index.ts';
import { jsonBytes, readClaim, readHeartbeat, WAITING_KEY } from '../cluster-objects.ts';

export interface WaitingHeartbeatOptions {
  /** Without the guard of `claimedStore`. */
  readonly store: ObjectStore;
  readonly cluster: Pick<Cluster, 'image'>;
  readonly clock: Clock;
}

/**
 * Shows a restore that a broker runs although its cluster may write no heartbeats. The usual heartbeat would make an older copy of the
 * store look current, and could hide that of a running original.
 */
export class WaitingHeartbeat {
  readonly #options: WaitingHeartbeatOptions;
  /** The time in the last heartbeat of this broker, until it is removed. */
  #sentAt: number | undefined;

  constructor(options: WaitingHeartbeatOptions) {
    this.#options = options;
  }

  /** Writes nothing into the store of another cluster. */
  async write(nextInMs: number, writer: string | undefined): Promise<void> {
    const { store, cluster, clock } = this.#options;
    const claim = await readClaim(store);
    const { clusterId, topics } = cluster.image();
    if (!claim.ok || claim.value?.clusterId !== clusterId) return;
    if (claim.value.metadataTopicId !== topics.byName(REMOTE_METADATA_TOPIC)?.id) return;
    this.#sentAt = clock.now();
    await store.put(WAITING_KEY, jsonBytes({ at: 0, nextInMs, sentAt: this.#sentAt, writer }));
  }

  /** Leaves a heartbeat that another broker has written. */
  async remove(): Promise<void> {
    const { store } = this.#options;
    if (this.#sentAt === undefined) return;
    const read = await readHeartbeat(store, WAITING_KEY);
    if (!read.ok) return;
    if (read.value?.sentAt !== this.#sentAt || (await store.delete(WAITING_KEY)).ok) this.#sentAt = undefined;
  }
}
