export { recordsOfRegistry, type RegistryContents, type SchemasRecord } from './exported-contents.ts';
export { RegistryServer, type RegistryServerOptions } from './registry-server.ts';
export { isRegistryConfig, readRegistrySettings, registryConfigs } from './settings.ts';
export type { HighestIds } from './store.ts';
export { GLOBAL_CONTEXT, parseSubject } from './subject.ts';
export { SCHEMAS_TOPIC } from './topic.ts';
