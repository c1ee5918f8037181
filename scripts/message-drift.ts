/** Finds differences between Kafka's message definitions and Ottla's schemas. */
import type { Message, Shape } from '../src/wire/index.ts';
import { contains, type FieldDefinition, type MessageDefinition } from './message-definitions.ts';

export interface Known {
  readonly message: Message;
  /** Undefined for messages other than requests. */
  readonly api?: { readonly listeners: readonly string[]; readonly latestVersionUnstable: boolean };
}

/** A message in a form that does not depend on its source. */
export interface Outline {
  /** Facts about the whole message, by their name. */
  readonly facts: Readonly<Record<string, string>>;
  readonly versions: readonly number[];
  /** One line for each field of a version, in wire order. */
  readonly fields: (version: number) => readonly string[];
}

const from = (low: number, high: number): number[] => Array.from({ length: high - low + 1 }, (_, at) => low + at);

function outlineOf(message: Omit<Message, 'shape'>, api: Known['api'], fields: Outline['fields']): Outline {
  const facts = {
    'api key': String(message.apiKey),
    'version range': message.versions.join('-'),
    'first flexible version': String(message.flexibleSince),
    ...(api && { listeners: String(api.listeners), 'latest version unstable': String(api.latestVersionUnstable) }),
  };
  return { facts, versions: from(...message.versions), fields };
}

export const outlineOfSchema = ({ message, api }: Known): Outline =>
  outlineOf(message, api, (version) => linesOfMessage(message, version));

export function outlineOfDefinition(definition: MessageDefinition): Outline {
  const message = { ...definition, versions: [definition.versions.low, definition.versions.high] as const };
  const api = definition.type === 'request' ? definition : undefined;
  return outlineOf(message, api, (version) => linesOfDefinition(definition, version));
}

/** Returns one line per difference between Ottla's schema and Kafka's definition. */
export const driftOf = (definition: MessageDefinition, known: Known | undefined): string[] =>
  messageChanges(definition.name, known && outlineOfSchema(known), outlineOfDefinition(definition));

/** Returns one line per change of a message. An outline is undefined if that side lacks the message. */
export function messageChanges(name: string, before: Outline | undefined, after: Outline | undefined): string[] {
  if (after === undefined) return [`${name}: removed`];
  if (before === undefined) return [`${name}: new, versions ${after.facts['version range']}`];
  const facts = Object.entries(after.facts)
    .filter(([what, value]) => before.facts[what] !== value)
    .map(([what, value]) => `${name}: ${what} was ${before.facts[what]}, is ${value}`);
  const changed = new Map<string, number[]>();
  for (const version of after.versions) {
    // A new version is compared with the latest one before it.
    const old = before.fields(Math.min(version, before.versions.at(-1) ?? version));
    const current = after.fields(version);
    const lines = [
      ...current.filter((line) => !old.includes(line)).map((line) => `adds ${line}`),
      ...old.filter((line) => !current.includes(line)).map((line) => `drops ${line}`),
    ];
    if (lines.length === 0 && current.join() !== old.join()) lines.push('the order of fields differs');
    for (const line of lines) changed.set(line, [...(changed.get(line) ?? []), version]);
  }
  return [...facts, ...[...changed].map(([line, versions]) => `${name} v${versions.join(',')}: ${line}`)];
}

interface FieldLine {
  readonly path: string;
  readonly kind: string;
  readonly isNullable: boolean;
  readonly isCompact: boolean;
  readonly tag: number | undefined;
  readonly default: unknown;
  readonly isIgnorable: boolean;
}

function lineOf(field: FieldLine): string {
  const words = [field.kind];
  if (field.isNullable) words.push('nullable');
  if (!field.isCompact) words.push('never compact');
  if (field.tag !== undefined) words.push(`tag ${field.tag}`);
  if (field.isIgnorable) words.push('ignorable');
  return `${field.path}: ${words.join(', ')}, default ${String(field.default)}`;
}

/** Describes each field of a version in wire order, tagged fields last. */
function linesOfDefinition(message: MessageDefinition, version: number): string[] {
  const visit = (fields: readonly FieldDefinition[], path: string): string[] => {
    const here = fields.filter((field) => contains(field.versions, version));
    return tagsLast(here, (field) => field.tag).flatMap((field) => {
      const own = `${path}.${field.name}`;
      const kind = field.struct ? 'struct' : field.type;
      const line = lineOf({
        path: own,
        kind: field.isArray ? `array of ${kind}` : kind,
        isNullable: contains(field.nullable, version),
        isCompact: !field.neverCompact,
        tag: field.tag,
        default: defaultOfDefinition(field),
        isIgnorable: field.ignorable,
      });
      return [line, ...(field.struct ? visit(field.struct.fields, own) : [])];
    });
  };
  return visit(message.fields, '');
}

function defaultOfDefinition(field: FieldDefinition): unknown {
  if (field.default === 'null' || field.type === 'records') return null;
  if (field.isArray || field.struct) return 'empty';
  switch (field.type) {
    case 'bool':
      return field.default === 'true';
    case 'string':
      return field.default ?? '';
    case 'bytes':
      return '';
    case 'uuid':
      return 'A'.repeat(22);
    default:
      return Number(field.default ?? 0);
  }
}

function linesOfMessage(message: Message, version: number): string[] {
  const visit = (shape: Shape, path: string): string[] => {
    const here = Object.entries(shape).filter(([, { spec }]) => version >= spec.since && version <= spec.until);
    return tagsLast(here, ([, { spec }]) => spec.tag).flatMap(([name, { spec }]) => {
      const own = `${path}.${name}`;
      const line = lineOf({
        path: own,
        kind: spec.element ? `array of ${spec.element.spec.kind}` : spec.kind,
        isNullable: version >= spec.nullableSince,
        isCompact: spec.compactable,
        tag: spec.tag,
        default: spec.default === undefined ? 'empty' : spec.default,
        isIgnorable: spec.ignorable,
      });
      const inner = spec.shape ?? spec.element?.spec.shape;
      return [line, ...(inner ? visit(inner, own) : [])];
    });
  };
  return visit(message.shape, '');
}

function tagsLast<T>(fields: readonly T[], tagOf: (field: T) => number | undefined): T[] {
  const tagged = fields.filter((field) => tagOf(field) !== undefined);
  tagged.sort((a, b) => (tagOf(a) as number) - (tagOf(b) as number));
  return [...fields.filter((field) => tagOf(field) === undefined), ...tagged];
}
