export {
  validateBrokerConfigs,
  validateClientMetricsConfigs,
  validateGroupConfigs,
  validateTopicConfigs,
  type AlterationProblem,
} from './admin/alterations.ts';
export {
  describeBroker,
  describeClientMetrics,
  describeClusterDefaults,
  describeGroup,
  describeTopic,
  type DescribedConfig,
} from './admin/describe.ts';
export { brokerConfigs, type BrokerConfigName } from './definitions/brokers.ts';
export { consumerAssignors } from './definitions/brokers/groups.ts';
export { clientMetricsConfigs } from './definitions/client-metrics.ts';
export type { ConfigDefinition, ConfigProblem, Properties } from './definitions/definition.ts';
export { groupConfigs } from './definitions/groups.ts';
export {
  clusterProperties,
  memberProperties,
  NODE_LISTENER,
  standaloneProperties,
  testProperties,
} from './definitions/node-defaults.ts';
export {
  convertsDown,
  IMITATED_RELEASE,
  imitatesBeforeKafka4,
  isBeforeKafka4,
  removedBrokerConfigs,
  removedTopicConfigs,
  TIMESTAMP_DIFFERENCE,
} from './definitions/removed-configs.ts';
export { isSecretConfig } from './definitions/secrets.ts';
export { canonicalDouble, oneFolder, splitList } from './definitions/text.ts';
export { topicConfigs, topicSynonyms, type TopicConfigName } from './definitions/topics.ts';
export type { BrokerConfigValues } from './effective/broker-config-values.ts';
export { definitionOf } from './definitions/brokers.ts';
export { BrokerConfig, configSource, valueProblems } from './effective/broker-config.ts';
export { clientMetricsConfig, type ClientMetricsConfig } from './effective/client-metrics-config.ts';
export { groupConfig, type GroupConfig } from './effective/group-config.ts';
export {
  endpointText,
  listenerProtocol,
  listenersForAdvertised,
  moveListener,
  parseEndpoint,
  readListeners,
  securityProtocols,
  type Listener,
  type SecurityProtocol,
} from './effective/listeners.ts';
export { topicConfig, type TopicConfig } from './effective/topic-config.ts';
export type { SegmentOptions } from './remote-storage/plugin-options.ts';
export {
  isRemoteStorageConfig,
  readRemoteStorage,
  REMOTE_STORAGE,
  remoteStorageDefaults,
  type RemoteStorageSettings,
} from './remote-storage/read-remote-storage.ts';
export { hasProviderVariable, resolveVariables } from './sources/config-providers.ts';
export { isConfigVariable, ottlaEnvironment, readEnvironment } from './sources/environment.ts';
export { clientJaasOfFile, withJaasFile } from './sources/jaas-file.ts';
export { mergeProperties } from './sources/merging.ts';
export { readPropertiesFile } from './sources/properties-file.ts';
export {
  generatedPassword,
  jaasText,
  PASSWORD_KEY_OPTION,
  withJaasOption,
  type JaasOption,
} from './sources/jaas-text.ts';
export { unknownConfigMessage } from './sources/unknown-names.ts';
export { removedConfigNotes, unsupportedConfigs } from './sources/unsupported-configs.ts';
export {
  asBrokerOf,
  asBrokerOfCandidates,
  asOnlyController,
  interBrokerListenerOf,
  parseVoters,
  protocolsOf,
  withVoterRoles,
  type Voter,
} from './sources/voters.ts';
export { withCurrentNames } from './sources/older-names.ts';
export { isServiceVariable } from './sources/service-variables.ts';
export {
  controllerStoreConfigs,
  isControllerStoreConfig,
  readControllerStore,
  type ControllerStoreSettings,
  type EtcdSettings,
} from './sources/controller-store.ts';
export { deletesRecords, isDeletingConfig } from './admin/deleting-configs.ts';
export { effectOf } from './definitions/effects.ts';
export { isInRelease } from './definitions/definition.ts';
