/** The result of a matrix: for the terminal, for a job's summary, and as JUnit's XML. */
import { aligned, appendToNamedFile, clearNamedFile, writeNamedFile } from '../base/index.ts';
import { junitXml } from '../observing/index.ts';
import { settingsOfCell, type Matrix } from '../settings/index.ts';
import type { CellResult } from './matrix.ts';

export interface MatrixFiles {
  readonly junit?: string;
  readonly summary?: string;
}

/** Throws FileError before any cell has run. Returns the function that reports, which resolves to the code of the first cell that failed. */
export function openMatrixReport(
  matrix: Matrix,
  { junit, summary }: MatrixFiles,
): (results: readonly CellResult[]) => Promise<number> {
  if (junit !== undefined) clearNamedFile(junit);
  const appendSummary = summary === undefined ? undefined : appendToNamedFile(summary);
  return (results) => report(matrix, results, junit, appendSummary);
}

async function report(
  matrix: Matrix,
  results: readonly CellResult[],
  junit: string | undefined,
  appendSummary: ((text: string) => void) | undefined,
): Promise<number> {
  const head = [...matrix.keys(), 'result', 'time'];
  const rows = results.map((each) => [
    ...Object.values(each.cell),
    verdictOf(each),
    each.code === undefined ? '' : `${each.seconds.toFixed(1)} s`,
  ]);
  const failed = results.filter(({ code = 0, isInterrupted }) => code !== 0 && !isInterrupted);
  const commands = failed.map(({ command }) => command);
  const total = `${results.filter(({ code }) => code === 0).length} of ${results.length} cells passed`;
  const notes = results.flatMap((each) => each.notes.map((note) => `${nameOf(each)}: ${note}`));
  const again = `To repeat ${failed.length === 1 ? 'the failed cell' : 'each failed cell'}:`;
  if (junit !== undefined) writeNamedFile(junit, junitXml('matrix', results.map(testCaseOf)));
  const table = [head, head.map(() => '---'), ...rows.map((row) => row.map(markdownText))];
  appendSummary?.(
    [
      `### Ottla: ${total}`,
      table.map((row) => `| ${row.join(' | ')} |`).join('\n'),
      ...(notes.length === 0 ? [] : [notes.map((note) => `- ${markdownText(note)}`).join('\n')]),
      ...(failed.length === 0 ? [] : [again, commands.join('\n').replace(/^/gm, '    ')]),
      '',
    ].join('\n\n'),
  );
  const lines = [
    `\nottla: ${total}`,
    (await aligned([head, ...rows])).trimEnd(),
    ...notes,
    ...(failed.length === 0 ? [] : [again, ...commands.map((command) => `  ${command}`)]),
  ];
  await new Promise((written) => process.stderr.write(`${lines.join('\n')}\n`, written));
  return failed[0]?.code ?? 0;
}

const nameOf = ({ cell }: CellResult): string => settingsOfCell(cell).join(' ');

const markdownText = (text: string): string => text.replace(/[\\`*_[\]<>|&~]/g, '\\$&').replace(/\s+/g, ' ');

function verdictOf({ code, notes, isInterrupted }: CellResult): string {
  if (isInterrupted) return 'interrupted';
  if (code === undefined) return 'not run';
  if (code !== 0) return `failed with exit code ${code}`;
  return notes.length === 0 ? 'passed' : 'passed, with a note';
}

function testCaseOf(result: CellResult): Parameters<typeof junitXml>[1][number] {
  const { code, seconds, notes, command } = result;
  const common = { name: nameOf(result), seconds };
  const attributes = { message: verdictOf(result) };
  if (code === undefined || result.isInterrupted) return { ...common, result: { tag: 'skipped', attributes } };
  if (code !== 0)
    return {
      ...common,
      result: { tag: 'failure', attributes, text: [...notes, `To repeat it: ${command}`].join('\n') },
    };
  return notes.length === 0
    ? common
    : { ...common, result: { tag: 'system-out', attributes: {}, text: notes.join('\n') } };
}
