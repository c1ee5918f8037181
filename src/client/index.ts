/** A client for any Kafka cluster: producer, consumers, and one function for each admin request. */
export {
  createAcls,
  deleteAcls,
  describeAcls,
  HOW_TO_ENABLE_ACLS,
  unlimitedRightsWarning,
  type AclFilter,
} from './admin/acls.ts';
export { apiVersionsOf, type SupportedApi } from './admin/api-versions.ts';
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
  configValue,
  describeConfigs,
  listConfigResources,
  withTopicId,
  type ConfigChange,
  type ConfigEntry,
  type ConfigResource,
  type ResourceConfigs,
} from './admin/configs.ts';
export { COORDINATOR_TOPICS, missingCoordinators } from './admin/coordinators.ts';
export { eligibleReplicas, type EligibleReplicas } from './admin/eligible-replicas.ts';
export { describeFeatures, updateFeatures, type FeatureUpdate } from './admin/features.ts';
export {
  commitOffsets,
  committedOffsets,
  deleteOffsets,
  offsetsInTransactions,
  type CommittedOffset,
  commitHistory,
  type Departure,
} from './admin/group-offsets.ts';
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
export {
  deleteRecords,
  epochEnds,
  listOffsets,
  listOffsetsFrom,
  type Isolation,
  type ListedOffset,
  type OffsetSpec,
} from './admin/log-offsets.ts';
export { alterQuotas, describeQuotas, quotaWarnings, type Quota, type QuotaEntity } from './admin/quotas.ts';
export {
  electLeaders,
  electPreferredLeaders,
  listReassignments,
  moveReplicas,
  reassign,
  unregisterBroker,
  type Reassignment,
  type ReplicaDirectory,
} from './admin/reassignments.ts';
export {
  canBeHidden,
  clusterRights,
  groupRights,
  mayEndTransaction,
  mayOnSomeTopic,
  topicRights,
} from './admin/rights.ts';
export {
  changeSameTopics,
  checkChangedTopics,
  checkSameTopics,
  confirmedTopicIds,
  currentTopicId,
  sameTopicCheck,
  type WithTopicId,
} from './admin/same-topics.ts';
export {
  alterShareOffsets,
  deleteShareOffsets,
  shareOffsets,
  sharePartitions,
  type ShareOffset,
} from './admin/share-groups.ts';
export { describeStreamsGroup, type StreamsGroupDetails } from './admin/streams-groups.ts';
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
  abortTransaction,
  allTransactions,
  describeProducers,
  describeTransaction,
  describeTransactions,
  fenceProducer,
  listTransactions,
  type PartitionProducers,
  type TransactionDescription,
} from './admin/transactions.ts';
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
export { blamesAdvertisedAddress, checkingAdvertised } from './advertised-addresses.ts';
export { Client, type CallOptions, type ClientOptions } from './client.ts';
export { missingPartition } from './cluster-view.ts';
export type { OffsetToCommit } from './consumer/committer.ts';
export { Consumer, type ConsumerOptions } from './consumer/consumer.ts';
export { Cursor } from './consumer/cursor.ts';
export { fetchRanges } from './consumer/fetch-request.ts';
export {
  AbortedTransactions,
  type ConsumedRecord,
  type FetchedPartition,
  type OffsetRange,
} from './consumer/fetched-records.ts';
export { Fetcher } from './consumer/fetcher.ts';
export { offsetsAt, startOffsetsAt, type Position } from './consumer/positions.ts';
export { ReadSamples } from './consumer/read-samples.ts';
export { Reader, readRanges, type ReaderOptions } from './consumer/reader.ts';
export { readAllKeys, Replacements } from './consumer/replacements.ts';
export { ClassicMember } from './group/classic-member.ts';
export { offsetsText, type Incident } from './incident.ts';
export {
  allSucceeded,
  asValue,
  checked,
  errorIn,
  isKafkaError,
  isMissingTopic,
  KafkaError,
  partOrError,
  type Outcome,
} from './kafka-error.ts';
export type { Lane, Send } from './lane.ts';
export {
  byPartition,
  byTopic,
  compareNames,
  comparePartitions,
  partitionName,
  type PartitionOffset,
  type TopicPartition,
} from './partitions.ts';
export { asPathPart } from './path-part.ts';
export { PARTITIONERS, partitionOfKey } from './producer/partitioner.ts';
export { isCausedByRecord, Producer, type ProducerRecord } from './producer/producer.ts';
export { Transactions } from './producer/transactions.ts';
export { clientProperties, readPropertiesLayer, tidied } from './properties/client-properties.ts';
export { connectOf, createClient, parseBootstrapServers, type ClientEnvironment } from './properties/create-client.ts';
export { mergeLayers } from './properties/librdkafka.ts';
export { consumerOptions, producerOptions } from './properties/record-options.ts';
export { REGISTRY_PROPERTY, unusedProperties } from './properties/unused.ts';
export { ClientPropertiesError, numberIn } from './properties/values.ts';
export { ShareConsumer } from './share/share-consumer.ts';
export {
  brokerTransport,
  inProcessTransport,
  networkTransport,
  type BrokerAccess,
  type LocalBroker,
  type Transport,
} from './transport.ts';
