import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Script } from 'node:vm';
import { diskFileSystem, isFileError, systemClock } from '../base/index.ts';

/**
 * The compiled command as a function of `require`, `__url` and `__import`. `scripts/build.mjs` builds it from
 * `main.ts`.
 */
export const SCRIPT = 'program.cjs';
/** V8's code cache for the script. It depends on the Node version and the processor. */
export const CACHE = `program-${process.version}-${process.arch}.cache`;

/** The test broker, a CommonJS module without `import()`, as the script imports it. */
export const TEST_BROKER = '../testing/index.cjs';
export const TEST_BROKER_CACHE = CACHE.replace('program', 'testing');

/** By this time after its start, a broker has compiled all functions that a start needs. */
const KEEP_AFTER_MS = 1_000;

export interface RunOptions {
  /** Whether the command will import the test broker, which then has a cache too. */
  readonly withTestBroker?: boolean;
  /** Called before the command runs, when V8's flags can be changed again. */
  readonly onLoaded?: () => void;
}

/**
 * Runs the command in `folder` with V8's code cache, because compiling takes a third of the start time. If there is no
 * valid cache, V8 compiles the script, and the cache is written a little later if the directory is writable. V8 rejects
 * the cache of another script or of other flags.
 */
export function runCached(folder: string, { withTestBroker = false, onLoaded }: RunOptions = {}): void {
  const command = compile(join(folder, SCRIPT), join(folder, CACHE), (bytes) => bytes.toString('latin1'));
  const testBroker = withTestBroker && compile(join(folder, TEST_BROKER), join(folder, TEST_BROKER_CACHE), asFunction);
  onLoaded?.();
  // After `onLoaded`, so that flags which it sets for a shorter time are restored when a cache is written.
  for (const each of [command, testBroker])
    if (each && each.script.cachedDataRejected !== false) systemClock.after(KEEP_AFTER_MS, () => keep(each));
  const program = command.script.runInThisContext() as (
    require: NodeJS.Require,
    url: string,
    load: (name: string) => Promise<unknown>,
  ) => void;
  let imported: Promise<unknown> | undefined;
  // In Node 20, a script that was loaded from a cache cannot call `import()` itself.
  const load = createRequire(command.path);
  program(load, pathToFileURL(command.path).href, async (name) => {
    if (name === TEST_BROKER && testBroker) return (imported ??= Promise.resolve(testBroker).then(exportsOf));
    // `import()` would first scan a bundle for its exports, which takes longer than running it.
    return name.endsWith('.cjs') ? (load(name) as unknown) : import(name);
  });
}

interface Compiled {
  readonly script: Script;
  readonly path: string;
  readonly cachePath: string;
}

/** A separate function, so that the cache (1 MiB) can be garbage-collected before the command runs. */
function compile(path: string, cachePath: string, sourceOf: (bytes: Buffer) => string): Compiled {
  const source = sourceOf(diskFileSystem.readFile(path));
  const cachedData = readIfThere(cachePath);
  return { script: new Script(source, { filename: path, ...(cachedData && { cachedData }) }), path, cachePath };
}

const asFunction = (commonJs: Buffer): string =>
  `(function (exports, require, module, __filename, __dirname) {${commonJs.toString()}\n})`;

function exportsOf({ script, path }: Compiled): unknown {
  const module = { exports: {} };
  const run = script.runInThisContext() as (...parameters: unknown[]) => void;
  run(module.exports, createRequire(path), module, path, dirname(path));
  return module.exports;
}

function keep({ script, cachePath }: Compiled): void {
  const fresh = `${cachePath}.${process.pid}`;
  try {
    const file = diskFileSystem.open(fresh, { create: true });
    file.write([script.createCachedData()], 0);
    file.sync();
    file.close();
    diskFileSystem.rename(fresh, cachePath);
  } catch (error) {
    // The directory is not writable for this user: run without a cache.
    if (!isFileError(error)) throw error;
  }
}

function readIfThere(path: string): Buffer | undefined {
  try {
    return diskFileSystem.readFile(path);
  } catch (error) {
    if (isFileError(error)) return undefined;
    throw error;
  }
}
