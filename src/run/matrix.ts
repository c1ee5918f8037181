/** `ottla run --matrix`: one run for each cell, one after the other. */
import { extname, join } from 'node:path';
import { diskFileSystem, PrivateFolder, readFileIfThere, systemClock } from '../base/index.ts';
import {
  cellsOf,
  settingsOfCell,
  type Cell,
  type CellOfRun,
  type Matrix,
  type StartOptions,
} from '../settings/index.ts';
import { FurtherRuns } from './further-runs.ts';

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

/** The reports of the whole matrix stay as they are. @param dropped names of further flags to leave out */
export const commandOfCell = (
  runs: FurtherRuns,
  cell: Cell,
  seed: number | undefined,
  dropped: readonly string[] = [],
): string =>
  runs.commandLine(
    ['matrix', 'junit', 'summary', 'coverage', 'evidence', 'findings-junit', 'turbulence', ...dropped],
    [
      ...settingsOfCell(cell).flatMap((each) => ['--matrix', each]),
      ...(seed === undefined ? [] : ['--turbulence', String(seed)]),
    ],
  );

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

export async function runMatrix(
  { turbulence, evidence, findingsJunit, countsFolder }: StartOptions,
  matrix: Matrix,
  words: readonly string[],
): Promise<{ readonly results: readonly CellResult[]; readonly received: NodeJS.Signals | undefined }> {
  const runs = new FurtherRuns(words, countsFolder);
  const folder = PrivateFolder.temporary().create().path;
  const cells = cellsOf(matrix);
  const names = fileNamesOf(cells);
  const results: CellResult[] = [];
  for (const [at, cell] of cells.entries()) {
    const [name = '', startMs] = [names[at], systemClock.elapsed()];
    const ofRun: CellOfRun = { values: cell, notesFile: join(folder, name) };
    const ending = extname(findingsJunit ?? '');
    const flags = [
      `--cell=${JSON.stringify(ofRun)}`,
      // A random seed is chosen once.
      ...(turbulence === undefined ? [] : [`--turbulence=${turbulence}`]),
      ...(evidence === undefined ? [] : [`--evidence=${join(evidence, name)}`]),
      ...(findingsJunit === undefined
        ? []
        : [`--findings-junit=${findingsJunit.slice(0, -ending.length || undefined)}-${name}${ending}`]),
    ];
    if (runs.received === undefined)
      process.stderr.write(`ottla: cell ${at + 1} of ${cells.length}: ${settingsOfCell(cell).join(' ')}\n`);
    const code = runs.received === undefined ? await runs.run(flags) : undefined;
    const notes = new Set(readFileIfThere(diskFileSystem, ofRun.notesFile)?.toString().trim().split('\n'));
    const seconds = (systemClock.elapsed() - startMs) / 1000;
    const isInterrupted = code !== undefined && runs.received !== undefined;
    results.push({
      cell,
      code,
      isInterrupted,
      seconds,
      notes: isInterrupted ? [] : [...notes],
      command: commandOfCell(runs, cell, turbulence),
    });
  }
  return { results, received: runs.received };
}
