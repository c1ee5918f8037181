/**
 * The script inside the executable. dist/ reads neighbouring files and packages, so the script unpacks the runtime once, and runs it
 * from there.
 */
import { existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { homedir, tmpdir } from 'node:os';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { getRawAsset } from 'node:sea';
import { unpack } from './archive.ts';

/** The version and a hash of the runtime; set by executable.ts. */
declare const RUNTIME_NAME: string;

const MAIN = 'dist/cli/main.js';
const user = process.getuid?.();

/** Functions, because a user of a container can be without a home. */
function cacheFolders(): (() => string)[] {
  const { OTTLA_CACHE_DIR, XDG_CACHE_HOME, LOCALAPPDATA } = process.env;
  if (OTTLA_CACHE_DIR) return [() => OTTLA_CACHE_DIR];
  return [
    () => join(XDG_CACHE_HOME || LOCALAPPDATA || join(homedir(), '.cache'), 'ottla'),
    () => join(tmpdir(), `ottla-${user ?? 'cache'}`),
  ];
}

/** Returns the folder of the runtime in `cache`. Several processes can call this at the same time. */
function runtimeIn(cache: string): string {
  mkdirSync(cache, { recursive: true, mode: 0o700 });
  const { uid, mode } = statSync(cache);
  // Whoever can write there could replace the code.
  if (user !== undefined && ((uid !== user && uid !== 0) || (mode & 0o022) !== 0))
    throw new Error(`other users can write to ${cache}`);
  const folder = join(cache, RUNTIME_NAME);
  if (existsSync(folder)) return folder;
  const fresh = mkdtempSync(`${folder}.`);
  try {
    unpack(getRawAsset('runtime'), fresh);
    renameSync(fresh, folder);
  } catch (error) {
    rmSync(fresh, { recursive: true, force: true });
    if (!existsSync(folder)) throw error;
  }
  return folder;
}

function runtime(): string {
  const reasons: string[] = [];
  for (const cache of cacheFolders()) {
    try {
      const folder = runtimeIn(resolve(cache()));
      if (existsSync(join(folder, MAIN))) return folder;
      reasons.push(`${folder} is incomplete, delete it`);
    } catch (error) {
      reasons.push((error as Error).message);
    }
  }
  console.error(`ottla: cannot unpack its files (${reasons.join('; ')}); set OTTLA_CACHE_DIR to a folder of your own`);
  return process.exit(1);
}

const folder = runtime();
/** The command appears as a file in this folder, with the name by which it was called: links such as `kafka-topics` depend on it. */
const commands = join(folder, 'bin');
// A child process gets its script as the first argument, as Node would.
const isChild = process.argv[2]?.startsWith(folder + sep) === true;
if (isChild) process.argv.splice(1, 1);
else process.argv[1] = join(commands, basename(process.argv0));
const script = process.argv[1] ?? '';
createRequire(join(folder, MAIN))(dirname(script) === commands ? join(folder, MAIN) : script);
