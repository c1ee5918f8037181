export type { DataFolder, MetadataCopy } from './copy.ts';
export { executeRebuild } from './execute.ts';
export { planRebuild, type RebuildOptions, type RebuildPlan } from './plan.ts';
