/** Finds the Kafka of a compose file, runs its init scripts, and lets Compose start its other services. A start loads it on demand. */
export { nodeFolders } from './data-folders.ts';
export type { InitTarget } from './init-containers.ts';
export { startServices } from './other-services.ts';
export { overrideFile } from './override-file.ts';
export { readCompose, type ComposeCluster, type Composition } from './read-compose.ts';
export type { ComposeReport } from './report.ts';
