export { FolderStore, type StoreEnvironment } from './folder-store.ts';
export { MemoryStore, type StoreFault, type StoreOperation } from './memory-store.ts';
export {
  DONE,
  failure,
  listAll,
  sourceOf,
  success,
  type ByteSource,
  type FailureKind,
  type ObjectStore,
  type Outcome,
  type StoreFailure,
} from './object-store.ts';
export { openStore } from './open-store.ts';
export { withRetries } from './retrying-store.ts';
export type { S3Location, StoreLocation } from './store-location.ts';
