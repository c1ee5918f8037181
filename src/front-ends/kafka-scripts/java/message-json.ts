/** A message as JSON, as Kafka's generated JsonConverter classes write it. */
import { canonicalDouble } from '../../../config/index.ts';
import type { Message } from '../../../wire/index.ts';

type Shape = Message['shape'];
type Spec = Shape[string]['spec'];

/** Only Ottla has the fields from this tag on, and the scripts print what Kafka's print. */
const FIRST_OWN_TAG = 15_000;

/** Has the fields of this version in the order of the schema. A tagged field with its default is left out. */
export const messageJson = ({ shape }: Message, version: number, value: unknown): string =>
  structJson(shape, version, value);

function structJson(shape: Shape, version: number, value: unknown): string {
  const fields = Object.entries(shape).flatMap(([name, { spec }]) => {
    const field = (value as Readonly<Record<string, unknown>>)[name];
    if ((spec.tag ?? 0) >= FIRST_OWN_TAG) return [];
    if (version < spec.since || version > spec.until || (spec.tag !== undefined && isDefault(spec, field))) return [];
    return [`"${name}":${valueJson(spec, version, field)}`];
  });
  return `{${fields.join()}}`;
}

function isDefault(spec: Spec, value: unknown): boolean {
  if (value === null || spec.default === null) return value === spec.default;
  if (Array.isArray(value) || Buffer.isBuffer(value)) return value.length === 0;
  if (spec.shape === undefined) return value === spec.default;
  return Object.entries(spec.shape).every(([name, field]) =>
    isDefault(field.spec, (value as Readonly<Record<string, unknown>>)[name]),
  );
}

function valueJson({ kind, shape, element }: Spec, version: number, value: unknown): string {
  if (value === null) return 'null';
  if (element !== undefined)
    return `[${(value as readonly unknown[]).map((each) => valueJson(element.spec, version, each)).join()}]`;
  if (shape !== undefined) return structJson(shape, version, value);
  if (Buffer.isBuffer(value)) return `"${value.toString('base64')}"`;
  if (kind === 'float64') return canonicalDouble(value as number);
  return typeof value === 'bigint' ? value.toString() : JSON.stringify(value);
}
