/** Reads YAML. The library is large, so import this module only on demand. */
import {
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  LineCounter,
  parseAllDocuments,
  Pair,
  stringify,
  YAMLMap,
  type Scalar,
} from 'yaml';

type Path = readonly (string | number)[];

export interface YamlDocument {
  /** @param convert gets the text of each boolean, and of each number that is one in JSON too. `007` is always text */
  value(convert: (text: string, type: 'number' | 'boolean') => unknown): unknown;
  readonly lineOf: (path: Path) => number;
}

type Converted = readonly [node: Scalar, type: 'number' | 'boolean'];

const JSON_NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/;
/** The limit of what aliases add to a document. A value counts with its text and about the memory of its place. */
const MAX_EXPANSION_MIB = 64;
const BYTES_OF_VALUE = 16;

/**
 * Leaves out empty documents. Throws an error with the line of a mistake, and without its text, which can be a password.
 * @param tags those that the file may have. `!tag value` is read as `{ '!tag': value }`
 */
export function parseYaml(name: string, text: string, tags: readonly string[] = []): YamlDocument[] {
  const lineCounter = new LineCounter();
  const refuse = (reason: string, offset = 0): never => {
    throw new Error(`${name} is not YAML: ${reason} at line ${lineCounter.linePos(offset).line}`);
  };
  // The library's check for repeated keys takes quadratic time.
  const options = { uniqueKeys: false, merge: true, prettyErrors: false, lineCounter };
  return parseAllDocuments(text.replace(/\r(?!\n)/g, '\n'), options).flatMap((document) => {
    const problem = [...document.errors, ...document.warnings].find(
      ({ code, pos }) => code !== 'TAG_RESOLVE_FAILED' || !tags.includes(text.slice(...pos)),
    );
    if (problem !== undefined) refuse(problem.message.replace(/(: | \S*["\\!]).*/s, ''), problem.pos[0]);
    if (isScalar(document.contents) && document.contents.value === null) return [];
    const scalars = expandAliases(document.contents, tags, refuse);
    return {
      value(convert) {
        for (const [node, type] of scalars) node.value = convert(node.source ?? '', type);
        return (document.toJS() as unknown) ?? {};
      },
      lineOf: (path: Path) => lineCounter.linePos(offsetOf(document.contents, path)).line,
    };
  });
}

/** Quotes what YAML 1.1 would not read as text. `{ '!reset': null }` is written as that tag. */
export const yamlText = (value: object): string =>
  stringify(value, { version: '1.1', lineWidth: 0, aliasDuplicateObjects: false }).replace(
    /\n +"!reset": null$/gm,
    ' !reset null',
  );

/** Replaces each alias by the node of its anchor, because the library limits only their number. Returns the numbers and booleans. */
function expandAliases(
  root: unknown,
  tags: readonly string[],
  refuse: (reason: string, offset?: number) => never,
): Converted[] {
  const anchors = new Map<string, { readonly node: unknown; readonly bytes: number }>();
  const scalars: Converted[] = [];
  let [bytes, addedBytes] = [0, 0];
  const expand = (node: unknown, isKey = false): unknown => {
    if (isAlias(node)) {
      const known = anchors.get(node.source) ?? refuse('a * has no anchor before it', node.range?.[0]);
      bytes += known.bytes;
      if ((addedBytes += known.bytes) > MAX_EXPANSION_MIB * 1024 * 1024)
        refuse(`its aliases expand to more than ${MAX_EXPANSION_MIB} MiB`, node.range?.[0]);
      return known.node;
    }
    const before = bytes;
    if (isPair(node)) [node.key, node.value] = [expand(node.key, true), expand(node.value)];
    else bytes += BYTES_OF_VALUE + (isScalar(node) ? (node.source?.length ?? 0) : 0);
    if (isMap(node)) checkKeys(node, refuse);
    if (isCollection(node)) node.items = node.items.map((each) => expand(each));
    if (isScalar(node) && typeof node.value === 'number')
      if (!isKey && JSON_NUMBER.test(node.source ?? '')) scalars.push([node, 'number']);
      else node.value = node.source;
    if (isScalar(node) && typeof node.value === 'boolean') scalars.push([node, 'boolean']);
    if (!isNode(node)) return node;
    const isTagged = node.tag !== undefined && tags.includes(node.tag);
    const result = isTagged ? Object.assign(new YAMLMap(), { items: [new Pair(node.tag, node)] }) : node;
    if (node.anchor !== undefined) anchors.set(node.anchor, { node: result, bytes: bytes - before });
    return result;
  };
  expand(root);
  return scalars;
}

function checkKeys({ items }: YAMLMap, refuse: (reason: string, offset?: number) => never): void {
  const keys = new Set<unknown>();
  for (const { key } of items) {
    if (!isScalar(key)) continue;
    if (keys.has(key.value)) refuse('Map keys must be unique', key.range?.[0]);
    keys.add(key.value);
  }
}

/** Where a property starts; for one that `<<` has merged, where its object starts. */
function offsetOf(node: unknown, [step, ...rest]: Path, offset = 0): number {
  if (step === undefined || !isCollection(node)) return offset;
  const pair = isMap(node) ? node.items.find(({ key }) => isScalar(key) && String(key.value) === step) : undefined;
  const [start, next] = isMap(node) ? [pair?.key, pair?.value] : [node.get(step, true), node.get(step, true)];
  return offsetOf(next, rest, (isNode(start) ? start : node).range?.[0]);
}
