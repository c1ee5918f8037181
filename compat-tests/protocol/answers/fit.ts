import type { Field, Shape } from '../../../src/wire/index.ts';

/** A request or response in a conversation. Any field may be omitted. */
export type Fields = { readonly [field: string]: unknown };

/**
 * Converts the value to a version of the message: removes fields that the version lacks and sets omitted ones to their
 * defaults. Throws for a field that no version has.
 */
export function fit(shape: Shape, version: number, value: Fields): Fields {
  for (const name of Object.keys(value)) if (!(name in shape)) throw new Error(`unknown field ${name}`);
  return Object.fromEntries(
    Object.entries(shape)
      .filter(([, { spec }]) => version >= spec.since && version <= spec.until)
      .map(([name, field]) => [name, name in value ? fitField(field, version, value[name]) : absent(field, version)]),
  );
}

function fitField({ spec }: Field, version: number, value: unknown): unknown {
  if (value === null || value === undefined) return value;
  if (spec.kind === 'array') {
    const { element } = spec;
    return (value as unknown[]).map((each) => (element === undefined ? each : fitField(element, version, each)));
  }
  return spec.shape === undefined ? value : fit(spec.shape, version, value as Fields);
}

function absent({ spec }: Field, version: number): unknown {
  if (spec.default !== undefined) return spec.default;
  return spec.kind === 'array' ? [] : fit(spec.shape ?? {}, version, {});
}

/** Returns a nested field of a response: `pick(response, 'topics', 0, 'topicId')`; undefined if it does not exist. */
export function pick(value: unknown, ...path: readonly (string | number)[]): unknown {
  return path.reduce<unknown>(
    (at, step) => (typeof at === 'object' && at !== null ? (at as Record<string, unknown>)[step] : undefined),
    value,
  );
}
