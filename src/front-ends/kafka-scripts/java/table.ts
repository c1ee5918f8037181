/** The width of a column, as in `%-15s`: a longer cell shifts the rest of its row. With `atLeast`, the column fits all cells. */
type Width = number | { readonly atLeast: number };

/** An undefined cell is printed as a dash. */
export type Column<Row> = readonly [title: string, width: Width, cell: (row: Row) => string | number | undefined];

/** The lines of a table with left-aligned columns. Leaves out columns that are `false`. */
export function table<Row>(rows: readonly Row[], columns: readonly (Column<Row> | false)[], gap = ' '): string[] {
  const padded = columns
    .filter((column) => column !== false)
    .map(([title, width, cell]) => {
      const cells = rows.map((row) => String(cell(row) ?? '-'));
      const size =
        typeof width === 'number' ? width : cells.reduce((most, { length }) => Math.max(most, length), width.atLeast);
      return [title, ...cells].map((text) => text.padEnd(size));
    });
  return Array.from({ length: rows.length + 1 }, (_, line) => padded.map((cells) => cells[line]).join(gap));
}

/** A table whose cells end with a tab (Kafka's ToolsUtils). @param cells by the titles of the columns */
export function tabTable<Row>(
  rows: readonly Row[],
  cells: Readonly<Record<string, (row: Row) => string | number>>,
): string[] {
  const columns = Object.entries(cells).map(([title, cell]): Column<Row> => [title, { atLeast: title.length }, cell]);
  return table(rows, columns, '\t').map((line) => `${line}\t`);
}
