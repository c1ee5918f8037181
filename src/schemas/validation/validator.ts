import { counted, messageOf, resultInSlices, Sequence, type Clock, type WaitingWork } from '../../base/index.ts';
import type { RecordError, Refusal } from '../../storage/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import {
  batchAt,
  estimatedBytes,
  MAX_DECOMPRESSED_BYTES,
  MAX_SYNC_BYTES,
  openingRecords,
  type RecordBatch,
} from '../../wire/records/index.ts';
import type { RegistryState } from '../registry/index.ts';
import { verdictOn, type Verdict } from './batch-check.ts';
import { CompiledSchemas } from './compiled.ts';
import { LongRuns } from './long-runs.ts';
import { PartCheck, type Misfit, type PartRule } from './part-check.ts';
import { Schemas, type SchemasOptions } from './schemas.ts';

const refusal = (errorCode: number, errorMessage: string, recordErrors: readonly RecordError[] = []): Refusal => ({
  stage: 'records',
  errorCode,
  errorMessage,
  recordErrors,
});

const retriable = (cause: RecordError | string): Refusal =>
  typeof cause === 'string'
    ? refusal(ErrorCode.NOT_ENOUGH_REPLICAS, cause)
    : refusal(ErrorCode.NOT_ENOUGH_REPLICAS, cause.message, [cause]);

const passes = ({ errors, undecided }: Verdict): boolean => errors.length === 0 && undecided === undefined;

export class Validator {
  readonly #schemas: Schemas;
  readonly #clock: Clock;
  readonly #compiled: CompiledSchemas;
  readonly #longRuns: LongRuns;
  readonly #checks = new WeakMap<
    readonly PartRule[],
    { revision: number; state: RegistryState; checks: PartCheck[] }
  >();
  /** One at a time, to limit memory. */
  readonly #largeBatches = new Sequence();

  constructor(options: SchemasOptions) {
    this.#schemas = new Schemas(options);
    this.#clock = options.clock;
    this.#compiled = new CompiledSchemas(options.clock);
    this.#longRuns = new LongRuns(options.clock);
  }

  /** Undefined if the batch passes. Never rejects. Returns no promise if its schemas are known and the check is short. */
  refusalOf(records: Buffer, rules: readonly PartRule[]): Refusal | undefined | Promise<Refusal | undefined> {
    const state = this.#schemas.recent();
    if (state instanceof Promise) return state.then((known) => this.#refusalBy(known, records, rules));
    return this.#refusalBy(state, records, rules);
  }

  /** The same rule for single keys or values, without a limit of time. Rejects if the schemas cannot be read. */
  async check(rule: PartRule): Promise<(bytes: Buffer, header: Buffer | undefined) => Promise<Misfit | undefined>> {
    const check = new PartCheck(rule, await this.#schemas.latest(), this.#compiled);
    return async (bytes, header) => {
      for (;;) {
        const misfit = check.misfitOf(bytes, header);
        if (!(misfit instanceof Promise)) return misfit;
        await misfit;
      }
    };
  }

  close(): void {
    this.#schemas.close();
  }

  #refusalBy(
    known: RegistryState | undefined,
    records: Buffer,
    rules: readonly PartRule[],
  ): undefined | Promise<Refusal | undefined> {
    const { revision } = this.#schemas;
    const first = known && this.#verdictOn(records, rules, known);
    if (first !== undefined && !(first instanceof Promise) && passes(first)) return undefined;
    return (async () => {
      let verdict = await first;
      if (verdict !== undefined && passes(verdict)) return undefined;
      // The schema may have been registered a moment ago.
      const latest = await this.#schemas.latest().catch(messageOf);
      if (typeof latest === 'string') return retriable(`The schemas are not available: ${latest}`);
      if (verdict === undefined || revision !== this.#schemas.revision)
        verdict = await this.#verdictOn(records, rules, latest);
      const { errors, undecided } = verdict;
      const [error] = errors;
      // Producers give a record up after INVALID_RECORD, so only a record that is known to be bad gets it.
      if (error === undefined) return undecided === undefined ? undefined : retriable(undecided);
      const message = `Schema validation has refused ${counted(errors.length, 'record')}, first that with index ${error.batchIndex}. ${error.message}`;
      return refusal(ErrorCode.INVALID_RECORD, message, errors);
    })();
  }

  /** The log refuses a malformed batch with its own error before it looks at this result. */
  #verdictOn(records: Buffer, rules: readonly PartRule[], state: RegistryState): Verdict | Promise<Verdict> {
    const unread = (error: unknown): Verdict => ({
      errors: [],
      undecided: `The batch cannot be read: ${messageOf(error)}`,
    });
    try {
      const batch = batchAt(records);
      if (batch === undefined) return unread('it is incomplete');
      const run = () => resultInSlices(this.#clock, this.#checking(batch, rules, state));
      const isLarge = batch.isCompressed && estimatedBytes(batch.compressionType, batch.recordBytes) > MAX_SYNC_BYTES;
      const verdict = isLarge ? this.#largeBatches.run(async () => run()) : run();
      return verdict instanceof Promise ? verdict.catch(unread) : verdict;
    } catch (error) {
      return unread(error);
    }
  }

  *#checking(batch: RecordBatch, rules: readonly PartRule[], state: RegistryState): WaitingWork<Verdict> {
    const options = { maxBytes: MAX_DECOMPRESSED_BYTES, offsets: 'any offsets' } as const;
    const cursor = yield* openingRecords(batch, options, this.#clock);
    return yield* verdictOn(cursor, this.#checksOf(rules, state), this.#longRuns);
  }

  #checksOf(rules: readonly PartRule[], state: RegistryState): readonly PartCheck[] {
    const { revision } = this.#schemas;
    const known = this.#checks.get(rules);
    if (known?.revision === revision && known.state === state) return known.checks;
    const checks = rules.map((rule) => new PartCheck(rule, state, this.#compiled));
    this.#checks.set(rules, { revision, state, checks });
    return checks;
  }
}
