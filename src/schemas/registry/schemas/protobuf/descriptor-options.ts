/** Converts options between a .proto file and its descriptor: those of Protobuf itself and of Confluent's registry. */
import { Enum, Type, util, type Field as ReflectedField } from 'protobufjs';
import { descriptorType, type OptionValues } from './descriptor.ts';
import type { Option, OptionValue } from './model.ts';

/** @param kind type of the options, such as `FieldOptions` */
export function optionsOf(values: OptionValues | undefined, kind: string): Option[] {
  return setFields(descriptorType(kind), values ?? {}).flatMap(([field, value]) => {
    const isCustom = field.name.startsWith('.');
    const name = isCustom ? field.name.slice(1) : snakeCase(field.name);
    const all = Array.isArray(value) ? (value as unknown[]) : [value];
    return all.map((item) => ({ name, isCustom, path: [], value: toOptionValue(field, item) }));
  });
}

const snakeCase = (name: string): string => name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`);

/** The fields with a value, in the order of their declaration. */
const setFields = (type: Type, values: OptionValues): [ReflectedField, unknown][] =>
  type.fieldsArray
    .map((field): [ReflectedField, unknown] => [field, values[field.name]])
    .filter(([, value]) => value !== undefined && !(Array.isArray(value) && value.length === 0));

function toOptionValue(field: ReflectedField, value: unknown): OptionValue {
  const { resolvedType } = field.resolve();
  if (resolvedType instanceof Type) {
    const entries = setFields(resolvedType, value as OptionValues).map(([inner, item]) => {
      const converted: OptionValue = Array.isArray(item)
        ? { kind: 'list', items: item.map((each) => toOptionValue(inner, each)) }
        : toOptionValue(inner, item);
      return [snakeCase(inner.name), converted] as const;
    });
    // For these parameters, Confluent's registry writes the value before the key.
    const isDecimal = field.name === 'params' && /^(precision|scale)$/.test(String((value as OptionValues)['key']));
    return { kind: 'map', entries: new Map(isDecimal ? entries.reverse() : entries) };
  }
  const isWord = resolvedType instanceof Enum || field.type === 'bool';
  return { kind: isWord ? 'word' : field.type === 'string' ? 'string' : 'number', text: String(value) };
}

/** Undefined if there are no options. Options of other extensions are left out. */
export function optionValues(options: readonly Option[], kind: string): OptionValues | undefined {
  const values: Record<string, unknown> = {};
  for (const { name, isCustom, path, value } of options) {
    const names = isCustom ? [`.${name.replace(/^\./, '')}`, ...path] : [...name.split('.'), ...path];
    set(values, descriptorType(kind), names, value);
  }
  return Object.keys(values).length === 0 ? undefined : values;
}

/** Sets a field, or a field of a nested message. The value is added to the previous values of a repeated field. */
function set(
  target: Record<string, unknown>,
  type: Type,
  [name = '', ...path]: readonly string[],
  value: OptionValue,
): void {
  const field = type.fields[name] ?? type.fields[util.camelCase(name)];
  if (field === undefined) return;
  if (value.kind === 'list') {
    for (const item of value.items) set(target, type, [name, ...path], item);
    return;
  }
  const { resolvedType } = field.resolve();
  let converted: unknown;
  if (resolvedType instanceof Type) {
    const previous = field.repeated ? undefined : target[field.name];
    const inner = (previous ?? {}) as Record<string, unknown>;
    if (path.length > 0) set(inner, resolvedType, path, value);
    else if (value.kind === 'map') for (const [key, entry] of value.entries) set(inner, resolvedType, [key], entry);
    converted = inner;
  } else if (value.kind === 'map') return;
  else converted = field.type === 'bool' ? value.text === 'true' : value.text;
  target[field.name] = field.repeated
    ? [...((target[field.name] as unknown[] | undefined) ?? []), converted]
    : converted;
}

/** The text of an option such as `default`. */
export function textOf(options: readonly Option[], name: string): string | undefined {
  const value = options.findLast((option) => !option.isCustom && option.name === name)?.value;
  return value === undefined || value.kind === 'map' || value.kind === 'list' ? undefined : value.text;
}
