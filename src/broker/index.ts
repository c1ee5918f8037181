export { startClusterRegistry, startSeparateRegistry, type ClusterRegistry } from './cluster-registry.ts';
export { clusterTransport } from './cluster-transport.ts';
export type { BrokerActivity } from './console-access.ts';
export { openSecurity } from './security.ts';
export type { RegistryListener } from './schema-registry.ts';
export {
  SECURITY_PROTOCOL_ID,
  UNGUARDED,
  UnusableConfigError,
  likeBroker,
  readNodeSettings,
  type ListenerPlan,
  type NodeSettings,
} from './settings.ts';
export type { Broker, BrokerControls, Environment } from './broker.ts';
export { startBroker } from './start-broker.ts';
export type { CandidateNode, Controller } from './controller.ts';
export { startController } from './start-controller.ts';
export { startCandidate, type CandidateSettings } from './start-candidate.ts';
export { joinVoters } from './voter-agreement.ts';
export { readSettingsOfAnyNode, type SettingsOfAnyNode } from './voter-settings.ts';
export { managesEtcdByDefault } from './default-store.ts';
export { partRules } from './validation.ts';
export { httpRequiresSignIn, listenerForHttp, requiresSignIn, takesUnsignedTokens } from './sign-in-rules.ts';
export { watchFolder } from './watch-folder.ts';
export { checkGuards, flagsForCopy, guardCopy, storedBrokerConfigs, storeFormerGuards } from './guarded-folder.ts';
export type { BrokerObserver } from './broker.ts';
