import { resolve } from 'node:path';
import { Command } from 'commander';
import { shellWord } from '../../base/index.ts';
import { DEFAULT_DATA_DIR } from '../../settings/index.ts';
import { nearestProject, untilStopped, wipeData, type Project } from '../../project/index.ts';
import { NOT_RUNNING, onProject, say } from './action.ts';

export const stopCommand = (): Command =>
  onProject(new Command('stop'), stop, ({ wipe }) => wipe === true)
    .description("stop the project's broker, and return when its ports are free")
    .option(
      '--wipe',
      'also delete the data, so that the next start loads the contents and runs the init scripts again',
    );

async function stop(project: Project | undefined, { wipe = false }: { readonly wipe?: boolean }): Promise<number> {
  const record = await project?.running();
  const above =
    wipe && record === undefined ? await nearestProject(project?.read()?.folder ?? '.', process.env) : undefined;
  const aboveFolder = above?.state === project?.state ? undefined : above?.read()?.folder;
  if (project !== undefined) await untilStopped(project, record);
  const ended = project?.read();
  const isClean = record === undefined || ended?.exitCode === 0 || project?.isStopRequested(record) === false;
  const hasFailed = record?.isReady === true && ended?.startedMs === record.startedMs && !isClean;
  if (record !== undefined) project?.removeStopRequest(record);
  if (hasFailed) process.stderr.write('ottla: the broker has ended, but not cleanly; see `ottla logs --tail 20`\n');
  else if (aboveFolder !== undefined)
    say(
      `The last start in this folder has failed. For the project above it, run: ottla stop ${shellWord(aboveFolder)} --wipe`,
    );
  else say(record === undefined ? NOT_RUNNING : `Stopped Ottla for ${record.folder}.`);
  if (wipe) await wipeData(project, resolve(DEFAULT_DATA_DIR), say);
  return hasFailed && !wipe ? 1 : 0;
}
