/** Starts nodes: a plan says what to start, a runner starts it, and one ending follows. The test kit uses the same planner. */
export { clientVariables } from './ending/client-variables.ts';
export { writeProxyState } from './container/image-state.ts';
export { DEFAULT_PROXY_PORT, listenForCallers, startProxy } from './ending/start-proxy.ts';
export { DEFAULT_CONSOLE_PORT, listenForBrowsers } from './ending/start-console.ts';
export { printOverrideFile } from './compose-plan.ts';
export { launch } from './launch.ts';
export { serveRequests } from './on-request/serve-requests.ts';
export {
  clusterFolders,
  CONTROLLER_ID,
  dataFoldersIn,
  newClusterFolders,
  nodeFoldersIn,
  refuseFile,
  voterFolder,
} from './plan/folders.ts';
export { foldersOnDisk, MAX_BROKERS, withPorts, withPortsOf, type Plan } from './plan/plan.ts';
export { refuseRemoteStorage } from './plan/remote-storage.ts';
export { DEFAULT_SECURE_FOLDER } from './plan/secure-folder.ts';
export {
  DEFAULT_PORT,
  DEFAULT_DATA_DIR,
  DEFAULT_METRICS_PORT,
  DEFAULT_REGISTRY_PORT,
  MAX_TURBULENCE_SEED,
  type ControlEndpoint,
  LOCAL_CONTROL,
  type ListedNodes,
  type TopicFlag,
  type ContentsSource,
  type ConsoleFlags,
  type ProxyEndpoint,
  type FindingFlags,
  type StartOptions,
  type LaunchOptions,
  wordsOf,
  contentsSources,
  proxyEndpointOf,
} from './plan/start-options.ts';
export { gatherConfigs } from './plan/start-settings.ts';
export { MAX_CONTROLLERS, TEST_CONTROLLER } from './plan/test-nodes.ts';
export { consoleLogger, LOG_FORMATS, openLog } from './process/open-log.ts';
export { printError } from './process/print-error.ts';
export { UserCommand } from './process/user-command.ts';
export { prepareStart, readStartPlan } from './start-plan.ts';
export { repeatRuns } from './repeat.ts';
export { runWithBrokers } from './run.ts';
export { fenceEarlierBrokers } from './runners/cluster-controller.ts';
export { surroundingRun, type SurroundingRun, type TestBrokerReport } from './test-brokers.ts';
export type { ContentsTarget, InitialContents } from './plan/initial-contents.ts';
export type { ControlledPlan, ReportFindings, RunningBrokers, TestKit } from './running.ts';
