export {
  createAcls,
  deleteAcls,
  describeAcls,
  HOW_TO_ENABLE_ACLS,
  unlimitedRightsWarning,
  type AclFilter,
} from './admin/acls.ts';
export { aclWarnings } from './admin/acl-warnings.ts';
export { apiVersionsOf, type SupportedApi } from './admin/api-versions.ts';
export { beginnings, type MemberClient } from './admin/beginnings.ts';
export {
  askEachBroker,
  describeCluster,
  describeLogDirs,
  describeQuorum,
  type BrokerDescription,
  type LogDirDescription,
  type QuorumDescription,
} from './admin/cluster.ts';
export {
  alterConfigs,
  describeConfigs,
  listConfigResources,
  withTopicId,
  type ConfigChange,
  type ConfigEntry,
  type ConfigResource,
} from './admin/configs.ts';
export { missingCoordinators } from './admin/coordinators.ts';
export { originOf, reasonOf } from './admin/dead-letters/headers.ts';
export { NO_ORIGIN, SAME_ORIGINAL, sendBack } from './admin/dead-letters/send-back.ts';
export { SENT_BACK_TOPIC } from './admin/dead-letters/sent-back.ts';
export { recordCheckOf } from './admin/dead-letters/record-size.ts';
export { blocksOf, planAbort, type AbortPreview } from './admin/plans/abort.ts';
export type { Change, Preview } from './admin/plans/change.ts';
export { canDeleteRecords, configLosses, planConfigChange, type ConfigPreview } from './admin/plans/config-change.ts';
export {
  isOnlyCompacted,
  planEmptying,
  planGroupDeletion,
  planTopicDeletion,
  type DeletionPreview,
} from './admin/plans/deletions.ts';
export { planReset, type ResetPreview } from './admin/plans/reset.ts';
export { planSkip, type SkipPreview } from './admin/plans/skip.ts';
export { QUICK_COUNT, RecordCounter, sumOfCounts, type RangeCount, type RecordCount } from './admin/record-counter.ts';
export { storedRecords, storedText, storedTotal } from './admin/stored-records.ts';
export { emptyTopic } from './admin/emptying.ts';
export { describeFeatures, updateFeatures, type FeatureUpdate } from './admin/features.ts';
export { abortInPartition, hangingTransactions, type ProducerInPartition } from './admin/hanging-transactions.ts';
export { describeStreamsGroup, type StreamsGroupDetails } from './admin/streams-groups.ts';
export { examineHealth, isUnderReplicated, NO_CONTROLLER, type Health } from './admin/health.ts';
export { executeRecovery, planRecovery } from './admin/recovery.ts';
export { retiredVotersNote } from './admin/voter-note.ts';
export { examineDamage, type DamagedPartition } from './admin/damage.ts';
export { readLayout } from './admin/layout.ts';
export { eligibleReplicas, type EligibleReplicas } from './admin/eligible-replicas.ts';
export { commitOffsets, committedOffsets, deleteOffsets, type CommittedOffset } from './admin/group-offsets.ts';
export {
  deleteGroups,
  describeGroups,
  listAvailableGroups,
  listGroups,
  removeMembers,
  type GroupDescription,
  type ListedGroup,
  type MemberDescription,
} from './admin/groups.ts';
export { alterShareOffsets, deleteShareOffsets, shareOffsets, sharePartitions } from './admin/share-groups.ts';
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
} from './admin/lag.ts';
export { diagnoseLag, judgeGroups, type LagDiagnosis } from './admin/lag-diagnosis/diagnose-lag.ts';
export { durationText } from './admin/lag-diagnosis/lag-causes.ts';
export { isReset, LagWatch, MIN_WATCH_MS } from './admin/lag-diagnosis/lag-watch.ts';
export type { Verdict } from './admin/lag-diagnosis/verdict.ts';
export { spareReplicaWarning } from './admin/moves/move-plan.ts';
export { deleteRecords, epochEnds, listOffsets, type ListedOffset, type OffsetSpec } from './admin/log-offsets.ts';
export {
  groupToReset,
  hiddenOffsetsWarning,
  planOffsetReset,
  resetObstacle,
  resetOffsets,
  type PlannedOffset,
  type ResetStrategy,
} from './admin/offset-reset.ts';
export { executeMoves, previewMoves } from './admin/moves/move-execution.ts';
export { leftThrottle, mayHaveThrottle } from './admin/moves/left-throttle.ts';
export { THROTTLE_CONFIGS } from './admin/moves/throttle.ts';
export {
  checkReplicasKnown,
  planMoves,
  type MoveGoal,
  type MovePlan,
  type SizedMove,
} from './admin/moves/move-plan.ts';
export { alterQuotas, describeQuotas, quotaWarnings, type Quota, type QuotaEntity } from './admin/quotas.ts';
export {
  canBeHidden,
  clusterRights,
  groupRights,
  mayEndTransaction,
  mayOnSomeTopic,
  topicRights,
} from './admin/rights.ts';
export { confirmedTopicIds, currentTopicId } from './admin/same-topics.ts';
export { describeTiers, hasTiers, isRemoteUnknown } from './admin/tiers.ts';
export {
  createPartitions,
  createTopics,
  deleteTopics,
  describeNewestTopics,
  describeTopics,
  partitionsOf,
  type NewTopic,
  type PartitionDescription,
  type TopicDescription,
} from './admin/topics.ts';
export {
  alterUsers,
  deleteUser,
  describeUsers,
  otherPasswordWarnings,
  saltedPasswordOf,
  SCRAM_MECHANISMS,
  setPasswords,
  type CredentialChange,
  type ScramMechanism,
} from './admin/users.ts';
export { addVoter, removeVoter, unregisterController } from './admin/voters.ts';
export {
  electLeaders,
  listReassignments,
  moveReplicas,
  reassign,
  unregisterBroker,
  type Reassignment,
  type ReplicaDirectory,
} from './admin/reassignments.ts';
export {
  abortTransaction,
  allTransactions,
  describeProducers,
  describeTransaction,
  fenceProducer,
  listTransactions,
  type TransactionDescription,
} from './admin/transactions.ts';
export { Client, type ClientOptions } from './client.ts';
export type { Lane } from './lane.ts';
export { missingPartition } from './cluster-view.ts';
export { offsetsText, type Incident } from './incident.ts';
export {
  allSucceeded,
  asValue,
  checked,
  isKafkaError,
  isMissingTopic,
  KafkaError,
  partOrError,
  type Outcome,
} from './kafka-error.ts';
export {
  byPartition,
  byTopic,
  compareNames,
  comparePartitions,
  partitionName,
  type PartitionOffset,
  type TopicPartition,
} from './partitions.ts';
export { clientProperties, readPropertiesLayer, tidied } from './properties/client-properties.ts';
export { mergeLayers } from './properties/librdkafka.ts';
export { connectOf, createClient, parseBootstrapServers, type ClientEnvironment } from './properties/create-client.ts';
export { numberIn } from './properties/values.ts';
export {
  brokerTransport,
  type BrokerAccess,
  inProcessTransport,
  networkTransport,
  type LocalBroker,
  type Transport,
} from './transport.ts';
export { Consumer, type ConsumerOptions } from './consumer/consumer.ts';
export type { OffsetToCommit } from './consumer/committer.ts';
export { Cursor } from './consumer/cursor.ts';
export { Fetcher } from './consumer/fetcher.ts';
export {
  AbortedTransactions,
  type ConsumedRecord,
  type FetchedPartition,
  type OffsetRange,
} from './consumer/fetched-records.ts';
export { ReadSamples } from './consumer/read-samples.ts';
export { offsetsAt, startOffsetsAt, type Position } from './consumer/positions.ts';
export { Reader, readRanges, type ReaderOptions } from './consumer/reader.ts';
export { readAllKeys, Replacements } from './consumer/replacements.ts';
export { ClassicMember } from './group/classic-member.ts';
export { PARTITIONERS, partitionOfKey } from './producer/partitioner.ts';
export { Producer, type ProducerRecord } from './producer/producer.ts';
export { Transactions } from './producer/transactions.ts';
export { ShareConsumer } from './share/share-consumer.ts';
export { consumerOptions, producerOptions } from './properties/record-options.ts';
export { REGISTRY_PROPERTY, unusedProperties } from './properties/unused.ts';
export { asPathPart } from './path-part.ts';
export { blamesAdvertisedAddress, checkingAdvertised } from './advertised-addresses.ts';
export { ClientPropertiesError } from './properties/values.ts';
