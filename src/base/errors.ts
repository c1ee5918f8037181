/**
 * Whether a value is an error, or an error with one of these names. It replaces `instanceof`, which fails in two cases: each
 * bundle has its own copy of a class, and Jest runs the test broker with another `Error` than Node's modules throw.
 * A subclass has a name of its own.
 * @example isError(error, 'WireError', 'InputError')
 * @example isError<KafkaError>(error, 'KafkaError') && error.code === 3
 */
export function isError(value: unknown): value is Error;
export function isError<const Name extends string>(
  value: unknown,
  ...names: readonly Name[]
): value is Error & { readonly name: Name };
export function isError<Kind extends Error>(value: unknown, ...names: readonly Kind['name'][]): value is Kind;
export function isError(value: unknown, ...names: readonly string[]): boolean {
  if (typeof value !== 'object' || value === null || !('stack' in value && 'message' in value)) return false;
  return names.length === 0 || names.includes((value as Error).name);
}

/** The thrown value as an error. */
export const asError = (thrown: unknown): Error => (isError(thrown) ? thrown : new Error(String(thrown)));

/** The message of a thrown value. */
export const messageOf = (thrown: unknown): string => (isError(thrown) ? thrown.message : String(thrown));
