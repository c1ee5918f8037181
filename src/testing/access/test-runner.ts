/** Reads how long the running test may take, so that a wait can fail before its runner does, and say what is missing. */
import { systemClock } from '../../base/index.ts';

export interface TestLimit {
  readonly ms: number;
  /** When its timer began or later, by `systemClock.elapsed`. Undefined if another limit may apply, such as that of a hook. */
  readonly startedMs: number | undefined;
  readonly runner: string;
  readonly howToRaise: string;
}

interface JestStep {
  readonly timeout?: number | undefined;
  readonly concurrent?: boolean;
}

interface JestState {
  readonly testTimeout: number;
  readonly currentlyRunningTest: JestStep | null;
}

interface VitestTask {
  readonly type: string;
  readonly timeout?: number;
  readonly concurrent?: boolean;
  readonly result?: {
    readonly state: string;
    readonly startTime?: number;
    readonly retryCount?: number;
    readonly repeatCount?: number;
    readonly hooks?: Readonly<Record<string, string>>;
  };
}

/** These are undocumented, so each may be missing. */
const globals = globalThis as Record<symbol, unknown> & {
  readonly __vitest_worker__?: {
    readonly current?: VitestTask;
    readonly config?: { readonly testTimeout: number; readonly hookTimeout: number };
  };
  readonly Bun?: { readonly main: string };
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
  const state = key && (globals[key] as JestState | undefined);
  if (state === undefined) return undefined;
  return {
    ms: (jestStep ?? state.currentlyRunningTest)?.timeout || state.testTimeout,
    startedMs: jestStep?.startedMs,
    runner: 'Jest',
    howToRaise: 'set testTimeout: 30_000 in its config, or call jest.setTimeout(30_000)',
  };
}

/** The first wait in each run of a test whose hooks have taken an unknown time. */
const firstWaits = new WeakMap<VitestTask, Map<string, number>>();

function vitestLimit(): TestLimit | undefined {
  const { current: task, config } = globals.__vitest_worker__ ?? {};
  if (config === undefined) return undefined;
  const about = { runner: 'Vitest', howToRaise: 'set testTimeout and hookTimeout to 30_000 in its config' };
  const { state, startTime, retryCount = 0, repeatCount = 0, hooks = {} } = task?.result ?? {};
  if (task?.type !== 'test' || state !== 'run' || Object.values(hooks).includes('run'))
    return { ...about, ms: config.hookTimeout, startedMs: undefined };
  if (task.timeout === undefined || task.concurrent === true)
    return { ...about, ms: task.timeout ?? config.testTimeout, startedMs: undefined };
  const nowMs = systemClock.elapsed();
  if (startTime !== undefined && retryCount + repeatCount + Object.keys(hooks).length === 0)
    return { ...about, ms: task.timeout, startedMs: nowMs - (systemClock.now() - startTime) };
  const run = `${retryCount} ${repeatCount}`;
  const startedMs = firstWaits.get(task)?.get(run) ?? nowMs;
  firstWaits.set(task, new Map([[run, startedMs]]));
  return { ...about, ms: task.timeout, startedMs };
}

/** Bun does not tell its limit, so this is its default. */
const bunLimit = (): TestLimit | undefined =>
  /[._](test|spec)\.[cm]?[jt]sx?$/.test(globals.Bun?.main ?? '')
    ? { ms: 5_000, startedMs: undefined, runner: 'By default, Bun', howToRaise: 'run bun test --timeout 30000' }
    : undefined;

/** Undefined under other runners, and without a limit. */
export function testLimit(): TestLimit | undefined {
  const limit = vitestLimit() ?? jestLimit() ?? bunLimit();
  return limit !== undefined && limit.ms > 0 ? limit : undefined;
}
