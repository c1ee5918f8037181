/** Changes the values of a YAML file, and keeps its comments, its order and the spelling of unchanged values. */
import { isDeepStrictEqual } from 'node:util';
import {
  isMap,
  isNode,
  isScalar,
  isSeq,
  parseAllDocuments,
  parseDocument,
  visit,
  type Document,
  type Node,
  type ToStringOptions,
} from 'yaml';

export interface DocumentChange {
  readonly before: unknown;
  readonly after: unknown;
}

export interface EditRules {
  /** Prints a new value. */
  readonly textOf: (value: object) => string;
  /** The index of an item in the new list; -1 if the item was removed. */
  readonly successorOf: (item: unknown, list: readonly unknown[]) => number;
}

/** With this schema each scalar is a text, which is printed as it was written. */
const AS_WRITTEN = { schema: 'failsafe', logLevel: 'silent' } as const;

const LAYOUTS: readonly ToStringOptions[] = [2, 4].flatMap((indent) =>
  [true, false].flatMap((indentSeq) =>
    [true, false].map((flowCollectionPadding) => ({ indent, indentSeq, flowCollectionPadding, lineWidth: 0 })),
  ),
);

const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** The layout that prints most lines of the file as they are. */
function layoutOf(documents: readonly Document[], text: string): ToStringOptions | undefined {
  const lines = new Set(text.split('\n'));
  const misses = LAYOUTS.map(
    (layout) =>
      documents.flatMap((each) => each.toString(layout).split('\n')).filter((line) => !lines.has(line)).length,
  );
  return LAYOUTS[misses.indexOf(Math.min(...misses))];
}

/** @param changes one for each document that is not empty */
export function editYaml(
  source: string,
  changes: readonly DocumentChange[],
  { textOf, successorOf }: EditRules,
): string {
  const text = source.replaceAll('\r\n', '\n');
  const documents: readonly Document[] = parseAllDocuments(text, AS_WRITTEN);
  const layout = layoutOf(documents, text);

  function edit(document: Document, change: DocumentChange): void {
    /** The aliases of a node that changes keep its former value. */
    const release = (node: Node): void => {
      const { anchor } = node;
      if (anchor === undefined) return;
      visit(document, {
        Alias: (_, alias) =>
          alias.resolve(document) === node ? Object.assign(node.clone() as Node, { anchor: undefined }) : undefined,
      });
    };
    const releaseAll = (node: unknown): void =>
      isNode(node) ? visit(node, { Node: (_, each) => release(each) }) : undefined;
    const created = (value: unknown): Node => parseDocument(textOf([value]), AS_WRITTEN).get(0, true) as Node;

    function updated(node: unknown, before: unknown, after: unknown): unknown {
      if (isDeepStrictEqual(before, after)) return node;
      if (isMap(node) && isObject(before) && isObject(after) && !node.has('<<')) {
        release(node);
        node.flow &&= node.items.length > 0;
        node.items = node.items.filter((pair) => {
          const name = String(isScalar(pair.key) ? pair.key.value : pair.key);
          if (Object.hasOwn(after, name)) pair.value = updated(pair.value, before[name], after[name]);
          else releaseAll(pair.value);
          return Object.hasOwn(after, name);
        });
        for (const name of Object.keys(after).filter((each) => !Object.hasOwn(before, each)))
          node.add(document.createPair(created(name), created(after[name])));
        return node;
      }
      if (isSeq(node) && Array.isArray(before) && Array.isArray(after)) {
        release(node);
        node.flow &&= node.items.length > 0;
        const places = before.map((item) => successorOf(item, after));
        for (const [at, place] of places.entries())
          if (places.indexOf(place) !== at || place < 0) releaseAll(node.items[at]);
        node.items = after.map((item, at) =>
          places.includes(at)
            ? updated(node.items[places.indexOf(at)], before[places.indexOf(at)], item)
            : created(item),
        );
        return node;
      }
      releaseAll(node);
      const { comment, commentBefore, spaceBefore } = isNode(node) ? node : {};
      const made = created(after);
      // A comment behind a scalar would otherwise follow the last line of a collection.
      const above = isScalar(made) ? commentBefore : [commentBefore, comment].filter(Boolean).join('\n');
      return Object.assign(made, { commentBefore: above, comment: isScalar(made) ? comment : undefined, spaceBefore });
    }

    document.contents = updated(document.contents, change.before, change.after) as Node;
  }

  for (const [at, document] of documents.filter(({ contents }) => isMap(contents)).entries()) {
    const change = changes[at];
    if (change !== undefined) edit(document, change);
  }
  const result = documents.map((each) => each.toString(layout)).join('');
  return source.includes('\r\n') ? result.replaceAll('\n', '\r\n') : result;
}
