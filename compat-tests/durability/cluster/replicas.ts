import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ClusterNode } from './cluster.ts';

/** The high watermark of a partition. */
export interface End {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

export type Holder = Pick<ClusterNode, 'name' | 'dataFolder'>;

const HEADER_BYTES = 61;
const LENGTH_AT = 8;
const BYTES_BEFORE_LENGTH_ENDS = 12;
const LAST_OFFSET_DELTA_AT = 23;

interface Batch {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly bytes: Buffer;
}

/** Reads all batches of a partition from its segment files. Zeros may follow the last batch of a file. */
function* batchesOf(folder: string): Generator<Batch> {
  const segments = readdirSync(folder).filter((name) => /^\d{20}\.log$/.test(name));
  for (const segment of segments.sort()) {
    const bytes = readFileSync(join(folder, segment));
    for (let at = 0; at + HEADER_BYTES <= bytes.length;) {
      const size = BYTES_BEFORE_LENGTH_ENDS + bytes.readInt32BE(at + LENGTH_AT);
      if (size < HEADER_BYTES) break;
      const baseOffset = Number(bytes.readBigInt64BE(at));
      const lastOffset = baseOffset + bytes.readInt32BE(at + LAST_OFFSET_DELTA_AT);
      yield { baseOffset, lastOffset, bytes: bytes.subarray(at, at + size) };
      at += size;
    }
  }
}

/**
 * Compares the bytes of all replicas of a partition up to its high watermark. The brokers must be stopped. Returns the number of
 * replicas. Throws if they differ, with the first batch that does.
 */
export function compareReplicas(brokers: readonly Holder[], { topic, partition, offset }: End): number {
  const name = `${topic}-${partition}`;
  const holders = brokers.filter(({ dataFolder }) => readdirSync(dataFolder).includes(name));
  const replicas = holders.map((broker) => ({
    broker,
    batches: [...batchesOf(join(broker.dataFolder, name))].filter(({ baseOffset }) => baseOffset < offset),
  }));
  const [first, ...others] = replicas;
  if (first === undefined) throw new Error(`no broker has ${name}`);
  for (const { broker, batches } of replicas) {
    const end = (batches.at(-1)?.lastOffset ?? -1) + 1;
    if (end < offset) throw new Error(`${name} on ${broker.name} ends at ${end}, and the high watermark was ${offset}`);
  }
  for (const { broker, batches } of others) {
    const at = first.batches.findIndex(({ bytes }, i) => batches[i]?.bytes.equals(bytes) !== true);
    if (at < 0 && batches.length === first.batches.length) continue;
    const [one, other] = [first.batches[at], batches[at]];
    throw new Error(
      `${name} differs at offset ${one?.baseOffset ?? other?.baseOffset}: ${first.broker.name} has ${header(one)}, ` +
        `${broker.name} has ${header(other)}`,
    );
  }
  return replicas.length;
}

const header = (batch: Batch | undefined): string =>
  batch === undefined
    ? 'no batch'
    : `offsets ${batch.baseOffset} to ${batch.lastOffset}, ${batch.bytes.length} bytes, header ${batch.bytes.toString('hex', 0, HEADER_BYTES)}`;
