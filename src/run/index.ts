/** `ottla run`: a command with brokers, once, repeatedly or in each cell of a matrix. */
export { runAsAsked } from './runs.ts';
