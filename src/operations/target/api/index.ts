// The build publishes the declarations of this folder with the test kit, so its files must import only from each other.
export * from './contents.ts';
export * from './records.ts';
export * from './topics.ts';
