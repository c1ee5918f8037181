/** Checks produced records against the schema registry. This module is bundled into a separate file: see scripts/bundles.mjs. */
export { Validator } from './validator.ts';
export type { Misfit, PartRule } from './part-check.ts';
