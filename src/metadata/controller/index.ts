export type { ControllerApi, ControllerApis, ControllerReply, ControllerRequest } from './apis.ts';
export { incrementalChanges, malformedChanges, replacingChanges } from './configs.ts';
export { controllerMachine, type ControllerInput, type ControllerMemory } from './machine.ts';
export { tokenHmac } from './delegation-tokens.ts';
export type { ControllerState } from './state.ts';
export { credentialRecord } from './scram-credentials.ts';
export { MISSING_TOPIC, MISSING_TOPIC_ID } from './delete-topics.ts';
