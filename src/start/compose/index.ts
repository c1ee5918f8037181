/** Finds the Kafka of a compose file, runs its init scripts, and lets Compose start its other services. A start loads it on demand. */
export { nodeFolders } from './data-folders.ts';
export type { InitTarget } from './init-containers.ts';
export { startServices } from './other-services.ts';
export { overrideFile } from './override-file.ts';
export type { ComposeCluster } from './read-cluster.ts';
export { readCompose, type Composition } from './read-compose.ts';
export type { ComposeReport } from './report.ts';

// For the containers of Testcontainers, which start one by one.
export { type Answer, type Call, type Live } from './file/calls.ts';
export type { Mount } from './file/definition.ts';
export { mountedBytes, mountedText, type PublishedPort, type Service } from './file/service.ts';
export { publishedAs } from './host-listeners.ts';
export { clusterKey, compatibilityOf, httpPortsOf, registryConfigsOf, roleOfImage } from './images.ts';
export { runRpk, withoutConnection } from './init-containers.ts';
export { translateRpk } from './rpk.ts';
export { hostsIn, mainCommand, NO_TRACE, refusedLine, serverStart, startsServer, valuesOf } from './programs.ts';
export { readCluster, readNodes, unreadVariables, type BrokerNode, type Notes } from './read-cluster.ts';
export type { Redpanda } from './redpanda.ts';
export { dataMount } from './service-broker.ts';

export const loadInterpreter = () => import('./scripts/interpreter.ts');
