/** `ottla run`: a command with brokers, once, repeatedly or in each cell of a matrix. */
export { runAsAsked } from './runs.ts';
export { CHILD_RUN_COMMAND, serveChildRun } from './child-runs.ts';
export type { TypedFlag } from './command-line.ts';
