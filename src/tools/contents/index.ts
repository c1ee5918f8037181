/** Reads contents files, compares them with a cluster, and applies them. */
export type * from './api/index.ts';
export { applyFiles, loadContents, warnOfDifferences } from './on-demand.ts';
export { checkContents, ContentsError, readAllContents } from './files/contents-input.ts';
export { contentsProperties } from './files/contents-document.ts';
export { usersOf } from './files/wanted.ts';
export { recordsOf } from './files/record-file.ts';
export { fill } from './loading/fill.ts';
