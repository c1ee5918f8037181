/** The workloads of bench/lean.ts. A step takes a few seconds at most. All systems together write less than 1.5 GB, to stay in the page cache. */

export type Client = 'franz-go' | 'librdkafka' | 'kafkajs';

export interface Workload {
  readonly name: string;
  /** The steps run in order, on one topic. Each is a row of the result. */
  readonly steps: readonly ('produce' | 'consume' | 'share' | 'single' | 'transactions' | 'commits')[];
  readonly partitions: number;
  /** Records, transactions or commits of a step. */
  readonly count: number;
  /** Size of a value. */
  readonly bytes: number;
  /** By default, franz-go. */
  readonly client?: Client;
  /** Further flags of bench/go/lean. */
  readonly flags?: readonly string[];
  /** `floor` is one broker with a workload that floor.ts serves too. */
  readonly setting: 'floor' | 'one broker' | 'secure' | 'three brokers';
  /** All rounds use one topic, because it takes seconds to create. */
  readonly keepsTopic?: boolean;
}

const LARGE = { steps: ['produce', 'consume'], partitions: 12, bytes: 1024, setting: 'one broker' } as const;
const SMALL = { partitions: 12, bytes: 200, setting: 'one broker' } as const;
const clients = (count: number): string[] => ['--clients', String(count)];

/** Compilers count calls, so large requests alone leave the JVM half warm even after several GB. */
export const WARM_UP: Workload = {
  ...SMALL,
  name: 'warm-up',
  steps: ['single', 'consume'],
  partitions: 1,
  count: 32_000,
  flags: [...clients(8), '--fetch-bytes', '4096'],
};

export const MAIN: readonly Workload[] = [
  { ...LARGE, name: '1 KiB', count: 400_000, setting: 'floor' },
  { ...LARGE, name: '100 B', count: 3_600_000, partitions: 1, bytes: 100, setting: 'floor' },
  { ...SMALL, name: 'records of 32 clients', steps: ['single'], count: 32_000, flags: clients(32), setting: 'floor' },
  { ...SMALL, name: 'of 16 groups', steps: ['commits'], count: 32_000, flags: clients(16) },
  { ...SMALL, name: 'of 8 clients', steps: ['transactions'], count: 4_000, flags: clients(8) },
];

export const WIDE: readonly Workload[] = [
  { ...LARGE, name: 'with librdkafka', count: 300_000, client: 'librdkafka' },
  { ...LARGE, name: 'with kafkajs', count: 60_000, client: 'kafkajs' },
  ...Object.entries({ gzip: 100_000, snappy: 300_000, lz4: 300_000, zstd: 200_000 }).map(
    ([codec, count]): Workload => ({ ...LARGE, name: codec, steps: ['produce'], count, flags: ['--codec', codec] }),
  ),
  { ...LARGE, name: 'of 16 clients', steps: ['produce'], partitions: 24, count: 640_000, flags: clients(16) },
  { ...LARGE, name: 'with TLS and SCRAM', count: 300_000, setting: 'secure' },
  { ...LARGE, name: 'in 1,000 partitions', count: 400_000, partitions: 1000, flags: ['--keys'], keepsTopic: true },
  { ...SMALL, name: 'with 4 clients', steps: ['produce', 'share'], count: 600_000, flags: clients(4) },
  { ...LARGE, name: 'to three brokers', steps: ['produce'], count: 200_000, setting: 'three brokers' },
  {
    ...SMALL,
    name: 'records to three brokers',
    steps: ['single'],
    count: 8_000,
    flags: clients(32),
    setting: 'three brokers',
  },
];
