/** The types of JSON as valibot schemas, and the message for a value that a schema rejects. */
import * as v from 'valibot';

export function typeOf(value: unknown): string {
  if (value === null) return 'null';
  return Array.isArray(value) ? 'array' : typeof value;
}

/** The message of each schema is the name of its type, so that `check` can list the types of a union. */
export const JSON_TYPES = {
  string: v.string('string'),
  // With a pipe, a union would report 1.5 without its other alternatives.
  number: v.custom<number>(Number.isFinite, 'number'),
  integer: v.custom<number>(Number.isInteger, 'integer'),
  boolean: v.boolean('boolean'),
  null: v.null('null'),
  array: v.custom<unknown[]>(Array.isArray, 'array'),
  // Valibot's schemas for objects also accept arrays.
  object: v.custom<Record<string, unknown>>((value) => typeOf(value) === 'object', 'object'),
};

interface Problem {
  readonly path: readonly string[];
  /** Set if a property of the object at `path` is missing or unknown. */
  readonly key: string | undefined;
  readonly issue: v.GenericIssue;
}

/** Throws an error that names the first invalid part of a value. */
export function check(name: string, schema: v.GenericSchema, value: unknown): void {
  const { issues } = v.safeParse(schema, value, { abortEarly: true });
  if (issues === undefined) return;
  // Each alternative of a union reports a problem. The deepest one is from the alternative that was meant.
  const problems = problemsOf(issues, name === '' ? [] : [name]);
  const { path } = problems.reduce((one, other) => (other.path.length > one.path.length ? other : one));
  const place = path.join('.');
  const deepest = problems.filter((problem) => problem.path.join('.') === place);
  const { key, issue } = deepest.find((each) => !Object.hasOwn(JSON_TYPES, each.issue.message)) ?? {};
  if (issue === undefined) {
    const types = new Set(deepest.map((each) => each.issue.message));
    throw new Error(`${place} must be of type ${[...types].join(' or ')}, not ${typeOf(deepest[0]?.issue.input)}`);
  }
  if (key === undefined) throw new Error(`${place} ${issue.message}`);
  if (issue.expected === 'never') throw new Error(`${place} has no ${key}, ${issue.message}`);
  throw new Error(`${[...path, key].join('.')} is missing`);
}

function problemsOf(issues: readonly v.GenericIssue[], parent: readonly string[]): Problem[] {
  return issues.flatMap((issue) => {
    const path = [...parent, ...(issue.path ?? []).map(({ key }) => String(key))];
    if (issue.issues !== undefined) return problemsOf(issue.issues, path);
    const key = issue.path?.at(-1)?.origin === 'key' ? path.pop() : undefined;
    return [{ path, key, issue }];
  });
}
