import * as v from 'valibot';
import { JSON_TYPES } from '../../services/input/index.ts';
import type { Schema } from './schema.ts';

/** The valibot schema that accepts the same values as a schema of the OpenAPI description. */
export function validatorOf(schema: Schema): v.GenericSchema {
  const { type, anyOf, items, minimum, enum: values } = schema;
  if (anyOf !== undefined) return v.union(anyOf.map(validatorOf));
  if (type === undefined) return v.unknown();
  if (type === 'object') return v.pipe(JSON_TYPES.object, propertiesValidator(schema));
  if (items !== undefined) return v.array(validatorOf(items), 'array');
  if (minimum !== undefined && (type === 'integer' || type === 'number'))
    return v.pipe(JSON_TYPES[type], v.minValue(minimum, `must be >= ${minimum}`));
  const ofType: v.GenericSchema = JSON_TYPES[type];
  if (values === undefined) return ofType;
  const isListed = (value: unknown): boolean => values.includes(value);
  return v.pipe(ofType, v.check(isListed, `must be ${values.join(' or ')}`));
}

function propertiesValidator({
  properties = {},
  required = [],
  additionalProperties,
}: Schema): v.GenericSchema<Record<string, unknown>, unknown> {
  if (typeof additionalProperties === 'object') {
    // `v.record` would skip names such as `constructor`, which a topic can have.
    const asMap = v.transform((input: unknown) => new Map(Object.entries(input as object)));
    return v.pipe(v.any(), asMap, v.map(v.string(), validatorOf(additionalProperties)));
  }
  const entries = Object.fromEntries(
    Object.entries(properties).map(([name, schema]) => {
      const validator = validatorOf(schema);
      return [name, required.includes(name) ? validator : v.optional(validator)];
    }),
  );
  return additionalProperties === false
    ? v.strictObject(entries, `only ${Object.keys(properties).join(', ')}`)
    : v.object(entries);
}
