export { dumpFile, type DumpOptions, type Item } from './dump-file.ts';
export type { Finding, Gap } from './finding.ts';
export { repair, type Repair } from './repair.ts';
export { bytesToVerify, lacksInventory, partitionsOf, verifyDirectory } from './verify-directory.ts';
export { storedBatches, storedSegments } from './stored-batches.ts';
