import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const root = fileURLToPath(new URL('../..', import.meta.url));

/** The version of all artifacts. */
export const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };

/** Such as `linux-x64`. The Java package derives the same name from the properties of its JVM. */
export const platform = `${process.platform === 'win32' ? 'windows' : process.platform}-${process.arch}`;

export const executableSuffix = process.platform === 'win32' ? '.exe' : '';

/** On Windows these are batch files, which only a shell starts. */
const BATCH_FILES = ['npm', 'mvn'];

/** Runs a build tool. Rejects with its output if it fails. */
export function run(command: string, args: readonly string[], cwd = root): Promise<void> {
  const shell = process.platform === 'win32' && BATCH_FILES.includes(command);
  const words = shell ? args.map((each) => `"${each}"`) : args;
  return new Promise((resolve, reject) => {
    execFile(command, words, { cwd, shell, maxBuffer: 64 * 2 ** 20 }, (error, stdout) => {
      if (error === null) resolve();
      else reject(new Error(error.code === 'ENOENT' ? `${command} is not on the path` : `${error.message}${stdout}`));
    });
  });
}
