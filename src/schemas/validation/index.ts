/** Checks produced records against the schema registry. */
export { Validator } from './validator.ts';
export type { Misfit, PartRule } from './part-check.ts';
