import { isError, type Logger } from '../../base/index.ts';
import { hasSchemaId, isPlainObject } from '../../serde/index.ts';
import { appendRecords } from '../access/appending.ts';
import { TopicReader } from '../access/reading.ts';
import type { TestTarget } from '../access/target.ts';
import type { RecordMethods, RecordWaitOptions } from '../api/index.ts';
import { checkType, type PropertyTypes } from '../input/checks.ts';
import { warn } from '../input/warnings.ts';
import { checkWaitOptions, type Activity } from '../waits/waiting.ts';
import { expectation } from './expectations.ts';
import { encodeRecords } from './producing.ts';
import { decodeRecords, received } from './received.ts';
import { hasRegistry, NO_REGISTRY } from './registry-access.ts';

const WAIT_OPTIONS: PropertyTypes<Exclude<keyof RecordWaitOptions, 'timeout'>> = {
  count: ['number'],
  exact: ['boolean'],
  ordered: ['boolean'],
};

/** Probably a misspelt variable. It is no error, because a helper can pass its optional parameters on. */
const hasOnlyUndefined = (match: unknown): boolean =>
  isPlainObject(match) && Object.keys(match).length > 0 && Object.values(match).every((each) => each === undefined);

export function recordMethods(target: TestTarget, activity: Activity, logger: Logger): RecordMethods {
  return {
    async produce(topic, ...records) {
      checkType('topic', topic, ['string']);
      await target.ready();
      return appendRecords(target, topic, await encodeRecords(target, topic, records.flat()));
    },
    records: async (topic) => (await decodeRecords(target, await new TopicReader(topic).next(target))).map(received),
    async waitForRecords(topic, match = {}, options = {}) {
      checkWaitOptions('waitForRecords', options, WAIT_OPTIONS);
      const reader = new TopicReader(topic);
      const expected = expectation(topic, match, options);
      if ([match].flat().some(hasOnlyUndefined))
        warn(logger, `all properties of a match for ${topic} are undefined, so every record matches`);
      const needsFields = [match].flat().some((each: unknown) => isPlainObject(each) && isPlainObject(each['value']));
      const seen = { encoded: false };
      const check = async (): ReturnType<typeof expected.add> => {
        const records = await reader.next(target);
        seen.encoded ||= needsFields && records.some(({ value }) => value !== null && hasSchemaId(value));
        return expected.add(await decodeRecords(target, records));
      };
      try {
        return (await activity.until(check, { timeout: options.timeout, missing: () => expected.missing() })).map(
          received,
        );
      } catch (cause) {
        // Records that cannot be decoded may match, so `.not` must not pass.
        if (!isError(cause, 'WaitTimeoutError') || !seen.encoded || hasRegistry(target)) throw cause;
        throw new Error(`${cause.message}\nSome values start with the id of a schema, but ${NO_REGISTRY}`, { cause });
      }
    },
  };
}
