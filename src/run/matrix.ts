/** `ottla run --matrix`: one run for each cell, one after the other. */
import { extname, join } from 'node:path';
import { systemClock } from '../base/index.ts';
import { cellsOf, settingsOfCell, type Cell, type Matrix } from '../settings/index.ts';
import type { ChildRuns } from './child-runs.ts';
import { commandLineOf } from './command-line.ts';
import { repeatRun, type RepeatedRun } from './repeat.ts';

export interface CellResult {
  readonly cell: Cell;
  /** Undefined if a signal has ended the matrix before this cell. */
  readonly code: number | undefined;
  /** Whether a signal has ended it, so that its code is no result. */
  readonly isInterrupted: boolean;
  readonly seconds: number;
  /** What the cell has not tested. */
  readonly notes: readonly string[];
  /** Runs only this cell. */
  readonly command: string;
}

/** Leaves room for a number and the name of a report within the 255 bytes of a file's name. */
const MAX_NAME_LENGTH = 120;

/** Names for files, which differ also on a disk that ignores case. */
function fileNamesOf(cells: readonly Cell[]): string[] {
  const names = cells.map((cell) =>
    settingsOfCell(cell)
      .join(',')
      .replace(/[^\w.=,-]+/g, '_')
      .slice(0, MAX_NAME_LENGTH)
      .toLowerCase(),
  );
  return new Set(names).size === names.length ? names : names.map((name, at) => `${at + 1}-${name}`);
}

export async function runMatrix(runs: ChildRuns, run: RepeatedRun, matrix: Matrix): Promise<CellResult[]> {
  const { turbulence: seed, evidence, findingsJunit } = run.flags;
  const cells = cellsOf(matrix);
  const names = fileNamesOf(cells);
  const results: CellResult[] = [];
  for (const [at, cell] of cells.entries()) {
    const name = names[at] ?? '';
    const startMs = systemClock.elapsed();
    const ending = extname(findingsJunit ?? '');
    const flags = {
      ...run.flags,
      ...(evidence !== undefined && { evidence: join(evidence, name) }),
      ...(findingsJunit !== undefined && {
        findingsJunit: `${findingsJunit.slice(0, -ending.length || undefined)}-${name}${ending}`,
      }),
    };
    if (runs.received === undefined)
      process.stderr.write(`ottla: cell ${at + 1} of ${cells.length}: ${settingsOfCell(cell).join(' ')}\n`);
    const result = runs.received === undefined ? await repeatRun(runs, { ...run, flags, cell }) : undefined;
    const isInterrupted = result !== undefined && runs.received !== undefined;
    results.push({
      cell,
      code: result?.code,
      isInterrupted,
      seconds: (systemClock.elapsed() - startMs) / 1000,
      notes: isInterrupted ? [] : [...new Set(result?.notes)],
      command: commandLineOf(run.typedFlags, { words: run.words, cell, seed }),
    });
  }
  return results;
}
