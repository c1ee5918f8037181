/** The folder of `ottla run --evidence`. The findings are written with their report. */
import { join } from 'node:path';
import { diskFileSystem, isLink, SharedFolder } from '../base/index.ts';
import { printError } from '../process/index.ts';
import { type RunningBrokers } from '../launch/index.ts';

const LOG = 'broker.log';
/** The files that a run writes at its end. A new run removes them first, so that a killed run does not leave those of an earlier one. */
const END_FILE = /^(findings\.txt|container\.log|(cluster\d+-)?(requests\.(txt|jsonl)|groups\.json))$/;

/** Returns the function that appends to the log at once, so that a job that is killed has it too. Throws as SharedFolder does. */
export function openEvidence(path: string, hasContainers: boolean): (text: string) => void {
  const folder = new SharedFolder(path);
  const isEndFile = (name: string): boolean => END_FILE.test(name);
  // A file of the user with one of these names must be reported before the command has run.
  folder.check(diskFileSystem.info(path)?.isDirectory === true ? diskFileSystem.list(path).filter(isEndFile) : []);
  folder.remove(isEndFile);
  const containers = hasContainers ? folder.folder('containers') : new SharedFolder(join(path, 'containers'));
  const earlier = isLink(containers.path) ? [] : containers.ownFolders();
  for (const each of earlier) each.remove(isEndFile);
  for (const each of earlier.length === 0 ? [] : [...earlier, containers]) each.removeIfEmpty();
  return folder.openLog(LOG);
}

/** A failure is printed, and leaves the exit code to the command. */
export async function saveEvidence(folder: string, running: RunningBrokers): Promise<void> {
  try {
    for (const [at, cluster] of [running, ...(running.further ?? [])].entries())
      for (const [name, text] of Object.entries((await cluster.evidence?.()) ?? {}))
        new SharedFolder(folder).write({ [at === 0 ? name : `cluster${at + 1}-${name}`]: text });
  } catch (error) {
    printError(error as Error, 'the evidence is incomplete: ');
  }
}
