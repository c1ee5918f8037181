/** Reads YAML. The library is large, so import this module only on demand. */
import {
  DEFAULT_SCHEMA,
  dump,
  FAILSAFE_SCHEMA,
  loadAll,
  Type,
  types,
  type LoadOptions,
  type YAMLException,
} from 'js-yaml';
import { isLosslessNumber } from 'lossless-json';
import type { DocumentChange, EditRules } from './editing.ts';
import { lineFinder, type Path } from './lines.ts';

declare module 'js-yaml' {
  export const types: Readonly<Record<'null' | 'bool' | 'merge' | 'binary', Type>>;
  interface LoadOptions {
    maxDepth?: number;
    maxTotalMergeKeys?: number;
  }
}

type Convert = (text: string, type: Literal['type']) => unknown;

export interface YamlDocument {
  /** @param convert gets the text of each boolean, and of each number that is one in JSON too. `007` is always text */
  value(convert: Convert): unknown;
  readonly lineOf: (path: Path) => number;
}

const JSON_NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/;
/** As for JSON. */
const MAX_DEPTH = 500;
/** The limit for the size that aliases add to a document. A value counts with the length of its text, plus an estimate of its overhead in memory. */
const MAX_EXPANSION_MIB = 64;
const MAX_EXPANSION_BYTES = MAX_EXPANSION_MIB * 1024 * 1024;
const BYTES_OF_VALUE = 16;
/** Longer numbers are rarely repeated. */
const MAX_SHARED_LENGTH = 4;

/** A number or a boolean as it is written. As a key, the library takes its `toString`, if it has a `toStringTag`. */
class Literal {
  readonly text: string;
  readonly type: 'number' | 'boolean';

  constructor(text: string, type: Literal['type']) {
    this.text = text;
    this.type = type;
  }

  get [Symbol.toStringTag](): string {
    return 'Literal';
  }

  toString(): string {
    return this.text;
  }
}

function optionsFor(tags: readonly string[]): LoadOptions {
  const shared = new Map<string, Literal>();
  const literal = (name: string, type: Literal['type'], resolve: (text: string) => boolean): Type =>
    new Type(`tag:yaml.org,2002:${name}`, {
      kind: 'scalar',
      resolve,
      construct(text: string) {
        const made = shared.get(text) ?? new Literal(text, type);
        if (text.length <= MAX_SHARED_LENGTH) shared.set(text, made);
        return made;
      },
    });
  const isNumber = (text: string): boolean => JSON_NUMBER.test(text);
  const tagged = tags.flatMap((tag) =>
    (['scalar', 'sequence', 'mapping'] as const).map(
      (kind) => new Type(tag, { kind, construct: (value: unknown) => ({ [tag]: value ?? '' }) }),
    ),
  );
  const schema = FAILSAFE_SCHEMA.extend({
    implicit: [
      literal('float', 'number', isNumber),
      literal('bool', 'boolean', (text) => types.bool.resolve(text)),
      types.null,
      types.merge,
    ],
    explicit: [literal('int', 'number', isNumber), types.binary, ...tagged],
  });
  return { schema, maxDepth: MAX_DEPTH, maxTotalMergeKeys: MAX_EXPANSION_BYTES / BYTES_OF_VALUE / 2 };
}

/**
 * Leaves out empty documents. Throws an error with the line of a mistake, and without its text, which can be a password.
 * @param tags those that the file may have. `!tag value` is read as `{ '!tag': value }`
 */
export function parseYaml(name: string, text: string, tags: readonly string[] = []): YamlDocument[] {
  const options = optionsFor(tags);
  const lineAt = lineFinder(text, options);
  const refuse = (reason: string, line: number): never => {
    throw new Error(`${name} is not YAML: ${reason} at line ${line}`);
  };
  let roots: unknown[] = [];
  try {
    roots = loadAll(text, null, options);
  } catch (error) {
    if (!hasMark(error)) throw error;
    refuse(reasonOf(error), Math.min(error.mark.line + 1, text.trimEnd().split(/\r\n?|\n/).length));
  }
  return roots.flatMap((root, index) => {
    if (root === null || root === undefined) return [];
    const lineOf = (path: Path): number => lineAt([index, ...path]);
    checkExpansion(root, text.length * BYTES_OF_VALUE, (reason, path) => refuse(reason, lineOf(path)));
    return { value: (convert) => converted(root, convert), lineOf };
  });
}

const hasMark = (error: unknown): error is YAMLException => (error as Partial<YAMLException>).mark !== undefined;

const TOO_DEEP = `it has more than ${MAX_DEPTH} levels`;

function reasonOf({ reason }: YAMLException): string {
  if (reason.includes('maxDepth')) return TOO_DEEP;
  if (reason === 'expected valid JSON character') return 'a text has a control character that is not escaped';
  if (reason.startsWith('unidentified alias')) return 'a * has no anchor before it';
  return reason === 'duplicated mapping key' ? 'Map keys must be unique' : reason.replace(/(: | \S*["!]).*/s, '');
}

/** The library does not know that YAML 1.1 has numbers such as `1_000`. */
const WRITTEN = DEFAULT_SCHEMA.extend({
  implicit: [
    new Type('!number', {
      kind: 'scalar',
      resolve: (text: string) => /^[-+]?[\d.][\w.+-]*_/.test(text),
      // The library has no form for numbers that are more exact than a double.
      predicate: (value: unknown) => typeof value === 'bigint' || isLosslessNumber(value),
      represent: String,
    }),
  ],
});

/** Quotes what YAML 1.1 would not read as text. */
export const yamlText = (value: object): string =>
  dump(value, { schema: WRITTEN, lineWidth: -1, noRefs: true, quotingType: '"' });

const isCollection = (node: unknown): node is Readonly<Record<string, unknown>> =>
  typeof node === 'object' && node !== null && !(node instanceof Literal) && !(node instanceof Uint8Array);

/**
 * An alias shares the value of its anchor, so a small file can stand for a huge or an endless one.
 * @param ownBytes what the text could count without aliases
 */
function checkExpansion(root: unknown, ownBytes: number, refuse: (reason: string, path: Path) => never): void {
  const path: (string | number)[] = [];
  let bytes = -ownBytes;
  const visit = (node: unknown): void => {
    bytes += BYTES_OF_VALUE + (isCollection(node) ? 0 : String(node).length);
    if (bytes > MAX_EXPANSION_BYTES) refuse(`its aliases expand to more than ${MAX_EXPANSION_MIB} MiB`, path);
    if (!isCollection(node)) return;
    if (path.length > MAX_DEPTH) refuse(TOO_DEEP, path);
    for (const key of Array.isArray(node) ? node.keys() : Object.keys(node)) {
      if (key === '[object Object]') refuse('a key is a map: put quotes around a text that begins with {', path);
      if (typeof key === 'string') bytes += key.length;
      path.push(key);
      visit(node[key]);
      path.pop();
    }
  };
  visit(root);
}

/** A copy in which no two places share a value. */
function converted(node: unknown, convert: Convert): unknown {
  if (node instanceof Literal) return convert(node.text, node.type);
  if (node instanceof Uint8Array) return Buffer.from(node);
  if (Array.isArray(node)) return node.map((each) => converted(each, convert));
  if (!isCollection(node)) return node;
  return Object.fromEntries(Object.entries(node).map(([key, each]) => [key, converted(each, convert)]));
}

/** Loads a second library, which is slower, but keeps comments. */
export const editYaml = async (text: string, changes: readonly DocumentChange[], rules: EditRules): Promise<string> =>
  (await import('./editing.ts')).editYaml(text, changes, rules);
