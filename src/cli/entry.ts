#!/usr/bin/env node
/** The source of `dist/cli/main.js`, which loads the chunks of `main.ts`. Kept small, because it has no code cache. */
import { createRequire } from 'node:module';
import { basename, join } from 'node:path';
import { setFlagsFromString } from 'node:v8';
import { ChunkLoader, isBun, systemClock } from '../base/index.ts';
import type * as Main from './main.ts';

/** By this time after its start, a broker has compiled all functions that a start needs. */
const SETTLED_MS = 1_000;

const [, path = '', word = ''] = process.argv;
const link = basename(path);
const command = link.startsWith('kafka-') ? link : word;
const startsBroker = /^(start|run(-once)?|kafka-server-start(\.sh)?)$/.test(command);

const folder = join(__dirname, '../chunks');
const use = startsBroker ? 'start' : /^[a-z-]*/.exec(command)![0];
const loader = isBun ? undefined : new ChunkLoader(folder, use);

const setV8Flag = (flag: string): void => (isBun ? undefined : setFlagsFromString(flag));

/**
 * Each flag with its value during a start, and with its default. Most code of a start never runs again, so compiling it does not
 * pay, and V8 would enlarge the young generation for its objects. Higher counts would slow the recovery of logs.
 */
const START_FLAGS = [
  ['--semi-space-growth-factor', 1, 2],
  ['--baseline-batch-compilation-threshold', 1_000_000, 4_096],
  ['--invocation-count-for-maglev', 3_000, 400],
  ['--invocation-count-for-maglev-osr', 500, 100],
] as const;

/** V8 rejects a code cache that was written under other flags. So Node's own modules, which have one, are loaded first. */
function setStartFlags(): void {
  for (const name of ['net', 'child_process', 'cluster', 'dns', 'dns/promises', 'os']) process.getBuiltinModule(name);
  // A broker on disk locks its folder with SQLite, and a test broker has the control API.
  if (!process.argv.some((each) => /^--(memory|on-request)$/.test(each))) process.getBuiltinModule('sqlite');
  if (process.argv.some((each) => /^(run(-once)?|--control|--on-request)$/.test(each)))
    process.getBuiltinModule('http');
  for (const [flag, value] of START_FLAGS) setV8Flag(`${flag}=${value}`);
  // Parallel collection waits for helper threads, which wait for a processor on a busy machine (docs/design/performance.md).
  setV8Flag('--no-parallel-scavenge');
}

function settle(): void {
  process.off('exit', keepCachesAtExit);
  // The next start reads the caches under the flags of a start.
  loader?.keepCaches();
  for (const [flag, , value] of START_FLAGS) setV8Flag(`${flag}=${value}`);
}

/** `listen` tests each address with a regular expression for IPv6, whose optimization takes a twentieth of a start. */
function compileAddressTest(): void {
  const { isIPv6 } = process.getBuiltinModule('node:net');
  setV8Flag('--no-regexp-optimization');
  // V8 compiles it at the first use, and to machine code at the second.
  for (const address of ['::', '::1']) isIPv6(address);
  setV8Flag('--regexp-optimization');
}

/** A cache gets the functions that have run, and a command that fails or prints its help has run few. */
function keepCachesAtExit(code: number): void {
  if (code === 0 && !process.argv.some((each) => /^(-h|--help)$/.test(each))) loader?.keepCaches();
}

if (startsBroker && !isBun) setStartFlags();
// These run for long, so they can do without the compiled code of Node's modules. Their caches are written under the same flags.
if (/^kafka-(console-|verifiable-|.*-perf-test)/.test(command)) {
  // A larger young generation would keep the dead buffers of records longer.
  setV8Flag('--semi-space-growth-factor=1');
  setV8Flag('--no-parallel-scavenge');
}
// It reads the metadata of all partitions several times, and V8 would let the heap grow to four times its live objects.
if (command === 'clone') setV8Flag('--heap-growing-percent=50');

if (startsBroker) compileAddressTest();
// The process of a short test run ends before it has settled.
if (!startsBroker || process.argv.includes('--on-request')) process.once('exit', keepCachesAtExit);

const { main } = (loader?.require ?? createRequire(join(folder, 'chunk.cjs')))('./command.cjs') as typeof Main;
const started = main();
const settleLater = (): void => void systemClock.after(SETTLED_MS, settle);
// A start can take seconds on a busy machine, and an earlier cache would stay incomplete. `run` resolves only after its command.
if (command.startsWith('run')) settleLater();
else if (startsBroker) void started.then(settleLater);
