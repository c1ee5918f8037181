import { spawnSync } from 'node:child_process';
import { resolve } from 'node:path';
import { Command } from 'commander';
import { silentLogger } from '../../base/index.ts';
import { printError } from '../../process/index.ts';
import type { StartFlags } from '../../settings/index.ts';
import { parseConfigs } from '../start/start-command.ts';
import { projectFileOf, untilStopped, type Project, type ProjectRecord } from '../../project/index.ts';
import { onProject } from './action.ts';

export const restartCommand = (): Command =>
  onProject(new Command('restart'), restart)
    .description("restart the project's broker in the background, to apply changed files; the data stays")
    .option('-c, --config <name=value>', 'a broker config for this start only; may be repeated', parseConfigs);

const ANEW = 'run `ottla stop`, and then `ottla start -d` with its flags';

/** Why the call of the last start cannot be repeated. */
function obstacleOf({ call, service, dataFolders, isDetached }: ProjectRecord, isRunning: boolean): string | undefined {
  if (isRunning && !isDetached) return 'the broker runs in the foreground: stop and start it in its terminal';
  if (isRunning && service !== undefined && dataFolders.length === 0)
    return `a restart would lose the data in memory. To begin anew, ${ANEW}`;
  if (call?.words === undefined)
    return `Ottla has not stored the flags of the last start, as it does if one has a secret: ${ANEW}`;
  const unset = call.variables.filter((name) => process.env[name] === undefined);
  return unset.length === 0 ? undefined : `the last start had ${unset.join(', ')}: set these variables, or ${ANEW}`;
}

async function restart(
  project: Project | undefined,
  { config = new Map() }: Pick<StartFlags, 'config'>,
): Promise<number> {
  const running = await project?.running();
  const record = running ?? project?.read();
  if (project === undefined || record === undefined)
    throw new Error('this project has had no broker: run `ottla start -d`');
  const obstacle = obstacleOf(record, running !== undefined);
  if (obstacle !== undefined) throw new Error(obstacle);
  const { words = [], folder = '' } = record.call ?? {};
  const once = [...config].map((pair) => `--config-once=${pair.join('=')}`);
  const start = (...more: string[]): number =>
    spawnSync(
      process.execPath,
      [...process.execArgv, ...process.argv.slice(1, 2), 'start', '-d', '--restarted', ...words, ...once, ...more],
      {
        cwd: resolve(record.folder, folder),
        stdio: 'inherit',
      },
    ).status ?? 1;
  const status =
    running === undefined
      ? 0
      : start('--check', '--log-level=error') ||
        (words.includes('--no-project-file') ? 0 : await tryContents(record.folder));
  if (status !== 0) {
    process.stderr.write('ottla: nothing was changed, and the broker still runs\n');
    return status;
  }
  await untilStopped(project, running);
  const result = start();
  if (result !== 0 && (await project.running()) === undefined)
    process.stderr.write(
      'ottla: the broker is stopped, and its data is kept. Correct the cause, and run `ottla restart`\n',
    );
  return result;
}

/**
 * Loads the contents into a test broker, because only a broker can tell whether it accepts a topic's configs or a schema. Resolves to an exit
 * code.
 */
async function tryContents(folder: string): Promise<number> {
  const file = projectFileOf(folder);
  try {
    if (file !== undefined)
      await (
        await (await import('../../test-kit/index.ts')).startBroker({ files: [file], logger: { ...silentLogger } })
      ).stop();
    return 0;
  } catch (error) {
    printError(error as Error, `${file}: `);
    return 1;
  }
}
