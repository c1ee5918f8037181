import { toJsonSchema, type ConversionConfig, type JsonSchema } from '@valibot/to-json-schema';
import type { Schema } from './schema.ts';

const CONFIG: ConversionConfig = {
  // The last schema of a pipe describes the value. Checks that JSON Schema cannot express are left out.
  typeMode: 'output',
  errorMode: 'ignore',
  overrideSchema({ valibotSchema, jsonSchema: { required, ...rest } }) {
    if (valibotSchema.type === 'map' && 'value' in valibotSchema)
      return { type: 'object', additionalProperties: jsonSchemaOf(valibotSchema.value as Schema) };
    return required?.length === 0 ? rest : undefined;
  },
};

/** For editors and OpenAPI. */
export function jsonSchemaOf(schema: Schema): JsonSchema {
  const { $schema: _dialect, ...converted } = toJsonSchema(schema, CONFIG);
  return converted;
}
