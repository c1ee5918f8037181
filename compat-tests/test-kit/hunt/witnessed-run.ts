/** What witness.mjs and dependency-log.ts have logged about one run of a hunt. */
import { readFileSync } from 'node:fs';
import { errorName } from '../../../src/wire/index.ts';

interface Partition {
  readonly partition?: number;
  readonly partitionIndex?: number;
  readonly index?: number;
  readonly errorCode?: number;
  readonly baseOffset?: number;
  readonly fetchOffset?: number;
  readonly highWatermark?: number;
  readonly committedOffset?: number;
  readonly records?: string | null;
}
type Topics = readonly {
  readonly partitions?: readonly Partition[];
  readonly partitionResponses?: readonly Partition[];
}[];

export interface BrokerRequest {
  readonly at: string;
  readonly api: string;
  readonly took?: number;
  readonly request: { readonly topics?: Topics };
  readonly answer?: { readonly responses?: Topics };
}

interface StoredRecord {
  readonly partition: number;
  readonly offset: number;
  readonly key: string | null;
  readonly value: string | null;
}

export interface Entry {
  readonly atMs: number;
  readonly cluster?: string;
  readonly pid?: number;
  readonly hasStarted?: true;
  readonly printed?: string;
  readonly hasSigterm?: true;
  readonly exitCode?: number;
  /** The process has not run from then until now. */
  readonly pausedMs?: number;
  /** The partition and the offset of a record that the service has begun to process. */
  readonly got?: string;
  readonly id?: string;
  readonly request?: BrokerRequest;
  readonly topic?: string;
  readonly records?: readonly StoredRecord[];
  readonly lines?: readonly string[];
  readonly isRegistryAway?: true;
  readonly answeredQuery?: string;
  readonly hasDisconnected?: true;
}

export const partitionsIn = (topics: Topics | undefined, index: string | undefined): Partition[] =>
  (topics ?? [])
    .flatMap(({ partitions, partitionResponses }) => partitions ?? partitionResponses ?? [])
    .filter((each) => (each.partition ?? each.partitionIndex ?? each.index) === Number(index));

export const errorsIn = ({ answer }: BrokerRequest): string[] =>
  [...JSON.stringify(answer ?? '').matchAll(/"errorCode":(-?\d+)/g)].map(([, code]) => errorName(Number(code)));

export class WitnessedRun {
  readonly entries: readonly Entry[];
  readonly requests: readonly BrokerRequest[];
  /** The process ids of the instances, in the order of their starts. */
  readonly pids: readonly (number | undefined)[];
  /** What `--results` prints after the run. Undefined if the witness had no time to ask. */
  readonly lines: readonly string[] | undefined;

  constructor(entries: readonly Entry[]) {
    this.entries = entries;
    this.requests = [...new Map(entries.map(({ id, request }) => [id, request])).values()].flatMap(
      (each) => each ?? [],
    );
    this.pids = entries.filter(({ hasStarted }) => hasStarted).map(({ pid }) => pid);
    const last = entries.findLast(({ lines, hasStarted, hasSigterm }) => lines ?? hasStarted ?? hasSigterm);
    this.lines = last?.lines?.filter(Boolean);
  }

  timesOf(fits: (entry: Entry) => unknown): number[] {
    return this.entries.filter(fits).map(({ atMs }) => atMs);
  }

  recordAt(offset?: string, topic?: string, partition?: string): StoredRecord | undefined {
    return this.entries
      .findLast((each) => each.topic === topic)
      ?.records?.find((each) => each.partition === Number(partition) && each.offset === Number(offset));
  }
}

/** In the order of their starts. */
export function readRuns(logFile: string): WitnessedRun[] {
  const entries = readFileSync(logFile, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Entry);
  // Only services with a database log entries without a cluster id, and their runs do not overlap.
  let latest: string | undefined;
  const runs = Map.groupBy(entries, ({ cluster }) => (latest = cluster ?? latest));
  return [...runs.values()].map((each) => new WitnessedRun(each));
}
