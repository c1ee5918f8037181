/** The limits of the schema registry; docs/reference/limits.md states them. */

const MIB = 1024 * 1024;

export const MAX_BODY_BYTES = 10 * MIB;
/** JSON values in a request body. A schema is one string. */
export const MAX_BODY_VALUES = 20_000;
/** Characters of a schema as sent. Without comments and white space it must fit into a record, by default 1 MiB. */
export const MAX_SCHEMA_SIZE = 4 * MIB;
/** Characters of a schema together with all schemas that it refers to. */
export const MAX_SIZE_WITH_REFERENCES = 16 * MIB;

/** The limits of parsing one schema, or of comparing it with one version. */
export interface TaskLimits {
  readonly timeMs: number;
  readonly heapMiB: number;
}

export const TASK_LIMITS: TaskLimits = { timeMs: 10_000, heapMiB: 512 };
