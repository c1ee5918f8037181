/**
 * Finds a function that selects nothing because it returns undefined, such as `(it) => it.value.drink` or
 * `(it) => expect(it.value).toBe('tea')`. Undefined is also the result of right functions, such as `(it) => it.key?.startsWith('a')`.
 */
import { isPlainObject } from '../../schemas/serde/index.ts';
import type { ReceivedRecord, RecordPredicate } from '../api/index.ts';
import type { Difference } from './comparing.ts';
import { received, type ReadRecord } from './received.ts';
import { RECORD_PROPERTIES } from '../../operations/target/index.ts';

/** Each kept record can cost one more call of the function. */
const MAX_RECORDS = 100;

/** Source that can give undefined for a complete record: a branch, a lookup, a parser, or a property of a call's result. */
const MAY_FIND_NOTHING =
  /\b(if|switch|catch|undefined)\b|void 0|\[\s*[a-z]|\.(find|findLast|get|at)\(|parse|\)(\.\w+)+\b(?![.(])|\)\?\./i;

/** Whether a function passes a variable to another function. The source of that one is unknown, so undefined can be its right result. */
function usesHelper(source: string): boolean {
  const body = source.slice(source.search(/=>|\)\s*\{/) + 1);
  return /(?<=[\w$)])(?<!expect\)?)\(\s*[a-z_$]/i.test(body);
}

/** Watches the comparisons of one match. */
export class MissingVerdicts {
  readonly #warn: (text: string) => void;
  #hasMatched = false;
  readonly #open: { readonly record: ReadRecord; readonly condition: RecordPredicate }[] = [];

  constructor(warn: (text: string) => void) {
    this.#warn = warn;
  }

  add(record: ReadRecord, [first]: readonly Difference[]): void {
    this.#hasMatched ||= first === undefined;
    if (typeof first?.wanted === 'function' && this.#open.length < MAX_RECORDS)
      this.#open.push({ record, condition: first.wanted as RecordPredicate });
  }

  /** The reason to doubt that no record matches. */
  async describe(): Promise<string | undefined> {
    for (const { record, condition } of this.#hasMatched ? [] : this.#open) {
      if (MAY_FIND_NOTHING.test(String(condition)) || (await readsAbsentPart(condition, received(record)))) continue;
      const text = `The function of the match returned undefined at partition ${record.partition}, offset ${record.offset}. It must return true or false`;
      if (!usesHelper(String(condition))) return text;
      this.#warn(text);
      break;
    }
    return undefined;
  }
}

/** Whether the function reads something that only this record lacks, such as a key, a header or a decoded field. */
async function readsAbsentPart(condition: RecordPredicate, record: ReceivedRecord): Promise<boolean> {
  const absent: string[] = [];
  const watched = (whole: object, canExist: (name: string) => boolean): object =>
    new Proxy(whole, {
      get(target, name) {
        const part: unknown = Reflect.get(target, name);
        if (typeof name === 'string' && (part === undefined || part === null) && canExist(name)) absent.push(name);
        // A proxy must return the very value of a frozen object.
        const hasParts = (isPlainObject(part) || Array.isArray(part)) && !Object.isFrozen(target);
        return hasParts ? watched(part, () => true) : part;
      },
    });
  const copy = { ...record, headerList: record.headerList };
  await condition(watched(copy, (name) => Object.hasOwn(RECORD_PROPERTIES, name)) as ReceivedRecord);
  return absent.length > 0;
}
