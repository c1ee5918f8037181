/** Finds the line of a value. Only a mistake needs one, so the text is parsed again for that. */
import { loadAll, type LoadOptions, type State } from 'js-yaml';

export type Path = readonly (string | number)[];

/** The line of each item of a list, or of each key of a map. */
type Lines = number[] | Map<string, number>;

interface Child {
  readonly line: number;
  readonly result: unknown;
  readonly isKey: boolean;
}

const COLON = /[ \t]*:/y;

/** A path begins with the index of the document. A property that `<<` has merged has the line of its object. */
export function lineFinder(text: string, options: LoadOptions): (path: Path) => number {
  const linesOf = new Map<unknown, Lines>();
  let roots: unknown[] | undefined;
  return (path) => {
    let node: unknown = (roots ??= parse(text, options, linesOf));
    let line = 1;
    for (const step of path) {
      const lines = linesOf.get(node);
      if (lines === undefined) break;
      line = (Array.isArray(lines) ? lines[Number(step)] : lines.get(String(step))) ?? line;
      node = Reflect.get(node as object, step);
    }
    return line;
  };
}

function parse(text: string, options: LoadOptions, linesOf: Map<unknown, Lines>): unknown[] {
  const top = { line: 0, children: [] as Child[] };
  const open = [top];
  const listener = (event: 'open' | 'close', { line, input, position, result }: State): void => {
    if (event === 'open') return void open.push({ line: line + 1, children: [] });
    const { line: start, children } = open.pop() ?? top;
    // An alias has no children, and the parser wraps a node that might have been a key in a second one.
    if (children.length > 0 && !linesOf.has(result) && children[0]?.result !== result)
      linesOf.set(result, linesIn(result, children));
    COLON.lastIndex = position;
    open.at(-1)?.children.push({ line: start, result, isKey: COLON.test(input) });
  };
  const roots = loadAll(text, null, { ...options, listener });
  linesOf.set(roots, linesIn(roots, top.children));
  return roots;
}

const linesIn = (parent: unknown, children: readonly Child[]): Lines =>
  Array.isArray(parent)
    ? children.map(({ line }) => line)
    : new Map(children.filter(({ isKey }) => isKey).map(({ result, line }) => [keyOf(result), line]));

/** A map can have a property `toString`. */
const keyOf = (key: unknown): string => (Object.prototype.toString.call(key) === '[object Object]' ? '' : String(key));
