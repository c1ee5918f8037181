import { join } from 'node:path';
import { CachedScript, codeCacheName, moduleScript, systemClock } from '../base/index.ts';

/** The compiled command as a function of `require` and `__filename`. `scripts/build.mjs` builds it from `main.ts`. */
export const SCRIPT = 'program.cjs';
export const CACHE = codeCacheName('program');

/** The test broker, as the script requires it. */
export const TEST_BROKER = '../testing/broker.cjs';
/** `ottla/testing` has another cache of it, because the command changes V8's flags. */
export const TEST_BROKER_CACHE = codeCacheName('testing');

/** By this time after its start, a broker has compiled all functions that a start needs. */
const KEEP_AFTER_MS = 1_000;

export interface RunOptions {
  /** Whether the command will import the test broker, which then has a cache too. */
  readonly withTestBroker?: boolean;
  /** Called before the command runs, when V8's flags can be changed again. */
  readonly onLoaded?: () => void;
  /** Called when no cache remains to be written, so that V8's flags can be changed permanently. */
  readonly onSettled?: () => void;
}

/**
 * Runs the command in `folder` with V8's code cache. If there is no valid cache, it is written a little later.
 * @param load the `require` of a module in that folder
 */
export function runCached(folder: string, load: NodeJS.Require, options: RunOptions = {}): void {
  const { withTestBroker = false, onLoaded, onSettled } = options;
  const path = join(folder, SCRIPT);
  const brokerPath = join(folder, TEST_BROKER);
  const command = new CachedScript(path, join(folder, CACHE));
  const testBroker = withTestBroker
    ? new CachedScript(brokerPath, join(folder, TEST_BROKER_CACHE), moduleScript)
    : undefined;
  onLoaded?.();
  const unsettled = [command, ...(testBroker ? [testBroker] : [])].filter((script) => !script.isCacheSettled);
  if (unsettled.length === 0) onSettled?.();
  // After `onLoaded`, so that flags which it sets for a shorter time are restored when a cache is written.
  else
    systemClock.after(KEEP_AFTER_MS, () => {
      for (const script of unsettled) script.keepCacheLater();
      onSettled?.();
    });
  const program = command.run() as (require: (name: string) => unknown, path: string) => void;
  let exported: unknown;
  program((name) => (name === TEST_BROKER && testBroker ? (exported ??= testBroker.runAsModule()) : load(name)), path);
}
