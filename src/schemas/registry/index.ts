import type * as files from './schema-files.ts';

export const readSchemaSet: typeof files.readSchemaSet = async (...args) =>
  (await import('./schema-files.ts')).readSchemaSet(...args);
export type { SchemaFile, SchemaSet } from './schema-files.ts';
export { COMPATIBILITY_LEVELS } from './compatibility-levels.ts';
export { recordsOfRegistry, type RegistryContents, type SchemasRecord } from './exported-contents.ts';
export { RegistryServer } from './registry-server.ts';
export { isRegistryConfig, readRegistrySettings, registryConfigs } from './settings.ts';
export { SchemasLog, type SchemasLogOptions } from './schemas-log.ts';
export { aliased, withId, type RegistryState, type Version } from './state.ts';
export { RegistryStore, type HighestIds } from './store.ts';
export { GLOBAL_CONTEXT, parseSubject, subjectInContextOf } from './subject.ts';
export { SCHEMAS_TOPIC } from './topic.ts';
export type { SchemaSearch } from './schema-files.ts';
