/** The path of a field that differs, and its value at both brokers. */
export interface Mismatch {
  readonly path: string;
  readonly expected: string;
  readonly actual: string;
}

const absent = Symbol('absent');

/** Compares two values recursively. Returns all fields that differ. */
export function mismatches(expected: unknown, actual: unknown, path = ''): Mismatch[] {
  if (Object.is(expected, actual)) return [];
  if (isContainer(expected) && isContainer(actual) && Array.isArray(expected) === Array.isArray(actual)) {
    const keys = new Set([...Object.keys(expected), ...Object.keys(actual)]);
    return [...keys].flatMap((key) => {
      const step = Array.isArray(expected) ? `[${key}]` : path === '' ? key : `.${key}`;
      return mismatches(at(expected, key), at(actual, key), path + step);
    });
  }
  return [{ path, expected: shown(expected), actual: shown(actual) }];
}

const isContainer = (value: unknown): value is object => typeof value === 'object' && value !== null;

const at = (value: object, key: string): unknown => (key in value ? (value as Record<string, unknown>)[key] : absent);

function shown(value: unknown): string {
  if (value === absent) return 'absent';
  return (JSON.stringify(value) ?? String(value)).slice(0, 300);
}
