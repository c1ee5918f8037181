/** Reads contents files, compares them with a cluster, and applies them. */
export { loadContents, readContents, warnOfDifferences } from './on-demand.ts';
export { ContentsError, readAllContents } from './files/contents-input.ts';
export { contentsProperties } from './files/contents-schema.ts';
export { differencesOf, lineOf } from './apply/apply-files.ts';
export { driftOf } from './apply/cluster-drift.ts';
export type { Difference } from './apply/difference.ts';
export { exportCluster } from './export/export-cluster.ts';
export { usersOf, wantedBy } from './files/wanted.ts';
export { recordsOf } from './files/record-file.ts';
export { fill } from './loading/fill.ts';
export { readEarlierFile } from './export/earlier-file.ts';
