/** Finds the line of a schema that declares the field of a reason. The reasons are those of Confluent's registry. */
import type { SchemaVersion } from '../../api.ts';
import { indented } from '../format.ts';

export type Schema = Pick<SchemaVersion, 'type' | 'text'>;

export const textOf = ({ type, text }: Schema): string => (type === 'PROTOBUF' ? text.trimEnd() : indented(text));

type Node = Readonly<Record<string, unknown>> | undefined;

/** The path of each line of indented JSON. */
function pathsOfJson(text: string): string[][] {
  const path: string[] = [];
  return text.split('\n').map((line) => {
    const depth = line.search(/\S/) / 2;
    if (/^\s*[}\]]/.test(line)) return [];
    const [, name] = /^\s*("(?:[^"\\]|\\.)*"):/.exec(line) ?? [];
    const step = name === undefined ? String(Number(path[depth - 1] ?? -1) + 1) : (JSON.parse(name) as string);
    path.splice(Math.max(0, depth - 1), Infinity, ...(depth > 0 ? [step] : []));
    return [...path];
  });
}

/** `Record.field` for the last field on a path into an Avro schema. The path goes on through the names of types. */
function avroField(steps: readonly string[], root: Node): string | undefined {
  const named = new Map<unknown, Node>();
  JSON.stringify(root, (_, node: Node) => (node?.['fields'] && named.set(node['name'], node), node));
  let [node, record, field] = [root, root, undefined as string | undefined];
  for (const [at, step] of steps.entries()) {
    if (typeof node === 'string') node = named.get(node) ?? named.get((node as string).split('.').at(-1));
    if (step === 'fields') record = node;
    node = node?.[step] as Node;
    if (steps[at - 1] === 'fields' && node !== undefined) field = `${String(record?.['name'])}.${String(node['name'])}`;
  }
  return field;
}

function parsed({ text }: Schema): Node {
  try {
    return JSON.parse(text) as Node;
  } catch {
    return undefined;
  }
}

/** For each line, the place of what it declares. */
export function placesOfLines(schema: Schema): (string | undefined)[] {
  if (schema.type === 'PROTOBUF') {
    const blocks: string[] = [];
    return textOf(schema)
      .split('\n')
      .map((line) => {
        const [, kind, block] = /^\s*(\w+)\s+(\S+?)\s*\{\s*$/.exec(line) ?? [];
        if (block !== undefined) blocks.push(kind === 'oneof' ? '' : block);
        else if (/^\s*\}/.test(line)) blocks.pop();
        const [, number] = /=\s*(\d+)\s*[;[]/.exec(line) ?? [];
        return (block ?? number) && [...blocks, number].filter(Boolean).join('/');
      });
  }
  const paths = pathsOfJson(textOf(schema));
  if (schema.type === 'JSON') return paths.map((path) => path.join('/'));
  const root = parsed(schema);
  return paths.map((path) => (path.at(-1) === 'name' && path.at(-3) === 'fields' ? avroField(path, root) : undefined));
}

export function placeOfReason(reason: string, newer: Schema, older: Schema): string | undefined {
  const steps = /(?:path|at) '#?(\/[^']*)'/.exec(reason)?.[1]?.split('/').slice(1) ?? [];
  if (newer.type === 'PROTOBUF') return steps.join('/');
  if (newer.type === 'JSON') {
    const at = steps.findLastIndex((step) => step === 'properties' || step === 'required');
    return (
      (at < 0 ? steps : [...steps.slice(0, at), 'properties', ...steps.slice(at + 1, at + 2)]).join('/') || undefined
    );
  }
  // The path leads into the schema that reads, which the reason names first.
  return avroField(steps, parsed(/the (old|new) schema/.exec(reason)?.[1] === 'old' ? older : newer));
}
