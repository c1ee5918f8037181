/** Checks the records of a batch in steps, so that neither a large batch nor a slow schema blocks other clients for long. */
import { withinCpuTime, type WaitingWork } from '../../base/index.ts';
import type { RecordError } from '../../storage/index.ts';
import { PREFIX_BYTES, schemaHeaderOf, type Part } from '../serde/index.ts';
import type { RecordCursor } from '../../wire/records/index.ts';
import type { LongRuns } from './long-runs.ts';
import type { PartCheck } from './part-check.ts';

/** A step ends after this many keys and values, or bytes. */
const STEP = { fields: 256, bytes: 64 * 1024 } as const;
/** The CPU time for the content of one key or value: `ms` at first, then `longMs`, each plus `msPerKiB`. */
const LIMIT = { ms: 50, longMs: 250, msPerKiB: 0.5 } as const;
/** The check of a batch ends at this number of bad records. */
const MAX_ERRORS = 100;

export interface Verdict {
  /** The bad records, one error for each. */
  readonly errors: readonly RecordError[];
  /** Why the check has ended at a record that may be good. Only text if no single record is the cause. */
  readonly undecided?: RecordError | string | undefined;
}

interface Field {
  readonly batchIndex: number;
  readonly check: PartCheck;
  readonly bytes: Buffer;
  readonly header: Buffer | undefined;
}

/** The first bytes of the key or value as a number, without the cost of a view; -1 if it is shorter. */
function prefixOf(cursor: RecordCursor, part: Part): number {
  if ((part === 'key' ? cursor.keyBytes : cursor.valueBytes) < PREFIX_BYTES) return -1;
  return cursor.bytes.readUIntBE(part === 'key' ? cursor.keyAt : cursor.valueAt, PREFIX_BYTES);
}

/** Null passes, so that tombstones work. @throws CorruptRecordError */
export function* verdictOn(
  cursor: RecordCursor,
  checks: readonly PartCheck[],
  longRuns: LongRuns,
): WaitingWork<Verdict> {
  const errors = new Map<number, string>();
  const isLimited = checks.some(({ readsContent }) => readsContent);
  let undecided: RecordError | undefined;
  let step: Field[] = [];
  let stepBytes = 0;
  for (let batchIndex = 0, hasMore = true; hasMore && errors.size < MAX_ERRORS; batchIndex++) {
    hasMore = cursor.next();
    const headers = hasMore ? cursor.headers() : [];
    for (const check of hasMore ? checks : []) {
      const { part } = check.rule;
      // Most records have the id of the one before them. Without this, ids cost half as much as storing (bench/validation.ts).
      if (headers.length === 0 && prefixOf(cursor, part) === check.passedId) continue;
      const bytes = cursor[part];
      if (bytes !== null) step.push({ batchIndex, check, bytes, header: schemaHeaderOf(headers, part) });
      stepBytes += bytes?.length ?? 0;
    }
    if (hasMore && (batchIndex + 1) % STEP.fields !== 0 && stepBytes < STEP.bytes) continue;
    if (step.length > 0) undecided = yield* checkStep(step, isLimited ? longRuns : undefined, errors);
    if (undecided !== undefined) break;
    [step, stepBytes] = [[], 0];
    if (hasMore) yield;
  }
  return {
    errors: [...errors].slice(0, MAX_ERRORS).map(([batchIndex, message]) => ({ batchIndex, message })),
    undecided,
  };
}

const undecidedAt = ({ batchIndex, check: { rule } }: Field, reason: string): RecordError => ({
  batchIndex,
  message: `The ${rule.part} with index ${batchIndex} cannot be checked for ${rule.topic}: ${reason}`,
});

/**
 * Adds to `errors`. Returns the reason if it has ended at a field that it cannot judge.
 * @param longRuns undefined if the checks need no time limit
 */
function* checkStep(
  fields: readonly Field[],
  longRuns: LongRuns | undefined,
  errors: Map<number, string>,
): WaitingWork<RecordError | undefined> {
  let at = 0;
  // It can be interrupted anywhere, and goes on at the field that it has not finished.
  const work = (end: number): Promise<void> | RecordError | undefined => {
    for (; at < end; at++) {
      const field = fields[at] as Field;
      const misfit = field.check.misfitOf(field.bytes, field.header);
      if (misfit instanceof Promise) return misfit;
      if (misfit?.kind === 'undecided') return undecidedAt(field, misfit.text);
      const { part, topic } = field.check.rule;
      if (misfit !== undefined && !errors.has(field.batchIndex))
        errors.set(field.batchIndex, `The ${part} is invalid for ${topic}: ${misfit.text}`);
    }
    return undefined;
  };
  const all = (): ReturnType<typeof work> => work(fields.length);
  for (let first = fields[at]; first !== undefined; first = fields[at]) {
    const sizeMs = Math.ceil((LIMIT.msPerKiB * first.bytes.length) / 1024);
    let result: { readonly value: ReturnType<typeof work> } | undefined;
    if (longRuns === undefined) result = { value: all() };
    // Node starts a thread for each time limit, which costs more than the check of a usual batch.
    else if (first.check.isShort(first.bytes, first.header)) result = { value: work(at + 1) };
    else result = withinCpuTime(LIMIT.ms + sizeMs, all);
    if (result === undefined && fields[at] === first) {
      // The first run may have spent its time on warming up.
      yield;
      const long = longRuns?.run(LIMIT.longMs + sizeMs, () => work(at + 1));
      if (typeof long === 'string') return undecidedAt(first, `its check ${long}; look for a pattern that backtracks`);
      result = long;
    }
    const stop = result?.value;
    if (stop !== undefined && !(stop instanceof Promise)) return stop;
    if (at < fields.length) yield stop;
  }
  return undefined;
}
