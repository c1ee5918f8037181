/** The folder of `ottla run --evidence`. The findings are written with their report. */
import { join } from 'node:path';
import { appendTo, diskFileSystem, keepBounded, olderPartOf, writeReport } from '../../../base/index.ts';
import { printError } from '../../process/index.ts';
import type { RunningBrokers } from '../runners/running.ts';

const LOG = 'broker.log';
/** What a run writes at its end, which must not stand for a later run that is killed. */
const OF_END = /^(findings\.txt|(cluster\d+-)?(requests\.(txt|jsonl)|groups\.json))$/;

/** Returns the function that appends to the log at once, so that a job that is killed has it too. Throws FileError. */
export function openEvidence(folder: string): (text: string) => void {
  const path = join(folder, LOG);
  writeReport(path, '');
  for (const name of diskFileSystem.list(folder))
    if (OF_END.test(name) || name === olderPartOf(LOG)) diskFileSystem.remove(join(folder, name));
  if (diskFileSystem.list(folder).includes('containers')) diskFileSystem.removeTree(join(folder, 'containers'));
  keepBounded(path);
  return appendTo(path);
}

/** A failure is printed, and leaves the exit code to the command. */
export async function saveEvidence(folder: string, running: RunningBrokers): Promise<void> {
  try {
    for (const [at, cluster] of [running, ...(running.further ?? [])].entries())
      for (const [name, text] of Object.entries((await cluster.evidence?.()) ?? {}))
        writeReport(join(folder, at === 0 ? name : `cluster${at + 1}-${name}`), text);
  } catch (error) {
    printError(error as Error, 'the evidence is incomplete: ');
  }
}
