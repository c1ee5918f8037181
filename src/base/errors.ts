/** Jest runs the test broker with another `Error` than Node's modules throw, and some libraries make errors without calling it. */
const isAnyError = (value: unknown): value is Error => Error.isError(value) || value instanceof Error;

/** The thrown value as an error. */
export const asError = (thrown: unknown): Error => (isAnyError(thrown) ? thrown : new Error(String(thrown)));

/** The message of a thrown value. */
export const messageOf = (thrown: unknown): string => (isAnyError(thrown) ? thrown.message : String(thrown));
