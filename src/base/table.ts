import { printable } from './printable.ts';

/** A missing or empty value appears as a dash. */
type Cell = string | number | boolean | readonly (string | number)[] | null | undefined;

/** The cells of a row by their headings. */
export type Row = Readonly<Record<string, Cell>>;

/** A longer cell does not widen its column. */
const MAX_COLUMN_WIDTH = 72;

const isAscii = (text: string): boolean => /^[ -~]*$/.test(text);

function textOf(cell: Cell): string {
  if (typeof cell === 'boolean') return cell ? 'yes' : 'no';
  return printable(String(cell ?? '')) || '-';
}

/** Aligns cells in columns. */
export async function aligned(cells: readonly (readonly Cell[])[]): Promise<string> {
  const rows = cells.map((row) => row.map(textOf));
  // Loading the library takes longer than most commands.
  const widthOf = rows.flat().every(isAscii) ? (text: string) => text.length : (await import('string-width')).default;
  const widths: number[] = [];
  for (const row of rows)
    for (const [column, width] of row.map((text) => widthOf(text)).entries())
      if (width <= MAX_COLUMN_WIDTH) widths[column] = Math.max(widths[column] ?? 0, width);
  const padded = (text: string, column: number): string =>
    text + ' '.repeat(Math.max(0, (widths[column] ?? 0) - widthOf(text)));
  return rows.map((row) => row.map(padded).join('  ').trimEnd()).join('\n');
}
