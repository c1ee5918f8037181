export { recordsOfImage } from '../snapshot-records.ts';
export { readCopy, type MetadataCopy } from './copy.ts';
export { executeRebuild } from './execute.ts';
export { markAsController, writeFirstLog } from './first-log.ts';
export { planRebuild, SKIPPED, type RebuildOptions, type RebuildPlan } from './plan.ts';
