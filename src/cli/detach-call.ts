/** The process that the user has called with `--detach`. It reads no other flag, so that the broker begins as early as possible. */
import { join } from 'node:path';
import { DETACHED_VARIABLE, diskFileSystem, messageOf, Project, startInBackground } from '../base/index.ts';

/** Whether this process is to start another. It also changes the argument `-d` without a folder to `--detach`. */
export function isDetaching(): boolean {
  const { argv, env } = process;
  if (argv[2] !== 'start') return false;
  for (const [at, word] of argv.entries())
    if (word === '-d' && (argv[at + 1] ?? '-').startsWith('-')) argv[at] = '--detach';
  const asksForHelp = argv.some((word) => /^(-h|--help|-V|--version)$/.test(word));
  return argv.includes('--detach') && !asksForHelp && env[DETACHED_VARIABLE] === undefined;
}

export async function detach(): Promise<void> {
  try {
    const project = Project.at(process.cwd(), process.env);
    if (project === undefined) throw new Error('--detach needs a folder for its log: set HOME or XDG_STATE_HOME');
    diskFileSystem.makeDirectory(project.state);
    const logPath = join(project.state, `start-${process.pid}`);
    diskFileSystem.remove(logPath);
    // With the variable of npm, the broker would stop when the script has ended.
    const env = { ...process.env, npm_lifecycle_script: undefined, [DETACHED_VARIABLE]: logPath };
    const result = await startInBackground(process.argv.slice(1), env, logPath);
    if (typeof result === 'string') throw new Error(`the start was ended by ${result}`);
    if (typeof result === 'number') process.exitCode = result;
    else process.stdout.write(result.text);
  } catch (error) {
    process.stderr.write(`ottla: ${messageOf(error)}\n`);
    process.exitCode = 1;
  }
}
