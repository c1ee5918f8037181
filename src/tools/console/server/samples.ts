/** Values that fit a schema, for the dialog that produces a record. The caller checks them, because not every keyword is followed. */
import { isPlainObject } from '../../../services/serde/index.ts';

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
    if (Array.isArray(type)) return sampleOf(type.find(isUsable) ?? 'null', parents);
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
export function jsonSample(root: unknown, isMinimal: boolean): unknown {
  const count = partCounter();
  const sampleOf = (schema: unknown): unknown => {
    count();
    const part = objectOf(schema);
    const { $ref: pointer, properties, required, allOf, anyOf, oneOf = anyOf, minimum, exclusiveMinimum } = part;
    const [given] = [part['const'], listOf(part['examples'])[0], part['default'], listOf(part['enum'])[0]].filter(
      (each) => each !== undefined,
    );
    if (given !== undefined) return given;
    if (typeof pointer === 'string')
      return sampleOf(
        pointer
          .split('/')
          .slice(1)
          .reduce((at, name) => objectOf(at)[name], root),
      );
    const inherited = [...listOf(allOf), ...listOf(oneOf).slice(0, 1)].map(sampleOf);
    const type =
      [part['type']].flat().find((each) => each !== 'null') ?? (properties === undefined ? undefined : 'object');
    if (type === 'boolean') return false;
    if (type === 'integer' || type === 'number') return numberOf(minimum, numberOf(exclusiveMinimum, -1) + 1);
    if (type === 'array')
      return Array.from({ length: Math.min(numberOf(part['minItems'], isMinimal ? 0 : 1), MAX_LENGTH) }, () =>
        sampleOf(part['items']),
      );
    if (type === 'string') {
      const text = 'text'
        .padEnd(Math.min(numberOf(part['minLength'], 0), MAX_LENGTH), 'x')
        .slice(0, numberOf(part['maxLength'], Infinity));
      return Object.hasOwn(FORMATS, String(part['format'])) ? FORMATS[String(part['format'])] : text;
    }
    if (type !== 'object' && !inherited.some(isPlainObject)) return inherited[0] ?? null;
    const own = Object.entries(objectOf(properties)).filter(([name]) => !isMinimal || listOf(required).includes(name));
    return Object.fromEntries([
      ...inherited.flatMap((each) => Object.entries(objectOf(each))),
      ...own.map(([name, each]) => [name, sampleOf(each)]),
    ]);
  };
  return sampleOf(root);
}
