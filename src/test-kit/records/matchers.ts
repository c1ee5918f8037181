import * as v from 'valibot';
import { silentLogger } from '../../base/index.ts';
import type {
  AttachedBroker,
  FindingOptions,
  ReceivedRecord,
  RecordMatch,
  RecordWaitOptions,
  TestBroker,
  WaitOptions,
} from '../api/index.ts';
import { describeFindings } from '../../observing/index.ts';
import { anyObject, check, warn } from '../../input/index.ts';
import { kindOf } from '../../operations/target/index.ts';
import { describeRecords } from './describing.ts';

export interface MatcherOptions extends WaitOptions {
  /** After `.not`: the real time for which the condition must stay false. By default, it is checked once. */
  readonly during?: string | number;
}

type RecordOptions = MatcherOptions & Omit<RecordWaitOptions, 'ordered' | 'during'>;
type ListOptions = MatcherOptions & Omit<RecordWaitOptions, 'count' | 'during'>;
type GroupOptions = MatcherOptions & { readonly members?: number };
type LagOptions = MatcherOptions & { readonly topics?: readonly string[] };

/** Each matcher waits until its condition is true; after `.not`, it checks the condition once. Await the matchers. */
export interface BrokerMatchers<R = Promise<void>> {
  /**
   * Passes if the topic exists.
   * @example
   * await expect(broker).toHaveTopic('orders');
   */
  toHaveTopic(topic: string, options?: MatcherOptions): R;
  /**
   * Passes if the topic has a matching record.
   * @example
   * await expect(broker).toHaveRecord('orders', { value: { drink: 'tea' } });
   * await expect(broker).not.toHaveRecord('orders.DLT');
   */
  toHaveRecord(topic: string, match?: RecordMatch, options?: RecordOptions): R;
  /**
   * Passes if the topic has exactly one record for each match, in this order.
   * @example
   * await expect(broker).toHaveRecords('orders', ['coffee', 'tea']);
   */
  toHaveRecords(topic: string, matches: readonly RecordMatch[], options?: ListOptions): R;
  /**
   * Passes if the group is stable.
   * @example
   * await expect(broker).toHaveGroup('kitchen', { members: 2 });
   */
  toHaveGroup(group: string, options?: GroupOptions): R;
  /**
   * Passes if the group has committed all records.
   * @example
   * await expect(broker).toHaveZeroLag('kitchen');
   */
  toHaveZeroLag(group: string, options?: LagOptions): R;
  /**
   * Passes if clients have done nothing that would hurt in production, except for the allowed kinds. It does not wait.
   * @example
   * await expect(broker).toHaveNoFindings({ allow: ['unsafe-acks'] });
   */
  toHaveNoFindings(options?: FindingOptions): R;
}

interface MatcherContext {
  readonly isNot?: boolean;
}

interface MatcherResult {
  readonly pass: boolean;
  readonly message: () => string;
}

/** A test broker, a test cluster or an attached broker. */
type Subject = Pick<
  TestBroker | AttachedBroker,
  'waitForTopic' | 'waitForRecords' | 'waitForGroup' | 'waitForZeroLag' | 'transcript' | 'findings'
>;

const SHOWN_REQUESTS = 10;

/** The errors which mean that a condition is false. By name, because the broker can come from another copy of this module. */
const VERDICTS: ReadonlySet<unknown> = new Set(['WaitTimeoutError', 'TooManyRecordsError']);

function checkSubject(subject: unknown): void {
  if (typeof (subject as Partial<Subject> | null | undefined)?.waitForRecords !== 'function')
    throw new Error(`expect() needs a test broker or a test cluster, but got ${kindOf(subject)}`);
}

/**
 * Turns a wait into a matcher. An error that is no verdict fails the test, also after `.not`.
 * @param wait resolves to what the broker has
 */
async function resultOf(
  { isNot = false }: MatcherContext,
  subject: unknown,
  options: MatcherOptions,
  wait: (options: WaitOptions) => Promise<string>,
): Promise<MatcherResult> {
  checkSubject(subject);
  check(anyObject, options, 'options');
  const { during, ...ofWait } = options;
  if (!isNot && during !== undefined) throw new Error('during is for matchers after .not; use timeout');
  if (isNot && (options.timeout ?? 0) !== 0)
    warn(silentLogger, 'after .not, a matcher ignores timeout; use during to watch for some time');
  const result = async (pass: boolean, message: string): Promise<MatcherResult> => {
    const requests = pass === isNot ? await (subject as Subject).transcript(SHOWN_REQUESTS) : '';
    return { pass, message: () => (requests === '' ? message : `${message}\n\nThe last requests:\n${requests}`) };
  };
  let what: string;
  try {
    what = await wait(isNot ? { ...ofWait, timeout: during ?? 0 } : ofWait);
  } catch (error) {
    if (!VERDICTS.has((error as Error | undefined)?.name)) throw error;
    return result(false, (error as Error).message);
  }
  return result(true, `the broker has ${what}`);
}

/** After `.not`, the timeout is no time for which a wait for no records must watch. */
const unwatched = ({ isNot }: MatcherContext, options: WaitOptions): RecordWaitOptions =>
  isNot === true ? { ...options, during: 0 } : options;

const listed = (records: readonly ReceivedRecord[]): string => describeRecords(records, (record) => record);

/** For `expect.extend(matchers)` of Jest and Vitest. */
export const matchers = {
  toHaveTopic(
    this: MatcherContext,
    broker: Subject,
    topic: string,
    options: MatcherOptions = {},
  ): Promise<MatcherResult> {
    return resultOf(this, broker, options, (wait) => broker.waitForTopic(topic, wait).then(() => `topic ${topic}`));
  },
  toHaveRecord(
    this: MatcherContext,
    broker: Subject,
    topic: string,
    match: RecordMatch = {},
    options: RecordOptions = {},
  ): Promise<MatcherResult> {
    return resultOf(this, broker, options, async (wait) => {
      if (Array.isArray(match)) throw new Error('toHaveRecord takes one match; toHaveRecords takes a list');
      const found = await broker.waitForRecords(topic, match, unwatched(this, wait));
      return `${found.length === 1 ? 'a matching record' : `${found.length} matching records`} in ${topic}${listed(found)}`;
    });
  },
  toHaveRecords(
    this: MatcherContext,
    broker: Subject,
    topic: string,
    matches: readonly RecordMatch[],
    options: ListOptions = {},
  ): Promise<MatcherResult> {
    return resultOf(this, broker, options, async (wait) => {
      check(v.array(v.any()), matches, 'the matches of toHaveRecords');
      const found = await broker.waitForRecords(topic, matches, {
        ...unwatched(this, wait),
        exact: options.exact ?? true,
      });
      return `these ${found.length} records in ${topic}${listed(found)}`;
    });
  },
  toHaveGroup(
    this: MatcherContext,
    broker: Subject,
    group: string,
    options: GroupOptions = {},
  ): Promise<MatcherResult> {
    return resultOf(this, broker, options, (wait) => broker.waitForGroup(group, wait).then(() => `group ${group}`));
  },
  toHaveZeroLag(
    this: MatcherContext,
    broker: Subject,
    group: string,
    options: LagOptions = {},
  ): Promise<MatcherResult> {
    return resultOf(this, broker, options, (wait) =>
      broker.waitForZeroLag(group, wait).then(() => `no lag of ${group}`),
    );
  },
  async toHaveNoFindings(broker: Subject, options: FindingOptions = {}): Promise<MatcherResult> {
    checkSubject(broker);
    const findings = await broker.findings(options);
    return { pass: findings.length === 0, message: () => `the broker has ${describeFindings(findings)}` };
  },
};
