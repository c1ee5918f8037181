/** Values that fit a schema, for the dialog that produces a record. The caller checks them, because not every keyword is followed. */
import {
  Document,
  isJsonArray,
  isJsonObject,
  parseJson,
  printJson,
  stringAt,
  type Json as SchemaJson,
} from '../../../schemas/schema-json/index.ts';
import { isPlainObject } from '../../../schemas/serde/index.ts';

type Json = Readonly<Record<string, unknown>>;

/** A schema whose types repeat each other would have a sample of exponential size. */
const MAX_PARTS = 2_000;
const MAX_LENGTH = 1_000;
const UUID = '123e4567-e89b-42d3-a456-426614174000';

const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const objectOf = (value: unknown): Json => (isPlainObject(value) ? value : {});
const numberOf = (value: unknown, otherwise: number): number => (typeof value === 'number' ? value : otherwise);

/** Returns a function that throws when it was called too often. */
function partCounter(): () => void {
  let parts = 0;
  return () => {
    if (++parts > MAX_PARTS) throw new Error('the sample is too large');
  };
}

const AVRO_PRIMITIVES: Json = {
  null: null,
  boolean: false,
  int: 0,
  long: 0,
  float: 0,
  double: 0,
  bytes: '',
  string: 'text',
};

/** @param referenced the schemas that it refers to */
export function avroSample(schema: unknown, referenced: readonly unknown[], nowMs: number): unknown {
  const count = partCounter();
  const named = new Map<string, Json>();
  const shortName = (name: unknown): string => String(name).replace(/.*\./, '');
  const collect = (part: unknown): void => {
    if (isPlainObject(part) && ['record', 'enum', 'fixed'].includes(part['type'] as string))
      named.set(shortName(part['name']), part);
    if (typeof part === 'object' && part !== null) Object.values(part).forEach(collect);
  };
  collect([referenced, schema]);
  const logical: Json = { uuid: UUID, decimal: '0', 'timestamp-millis': nowMs, 'timestamp-micros': nowMs * 1000 };
  const sampleOf = (type: unknown, parents: readonly Json[]): unknown => {
    count();
    const resolved = (each: unknown): Json =>
      typeof each === 'string' ? (named.get(shortName(each)) ?? { type: each }) : objectOf(each);
    const isUsable = (each: unknown): boolean => each !== 'null' && !parents.includes(resolved(each));
    if (Array.isArray(type)) {
      const branch: unknown = type.find(isUsable) ?? 'null';
      const { type: kind, name = kind } = resolved(branch);
      // A plain value may fit several branches, and one with a name may fit a map.
      const isPlain = type.some((each) => resolved(each)['type'] === 'map');
      return isPlain ? sampleOf(branch, parents) : { [shortName(name)]: sampleOf(branch, parents) };
    }
    const part = resolved(type);
    const kind = part['type'];
    if (Object.hasOwn(logical, String(part['logicalType']))) return logical[String(part['logicalType'])];
    if (kind === 'enum') return listOf(part['symbols'])[0];
    if (kind === 'fixed') return Buffer.alloc(Math.min(numberOf(part['size'], 0), MAX_LENGTH)).toString('base64');
    if (kind === 'array') return isUsable(part['items']) ? [sampleOf(part['items'], parents)] : [];
    if (kind === 'map') return {};
    if (kind !== 'record')
      return Object.hasOwn(AVRO_PRIMITIVES, String(kind)) ? AVRO_PRIMITIVES[String(kind)] : sampleOf(kind, parents);
    return Object.fromEntries(
      listOf(part['fields'])
        .map(objectOf)
        .map((field) => [field['name'], sampleOf(field['type'], [...parents, part])]),
    );
  };
  return sampleOf(schema, []);
}

const FORMATS: Json = {
  'date-time': '2026-01-31T12:00:00Z',
  date: '2026-01-31',
  time: '12:00:00Z',
  email: 'name@example.com',
  uri: 'https://example.com',
  uuid: UUID,
};

/** @param isMinimal whether it has only the required properties */
export function jsonSample(text: string, isMinimal: boolean): unknown {
  const count = partCounter();
  const document = new Document(parseJson(text), new Map());
  const sampleOf = (schema: SchemaJson | undefined): unknown => {
    count();
    if (!isJsonObject(schema)) return null;
    const listAt = (key: string): readonly SchemaJson[] => [schema.get(key)].filter(isJsonArray).flat();
    const numberAt = (key: string, otherwise: number): number =>
      numberOf((schema.get(key) as { readonly value?: number } | null | undefined)?.value, otherwise);
    const given = [schema.get('const'), listAt('examples')[0], schema.get('default'), listAt('enum')[0]].find(
      (each) => each !== undefined,
    );
    if (given !== undefined) return JSON.parse(printJson(given));
    const reference = stringAt(schema, '$ref');
    if (reference !== undefined) return sampleOf(document.find(reference, schema).json);
    const inherited = [...listAt('allOf'), ...listAt(schema.has('oneOf') ? 'oneOf' : 'anyOf').slice(0, 1)].map(
      sampleOf,
    );
    const properties = schema.get('properties');
    const type =
      [schema.get('type')].flat().find((each) => each !== 'null') ?? (properties === undefined ? undefined : 'object');
    if (type === 'boolean') return false;
    if (type === 'integer' || type === 'number') return numberAt('minimum', numberAt('exclusiveMinimum', -1) + 1);
    if (type === 'array')
      return Array.from({ length: Math.min(numberAt('minItems', isMinimal ? 0 : 1), MAX_LENGTH) }, () =>
        sampleOf(schema.get('items')),
      );
    if (type === 'string') {
      const format = stringAt(schema, 'format') ?? '';
      if (Object.hasOwn(FORMATS, format)) return FORMATS[format];
      return 'text'
        .padEnd(Math.min(numberAt('minLength', 0), MAX_LENGTH), 'x')
        .slice(0, numberAt('maxLength', Infinity));
    }
    if (type !== 'object' && !inherited.some(isPlainObject)) return inherited[0] ?? null;
    const own = [...(isJsonObject(properties) ? properties : [])].filter(
      ([name]) => !isMinimal || listAt('required').includes(name),
    );
    return Object.fromEntries([
      ...inherited.flatMap((each) => Object.entries(objectOf(each))),
      ...own.map(([name, each]) => [name, sampleOf(each)]),
    ]);
  };
  return sampleOf(document.root);
}
