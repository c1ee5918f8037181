/** `ottla restore`. What a running cluster does for it is in `saving/`. */
export { executeRestore, type RestoreTarget } from './execute.ts';
export { planRestore } from './plan.ts';
export { expiredRecords, preview } from './preview.ts';
export { RestoreError } from './restore-error.ts';
export { readStoreContents } from './store-contents.ts';
export { prepareTakeover } from './takeover.ts';
