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
  SchemaToRegister,
  RecordFile,
  OffsetsToCommit,
  AclToCreate,
  ClusterSettings,
  Contents,
  CompatibilityLevel,
  Bytes,
  Configs,
  Content,
  Header,
  ProducedRecord,
  RecordProperties,
  RecordSchema,
  RecordToProduce,
  TopicToCreate,
} from '../../contents-format/index.ts';
export * from './attached.ts';
export * from './broker.ts';
export * from './cluster.ts';
export * from './faults.ts';
export * from './recording.ts';
export * from './records.ts';
export * from './turbulence.ts';
export * from './waits.ts';
