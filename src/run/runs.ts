import type { Start } from '../launch/index.ts';
import { repeatRuns } from './repeat.ts';
import { runWithBrokers } from './run-once.ts';
import { exitWith, isUserError } from '../process/index.ts';
import type { Matrix } from '../settings/index.ts';
import { testKit } from '../cli/start/start-command.ts';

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
    const coverage = reports ? (await import('./coverage.ts')).watchCoverage(file) : undefined;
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
