/** What a broker with remote storage does to own it, and for a later restore. */
export { claimedStore, type ClaimedStore } from './claimed-store.ts';
export { FolderOrigin } from './folder-origin.ts';
export { SnapshotWriter, type SnapshotWriterOptions } from './snapshot-writer.ts';
export { StoreOwnership } from './store-ownership.ts';
