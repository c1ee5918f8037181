/** Checks a value against a valibot schema, and words the errors. The own message of a schema completes the sentence "NAME must be". */
import * as v from 'valibot';

export type Path = readonly (string | number)[];

export interface Mistake {
  readonly path: Path;
  readonly text: string;
}

interface Found {
  readonly path: Path;
  /** Several if the value has the type of no alternative. */
  readonly issues: readonly [v.GenericIssue, ...v.GenericIssue[]];
}

export const typeOf = (value: unknown): string =>
  value === null ? 'null' : Array.isArray(value) ? 'array' : Number.isNaN(value) ? 'NaN' : typeof value;

/** @param name of the whole value. Its properties are named by their path, and the items of a list by both */
export const mistakesIn = (schema: v.GenericSchema, value: unknown, name: string): Mistake[] =>
  wordsFor(v.safeParse(schema, value, { message: '' }).issues ?? [], name);

export interface CheckOptions {
  /** The path of the value in the whole that has the name. */
  readonly at?: Path;
  /** Stops at the first mistake. A list of all can need far more memory than a large value. */
  readonly abortEarly?: boolean;
  readonly fail?: (text: string) => never;
}

/** Returns the output of the schema. Throws an error with the first mistake. */
export function check<T>(
  schema: v.GenericSchema<unknown, T>,
  value: unknown,
  name: string,
  { at = [], abortEarly, fail }: CheckOptions = {},
): T {
  const result = v.safeParse(schema, value, { message: '', abortEarly });
  if (result.success) return result.output;
  const text = wordsFor(result.issues, name, at)[0]?.text ?? '';
  fail?.(text);
  throw new Error(text);
}

function wordsFor(issues: readonly v.GenericIssue[], name: string, at: Path = []): Mistake[] {
  const all = issues.flatMap((issue) => meant(issue, at));
  // A misspelt name explains a missing one.
  const isMissing = ({ issues: [first] }: Found): boolean => first.input === undefined;
  return [...all.filter((each) => !isMissing(each)), ...all.filter(isMissing)].map((found) => ({
    path: found.path,
    text: textOf(found, name),
  }));
}

/** The type of a value chooses among alternatives, so that a message is about the form that was meant. */
function meant(issue: v.GenericIssue, parent: Path): Found[] {
  const path = [...parent, ...(issue.path ?? []).map(({ key }) => key as string | number)];
  const inner = (issue.issues ?? []).flatMap((each) => meant(each, path));
  const ofType = inner.filter((each) => each.path.length > path.length || each.issues[0].kind !== 'schema');
  if (ofType.length > 0) return ofType;
  const [first = issue, ...others] = inner.flatMap((each) => each.issues);
  return [{ path, issues: [first, ...others] }];
}

function textOf({ path, issues }: Found, name: string): string {
  const placeOf = (steps: Path): string => (typeof steps[0] === 'string' ? steps : [name, ...steps]).join('.');
  const [{ kind, type, input, message, expected, received, requirement }] = issues;
  const place = placeOf(path);
  if (type === 'raw_check') return `${expected || placeOf(path.slice(0, -1))} has no ${path.at(-1)}${message}`;
  // The objects of valibot accept a list, and find its items unknown.
  if (expected === 'never' && Array.isArray(issues[0].path?.at(-1)?.input))
    return `${placeOf(path.slice(0, -1))} must be of type object, not array`;
  if (expected === 'never') return `${placeOf(path.slice(0, -1))} has no ${path.at(-1)}`;
  if (input === undefined && path.length > 0) {
    const noun = (type === 'loose_object' && message) || (path.length === 1 ? name : '');
    return noun === '' ? `${place} is missing` : `${noun} needs ${path.at(-1)}`;
  }
  if (kind === 'schema') return `${place} must be ${alternativesOf(issues)}`;
  const rules: Readonly<Record<string, string>> = {
    min_value: `at least ${String(requirement)}`,
    max_value: `at most ${String(requirement)}`,
    integer: 'a whole number',
    finite: 'finite',
    non_empty: 'at least one character long',
    max_bytes: `at most ${String(requirement)} bytes long`,
  };
  const rule = message || (rules[type] ?? 'valid');
  // Text may be a password.
  return typeof input === 'number' ? `${place} is ${received}: it must be ${rule}` : `${place} must be ${rule}`;
}

/** Such as `before or after`, or `of type string or number, not null`. */
function alternativesOf(issues: Found['issues']): string {
  const [{ input, message }] = issues;
  if (issues.length === 1 && message !== '' && !message.startsWith('of type ')) return message;
  const all = issues.flatMap(({ message: own, expected }) =>
    (own === '' ? (expected ?? '').replace(/[()]/g, '') : own.replace(/^of type /, '')).split(' | '),
  );
  const typeIn = (each: string): string =>
    each.startsWith('"') ? 'string' : /^(true|false)$/.test(each) ? 'boolean' : each.toLowerCase();
  const values = all.filter((each) => typeIn(each) === typeOf(input));
  if (values.length > 0) return values.map((each) => each.replaceAll('"', '')).join(' or ');
  return `of type ${[...new Set(all.map(typeIn))].join(' or ')}, not ${typeOf(input)}`;
}
