/** Reads the name of the running test, and how long it may take, so that a wait can fail before its runner does, and say what is missing. */
import { createRequire } from 'node:module';
import { systemClock } from '../../base/index.ts';

export interface TestLimit {
  readonly ms: number;
  /** When its timer began, by `systemClock.elapsed`. */
  readonly startedMs: number;
  readonly runner: string;
  readonly howToRaise: string;
}

interface JestStep {
  readonly timeout?: number | undefined;
  readonly concurrent?: boolean;
}

interface VitestTask {
  readonly name?: string;
  readonly concurrent?: boolean;
}

/** These are undocumented, so each may be missing. */
const globals = globalThis as Record<symbol, unknown> & {
  readonly __vitest_worker__?: { readonly current?: VitestTask };
  readonly __vitest_index__?: { readonly TestRunner?: { readonly prototype: object } };
};

/** The hook or the function of a test that Jest 30 runs now. Earlier versions have no such events. */
let jestStep: (JestStep & { readonly startedMs: number }) | undefined;
const jestHandlers = globals[Symbol.for('EVENT_HANDLERS')];
if (Array.isArray(jestHandlers))
  jestHandlers.push(({ name, hook, test }: { name: string; hook?: JestStep; test?: JestStep }) => {
    const { timeout, concurrent = false } = hook ?? test ?? {};
    const begins = (name === 'hook_start' || name === 'test_fn_start') && !concurrent;
    jestStep = begins ? { timeout, startedMs: systemClock.elapsed() } : undefined;
  });

function jestLimit(): TestLimit | undefined {
  const key = Object.getOwnPropertySymbols(globals).find(({ description }) => description === 'JEST_STATE_SYMBOL');
  const state = key && (globals[key] as { readonly testTimeout: number } | undefined);
  if (state === undefined || jestStep === undefined) return undefined;
  return {
    ms: jestStep.timeout || state.testTimeout,
    startedMs: jestStep.startedMs,
    runner: 'Jest',
    howToRaise: 'set testTimeout: 30_000 in its config, or call jest.setTimeout(30_000)',
  };
}

/** Vitest sets a property of its runner while the timer of a test or hook runs. `aroundEach` and `aroundAll` do not set it. */
let vitestStep: { readonly ms: number; readonly startedMs: number; readonly task: VitestTask | undefined } | undefined;
const vitestRunner = globals.__vitest_index__?.TestRunner?.prototype;

function followVitest<T>(
  property: string,
  limitIn: (value: T) => { readonly ms: number; readonly leftMs: number },
): void {
  let current: T | undefined;
  if (vitestRunner === undefined) return;
  Object.defineProperty(vitestRunner, property, {
    configurable: true,
    get: () => current,
    set(value: T | undefined) {
      current = value;
      const [limit, task] = [value === undefined ? undefined : limitIn(value), globals.__vitest_worker__?.current];
      vitestStep = limit && { ms: limit.ms, startedMs: systemClock.elapsed() - limit.ms + limit.leftMs, task };
    },
  });
}
// Vitest 4.1
followVitest('_currentTaskTimeout', (ms: number) => ({ ms, leftMs: ms }));
// Vitest 5. After a timeout it later restores a deadline that has passed.
followVitest('_deadline', (deadline: { startTime: number; endTime: number; remaining?: () => number }) => {
  const leftMs = deadline.remaining?.() ?? 0;
  return { ms: leftMs > 0 ? Math.round(deadline.endTime - deadline.startTime) : 0, leftMs };
});

function vitestLimit(): TestLimit | undefined {
  const task = globals.__vitest_worker__?.current;
  // The property stays set after a timeout, and concurrent tests overwrite it.
  if (vitestStep === undefined || vitestStep.task !== task || task?.concurrent === true) return undefined;
  const { ms, startedMs } = vitestStep;
  return { ms, startedMs, runner: 'Vitest', howToRaise: 'set testTimeout and hookTimeout to 30_000 in its config' };
}

/** The running tests of node:test, with their parents. */
const nodeTests = new Set<{ readonly name: string; readonly fullName?: string }>();

/** Call it before the tests are declared, because a suite copies the hooks that exist then. */
export function followNodeTests(): void {
  // A hook would start the runner, and its report, in a program that has no tests.
  if ((process as { moduleLoadList?: string[] }).moduleLoadList?.includes('NativeModule test') !== true) return;
  const { beforeEach } = createRequire(process.execPath)('node:test') as typeof import('node:test');
  beforeEach((test) => {
    nodeTests.add(test);
    test.signal.addEventListener('abort', () => nodeTests.delete(test));
  });
}

/** Empty for concurrent tests, which ends the name of the test before them. */
function nodeTestName(): string {
  const paths = [...nodeTests].map(({ name, fullName = name }) => fullName);
  const innermost = paths.filter((path) => !paths.some((other) => other.startsWith(`${path} > `)));
  return (innermost.length === 1 && innermost[0]) || '';
}

/** Undefined outside Jest, Vitest and node:test, and for concurrent tests of the first two. */
export function testName(): string | undefined {
  if (nodeTests.size > 0) return nodeTestName();
  const task = globals.__vitest_worker__?.current;
  if (task !== undefined) return task.concurrent === true ? undefined : task.name;
  const ofJest = globals[Symbol.for('$$jest-matchers-object')] as { state?: { currentTestName?: string } } | undefined;
  return Array.isArray(jestHandlers) && jestStep === undefined ? undefined : ofJest?.state?.currentTestName;
}

/** Undefined without a limit, and if the runner does not tell it. */
export function testLimit(): TestLimit | undefined {
  const limit = vitestLimit() ?? jestLimit();
  return limit !== undefined && limit.ms > 0 ? limit : undefined;
}
