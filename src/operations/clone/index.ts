/** `ottla clone`: copies any Kafka cluster, as a client, into the folder of a new one. */
export { executeClone, SPARE_BYTES } from './execute.ts';
export { CloneFolder, layoutFlag, type Layout } from './folder/clone-folder.ts';
export { shortened } from './omissions.ts';
export { planClone, type CloneSource } from './plan.ts';
export { omissionSections, previewSections, section, summarize } from './preview.ts';
export { partFlags, type Selection } from './selection.ts';
export { MAX_LAST } from './source/sample.ts';
export { readVersions, type SchemaVersion } from './source/schemas.ts';
export type { TransferOptions } from './transfer.ts';
export { verifyClone } from './verify.ts';
