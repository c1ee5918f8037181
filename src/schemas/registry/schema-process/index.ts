/** Parses and compares schemas outside of the broker's process, so that no schema delays Kafka requests. */
import { systemClock } from '../../../base/index.ts';
import { TASK_LIMITS } from '../limits.ts';
import { ProcessPool } from './process-pool.ts';

export { sizeOf, type RunTask, type SchemaSource } from './protocol.ts';
export { keyOf, SizedCache } from './sized-cache.ts';

/** Shared by all brokers of a test process, and therefore independent of their clocks. */
export const schemaProcesses = new ProcessPool(TASK_LIMITS, systemClock);
