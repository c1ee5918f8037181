import type { SeededRandom } from '../../base/index.ts';
import { eagerConfig, type CleanerFixture } from '../compaction/cleaner-fixture.ts';
import type { PartitionLog } from '../partition-log.ts';
import { defaultTiering, type LogConfig } from '../segments/log-config.ts';
import { NO_HISTORY, type Cleanup } from './history-fixture.ts';

/** The settings of one simulated log. */
export interface Shape {
  readonly isDurable: boolean;
  /** Whether the high watermark lags, and the log is truncated. */
  readonly isFollower: boolean;
  /** Whether asynchronous syncs take some turns, during which other operations go on. */
  readonly isSlow: boolean;
  /** Whether the cleanup policy and the retention change. */
  readonly changesCleanup: boolean;
  /** Whether batches come from a compacted leader. */
  readonly hasGaps: boolean;
  /** A new batch has a timestamp up to this far in the past. */
  readonly maxAgeMs: number;
  readonly config: Partial<LogConfig>;
}

export function shapeOf(random: SeededRandom): Shape {
  const isFollower = random.chance(35);
  const tiering = { ...defaultTiering, localRetentionMs: 500, localRetentionBytes: random.pick([-1, 0, 600]) };
  return {
    isDurable: random.chance(60),
    isFollower,
    isSlow: random.chance(60),
    changesCleanup: random.chance(40),
    hasGaps: isFollower && random.chance(40),
    maxAgeMs: random.pick([0, 3000]),
    config: {
      segmentBytes: random.pick([300, 700, 3000]),
      indexIntervalBytes: random.pick([1, 100, 4096]),
      fileDeleteDelayMs: random.pick([0, 1000]),
      deleteRetentionMs: random.pick([0, 10, 60_000]),
      tiering: random.chance(20) ? tiering : undefined,
    },
  };
}

export const cleanupOf = (random: SeededRandom, { config }: Shape): Cleanup =>
  config.tiering === undefined
    ? {
        policy: random.pick(['delete', 'compact', 'compact,delete'] as const),
        retentionMs: random.pick([-1, 1500]),
        retentionBytes: random.pick([-1, -1, -1, 0, 1200]),
      }
    : NO_HISTORY.cleanup;

export const configOf = ({ isDurable, config }: Shape, { policy, ...retention }: Cleanup): LogConfig => ({
  ...eagerConfig,
  ...config,
  ...retention,
  cleanupPolicy: { delete: policy !== 'compact', compact: policy !== 'delete' },
  flushMessages: isDurable ? 1 : Number.MAX_SAFE_INTEGER,
});

export const openLog = ({ directory }: CleanerFixture, shape: Shape, cleanup: Cleanup): PartitionLog =>
  directory.openLog({
    topic: 'orders',
    partition: 0,
    onlyCopy: shape.isFollower ? 'possible' : 'certain',
    isReplicated: shape.isFollower,
    config: configOf(shape, cleanup),
  });
