export { withChecksum, withoutChecksum } from './segments/blank-checksum.ts';
export { defaultLogConfig, type LogCompressionType, type LogConfig } from './segments/log-config.ts';
export { canMove, parsePartitionDirectoryName, strayDirectoryName } from './segments/file-names.ts';
export { DuplicateLogError, LogDirectories, type DescribedDirectory } from './directories/log-directories.ts';
export {
  LogCleaner,
  type LogCleanerConfig,
  type LogCleanerFigures,
  type LogCleanerOptions,
} from './compaction/log-cleaner.ts';
export { LogDirectoryError } from './directories/log-directory-error.ts';
export { checkMetaProperties, identityOf, readMetaFields, writeMetaProperties } from './directories/meta-properties.ts';
export { LogDirectory, type LogDirectoryOptions, type OpenLogOptions } from './directories/log-directory.ts';
export type {
  AbortedTransaction,
  Appended,
  AppendOptions,
  AppendOrigin,
  AppendRefused,
  EpochEnd,
  MarkerToCheck,
  PartitionLogOptions,
  ReadRefused,
  ReadRequest,
  RecordError,
  TimestampOffset,
  VerificationGuard,
} from './segments/log-types.ts';
export { PartitionLog } from './partition-log.ts';
export { isSameTopicId } from './segments/partition-metadata.ts';
export { isInPageCache, isSameRead, type ReadPlan } from './read-plan.ts';
export { TopicIdMismatchError } from './loading.ts';
export { CorruptSegmentError } from './segments/corrupt-segment-error.ts';
