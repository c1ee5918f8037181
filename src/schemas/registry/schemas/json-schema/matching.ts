/** Pairs the members of two versions of `allOf`, `anyOf` or `oneOf`, in any order. */
import { resolved, type Node } from './model.ts';

/** A member with the text that identifies it. */
export type Member = readonly [text: string, schema: Node];

type Fits = (row: Member, column: Member) => boolean;

/** Texts that two versions of a member probably share, the most reliable first. They decide only what is compared first. */
const HINTS: readonly ((member: Member) => string | undefined)[] = [
  ([text]) => text,
  ([, schema]) => resolved(schema).title,
  ([, schema]) => constantsOf(schema, 3) || undefined,
  ([, schema]) => {
    const node = resolved(schema);
    return node.kind === 'object' ? [...node.properties.keys()].join() : undefined;
  },
];

/** Whether each row can get a column of its own that fits. With usable hints, that takes one comparison for each row. */
export function canPairAll(rows: readonly Member[], columns: readonly Member[], fits: Fits): boolean {
  const matching = new Matching(columns, fits);
  const unpaired = HINTS.reduce((rest, hint) => matching.pairByHint(rest, hint), rows);
  return unpaired.every((row) => matching.augment(row));
}

/** A row that needs another column, because the row of the previous step takes its present one. */
interface DisplacedRow {
  readonly row: Member;
  readonly previous?: readonly [step: DisplacedRow, column: Member];
}

class Matching {
  readonly #fits: Fits;
  readonly #free: Set<Member>;
  /** Rows by their column. */
  readonly #taken = new Map<Member, Member>();

  constructor(columns: readonly Member[], fits: Fits) {
    this.#fits = fits;
    this.#free = new Set(columns);
  }

  /** Returns the rows that stay without a column. */
  pairByHint(rows: readonly Member[], hint: (member: Member) => string | undefined): readonly Member[] {
    if (rows.length === 0) return rows;
    const columns = new Map([...this.#free].map((column) => [hint(column), column]));
    columns.delete(undefined);
    return rows.filter((row) => {
      const column = columns.get(hint(row));
      if (column === undefined || !this.#free.has(column) || !this.#fits(row, column)) return true;
      this.#assign({ row }, column);
      return false;
    });
  }

  /** Finds a column for a row, if necessary by moving other rows: a breadth-first search for an augmenting path. */
  augment(row: Member): boolean {
    const steps: DisplacedRow[] = [{ row }];
    let untried: Map<Member, Member> | undefined;
    for (const step of steps) {
      for (const column of this.#free)
        if (this.#fits(step.row, column)) {
          this.#assign(step, column);
          return true;
        }
      untried ??= new Map(this.#taken);
      for (const [column, other] of untried)
        if (this.#fits(step.row, column)) {
          untried.delete(column);
          steps.push({ row: other, previous: [step, column] });
        }
    }
    return false;
  }

  #assign(last: DisplacedRow, free: Member): void {
    this.#free.delete(free);
    for (let move: DisplacedRow['previous'] = [last, free]; move !== undefined; move = move[0].previous)
      this.#taken.set(move[1], move[0].row);
  }
}

/** The constants of a schema and of its properties, such as the type of an event. */
function constantsOf(schema: Node, depth: number): string {
  if (schema.kind === 'const') return schema.value;
  if (schema.kind === 'enum') return schema.values.size === 1 ? [...schema.values].join() : '';
  if (depth === 0) return '';
  const inner =
    schema.kind === 'combined' ? schema.schemas : schema.kind === 'object' ? [...schema.properties.values()] : [];
  return inner.map((each) => constantsOf(each, depth - 1)).join('');
}
