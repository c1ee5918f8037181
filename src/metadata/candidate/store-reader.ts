import type { Clock } from '../../base/index.ts';
import type { Entry, KeyRange, QuorumStore, Unavailable, Version } from '../../adapters/quorum-store/index.ts';
import { scanBatches } from '../../wire/records/index.ts';
import {
  appendsBetween,
  decodeEpochStart,
  decodeHead,
  endOffsetIn,
  epochKey,
  HEAD,
  keysWith,
  snapshotPrefix,
  type Head,
} from './head.ts';
import type { LogCopy, Position } from './log-copy.ts';
import { TimeLimit } from './time-limit.ts';

/** At most 32 MiB for one response. */
const KEYS_PER_PAGE = 64;
/** Further time for a page, which may be large. */
const PAGE_MS = 1_000;

export interface StoredHead {
  readonly kind: 'head';
  readonly head: Head;
  readonly version: Version;
}

/** The store answers, but this node must not use it. The reason is for the operator. */
export interface Unusable {
  readonly kind: 'unusable';
  readonly reason: string;
}

export type StoreProblem = Unavailable | Unusable;

export const unusable = (reason: string): Unusable => ({ kind: 'unusable', reason });

/** Reads the head, the log and the snapshot of the store. */
export class StoreReader {
  readonly #store: QuorumStore;
  readonly #limit: TimeLimit;
  /** Shrinks after a failure, in case the page was too large for the time limit. */
  #keysPerPage = KEYS_PER_PAGE;

  constructor(store: QuorumStore, clock: Clock) {
    this.#store = store;
    this.#limit = new TimeLimit(clock);
  }

  async head(): Promise<StoredHead | { readonly kind: 'empty' } | StoreProblem> {
    const result = await this.#get(HEAD);
    if (result.kind !== 'read') return result;
    if (result.entry === undefined) return { kind: 'empty' };
    const head = decodeHead(result.entry.value);
    if (head !== undefined) return { kind: 'head', head, version: result.entry };
    return unusable(
      `the key "${HEAD}" of ${this.#store.name} was written by another program or a later release: use another prefix, or that release`,
    );
  }

  /** Whether the log of the store continues what a node of this cluster had seen before `head` was read. */
  async contains(head: Head, seen: Position): Promise<boolean | Unavailable> {
    if (seen.folderEndOffset > head.endOffset || seen.epoch > head.epoch) return false;
    if (seen.epoch <= head.base.epoch) return seen.endOffset <= head.base.endOffset;
    if (seen.epoch === head.epoch) return seen.epochId === head.epochId && seen.endOffset <= head.endOffset;
    const result = await this.#get(epochKey(seen.epoch + 1));
    if (result.kind !== 'read') return result;
    const next = result.entry && decodeEpochStart(result.entry.value);
    return next?.previousEpochId === seen.epochId && seen.endOffset <= next.startOffset;
  }

  /**
   * Brings the copy up to `head`, unless there is a problem or `isStopped` becomes true. Throws FileError, and the errors of
   * records that this release cannot read.
   */
  async copy(head: Head, copy: LogCopy, isStopped: () => boolean): Promise<StoreProblem | undefined> {
    if (copy.endOffset < head.startOffset) {
      const pieces: Buffer[] = [];
      const problem = await this.#each(
        keysWith(snapshotPrefix(head.snapshot.name)),
        ({ value }) => pieces.push(value) > 0,
      );
      if (problem !== undefined || isStopped()) return problem;
      const content = Buffer.concat(pieces);
      const { endOffset, epoch, bytes } = head.snapshot;
      if (content.length !== bytes || endOfBatches(content, 0) === undefined) return this.#lacks(copy);
      await copy.metadata.replaceBySnapshot({ endOffset, epoch }, content);
      if (isStopped()) return undefined;
    }
    if (copy.endOffset === head.endOffset) return undefined;
    let append = { endOffset: -1, pieces: [] as Buffer[] };
    const finish = (): boolean => append.pieces.length === 0 || (!isStopped() && appendTo(copy, append));
    const problem = await this.#each(appendsBetween(copy.endOffset, head.endOffset), ({ key, value }) => {
      if (endOffsetIn(key) !== append.endOffset) {
        if (!finish()) return false;
        append = { endOffset: endOffsetIn(key), pieces: [] };
      }
      return append.pieces.push(value) > 0;
    });
    if (problem !== undefined) return problem;
    return finish() && copy.endOffset === head.endOffset ? undefined : this.#lacks(copy);
  }

  /** Passes for a moment if the leader has just replaced the snapshot. */
  #lacks({ endOffset }: LogCopy): Unusable {
    return unusable(
      `${this.#store.name} lacks the metadata from offset ${endOffset} on, or it is damaged: if this lasts, run \`ottla controller rebuild\``,
    );
  }

  #get(key: string): ReturnType<QuorumStore['get']> {
    return this.#limit.run((timeoutMs) => this.#store.get(key, timeoutMs));
  }

  /** Calls `take` with each entry until it returns false. */
  async #each(range: KeyRange, take: (entry: Entry) => boolean): Promise<Unavailable | undefined> {
    for (let { from } = range; ;) {
      const read = (timeoutMs: number) => this.#store.range({ from, to: range.to }, this.#keysPerPage, timeoutMs);
      const page = await this.#limit.run(read, PAGE_MS);
      if (page.kind !== 'read') {
        this.#keysPerPage = Math.ceil(this.#keysPerPage / 4);
        return page;
      }
      this.#keysPerPage = Math.min(KEYS_PER_PAGE, this.#keysPerPage + 1);
      const last = page.entries.at(-1);
      if (!page.entries.every(take) || !page.hasMore || last === undefined) return undefined;
      from = `${last.key}.`;
    }
  }
}

/** Appends the batches that the copy lacks. Returns false if some are missing or damaged. */
function appendTo(
  copy: LogCopy,
  { endOffset, pieces }: { readonly endOffset: number; readonly pieces: Buffer[] },
): boolean {
  const content = Buffer.concat(pieces);
  const first = scanBatches(content).batches.find(({ baseOffset }) => baseOffset === copy.endOffset);
  const rest = first && content.subarray(first.at);
  if (rest === undefined || endOfBatches(rest, copy.endOffset) !== endOffset) return false;
  copy.append(rest);
  return copy.endOffset === endOffset;
}

/** The end offset of valid batches that follow each other from `offset` on; undefined for other bytes. */
function endOfBatches(content: Buffer, offset: number): number | undefined {
  const { batches, problem } = scanBatches(content);
  let next = offset;
  for (const batch of batches) {
    if (batch.baseOffset !== next || !batch.isValid()) return undefined;
    next = batch.nextOffset;
  }
  return problem === null ? next : undefined;
}
