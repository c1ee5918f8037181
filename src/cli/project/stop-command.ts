import { resolve } from 'node:path';
import { Command } from 'commander';
import { DEFAULT_DATA_DIR } from '../../start/settings/index.ts';
import { untilStopped, wipeData, type Project } from '../../start/project/index.ts';
import { NOT_RUNNING, onProject, say } from './action.ts';

export const stopCommand = (): Command =>
  onProject(new Command('stop'), stop, ({ wipe }) => wipe === true)
    .description("stop the project's broker, and return when its ports are free")
    .option('--wipe', 'also delete its data, so that the next start begins with the contents and init scripts');

async function stop(project: Project | undefined, { wipe = false }: { readonly wipe?: boolean }): Promise<number> {
  const record = await project?.running();
  if (project !== undefined) await untilStopped(project, record);
  const ended = project?.read();
  const isClean = record === undefined || ended?.exitCode === 0 || project?.isStopRequested(record) === false;
  const hasFailed = record?.isReady === true && ended?.startedMs === record.startedMs && !isClean;
  if (record !== undefined) project?.removeStopRequest(record);
  if (hasFailed) process.stderr.write('ottla: the broker has ended, but not cleanly; see `ottla logs --tail 20`\n');
  else say(record === undefined ? NOT_RUNNING : `Stopped Ottla for ${record.folder}.`);
  if (wipe) await wipeData(project, resolve(DEFAULT_DATA_DIR), say);
  return hasFailed && !wipe ? 1 : 0;
}
