/** Reads contents files, compares them with a cluster, and applies them. */
export { applyFiles, exportCluster, loadContents, readContents, warnOfDifferences } from './on-demand.ts';
export { ContentsError, readAllContents } from './files/contents-input.ts';
export { contentsProperties } from './files/contents-schema.ts';
export { usersOf } from './files/wanted.ts';
export { recordsOf } from './files/record-file.ts';
export { fill } from './loading/fill.ts';
