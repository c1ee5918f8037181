import type { Start, TestKit } from '../launch/index.ts';
import type { Matrix } from '../settings/index.ts';
import { ChildRuns } from './child-runs.ts';
import type { MatrixFiles } from './matrix-report.ts';
import { runMatrix } from './matrix.ts';
import { repeatRun, type RepeatedRun } from './repeat.ts';
import { runOnce } from './run-once.ts';

export interface AskedRuns extends RepeatedRun, MatrixFiles {
  readonly matrix: Matrix;
  /** The file for the coverage. */
  readonly coverage?: string;
}

/** Runs the command once, repeatedly, or in each cell of a matrix, and exits. @param start was read from `asked.flags` */
export async function runAsAsked(start: Start, asked: AskedRuns, testKit: TestKit): Promise<void> {
  const { flags, words, times, typedFlags, matrix, coverage: file } = asked;
  const coverage = file === undefined ? undefined : (await import('./coverage.ts')).watchCoverage(file);
  const countsFolder = coverage?.countsFolder;
  if (matrix.size === 0 && times === 1) {
    const options = start.options.mode === 'server' ? start.options : { ...start.options, countsFolder };
    return runOnce({ ...start, options }, words, testKit);
  }
  const runs = new ChildRuns();
  const run = { flags: { ...flags, countsFolder }, words, times, typedFlags };
  if (matrix.size === 0) process.exit((await repeatRun(runs, run)).code);
  const report = (await import('./matrix-report.ts')).openMatrixReport(matrix, asked);
  const results = await runMatrix(runs, run, matrix);
  coverage?.report();
  const code = await report(results);
  process.exit(runs.signalCode ?? code);
}
