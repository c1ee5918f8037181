export { inBucketOrder, inHashMapOrder, javaHashCode } from './java-string.ts';
export type {
  Input,
  LogPosition,
  Machine,
  Moment,
  Outcome,
  DeepReadonly,
  ReadDependencies,
  RequestId,
  SlicedMachine,
} from './machine.ts';
export {
  PreconditionError,
  CommitTimeoutError,
  CoordinatorLoadInProgressError,
  NotCoordinatorError,
} from './shard-errors.ts';
export { Shard, type Precondition } from './shard.ts';
export { partitionFor } from './partition-for.ts';
export { batchBytes, type RecordSerializer, type WrittenRecord } from './partitioned-log.ts';
export { ShardSet } from './shard-set.ts';
export { syncCommitted } from './sync-committed.ts';
