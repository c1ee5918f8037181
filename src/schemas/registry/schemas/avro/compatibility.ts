/** Whether a reader's schema can read data of a writer's schema: the rules of org.apache.avro.SchemaCompatibility 1.12. */
import { MAX_DIFFERENCES } from '../schema-type.ts';
import {
  fullNameOf,
  resolve,
  type AvroType,
  type Enum,
  type Field,
  type NamedType,
  type RecordType,
  type Resolved,
} from './avro-type.ts';

/** Writer types that a reader of each type can read in addition to its own. */
const PROMOTIONS: Readonly<Record<string, readonly string[]>> = {
  long: ['int'],
  float: ['int', 'long'],
  double: ['int', 'long', 'float'],
  bytes: ['string'],
  string: ['bytes'],
};

/** Descriptions of all incompatibilities in Confluent's words, in which %s stands for "new" or "old". */
export function avroIncompatibilities(reader: AvroType, writer: AvroType): string[] {
  return new Comparison().compare(resolve(reader), resolve(writer), '');
}

class Comparison {
  /** Results by reader and writer. A pair that is being compared counts as compatible, which ends the recursion. */
  readonly #known = new Map<Resolved, Map<Resolved, string[]>>();
  readonly #unions = new Map<readonly AvroType[], ReadonlyMap<string, readonly Resolved[]>>();

  compare(reader: Resolved, writer: Resolved, path: string): string[] {
    const byWriter = this.#known.get(reader) ?? new Map<Resolved, string[]>();
    this.#known.set(reader, byWriter);
    const known = byWriter.get(writer);
    if (known !== undefined) return known;
    byWriter.set(writer, []);
    const found = this.#compare(reader, writer, path).slice(0, MAX_DIFFERENCES);
    byWriter.set(writer, found);
    return found;
  }

  #compare(reader: Resolved, writer: Resolved, path: string): string[] {
    if (writer.kind === 'union') {
      if (reader.kind !== 'union')
        return writer.branches.flatMap((branch, index) => this.compare(reader, resolve(branch), `${path}/${index}`));
      return writer.branches.flatMap((branch, index) => {
        const written = resolve(branch);
        return this.compare(reader, written, '').length === 0 ? [] : [missingBranch(written, `${path}/${index}`)];
      });
    }
    if (reader.kind === 'union') {
      const isReadable = this.#candidates(reader.branches, writer).some(
        (branch) => this.compare(branch, writer, '').length === 0,
      );
      return isReadable ? [] : [missingBranch(writer, path)];
    }
    if (reader.kind === 'array' && writer.kind === 'array')
      return this.compare(resolve(reader.items), resolve(writer.items), `${path}/items`);
    if (reader.kind === 'map' && writer.kind === 'map')
      return this.compare(resolve(reader.values), resolve(writer.values), `${path}/values`);
    if (reader.kind === 'fixed' && writer.kind === 'fixed')
      return [...names(reader, writer, path), ...sizes(reader.size, writer.size, path)];
    if (reader.kind === 'enum' && writer.kind === 'enum')
      return [...names(reader, writer, path), ...symbols(reader, writer, path)];
    if (reader.kind === 'record' && writer.kind === 'record')
      return [...names(reader, writer, path), ...this.#fields(reader, writer, path)];
    if (reader.kind === writer.kind || PROMOTIONS[reader.kind]?.includes(writer.kind) === true) return [];
    return [typeMismatch(reader, writer, path)];
  }

  /** The branches of a union whose names allow them to read a type. */
  #candidates(branches: readonly AvroType[], writer: Resolved): readonly Resolved[] {
    const named = this.#unions.get(branches) ?? byName(branches);
    this.#unions.set(branches, named);
    return ('name' in writer ? [writer.name.full, writer.name.simple] : ['']).flatMap((name) => named.get(name) ?? []);
  }

  #fields(reader: RecordType, writer: RecordType, path: string): string[] {
    const written = new Map(writer.fields.map((field) => [field.name, field]));
    return reader.fields.flatMap((field, index) => {
      const own = `${path}/fields/${index}`;
      const type = resolve(field.type);
      const known = writerField(written, field, writer);
      if (known !== undefined) return this.compare(type, resolve(known.type), `${own}/type`);
      if (field.default !== undefined) return [];
      if (type.kind === 'enum' && type.default !== undefined) return this.compare(type, writer, `${own}/type`);
      const description = `The field '${field.name}' at path '${own}' in the %s schema has no default value and is missing in the %s schema`;
      return [difference('READER_FIELD_MISSING_DEFAULT_VALUE', description, field.name)];
    });
  }
}

/** Types by full name, short name and aliases; those without a name by the empty text. */
function byName(types: readonly AvroType[]): ReadonlyMap<string, readonly Resolved[]> {
  const found = new Map<string, Resolved[]>();
  for (const type of types.map(resolve)) {
    const keys = 'name' in type ? [type.name.full, type.name.simple, ...type.aliases.map(({ full }) => full)] : [''];
    for (const key of keys) if (found.get(key)?.push(type) === undefined) found.set(key, [type]);
  }
  return found;
}

function writerField(
  written: ReadonlyMap<string, Field>,
  { name, aliases }: Field,
  writer: RecordType,
): Field | undefined {
  const fields = [name, ...aliases].flatMap((each) => written.get(each) ?? []);
  if (fields.length > 1)
    throw new AmbiguousFieldError(
      `Reader record field ${name} matches multiple fields in writer record schema ${writer.name.full}`,
    );
  return fields[0];
}

/** The name and aliases of a field match several fields of the writer. */
export class AmbiguousFieldError extends Error {
  override name = 'AmbiguousFieldError';
}

const at = (path: string): string => (path === '' ? '/' : path);

function difference(type: string, description: string, info: string): string {
  return `{errorType:'${type}', description:'${description}', additionalInfo:'${info}'}`;
}

/** Types match by short name, or by an alias of the reader. */
function names(reader: NamedType, writer: NamedType, path: string): string[] {
  if (reader.name.simple === writer.name.simple) return [];
  if (reader.aliases.some(({ full }) => full === writer.name.full)) return [];
  const description = `The name of the schema has changed (path '${path}/name')`;
  return [difference('NAME_MISMATCH', description, `expected: ${fullNameOf(writer)}`)];
}

function sizes(reader: number, writer: number, path: string): string[] {
  if (reader === writer) return [];
  const description = `The size of FIXED type field at path '${path}/size' in the %s schema does not match with the %s schema`;
  return [difference('FIXED_SIZE_MISMATCH', description, `expected: ${writer}, found: ${reader}`)];
}

function symbols(reader: Enum, writer: Enum, path: string): string[] {
  const known = new Set(reader.symbols);
  const missing = writer.symbols.filter((symbol) => !known.has(symbol)).sort();
  if (missing.length === 0 || reader.default !== undefined) return [];
  const list = `[${missing.join(', ')}]`;
  const description = `The %s schema is missing enum symbols '${list}' at path '${path}/symbols' in the %s schema`;
  return [difference('MISSING_ENUM_SYMBOLS', description, list)];
}

function missingBranch(writer: Resolved, path: string): string {
  const description = `The %s schema is missing a type inside a union field at path '${at(path)}' in the %s schema`;
  return difference(
    'MISSING_UNION_BRANCH',
    description,
    `reader union lacking writer type: ${writer.kind.toUpperCase()}`,
  );
}

function typeMismatch(reader: Resolved, writer: Resolved, path: string): string {
  const description = `The type (path '${at(path)}') of a field in the %s schema does not match with the %s schema`;
  const info = `reader type: ${reader.kind.toUpperCase()} not compatible with writer type: ${writer.kind.toUpperCase()}`;
  return difference('TYPE_MISMATCH', description, info);
}
