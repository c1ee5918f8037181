export { withChecksum, withoutChecksum } from './segments/blank-checksum.ts';
export { defaultLogConfig, defaultTiering, type LogConfig, type TieringConfig } from './segments/log-config.ts';
export { lossMarkIn } from './damage/stray-folders.ts';
export { canMove, parsePartitionDirectoryName, strayDirectoryName } from './segments/file-names.ts';
export { DuplicateLogError, LogDirectories, type DescribedDirectory } from './directories/log-directories.ts';
export { LogCleaner, type LogCleanerConfig, type LogCleanerFigures } from './compaction/log-cleaner.ts';
export { wasStoppedCleanly } from './directories/clean-shutdown.ts';
export { asLogDirectoryError } from './directories/directory-claim.ts';
export { diskNameProblem, diskNameRule, type DiskNameRule } from './directories/folder-names.ts';
export { hasLogFiles, isPartitionFile, ownNamesIn } from './directories/own-files.ts';
export { LogDirectoryError } from './directories/log-directory-error.ts';
export { checkMetaProperties, identityOf, readMetaFields, writeMetaProperties } from './directories/meta-properties.ts';
export { LogDirectory } from './directories/log-directory.ts';
export type {
  AbortedTransaction,
  Appended,
  AppendOptions,
  AppendOrigin,
  AppendRefused,
  EpochEnd,
  ReadRefused,
  RecordError,
  Refusal,
  Saving,
  TimestampOffset,
  VerificationGuard,
} from './segments/log-types.ts';
export { PartitionLog } from './partition-log.ts';
export type { PiecewiseRead } from './reading/piecewise-read.ts';
export { isSameTopicId } from './segments/partition-metadata.ts';
export { distrustSegments, hasDeletedSegment, isInPageCache, isSameRead, type ReadPlan } from './reading/read-plan.ts';
export { CorruptSegmentError } from './segments/corrupt-segment-error.ts';
export { decodeEpochs, encodeEpochs, readOffsetCheckpoint } from './recovery/checkpoint-file.ts';
export type { EpochStart } from './leader-epochs.ts';
export type { ClosedSegment, LogPrefix, SegmentIndexFiles } from './log-tiers.ts';
export { OffsetIndex } from './segments/offset-index.ts';
export { SegmentScan } from './segments/segment-scan.ts';
export { TimeIndex } from './segments/time-index.ts';
export { TransactionIndex } from './segments/transaction-index.ts';
export { firstRecord } from './reading/timestamp-search.ts';
export type { ProducerEntry } from './producers/producer-entry.ts';
export { decodeProducerSnapshot, isProducerSnapshot } from './producers/producer-snapshot.ts';
export {
  EMPTY_FOLDER_NAMES,
  UNFINISHED_CONTENTS,
  unfinishedContentsWarning,
  refuseUnfinished,
  UNFINISHED_CLONE,
  UNFINISHED_RESTORE,
} from './directories/unfinished-commands.ts';
export { CHECKPOINT } from './directories/directory-checkpoints.ts';
export { markerOf } from './producers/transaction-marker.ts';
export { MissingRecords } from './damage/missing-records.ts';
export { markerIdOf, SavedRecords, type SavedRecord } from './damage/saved-records.ts';
export { TopicIdMismatchError } from './recovery/loading.ts';
