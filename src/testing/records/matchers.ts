import type { RecordMatch, TestBroker, WaitOptions } from '../api/index.ts';

/** Each matcher waits until its condition is true; after `.not`, it checks the condition once. Await the matchers. */
export interface BrokerMatchers<R = Promise<void>> {
  toHaveTopic(topic: string, options?: WaitOptions): R;
  toHaveRecord(topic: string, match?: RecordMatch, options?: WaitOptions & { readonly count?: number }): R;
  /** Passes if the group is stable. */
  toHaveGroup(group: string, options?: WaitOptions & { readonly members?: number }): R;
  toHaveZeroLag(group: string, options?: WaitOptions & { readonly topics?: readonly string[] }): R;
}

interface MatcherContext {
  readonly isNot?: boolean;
}

interface MatcherResult {
  readonly pass: boolean;
  readonly message: () => string;
}

/** Turns a wait into a matcher. After `.not`, it does not wait. */
async function resultOf(
  { isNot = false }: MatcherContext,
  what: string,
  { timeout }: WaitOptions,
  wait: (options: WaitOptions) => Promise<unknown>,
): Promise<MatcherResult> {
  const options = isNot ? { timeout: 0 } : timeout === undefined ? {} : { timeout };
  try {
    await wait(options);
    return { pass: true, message: () => `the broker has ${what}` };
  } catch (error) {
    return { pass: false, message: () => (error as Error).message };
  }
}

/** For `expect.extend(matchers)` of Jest and Vitest. */
export const matchers = {
  toHaveTopic(this: MatcherContext, broker: TestBroker, topic: string, options: WaitOptions = {}) {
    return resultOf(this, `topic ${topic}`, options, (wait) => broker.waitForTopic(topic, wait));
  },
  toHaveRecord(
    this: MatcherContext,
    broker: TestBroker,
    topic: string,
    match: RecordMatch = {},
    { count = 1, ...options }: WaitOptions & { readonly count?: number } = {},
  ) {
    const wait = (given: WaitOptions): Promise<unknown> => broker.waitForRecords(topic, match, { ...given, count });
    return resultOf(this, `a matching record in ${topic}`, options, wait);
  },
  toHaveGroup(
    this: MatcherContext,
    broker: TestBroker,
    group: string,
    { members, ...options }: WaitOptions & { readonly members?: number } = {},
  ) {
    const size = members === undefined ? {} : { members };
    return resultOf(this, `group ${group}`, options, (wait) => broker.waitForGroup(group, { ...wait, ...size }));
  },
  toHaveZeroLag(
    this: MatcherContext,
    broker: TestBroker,
    group: string,
    { topics, ...options }: WaitOptions & { readonly topics?: readonly string[] } = {},
  ) {
    const wanted = topics === undefined ? {} : { topics };
    return resultOf(this, `no lag of ${group}`, options, (wait) =>
      broker.waitForZeroLag(group, { ...wait, ...wanted }),
    );
  },
};
