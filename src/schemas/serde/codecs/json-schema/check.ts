/** The parts of which the check of a JSON Schema consists. */
import type { Document, Resource } from '../../../schema-json/index.ts';

/** Why a value does not fit: at its own place, or in one of its members. */
export type Failure =
  | { readonly message: string; readonly causes?: readonly Failure[] }
  | { readonly member: string | number; readonly inner: Failure };

/** The resources through which the check has come, the innermost first (JSON Schema 2020-12, 7.1). */
export interface Scope {
  readonly resource: Resource;
  readonly document: Document;
  readonly outer: Scope | undefined;
}

/** The names or indexes that `unevaluatedProperties` and `unevaluatedItems` skip. Undefined if neither applies. */
type Evaluated = Set<string | number> | undefined;

export type Check<T = unknown> = (value: T, scope: Scope | undefined, evaluated: Evaluated) => Failure | undefined;

export const PASS: Check = () => undefined;

export function requiring<T>(message: string, holds: (value: T) => boolean): Check<T> {
  const failure = { message };
  return (value) => (holds(value) ? undefined : failure);
}

/** @param given undefined for each keyword that the schema lacks */
export function allOf<T>(given: readonly (Check<T> | undefined)[]): Check<T> {
  const checks = given.filter((check): check is Check<T> => check !== undefined && check !== PASS);
  if (checks.length <= 1) return checks[0] ?? PASS;
  return (value, scope, evaluated) => {
    for (const check of checks) {
      const failure = check(value, scope, evaluated);
      if (failure !== undefined) return failure;
    }
    return undefined;
  };
}

/** Runs a check whose evaluated members count only if it passes. */
export function tentatively(
  check: Check,
  value: unknown,
  scope: Scope | undefined,
  evaluated: Evaluated,
): Failure | undefined {
  const own = evaluated && new Set<string | number>();
  const failure = check(value, scope, own);
  if (failure === undefined) for (const member of own ?? []) evaluated?.add(member);
  return failure;
}

export function* reasonsOf(failure: Failure, path = ''): Generator<string, void> {
  if ('member' in failure) return yield* reasonsOf(failure.inner, `${path}/${failure.member}`);
  for (const cause of failure.causes ?? []) yield* reasonsOf(cause, path);
  yield `${path || 'it'} ${failure.message}`;
}
