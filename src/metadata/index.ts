export { matchesAclFilter } from './acl-filter.ts';
export {
  ACL_WILDCARD,
  aclKey,
  AclOperation,
  AclPattern,
  AclPermission,
  AclResource,
  ANY_ACL_CODE,
  Acls,
  OPERATIONS_BY_RESOURCE,
  type Acl,
} from './acls.ts';
export type { Broker, Endpoint } from './brokers.ts';
export {
  quotaEntityHash,
  type ClientQuota,
  type ClientQuotas,
  type QuotaClient,
  type QuotaEntity,
} from './client-quotas.ts';
export type { Cluster, ControllerRequests, Quorum, QuorumReplica } from './cluster.ts';
export { LocalCluster } from './local-cluster.ts';
export { LocalController } from './local-controller.ts';
export { Configs, ConfigResourceType } from './configs.ts';
export {
  credentialRecord,
  incrementalChanges,
  malformedChanges,
  MISSING_TOPIC,
  MISSING_TOPIC_ID,
  replacingChanges,
  tokenHmac,
  type ControllerApis,
} from './controller/index.ts';
export { acceptsReplicas, directoryOf, isOnline, LOST, MIGRATING, UNASSIGNED } from './directories.ts';
export type { DelegationToken } from './delegation-tokens.ts';
export { MetadataDelta } from './delta.ts';
export {
  GROUP_VERSION,
  missingFeature,
  STREAMS_VERSION,
  KRAFT_VERSION,
  METADATA_VERSION,
  REGISTERED_FEATURES,
  SERVED_FEATURES,
  SHARE_VERSION,
  TRANSACTION_VERSION,
  type ServedFeature,
} from './features.ts';
export { emptyImage, type MetadataImage } from './image.ts';
export type { LeaderAddress } from './log-server.ts';
export type { Election, ServedController, ServedLog } from './served-controller.ts';
export { hasCandidateFolder, refuseCandidateFolder } from './candidate-folder.ts';
export { METADATA_FOLDER, metadataEndOffset, refuseMissingLog } from './log-files.ts';
export { MetadataLogError } from './metadata-log-error.ts';
export { ANONYMOUS, THIS_BROKER, principalText, type Principal } from './principal.ts';
export { PRODUCER_ID_BLOCK_SIZE, producerIdGap } from './producer-ids.ts';
export { ScramMechanism } from './scram-credentials.ts';
export {
  MAX_TOPIC_NAME_LENGTH,
  isValidTopicName,
  METADATA_TOPIC,
  METADATA_TOPIC_ID,
  topicNameProblem,
} from './topic-name.ts';
export { electableIn, NO_LEADER, RECOVERED, RECOVERING, Topics, type Partition, type Topic } from './topics.ts';
export { findClusterId, RemoteCluster, type NotForwarded, type RemoteClusterOptions } from './remote/index.ts';
export { untilKnown } from './until-known.ts';
export { writeBootstrapFiles } from './bootstrap.ts';
export { agreedVoters, hasQuorumState, isOfController, refuseForVoter, storeAgreedVoters } from './voter-folder.ts';
export { CORDONED_DIRECTORIES_LEVEL, type MetadataRecord } from './record.ts';
export { StripedPlacement } from './controller/striped-placement.ts';
export { readBrokerCopy } from './rebuild/copy.ts';
