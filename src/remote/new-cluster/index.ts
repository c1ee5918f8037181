/** Writes the folders of a new, stopped cluster, for `ottla restore` and `ottla clone`. */
export {
  appendInBatches,
  appendRecord,
  NewBroker,
  type FolderServices,
  type NewFolders,
  type NodeFolder,
} from './new-broker.ts';
export { defaultRecords, metadataRecords, placement, type NewTopic } from './metadata-records.ts';
export { offsetRecords } from './offset-records.ts';
