import { repeatRuns, runWithBrokers, type Start } from '../../start/launch/index.ts';
import { exitWith, isUserError } from '../../start/process/index.ts';
import type { Matrix } from '../../start/settings/index.ts';
import { testKit } from './start-command.ts';

interface Asked {
  readonly matrix: Matrix;
  readonly repeat?: number;
  readonly coverage?: string;
}

/** Runs the command once, again and again, or in each cell of a matrix. */
export async function runAsAsked(start: Start, words: readonly string[], asked: Asked): Promise<void> {
  const { matrix, repeat = 1, coverage: file } = asked;
  try {
    const reports = file !== undefined && start.options.countsFolder === undefined;
    const coverage = reports ? (await import('./run-coverage.ts')).watchCoverage(file) : undefined;
    const { options: given } = start;
    const options = coverage && given.mode !== 'server' ? { ...given, countsFolder: coverage.countsFolder } : given;
    if (matrix.size > 0)
      await (await import('./matrix-report.ts')).reportMatrix(options, matrix, words, () => coverage?.report());
    else if (repeat > 1) await repeatRuns(options, repeat, words);
    else await runWithBrokers({ ...start, options }, words, testKit);
  } catch (error) {
    if (!isUserError(error)) throw error;
    exitWith(error);
  }
}
