import { Rate, type Clock, type Logger, type Random } from '../../base/index.ts';
import type { BrokerConfig } from '../../config/index.ts';
import { DONE, success, type Outcome } from '../../adapters/object-store/index.ts';
import type { RemoteSegments } from '../remote-segments/index.ts';
import type { Coverages } from './coverage.ts';
import type { MetadataLog } from './metadata/metadata-log.ts';
import type { StoreStatus } from './store-status.ts';

/** What this cluster may do with the store. `restore/saving/store-ownership.ts` decides it, and the store enforces it. */
export interface Ownership {
  /** Succeeds if this broker may write to the store. */
  check(): Promise<Outcome>;
  /** Succeeds if the store still has the claim that was taken at `claimedAt`. Reads it again, unlike `check`. */
  checkUnchanged(claimedAt: number | undefined): Promise<Outcome>;
  /** When this cluster last took the claim, ms since the epoch. */
  readonly claimedAt?: number | undefined;
  /** Whether the last check found the store to which this cluster's brokers upload. */
  readonly isConfirmed: boolean;
  /** How often the store was confirmed after a refusal or an outage, or with another claim. Each time, the store can have lost objects. */
  readonly confirmations: number;
  /** Whether deletions wait, because a copy of this cluster may need the objects. */
  isHeld(): Promise<boolean>;
  /** Whether this cluster would write to the store, but cannot confirm that it is the one with its segments. */
  mayBeWrongLocation(): Promise<boolean>;
  /** The time from the start of a segment's deletion until its objects may be deleted, ms. */
  deletionDelayMs(): Promise<Outcome<number>>;
  /** The ids of segments that another writer has left. Fails if the location may be the wrong one. */
  foreignSegments(): Promise<Outcome<ReadonlySet<string>>>;
}

/** For a store in memory, which no other cluster can use. */
export const SOLE_OWNER: Ownership = {
  check: () => Promise.resolve(DONE),
  checkUnchanged: () => Promise.resolve(DONE),
  isConfirmed: true,
  confirmations: 0,
  isHeld: () => Promise.resolve(false),
  mayBeWrongLocation: () => Promise.resolve(false),
  deletionDelayMs: () => Promise.resolve(success(0)),
  foreignSegments: () => Promise.resolve(success(new Set())),
};

/** What reading, copying and deleting share. */
export interface TieredContext {
  readonly nodeId: number;
  readonly remote: RemoteSegments;
  readonly ownership: Ownership;
  readonly metadata: MetadataLog;
  readonly coverages: Coverages;
  readonly status: StoreStatus;
  /** Provides the buffers that hold records until they are sent. */
  readonly buffers: { take(bytes: number): Buffer };
  /** The current config, with dynamic changes. */
  readonly config: () => BrokerConfig;
  /** The clock for timestamps, retention and periodic work. */
  readonly clock: Clock;
  /** The clock for timeouts and rates. Only test brokers have a separate one. */
  readonly networkClock: Clock;
  readonly random: Random;
  readonly logger: Logger;
}

/** Limits the bytes per second that a broker copies or fetches (KIP-956, Kafka's RLMQuotaManager). */
export interface Quota {
  /** The time until the rate is within its limit again, ms. */
  excessMs(): number;
  add(bytes: number): void;
}

export function quotaOf(work: 'copy' | 'fetch', { config, networkClock }: TieredContext): Quota {
  const rate = new Rate({
    samples: config().get(`remote.log.manager.${work}.quota.window.num`),
    sampleMs: config().get(`remote.log.manager.${work}.quota.window.size.seconds`) * 1000,
  });
  return {
    excessMs: () =>
      rate.excessMs(config().get(`remote.log.manager.${work}.max.bytes.per.second`), networkClock.elapsed()),
    add: (bytes) => rate.add(bytes, networkClock.elapsed()),
  };
}
