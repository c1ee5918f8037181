/**
 * The keys of the store:
 *
 * | key | value |
 * | --- | --- |
 * | `head` | `Head` as JSON. Every write compares this key, and a batch is committed when `head` covers it |
 * | `epoch/<epoch>` | `EpochStart` as JSON |
 * | `log/<end offset>/<piece>` | the record batches of one append |
 * | `snapshot/<name>/<piece>` | a snapshot in the format of its file |
 */
import * as v from 'valibot';
import type { KeyRange, Write } from '../../adapters/quorum-store/index.ts';

export const HEAD = 'head';
export const NO_LEADER_ID = -1;
/** Half of what one write may have. */
const PIECE_BYTES = 512 * 1024;

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));

const headSchema = v.object({
  format: v.literal(1),
  clusterId: v.string(),
  epoch: count,
  /** Random, because a store that is restored from a backup gives out the same epochs again. */
  epochId: v.string(),
  /** NO_LEADER_ID before the first election, and after a leader has stopped cleanly. */
  leaderId: v.number(),
  /** Counts the writes of the epoch, so that each has another value. */
  writes: count,
  /** The store has the batches from here on. At most the end of the snapshot. */
  startOffset: count,
  endOffset: count,
  snapshot: v.object({ endOffset: count, epoch: count, name: v.string(), bytes: count }),
  /** The end of the metadata with which the store was filled. */
  base: v.object({ endOffset: count, epoch: count }),
});

const epochStartSchema = v.object({ startOffset: count, previousEpochId: v.string() });

export type Head = Readonly<v.InferOutput<typeof headSchema>>;
export type EpochStart = v.InferOutput<typeof epochStartSchema>;

export const encodeValue = (value: Head | EpochStart): Buffer => Buffer.from(JSON.stringify(value));

/** Undefined for a value that another program, or a later release, has written. */
export const decodeHead = (value: Buffer): Head | undefined => decodeJson(headSchema, value);
export const decodeEpochStart = (value: Buffer): EpochStart | undefined => decodeJson(epochStartSchema, value);

export function decodeJson<S extends v.GenericSchema>(schema: S, value: Buffer): v.InferOutput<S> | undefined {
  const result = v.safeParse(v.pipe(v.string(), v.parseJson(), schema), value.toString('utf8'));
  return result.success ? result.output : undefined;
}

const padded = (number: number, digits: number): string => String(number).padStart(digits, '0');

export const epochKey = (epoch: number): string => `epoch/${padded(epoch, 10)}`;
export const appendPrefix = (endOffset: number): string => `log/${padded(endOffset, 20)}/`;
export const endOffsetIn = (key: string): number => Number(key.split('/')[1]);
export const snapshotPrefix = (name: string): string => `snapshot/${name}/`;

/** The keys with a prefix that ends with a slash, after which `0` is the next character. */
export const keysWith = (prefix: string): KeyRange => ({ from: prefix, to: `${prefix.slice(0, -1)}0` });

/** The appends that end after `after`, and at `upTo` at the latest. */
export const appendsBetween = (after: number, upTo = Number.MAX_SAFE_INTEGER - 1): KeyRange => ({
  from: appendPrefix(after + 1),
  to: appendPrefix(upTo + 1),
});

/** All snapshots but one, including the pieces of unfinished ones. */
export function otherSnapshots(name: string): KeyRange[] {
  const all = keysWith('snapshot/');
  const kept = keysWith(snapshotPrefix(name));
  return [
    { from: all.from, to: kept.from },
    { from: kept.to, to: all.to },
  ];
}

export type Piece = Write['puts'][number];

export function piecesOf(prefix: string, content: Buffer): Piece[] {
  return Array.from({ length: Math.ceil(content.length / PIECE_BYTES) }, (_, index) => ({
    key: prefix + padded(index, 6),
    value: content.subarray(index * PIECE_BYTES, (index + 1) * PIECE_BYTES),
  }));
}
