import type { SchemaType, SchemaTypeName } from './schema-type.ts';

export const SCHEMA_TYPES: Readonly<Record<SchemaTypeName, () => Promise<SchemaType>>> = {
  AVRO: async () => (await import('./avro/index.ts')).avro,
  JSON: async () => (await import('./json-schema/index.ts')).jsonSchema,
  PROTOBUF: async () => (await import('./protobuf/index.ts')).protobuf,
};
