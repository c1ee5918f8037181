/** Starts nodes: a plan says what to start, a runner starts it, and one ending follows. The test kit uses the same planner. */
export { listenForBrowsers } from './ending/start-console.ts';
export { DEFAULT_PROXY_PORT, listenForCallers, startProxy } from './ending/start-proxy.ts';
export { hasContents, readStart, type Start } from './plan/read-start.ts';
export { clientSettingsOf, listenersOf } from './ending/client-settings.ts';
export { readyMessage } from './ending/ready-message.ts';
export { startContainersServer, type ContainersEvent } from './containers-server.ts';
export { launch } from './launch.ts';
export { serveRequests } from './on-request/serve-requests.ts';
export { askedInputs, printOverrideFile, readContainerPlan } from './plan/compose-plan.ts';
export { foldersOnDisk, withPorts, withPortsOf, type Plan } from './plan/plan.ts';
export { signInOf, type Proof, type SignIn, type SignInWishes } from './plan/sign-in.ts';
export { completeOptions, prepareStart, readStartPlan, type StartPlan } from './plan/start-plan.ts';
export {
  readTestBrokerNotes,
  readTestBrokerReports,
  RUN_VARIABLE,
  surroundingRun,
  withCellOfRun,
  type SurroundingRun,
  type TestBrokerReport,
} from './plan/test-brokers.ts';
export { MAX_CONTROLLERS, TEST_CONTROLLER } from './plan/test-nodes.ts';
export { fenceEarlierBrokers } from './runners/cluster-controller.ts';
export { startNodes } from './runners/controlled.ts';
export type { ControlledPlan, ReportFindings, RunningBrokers, TestKit } from './runners/running.ts';
export type { BrokerDiagnosis } from './runners/diagnosis.ts';
