export { dumpFile, type Item } from './dump-file.ts';
export { lossOf, type Finding, type Gap } from './finding.ts';
export { prepareRepair, repair, type Repair } from './repair.ts';
export { lossMarksIn } from '../damage/stray-folders.ts';
export { partitionsOf } from '../directories/segment-inventory.ts';
export { bytesToVerify, lacksInventory, verifyDirectory } from './verify-directory.ts';
export { storedBatches, storedSegments } from './stored-batches.ts';
