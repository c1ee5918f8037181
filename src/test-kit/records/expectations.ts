/** What `waitForRecords` waits for: a number of matching records, or one record for each match of a list. */
import type { RecordMatch, RecordWaitOptions } from '../api/index.ts';
import { check, whole } from '../../input/index.ts';
import { inAnyOrder, inOrder } from './assigning.ts';
import { describeMatch, describeRecords, NearestRecords } from './describing.ts';
import { compareEach, matcher } from './matching.ts';
import { MissingVerdicts } from './missing-verdicts.ts';
import { received, type ReadRecord } from './received.ts';
import { WrongEncoding } from './wrong-encoding.ts';

/** A topic has more records than a test allows, so waiting longer cannot help. */
export class TooManyRecordsError extends Error {
  override name = 'TooManyRecordsError';
}

export interface Expectation {
  /** Takes new records. Resolves to the expected ones when all are there. Rejects with TooManyRecordsError. */
  add(records: readonly ReadRecord[]): Promise<readonly ReadRecord[] | undefined>;
  missing(): Promise<string> | string;
  /** The reason why the match cannot find its records. For a list, it is known after `missing`. */
  doubt(): Promise<string | undefined>;
}

export function expectation(
  topic: string,
  match: RecordMatch | readonly RecordMatch[],
  options: RecordWaitOptions,
  warn: (text: string) => void,
): Expectation {
  const verdicts = new MissingVerdicts(warn);
  if (Array.isArray(match)) {
    if (options.count !== undefined) throw new Error('count is for one match, not for a list');
    return listExpectation(topic, match as readonly RecordMatch[], options, verdicts);
  }
  if (options.ordered !== undefined) throw new Error('ordered is for a list of matches');
  return countExpectation(topic, match as RecordMatch, options, verdicts);
}

/** Whether a wait is for the absence of records. */
export const expectsNone = (match: unknown, { count, exact }: RecordWaitOptions): boolean =>
  exact !== false && (Array.isArray(match) ? match.length === 0 : count === 0);

function countExpectation(
  topic: string,
  match: RecordMatch,
  { count = 1, exact = count === 0 }: RecordWaitOptions,
  verdicts: MissingVerdicts,
): Expectation {
  check(whole, count, 'count');
  const compare = matcher(match, topic);
  const found: ReadRecord[] = [];
  const nearest = new NearestRecords();
  const encoding = new WrongEncoding();
  let seen = 0;
  return {
    async add(records) {
      await compareEach(records, compare, (record, differences) => {
        if (differences.length === 0) found.push(record);
        else nearest.add(record, differences);
        encoding.add(record, differences);
        verdicts.add(record, differences);
        seen++;
      });
      if (exact && found.length > count)
        throw new TooManyRecordsError(
          `${topic} has ${found.length} records ${describeMatch(match)}, not ${count}:${describeRecords(found, received)}`,
        );
      return found.length >= count ? found : undefined;
    },
    doubt: async () => encoding.describe() ?? verdicts.describe(),
    missing: () =>
      `${topic} has ${found.length} of ${count} records ${describeMatch(match)}, and ${seen - found.length} others${nearest.describe()}`,
  };
}

function listExpectation(
  topic: string,
  matches: readonly RecordMatch[],
  { exact = matches.length === 0, ordered = true }: RecordWaitOptions,
  verdicts: MissingVerdicts,
): Expectation {
  const matchers = Array.from(matches, (match) => matcher(match, topic));
  const assign = ordered ? inOrder(matchers) : inAnyOrder(matchers);
  const all: ReadRecord[] = [];
  const encoding = new WrongEncoding();
  let assigned: readonly ReadRecord[] = [];
  return {
    async add(records) {
      for (const record of records) all.push(record);
      if (records.length > 0) assigned = await assign(records);
      if (exact && all.length > matches.length) {
        const expected = new Set(assigned);
        const others = describeRecords(
          all.filter((record) => !expected.has(record)),
          received,
        );
        throw new TooManyRecordsError(
          `${topic} has ${all.length} records, not ${matches.length}; without a match:${others}`,
        );
      }
      return assigned.length === matches.length ? assigned : undefined;
    },
    doubt: async () => encoding.describe() ?? verdicts.describe(),
    async missing() {
      const match = matches[assigned.length] ?? {};
      const compare = matcher(match, topic);
      const nearest = new NearestRecords();
      await compareEach(all, compare, (record, differences) => {
        nearest.add(record, differences);
        encoding.add(record, differences);
        verdicts.add(record, differences);
      });
      const isSpread = ordered && all.some(({ partition }) => partition !== all[0]?.partition);
      const advice = isSpread ? '\nThe order is by partition, then by offset; `ordered: false` accepts any order.' : '';
      const place = `match ${assigned.length + 1} of ${matches.length}`;
      return `${topic} has ${all.length} records, but for ${place} none ${describeMatch(match)}${nearest.describe()}${advice}`;
    },
  };
}
