#!/usr/bin/env node
/** The source of `dist/cli/main.js`. Kept small, because Node compiles it before the code cache is available. */
import { createRequire } from 'node:module';
import { setFlagsFromString as setV8Flag } from 'node:v8';
import { isBun, onHeavyReading, systemClock } from '../base/index.ts';
import { isClientCommand, startClientCommand } from './client-call.ts';
import { runCached } from './code-cache.ts';
import { detach, isDetaching } from './detach-call.ts';
import { startScript } from './script-call.ts';
import { unknownVariables } from './unknown-variables.ts';

const setFlagsFromString = (flag: string): void => (isBun ? undefined : setV8Flag(flag));

/** Duration of a start without log recovery. */
const START_MS = 500;

const nodeMajor = parseInt(process.versions.node, 10);

/** V8's flags during the start, and their default values afterwards. They save 5 MiB of an idle broker's memory. */
const flags = [
  // V8 would double the young generation for objects that only the start allocates, and never shrink it again.
  { start: '--semi-space-growth-factor=1', afterwards: '--semi-space-growth-factor=2' },
  // `listen` tests each address with a regular expression for IPv6, whose optimization takes a twentieth of a start.
  { start: '--no-regexp-optimization', afterwards: '--regexp-optimization' },
  // Postpones the baseline compiler. To turn it off and on again would crash a process with `--jitless`.
  {
    start: '--baseline-batch-compilation-threshold=1000000',
    afterwards: '--baseline-batch-compilation-threshold=4096',
  },
  // A few functions that a start calls often would load the optimizing compiler, which takes time and memory. Later versions of
  // Node use Maglev for them, and its code stays slow if it was compiled under this flag.
  // In Node 22, the flag also clears `--osr-from-maglev`. V8 would reject a code cache that is written without it.
  ...(nodeMajor <= 22
    ? [{ start: '--no-opt', afterwards: nodeMajor === 22 ? '--opt --osr-from-maglev' : '--opt' }]
    : []),
];

const hasFlag = (flag: string): boolean => process.argv.some((word) => word.split('=')[0] === flag);
const detaches = isDetaching();
const startsBroker = (): boolean => !detaches && (process.argv[2] === 'start' || process.argv[2] === 'run');
const needsTestBroker = (): boolean =>
  process.argv[2] === 'run' || (process.argv[2] === 'start' && ['--control', '--on-request'].some(hasFlag));

/** Node has compiled code for its modules, which V8 rejects once a flag has changed. So those that a command needs are loaded first. */
const loadOfNode = (...names: string[]): void =>
  names.forEach((name) => void createRequire(import.meta.url)(`node:${name}`));
if (startsBroker() || isClientCommand()) loadOfNode('net', 'tty', 'child_process', 'dns', 'dns/promises');
if (startsBroker()) loadOfNode('os', 'cluster');
if (isClientCommand()) loadOfNode('fs/promises', 'http');

/**
 * Collects the young generation on the event loop's own thread, permanently. Parallel collection waits for helper
 * threads, which wait for a processor on a busy machine (docs/design/performance.md). Set before the code cache is
 * read, because the cache is valid only for the same flags.
 */
if (!detaches) setFlagsFromString('--no-parallel-scavenge');

// Syncs and removals can occupy Node's four threads, and writes then wait for them. Node reads this at the pool's first use.
if (process.argv[2] === 'start') process.env['UV_THREADPOOL_SIZE'] ??= '12';

/** For scripts that stream records: a larger young generation would keep their dead buffers longer. */
const keepYoungGenerationSmall = (): void => setFlagsFromString('--semi-space-growth-factor=1');

/** For `ottla clone`, which reads the metadata of all partitions several times: V8 would let the heap grow to four times its live objects. */
const collectEarly = (): void => setFlagsFromString('--heap-growing-percent=50');

function setFlagsOfStart(): void {
  for (const { start } of flags) setFlagsFromString(start);
  const restore = (): void => flags.forEach(({ afterwards }) => setFlagsFromString(afterwards));
  systemClock.after(START_MS, restore);
  // Log recovery takes many times as long without the compilers.
  onHeavyReading(restore);
}

/**
 * V8 uses inline caches in a function only after about eight calls. A process that starts a broker for each test calls most
 * functions once for each, and its second to eighth broker take a quarter less time without that delay.
 */
const cacheFromFirstCall = (): void => setFlagsFromString('--no-lazy-feedback-allocation');

// The first process of a container ignores each signal for which it has no handler.
if (process.pid === 1)
  for (const [signal, code] of [
    ['SIGINT', 130],
    ['SIGTERM', 143],
  ] as const)
    process.on(signal, () => process.listenerCount(signal) === 1 && process.exit(code));

// A broker writes these warnings to its log.
if (process.argv[2] !== 'start')
  for (const warning of unknownVariables(process.env)) console.error(`ottla: ${warning}`);

if (detaches) void detach();
else if (startScript()) keepYoungGenerationSmall();
else if (isClientCommand()) startClientCommand(__dirname);
else
  runCached(__dirname, createRequire(import.meta.url), {
    withTestBroker: needsTestBroker(),
    ...(startsBroker() && { onLoaded: setFlagsOfStart }),
    ...(process.argv[2] === 'clone' && { onLoaded: collectEarly }),
    ...(hasFlag('--on-request') && { onSettled: cacheFromFirstCall }),
  });
