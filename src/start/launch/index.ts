/** Starts nodes: a plan says what to start, a runner starts it, and one ending follows. The test kit uses the same planner. */
export { clientVariables } from './ending/client-variables.ts';
export { listenForBrowsers } from './ending/start-console.ts';
export { DEFAULT_PROXY_PORT, listenForCallers, startProxy } from './ending/start-proxy.ts';
export { hasContents, readStart, type Start } from './plan/read-start.ts';
export { launch } from './launch.ts';
export { serveRequests } from './on-request/serve-requests.ts';
export { printOverrideFile } from './plan/compose-plan.ts';
export { foldersOnDisk, withPorts, withPortsOf, type Plan } from './plan/plan.ts';
export { signInOf, type SignIn, type SignInWishes } from './plan/sign-in.ts';
export { prepareStart, readStartPlan } from './plan/start-plan.ts';
export { surroundingRun, type SurroundingRun, type TestBrokerReport } from './plan/test-brokers.ts';
export { MAX_CONTROLLERS, TEST_CONTROLLER } from './plan/test-nodes.ts';
export { repeatRuns } from './repeat.ts';
export { runWithBrokers } from './run.ts';
export { fenceEarlierBrokers } from './runners/cluster-controller.ts';
export type { ControlledPlan, ReportFindings, RunningBrokers, TestKit } from './runners/running.ts';
export type { BrokerDiagnosis } from './runners/diagnosis.ts';
