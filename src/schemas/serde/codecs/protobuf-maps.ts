import protobuf, { type Field, type NamespaceBase } from 'protobufjs';

/** Marks a map that the schema declares as a repeated entry. */
export const FROM_ENTRIES = '(ottla.from_entries)';

/**
 * Confluent's serializers register the descriptor of a message, in which a map is a repeated message with the option `map_entry`.
 * Replaces these fields by maps, which have the same bytes. The types must be resolved before and afterwards.
 */
export function restoreMaps(namespace: NamespaceBase): void {
  for (const nested of namespace.nestedArray) if (nested instanceof protobuf.Namespace) restoreMaps(nested);
  if (!(namespace instanceof protobuf.Type)) return;
  const fields = [...namespace.fieldsArray];
  const restored = fields.map(asMap);
  if (restored.every((field, at) => field === fields[at])) return;
  // Decoded values have their fields in this order.
  for (const field of fields) namespace.remove(field);
  for (const field of restored) namespace.add(field);
  for (const field of restored) field.resolve();
}

function asMap(field: Field): Field {
  const entry = field.resolvedType;
  if (!field.repeated || !(entry instanceof protobuf.Type) || entry.getOption('map_entry') !== true) return field;
  const { 1: key, 2: value } = entry.fieldsById;
  if (key === undefined || value === undefined) return field;
  const options = { ...field.options, [FROM_ENTRIES]: true };
  const valueType = value.resolvedType?.fullName ?? value.type;
  return new protobuf.MapField(field.name, field.id, key.type, valueType, options) as unknown as Field;
}
