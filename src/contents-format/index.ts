/**
 * The types of a contents file: its cluster, topics, records, schemas, groups and users. The build publishes these declarations with the
 * test kit, so the files of this module must import only from each other.
 */
export * from './contents.ts';
export * from './records.ts';
export * from './topics.ts';
