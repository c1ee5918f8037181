/**
 * Measures how costs grow with the number of partitions, connections and so on. Each point uses the built broker in a separate
 * process with a new folder.
 *
 *   node bench/scale.ts [CURVE…] [--at 100,1000] [--rounds 3] [--json FILE] [--svg FOLDER]
 *
 * Measures all curves by default. Prints Markdown tables with the medians of the rounds. `--json` stores the rounds in a file
 * and includes the rounds that it already contains. `--svg` writes scale-CURVE.svg to a folder. Needs Linux, and `npm run
 * build` before.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { plot } from './plot.ts';
import { median } from './slope.ts';
import type { Curve, Figures } from './scale/curve.ts';
import { connections } from './scale/connections.ts';
import { partitions } from './scale/partitions.ts';

const CURVES: readonly Curve[] = [partitions, connections];

type Round = (readonly [at: number, row: Figures])[];

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    at: { type: 'string' },
    rounds: { type: 'string', default: '1' },
    json: { type: 'string' },
    svg: { type: 'string' },
  },
});
const unknown = positionals.filter((name) => !CURVES.some((curve) => curve.name === name));
if (unknown.length > 0) {
  console.error(
    `bench: unknown curve ${unknown.join(', ')}; available curves: ${CURVES.map(({ name }) => name).join(', ')}`,
  );
  process.exit(2);
}
for (const curve of CURVES) if (positionals.length === 0 || positionals.includes(curve.name)) await run(curve);
process.exit();

async function run(curve: Curve): Promise<void> {
  const numbers = options.at?.split(',').map(Number) ?? curve.at;
  const saved = readSavedRounds(options.json);
  const rounds = (saved[curve.name] ??= []);
  console.log(`\n### ${curve.title}\n`);
  for (let round = 0; round < Number(options.rounds); round++) {
    const rows: Round = [];
    for await (const row of curve.measure(numbers)) {
      const at = numbers[rows.length] as number;
      if (rows.length === 0 && round === 0) console.log(heading(curve.axis, Object.keys(row)));
      console.log(line([at, ...Object.values(row)]));
      rows.push([at, row]);
    }
    rounds.push(rows);
    if (options.json !== undefined) writeFileSync(options.json, JSON.stringify(saved));
  }
  const rows = numbers.map((number) => medians(rounds, number));
  if (rounds.length > 1) {
    console.log(`\nMedians of ${rounds.length} rounds:\n\n${heading(curve.axis, Object.keys(rows[0] ?? {}))}`);
    for (const [i, row] of rows.entries()) console.log(line([numbers[i] as number, ...Object.values(row)]));
  }
  if (options.svg !== undefined)
    writeFileSync(join(options.svg, `scale-${curve.name}.svg`), drawing(curve, numbers, rows));
}

function readSavedRounds(path: string | undefined): Record<string, Round[]> {
  if (path === undefined || !existsSync(path)) return {};
  return JSON.parse(readFileSync(path, 'utf8')) as Record<string, Round[]>;
}

/** The median of each metric at one point of the curve. */
function medians(rounds: readonly Round[], number: number): Figures {
  const rows = rounds.flatMap((round) => round.filter(([at]) => at === number).map(([, row]) => row));
  const columns = Object.keys(rows[0] ?? {});
  return Object.fromEntries(columns.map((column) => [column, median(rows.map((row) => row[column] ?? NaN))]));
}

function heading(axis: string, columns: readonly string[]): string {
  const heads = [axis, ...columns];
  return `| ${heads.join(' | ')} |\n| ${heads.map(() => '--:').join(' | ')} |`;
}

function line(cells: readonly number[]): string {
  return `| ${cells.map(rounded).join(' | ')} |`;
}

function rounded(value: number): string {
  if (Number.isInteger(value) || Math.abs(value) >= 100) return value.toFixed(0);
  return value.toFixed(Math.abs(value) >= 10 ? 1 : 2);
}

function drawing(curve: Curve, numbers: readonly number[], rows: readonly Figures[]): string {
  const valuesOf = (column: string): number[] => rows.map((row) => row[column] ?? NaN);
  return plot(
    curve.title,
    { values: numbers, ticks: numbers.map((number) => [number, String(number)]) },
    curve.panels.map(({ title, unit, columns }) => ({
      title,
      unit,
      curves: columns.map((name) => ({ name, values: valuesOf(name) })),
    })),
  );
}
