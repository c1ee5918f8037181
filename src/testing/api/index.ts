// The build publishes the declarations of this folder, so its files must import only from each other.
export * from './attached.ts';
export * from './broker.ts';
export * from './cluster.ts';
export * from './contents.ts';
export * from './faults.ts';
export * from './findings.ts';
export * from './recording.ts';
export * from './records.ts';
export * from './topics.ts';
export * from './turbulence.ts';
export * from './waits.ts';
