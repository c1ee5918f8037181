/** Checks the records of a batch in steps, so that neither a large batch nor a slow schema blocks other clients for long. */
import { withinCpuTime, type WaitingWork } from '../../base/index.ts';
import type { RecordError } from '../../storage/index.ts';
import { PREFIX_BYTES, schemaHeaderOf, type Part } from '../serde/index.ts';
import type { RecordCursor } from '../../wire/records/index.ts';
import type { PartCheck } from './part-check.ts';

/** A step ends after this many keys and values, or bytes. */
const STEP = { fields: 256, bytes: 64 * 1024 } as const;
/** The CPU time for the content of one key or value is the sum of these. Ordinary schemas need less than a tenth. */
const LIMIT = { ms: 50, msPerKiB: 0.5 } as const;
/** The check of a batch ends at this number of bad records. */
const MAX_ERRORS = 100;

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

/** The bad records, one error for each. Null passes, so that tombstones work. @throws CorruptRecordError */
export function* errorsIn(cursor: RecordCursor, checks: readonly PartCheck[]): WaitingWork<RecordError[]> {
  const errors = new Map<number, string>();
  const isLimited = checks.some(({ readsContent }) => readsContent);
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
    if (step.length > 0 && !(yield* checkStep(step, isLimited, errors))) break;
    [step, stepBytes] = [[], 0];
    if (hasMore) yield;
  }
  return [...errors].slice(0, MAX_ERRORS).map(([batchIndex, message]) => ({ batchIndex, message }));
}

/** Adds to `errors`. Returns false if a field has used up its time. */
function* checkStep(fields: readonly Field[], isLimited: boolean, errors: Map<number, string>): WaitingWork<boolean> {
  let at = 0;
  const refuse = ({ batchIndex, check: { rule } }: Field, text: string): void =>
    void errors.set(batchIndex, errors.get(batchIndex) ?? `The ${rule.part} is invalid for ${rule.topic}: ${text}`);
  // It can be interrupted anywhere, and goes on at the field that it has not finished.
  const work = (): Promise<void> | undefined => {
    for (let field = fields[at]; field !== undefined; field = fields[++at]) {
      const misfit = field.check.misfitOf(field.bytes, field.header);
      if (misfit instanceof Promise) return misfit;
      if (misfit !== undefined) refuse(field, misfit.text);
    }
    return undefined;
  };
  for (let first = fields[at]; first !== undefined; first = fields[at]) {
    const limitMs = Math.ceil(LIMIT.ms + (LIMIT.msPerKiB * first.bytes.length) / 1024);
    const result = isLimited ? withinCpuTime(limitMs, work) : { value: work() };
    if (result === undefined && fields[at] === first) {
      refuse(first, `its check takes more than ${limitMs} ms; look for a pattern in the schema that backtracks`);
      return false;
    }
    if (at < fields.length) yield result?.value;
  }
  return true;
}
