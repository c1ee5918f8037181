import type { SeededRandom } from '../../base/index.ts';
import { eagerConfig, type CleanerFixture } from '../compaction/cleaner-fixture.ts';
import type { PartitionLog } from '../partition-log.ts';
import type { LogConfig } from '../segments/log-config.ts';

/** The settings of one simulated log. */
export interface Shape {
  readonly isDurable: boolean;
  /** Whether the high watermark lags, and the log is truncated. */
  readonly isFollower: boolean;
  /** Whether asynchronous syncs take some turns, during which other operations go on. */
  readonly isSlow: boolean;
  readonly policy: 'delete' | 'compact' | 'compact,delete';
  readonly config: Partial<LogConfig>;
}

export const shapeOf = (random: SeededRandom): Shape => ({
  isDurable: random.chance(60),
  isFollower: random.chance(35),
  isSlow: random.chance(60),
  policy: random.pick(['delete', 'compact', 'compact,delete'] as const),
  config: {
    segmentBytes: random.pick([300, 700, 3000]),
    indexIntervalBytes: random.pick([1, 100, 4096]),
    fileDeleteDelayMs: random.pick([0, 1000]),
    deleteRetentionMs: random.pick([0, 10, 60_000]),
    retentionMs: random.pick([-1, -1, 1500]),
    retentionBytes: random.pick([-1, -1, -1, 0, 1200]),
  },
});

export const openLog = (
  { directory }: CleanerFixture,
  { isDurable, isFollower, policy, config }: Shape,
): PartitionLog =>
  directory.openLog({
    topic: 'orders',
    partition: 0,
    onlyCopy: isFollower ? 'possible' : 'certain',
    config: {
      ...eagerConfig,
      ...config,
      cleanupPolicy: { delete: policy !== 'compact', compact: policy !== 'delete' },
      flushMessages: isDurable ? 1 : Number.MAX_SAFE_INTEGER,
    },
  });
