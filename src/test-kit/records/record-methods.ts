import { mapInSlices, messageOf, milliseconds, systemClock } from '../../base/index.ts';
import { hasSchemaId, isPlainObject } from '../../schemas/serde/index.ts';
import {
  appendRecords,
  encodeRecords,
  hasRegistry,
  NO_REGISTRY,
  RECORD_PROPERTIES,
  refuseUnencoded,
  unencodedParts,
} from '../../operations/target/index.ts';
import { boolean, check, duration, text, warn, warnOfUnknown, whole, type PropertiesOf } from '../../input/index.ts';
import { TopicReader } from '../access/reading.ts';
import type { RecordMethods, RecordWaitOptions } from '../api/index.ts';
import type { Kit } from '../assembly/kit.ts';
import { untilMarkersAreWritten } from '../access/ending-transactions.ts';
import { noteLogEnds, type Unreplicated } from '../access/replicating.ts';
import { checkWaitOptions } from '../access/waiting.ts';
import { missingOutput, obstacles } from '../waits/obstacles.ts';
import { describeMatch } from './describing.ts';
import { expectation, expectsNone } from './expectations.ts';
import { decodeRecords, received, type ReadRecord } from './received.ts';
import { WaitTimeoutError } from '../access/wait-time.ts';

const WAIT_OPTIONS: PropertiesOf<Omit<RecordWaitOptions, 'timeout'>> = {
  count: whole,
  exact: boolean,
  ordered: boolean,
  during: duration,
};

const UNDECODED = `Some values start with the id of a schema, but ${NO_REGISTRY}`;

/** The option of the control API for a function that gets new records before they are compared. */
export const BEFORE_MATCHING = Symbol('before matching');

export interface InternalWaitOptions extends RecordWaitOptions {
  readonly [BEFORE_MATCHING]?: (records: readonly ReadRecord[]) => Promise<void>;
}

/** Probably a misspelt variable. It is no error, because a helper can pass its optional parameters on. */
const hasOnlyUndefined = (match: unknown): boolean =>
  isPlainObject(match) && Object.keys(match).length > 0 && Object.values(match).every((each) => each === undefined);

export function recordMethods(kit: Kit): RecordMethods {
  const { nodes: target, activity, traffic, earlierTransactions } = kit;
  const [{ emptyReads }, { logger }] = [traffic, target.settings];
  /** Precedes the first read. It waits only briefly for replication that a fault of the test may block, and tells what remains. */
  const settle = async (topic: string): Promise<Unreplicated> => {
    await untilMarkersAreWritten(target, activity, topic);
    const unreplicated = noteLogEnds(target, [topic]);
    if (unreplicated() !== undefined) await activity.untilDone(async () => unreplicated());
    return unreplicated;
  };
  /**
   * A cancelled read can end in the next test, whose mistakes it must neither excuse nor add to.
   * @param needsAll whether further records could change the verdict of the test
   */
  const noteRead = (topic: string, isSameTest: boolean, needsAll: boolean): void => {
    if (!isSameTest) return void emptyReads.checkName(topic);
    emptyReads.noteRead(topic);
    const hidden = earlierTransactions.hiddenIn(topic);
    if (hidden === undefined) return;
    if (earlierTransactions.takeWarning(topic)) warn(logger, hidden.text);
    if (needsAll) emptyReads.noteHidden(topic, hidden);
  };
  return {
    async produce(topic, ...records) {
      check(text, topic, 'topic');
      await target.ready();
      const all = records.flat();
      const encoded = await encodeRecords(target, topic, all);
      warnOfUnknown(logger, all, RECORD_PROPERTIES, (name) => `produce ignores ${name} in records`);
      await refuseUnencoded(target, topic, unencodedParts(all));
      return appendRecords(target, topic, encoded);
    },
    async records(topic) {
      const isSameTest = activity.currentTest();
      const reader = new TopicReader(topic);
      await target.ready();
      const unreplicated = await settle(topic);
      // Not a WaitTimeoutError, which a test could take for the absence of records.
      if (unreplicated() !== undefined)
        await activity
          .until(async () => unreplicated() === undefined || undefined, { missing: () => unreplicated() ?? '' })
          .catch((cause: unknown) => Promise.reject(new Error(messageOf(cause), { cause })));
      const records = await decodeRecords(target, await reader.next(target));
      noteRead(topic, isSameTest(), true);
      return mapInSlices(systemClock, records, received);
    },
    checkReads: emptyReads.check,
    async waitForRecords(topic, match = {}, options: InternalWaitOptions = {}) {
      checkWaitOptions('waitForRecords', options, WAIT_OPTIONS);
      const { timeout, during = expectsNone(match, options) ? timeout : 0 } = options;
      const watchMs = milliseconds(during ?? 0);
      if (watchMs > 0 && options.exact === false) throw new Error('during watches for more records, so it needs exact');
      const reader = new TopicReader(topic);
      const isSameTest = activity.currentTest();
      const expected = expectation(topic, match, watchMs > 0 ? { ...options, exact: true } : options, (text) =>
        warn(logger, text),
      );
      if ([match].flat().some(hasOnlyUndefined))
        warn(logger, `all properties of a match for ${topic} are undefined, so every record matches`);
      const needsFields = [match].flat().some((each: unknown) => isPlainObject(each) && isPlainObject(each['value']));
      const isExact = options.exact === true || expectsNone(match, options) || watchMs > 0;
      const seen = { encoded: false };
      let unreplicated: Unreplicated | undefined;
      let unreadable: string | undefined;
      const check = async (): ReturnType<typeof expected.add> => {
        await target.ready();
        unreplicated ??= await settle(topic);
        unreadable = unreplicated();
        const records = await reader.next(target);
        seen.encoded ||= needsFields && records.some(({ value }) => value !== null && hasSchemaId(value));
        const decoded = await decodeRecords(target, records);
        await options[BEFORE_MATCHING]?.(decoded);
        const found = await expected.add(decoded);
        return isExact && unreadable !== undefined ? undefined : found;
      };
      // Records that cannot be decoded may match, so neither `.not` nor a wait for none must pass.
      const isUndecided = (): boolean => seen.encoded && !hasRegistry(target);
      const subject = `records in ${topic}`;
      try {
        const found = await activity.until(check, {
          timeout,
          subject,
          missing: async () => [await expected.missing(), ...missingOutput(kit, topic), ...obstacles(kit)].join('\n'),
        });
        if (watchMs > 0) await activity.watch(check, watchMs, subject);
        if (found.length === 0 && isUndecided()) throw new Error(`${topic}: ${UNDECODED}`);
        const needsAll = found.length === 0 || options.count === 0 || options.exact === true || watchMs > 0;
        noteRead(topic, isSameTest(), needsAll);
        const doubt = found.length === 0 ? await expected.doubt() : undefined;
        if (doubt !== undefined && expectsNone(match, options)) throw new Error(doubt);
        if (isSameTest())
          for (const each of [match].flat()) emptyReads.noteMatch(`${topic} ${describeMatch(each)}`, doubt);
        return await mapInSlices(systemClock, found, received);
      } catch (cause) {
        if (!(cause instanceof WaitTimeoutError)) throw cause;
        noteRead(topic, isSameTest(), true);
        // Not a WaitTimeoutError, which a test could take for the absence of records.
        const doubt = isUndecided() ? UNDECODED : (unreadable ?? (await expected.doubt()));
        throw doubt === undefined ? cause : new Error(`${cause.message}\n${doubt}`, { cause });
      }
    },
  };
}
