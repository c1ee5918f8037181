// The build publishes the declarations of this folder, so its files must import only from each other, and from the folder `api` of other modules.
export type {
  Finding,
  FindingClient,
  FindingEvidence,
  FindingKind,
  FindingMethods,
  FindingOptions,
  FindingRequest,
} from '../../observing/index.ts';
export type {
  AclToCreate,
  Bytes,
  Configs,
  Content,
  Contents,
  Header,
  OffsetsToCommit,
  ProducedRecord,
  RecordFile,
  RecordProperties,
  RecordSchema,
  RecordToProduce,
  SchemaToRegister,
  TopicToCreate,
} from '../../tools/contents/index.ts';
export * from './attached.ts';
export * from './broker.ts';
export * from './cluster.ts';
export * from './faults.ts';
export * from './recording.ts';
export * from './records.ts';
export * from './turbulence.ts';
export * from './waits.ts';
