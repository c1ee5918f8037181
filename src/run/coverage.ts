/** `ottla run --coverage`. One report covers all cells and repetitions. */
import { resolve } from 'node:path';
import { asError, clearNamedFile, PrivateFolder, writeNamedFile } from '../base/index.ts';
import { coverageOf, describeCoverage, readCounts } from '../observing/index.ts';
import { printError } from '../process/index.ts';

/** Throws FileError. The report comes at the exit, unless `report` was called before. */
export function watchCoverage(file: string): { readonly countsFolder: string; report(): void } {
  const path = resolve(file);
  clearNamedFile(path);
  const report = (): void => {
    process.off('exit', report);
    try {
      const coverage = coverageOf(readCounts(countsFolder));
      writeNamedFile(path, `${JSON.stringify(coverage, undefined, 2)}\n`);
      process.stderr.write(`ottla: ${describeCoverage(coverage, file)}\n`);
    } catch (error) {
      printError(asError(error), 'the coverage was not written: ');
      process.exitCode ||= 1;
    }
  };
  // Before the listener that removes the folder.
  process.on('exit', report);
  const countsFolder = PrivateFolder.temporary().create().path;
  return { countsFolder, report };
}
