/** The options of a start, and how they become the configs and folders of one node. */
export { CLUSTER_FLAGS, MAX_BROKERS, type ClusterFlagName, type FlagKind } from './cluster-flags.ts';
export { clusterOf, releaseText, withoutSignIn } from './cluster-settings.ts';
export { defaultListeners } from './default-listeners.ts';
export { hasOwnCluster, quorumToJoin, refuseDynamicQuorum } from './dynamic-quorum.ts';
export {
  brokersIn,
  clusterFolders,
  CONTROLLER_ID,
  dataFoldersIn,
  findClusterFolders,
  isAccessible,
  isSingleNode,
  MEMORY_FOLDER,
  newClusterFolders,
  nodeFoldersIn,
  refuseFile,
  refuseParentOfVoters,
  refuseSeparateMetadata,
  refuseUnusableFolders,
  serviceFolder,
  serviceFoldersIn,
  voterFolder,
  type ClusterFolders,
} from './folders.ts';
export type { ContentsTarget, InitialContents, ScramUser, ScriptResult } from './initial-contents.ts';
export { axisProblem, cellsOf, matrixOf, settingsOfCell, valueOfAxis, withCell } from './matrix.ts';
export { CONFIGS_OF_ONE_NODE } from './one-node-configs.ts';
export { propertiesText } from './properties-text.ts';
export { refuseRemoteStorage } from './remote-storage.ts';
export { resolveStart } from './resolve-start.ts';
export {
  DEFAULT_CONSOLE_PORT,
  DEFAULT_DATA_DIR,
  DEFAULT_PORT,
  DEFAULT_REGISTRY_PORT,
  DEFAULT_SECURE_FOLDER,
  LOCAL_CONTROL,
  MAX_TURBULENCE_SEED,
  proxyEndpointOf,
  wordsOf,
  SIGN_IN_WAYS,
  SUPER_USER,
  type Cell,
  type CellOfRun,
  type Matrix,
  type SignInWay,
  type Caller,
  type ComposeOptions,
  type ConfigFlags,
  type ConsoleFlags,
  type ContentsSource,
  type ControlEndpoint,
  type FindingFlags,
  type StartFlags,
  type ListedNodes,
  type ProxyEndpoint,
  type StartOptions,
  type TopicFlag,
} from './start-options.ts';
export {
  chooseRegistryListener,
  dropEmptyEntries,
  gatherConfigs,
  metricsListener,
  readConfigFile,
  readStartSettings,
  refuseContradictions,
  ZOOKEEPER,
  type StartSettings,
} from './start-settings.ts';
export {
  configKey,
  configSettings,
  dataFolderSettings,
  opensBeyondLoopback,
  refuseBeyondRepository,
  type RepositorySetting,
} from './repository-rights.ts';
export { BROKER_FILE, readBrokerFile, SECURE_LISTENERS } from './broker-file.ts';
export { ORIGINS } from './cluster-settings.ts';
export type { Origin } from './start-options.ts';
export { flagValue, typedConfigValue, withHiddenArguments, withHiddenSecrets } from './secret-flags.ts';
