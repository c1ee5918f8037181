/** What a broker with remote storage does for a later restore. Bundled into a separate file: see scripts/bundles.mjs. */
export { claimedStore, type ClaimedStore } from './claimed-store.ts';
export { SnapshotWriter, type SnapshotWriterOptions } from './snapshot-writer.ts';
