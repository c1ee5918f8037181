/**
 * The only code that writes, replaces or deletes files outside a broker's data. A file is Ottla's for one of three reasons: the user
 * has named it as an output, Ottla has created its folder, or the list in a shared folder has it.
 */
export { appendToNamedFile, clearNamedFile, prepareNamedFile, writeNamedFile } from './named-file.ts';
export { PrivateFolder } from './private-folder.ts';
export { ForeignFileError } from './replacing.ts';
export { SharedFolder } from './shared-folder.ts';
