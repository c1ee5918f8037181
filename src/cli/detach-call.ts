/** The process that the user has called with `--detach`. It reads no other flag, so that the broker begins as early as possible. */
import { dirname } from 'node:path';
import { messageOf, PrivateFolder, startInBackground } from '../base/index.ts';
import { DETACHED_VARIABLE, projectAt, projectFileOf } from '../project/index.ts';

/** Whether this process is to start another. */
export function isDetaching(): boolean {
  const { argv, env } = process;
  if (argv[2] !== 'start') return false;
  const startsNothing = argv.some((word) => /^(-h|--help|-V|--version|--check)$/.test(word));
  return (
    argv.some((word) => /^(--detach|-d|-d[pc].*)$/.test(word)) && !startsNothing && env[DETACHED_VARIABLE] === undefined
  );
}

export async function detach(): Promise<void> {
  try {
    const project = await projectAt(dirname(projectFileOf('.') ?? '.'), process.env);
    if (project === undefined) throw new Error('--detach needs a folder for its log: set HOME or XDG_STATE_HOME');
    const logPath = new PrivateFolder(project.state).create().write(`start-${process.pid}`, '');
    // With the variable of npm, the broker would stop when the script has ended.
    const env = { ...process.env, npm_lifecycle_script: undefined, [DETACHED_VARIABLE]: logPath };
    const result = await startInBackground(process.argv.slice(1), env, logPath);
    if (typeof result === 'string') throw new Error(`the start was ended by ${result}`);
    process.exitCode = typeof result === 'number' ? result : result.exitCode;
    if (typeof result === 'object') process.stdout.write(result.text);
  } catch (error) {
    process.stderr.write(`ottla: ${messageOf(error)}\n`);
    process.exitCode = 1;
  }
}
