/** What a user does with any Kafka cluster, in several requests: lag and its verdict, health, moves, dead letters, and the plans of changes that lose data. */
export {
  QUICK_COUNT,
  RecordCounter,
  sumOfCounts,
  type RangeCount,
  type RecordCount,
} from './counting/record-counter.ts';
export { logRanges, storedRecords, storedText, storedTotal } from './counting/stored-records.ts';
export { originOf, reasonOf } from './dead-letters/headers.ts';
export { recordCheckOf } from './dead-letters/record-size.ts';
export { NO_ORIGIN, SAME_ORIGINAL, sendBack } from './dead-letters/send-back.ts';
export { SENT_BACK_TOPIC } from './dead-letters/sent-back.ts';
export { examineDamage, type DamagedPartition } from './health/damage.ts';
export { examineHealth, isUnderReplicated, NO_CONTROLLER, type Health } from './health/health.ts';
export { readLayout } from './health/layout.ts';
export { executeRecovery, planRecovery } from './health/recovery.ts';
export { describeTiers, hasTiers, isRemoteUnknown } from './health/tiers.ts';
export { retiredVotersNote } from './health/voter-note.ts';
export { beginnings, type MemberClient } from './lag/beginnings.ts';
export { diagnoseLag, judgeGroups, type LagDiagnosis } from './lag/diagnose-lag.ts';
export { durationText } from './lag/lag-causes.ts';
export { isReset, LagWatch, MIN_WATCH_MS } from './lag/lag-watch.ts';
export {
  allGroupLags,
  groupLags,
  isNotBegun,
  measureLag,
  topicsOfGroup,
  totalLag,
  type AllGroupLags,
  type GroupLag,
  type LagOptions,
  type TotalLag,
} from './lag/lag.ts';
export type { Verdict } from './lag/verdict.ts';
export { leftThrottle, mayHaveThrottle } from './moves/left-throttle.ts';
export { executeMoves, previewMoves } from './moves/move-execution.ts';
export {
  checkReplicasKnown,
  planMoves,
  spareReplicaWarning,
  type MoveGoal,
  type MovePlan,
  type SizedMove,
} from './moves/move-plan.ts';
export { THROTTLE_CONFIGS } from './moves/throttle.ts';
export { blocksOf, planAbort, type AbortPreview } from './plans/abort.ts';
export { aclWarnings } from './plans/acl-warnings.ts';
export type { Change, Preview } from './plans/change.ts';
export { canDeleteRecords, configLosses, planConfigChange, type ConfigPreview } from './plans/config-change.ts';
export {
  isOnlyCompacted,
  planEmptying,
  planGroupDeletion,
  planTopicDeletion,
  type DeletionPreview,
} from './plans/deletions.ts';
export { emptyTopic } from './plans/emptying.ts';
export {
  groupToReset,
  hiddenOffsetsWarning,
  planOffsetReset,
  resetObstacle,
  resetOffsets,
  type PlannedOffset,
  type ResetStrategy,
} from './plans/offset-reset.ts';
export { planReset, type ResetPreview } from './plans/reset.ts';
export { planSkip, type SkipPreview } from './plans/skip.ts';
export {
  abortInPartition,
  hangingTransactions,
  type ProducerInPartition,
} from './transactions/hanging-transactions.ts';
export type * from './clients/client-facts.ts';
export { clientReports, hasName, type ClientReport } from './clients/client-reports.ts';
export { applicationClients, clientScreen, factLines } from './clients/client-screen.ts';
