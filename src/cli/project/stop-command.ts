import { join, resolve } from 'node:path';
import { Command } from 'commander';
import { diskFileSystem, folderId, sleep, systemClock } from '../../base/index.ts';
import type { Project, ProjectRecord } from '../../project/index.ts';
import { DEFAULT_DATA_DIR, ownFoldersOf } from '../../launch/index.ts';
import { NOT_RUNNING, onProject, say } from './action.ts';
import { refuseUsed, wipeFolders } from './wipe.ts';

const CHECK_MS = 20;
/** Compose gives each service ten seconds. */
const STOP_MS = 120_000;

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
  if (wipe) await wipeData(project);
  return hasFailed && !wipe ? 1 : 0;
}

/** @param record undefined if the broker has ended already; some of its processes may still be stopping */
async function untilStopped(project: Project, record: ProjectRecord | undefined): Promise<void> {
  const { pid, startedMs } = record ?? project.read() ?? {};
  if (record !== undefined) project.requestStop(record);
  const untilMs = systemClock.elapsed() + STOP_MS;
  while ((await project.hasProcesses()) && project.read()?.startedMs === startedMs) {
    if (systemClock.elapsed() > untilMs)
      throw new Error(
        `the broker, process ${pid}, has not stopped within ${STOP_MS / 1000} s; the request stays in force`,
      );
    await sleep(systemClock, CHECK_MS);
  }
}

async function wipeData(project: Project | undefined): Promise<void> {
  const record = project?.read();
  if (project === undefined || record === undefined) {
    // It may be a clone or a backup, on which no broker of this project has run.
    const folder = resolve(DEFAULT_DATA_DIR);
    const nodes = [folder, join(folder, 'controller')].filter((each) =>
      diskFileSystem.info(join(each, 'meta.properties')),
    );
    nodes.forEach(refuseUsed);
    if (nodes.length > 0)
      throw new Error(
        `nothing was deleted, because no start of this project on ${folder} is known; delete it yourself`,
      );
    return wipeFolders([]);
  }
  if (record.dataFolders.length === 0)
    return say(
      `The last start ${record.isReady ? 'had no data folder' : 'failed before it had a data folder'}, so nothing was deleted.`,
    );
  const folders = ownFoldersOf(record);
  const other = record.dataFolders.find((path) => !folders.includes(path));
  if (other !== undefined)
    throw new Error(
      `nothing was deleted, because ${other} is outside the project, and the last start was not detached`,
    );
  const isReplaced = (path: string): boolean => new Set([record.folderIds?.[path], folderId(path), undefined]).size > 2;
  const replaced = folders.find(isReplaced);
  if (replaced !== undefined)
    throw new Error(`nothing was deleted, because ${replaced} is another folder than the one that the last start used`);
  // A start waits for this lock.
  if ((await project.claim((before) => before?.startedMs === record.startedMs)) !== true)
    throw new Error('nothing was deleted, because the broker has been started again');
  wipeFolders(folders);
  const inputs = record.service?.inputs ?? {};
  if ('--with-services' in inputs)
    say('The other services keep their data; `docker compose down --volumes` deletes it.');
  if ('--remote-storage' in inputs) say('The remote storage keeps its files.');
}
