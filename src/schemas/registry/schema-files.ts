/** Reads a schema file with the files that it imports. */
import { dirname, join, posix, relative, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { decodeLeniently, decodeTextFile, type FileSystem } from '../../base/index.ts';
import { SCHEMA_TYPES } from './schemas/loading.ts';
import { isProblem, type Outline, type SchemaType, type SchemaTypeName } from './schemas/schema-type.ts';
import { AvroError } from './schemas/avro/parser.ts';
import { JsonSyntaxError } from '../schema-json/index.ts';
import { ProtoSyntaxError } from './schemas/protobuf/reader.ts';

export interface SchemaFile {
  /** The name of a reference to it. */
  readonly name: string;
  /** Its subject, if the schema of the given subject imports it. */
  readonly subjectFor: (root: string) => string;
  readonly path: string;
  readonly text: string;
  readonly imports: readonly SchemaFile[];
}

export interface SchemaSet {
  readonly root: SchemaFile;
  /** Each comes after those that it imports. */
  readonly imported: readonly SchemaFile[];
  /** About missing imports from which no type is used. */
  readonly warnings: readonly string[];
  /** The texts as the registry stores them. Throws if a file is invalid. */
  stored(): { readonly text: string; readonly references: ReadonlyMap<string, string> };
}

type Files = Pick<FileSystem, 'info' | 'list' | 'readFile'>;

export interface SchemaSearch {
  readonly fs: Files;
  /** The current folder. It is searched after `importPaths`, and so is the folder of the schema. */
  readonly cwd: string;
  /** Folders, or single files with Avro's named types. */
  readonly importPaths: readonly string[];
  /** Ends the message about a missing import. */
  readonly advice: string;
}

/** Ends the search in a folder that links to itself. */
const MAX_FOLDER_DEPTH = 16;

/** Returns the path of an import, with the name of the reference. That of a local file means another file in each folder. */
type Find = (
  name: string,
  importer: string,
  text: string,
) => readonly [path: string, name: string, isLocal?: boolean] | undefined;

const textOf = (fs: Files, path: string): string => decodeTextFile(fs.readFile(path), path);

/** Undefined for an invalid schema, whose error comes from the registry or from `stored`. */
function outlineOf(type: SchemaType, text: string): Outline | undefined {
  try {
    return type.outline(text);
  } catch (error) {
    if (error instanceof AvroError || error instanceof JsonSyntaxError || error instanceof ProtoSyntaxError)
      return undefined;
    throw error;
  }
}

/** As in protoc, the first folder that has a file counts. */
const byPath =
  (fs: Files, folders: readonly string[]): Find =>
  (name) => {
    const path = folders.map((each) => resolve(each, name)).find((each) => fs.info(each)?.isDirectory === false);
    return path === undefined ? undefined : [path, name];
  };

/** Avro has no imports, so it searches the files that define a name. @param deep the number of places whose subfolders count */
function byDefinition(type: SchemaType, fs: Files, places: readonly string[], deep: number): Find {
  const filesIn = (path: string, depth: number): string[] => {
    if (fs.info(path)?.isDirectory !== true)
      return (type.name === 'AVRO' ? /\.avsc$/i : /\.json$/i).test(path) ? [path] : [];
    const names = depth < 0 ? [] : fs.list(path).filter((name) => !/^(\.|node_modules$)/.test(name));
    return names.sort().flatMap((name) => filesIn(join(path, name), depth - 1));
  };
  const indexes: { path: string; text: string; defined: readonly string[] }[][] = [];
  const indexOf = (place: string, at: number): (typeof indexes)[number] =>
    (indexes[at] ??= (fs.info(place)?.isDirectory ? filesIn(place, at < deep ? MAX_FOLDER_DEPTH : 0) : [place]).map(
      (path) => {
        const text = decodeLeniently(fs.readFile(path));
        // Most JSON files of a project are no schemas.
        const isOther = type.name === 'JSON' && !/"\$id"|draft-04/.test(text);
        return { path, text, defined: (isOther ? undefined : outlineOf(type, text)?.defined) ?? [] };
      },
    ));
  // A file that defines a type at its top comes before one that has a copy of the type. A name without a namespace may also mean a type without one.
  return (full) => {
    for (const name of [full, full.replace(/.*\./, '')])
      for (const [at, place] of places.entries()) {
        const all = indexOf(place, at).filter(({ defined }) => defined.includes(name));
        const own = all.filter(({ defined }) => defined[0] === name);
        const named = all.filter(({ path }) => places.some((each) => resolve(each) === resolve(path)));
        const [first, ...others] = [named, own, all].find(({ length }) => length > 0) ?? [];
        const rival = others.find(({ text }) => text !== first?.text);
        if (first === undefined) continue;
        if (rival !== undefined)
          throw new Error(
            `both ${first.path} and ${rival.path} define ${name}: name one of them with -I, or in importPaths`,
          );
        return [first.path, first.defined[0] ?? name];
      }
    return undefined;
  };
}

/** A `$ref` is a path from its own file or from one of the folders, a `file:` URL, or the `$id` of a file. */
function byReference(type: SchemaType, fs: Files, given: readonly string[], near: readonly string[]): Find {
  const byId = byDefinition(type, fs, [...given, ...near], given.length);
  return (name, importer, text) => {
    const folder = dirname(importer);
    const path = name.startsWith('file:') ? fileURLToPath(name) : name;
    const [found] = byPath(fs, [folder, ...given, ...near])(path, importer, text) ?? [];
    if (found !== undefined) return [found, name, found === resolve(folder, path)];
    const [own = ''] = outlineOf(type, text)?.defined ?? [];
    const id = URL.canParse(name, own) ? new URL(name, own).href : name;
    // Files are usually arranged like their ids.
    const alike = resolve(folder, posix.relative(posix.dirname(own), posix.dirname(id)));
    const beside = [folder, alike].filter((each) => fs.info(each)?.isDirectory === true);
    const [defining] = byDefinition(type, fs, beside, 0)(id, importer, text) ?? byId(id, importer, text) ?? [];
    return defining === undefined || defining === importer ? undefined : [defining, name, id !== name];
  };
}

/** Throws if an import that is needed is missing, or if files import each other. */
export async function readSchemaSet(
  typeName: SchemaTypeName,
  file: { readonly path: string; readonly text: string },
  { fs, cwd, importPaths, advice }: SchemaSearch,
): Promise<SchemaSet> {
  const type = await SCHEMA_TYPES[typeName]();
  const given = importPaths.map((each) => resolve(cwd, each));
  const lacking = importPaths.find((each) => fs.info(resolve(cwd, each)) === undefined);
  if (lacking !== undefined) throw new Error(`the import path ${lacking} does not exist`);
  const home = dirname(resolve(cwd, file.path));
  const find =
    typeName === 'AVRO'
      ? byDefinition(type, fs, [...given, home, cwd], given.length)
      : typeName === 'JSON'
        ? byReference(type, fs, given, [cwd, home])
        : byPath(fs, [...given, cwd, home]);
  const imported = new Map<string, SchemaFile>();
  const warnings: string[] = [];

  const fromHome = (path: string): string => relative(home, path).replaceAll(sep, '/');
  const paths = new Map<string, string>();

  function read(name: string, path: string, given: string, importers: readonly string[], isLocal = false): SchemaFile {
    const imports = new Set<SchemaFile>();
    const missing = [] as string[];
    let text = given;
    const chain = [...importers, resolve(cwd, path)];
    const { needed = [], optional = [] } = outlineOf(type, text) ?? {};
    for (const wanted of [...needed, ...optional]) {
      const [found, written, isLocalImport] = find(wanted, resolve(cwd, path), given) ?? [];
      if (found === undefined || written === undefined) {
        if (needed.includes(wanted)) missing.push(wanted);
        continue;
      }
      if (chain.includes(found))
        throw new Error(`a registry takes no files that import each other: ${[...chain, found].join(' -> ')}`);
      // A registry has one list of names for a schema and all its imports, so a second `./types.json` gets another name.
      const isTaken = typeName === 'JSON' && (paths.get(written) ?? found) !== found;
      const reference = isTaken ? `${paths.size}-${posix.basename(fromHome(found))}` : written;
      if (isTaken)
        text = text.replace(/("\$ref"\s*:\s*")([^"#]*)/g, (whole, start: string, address) =>
          address === written ? start + reference : whole,
        );
      paths.set(reference, found);
      const known = imported.get(reference) ?? read(reference, found, textOf(fs, found), chain, isLocalImport);
      if (known.path !== found) throw new Error(`both ${known.path} and ${found} are imported as ${reference}`);
      imported.set(reference, known);
      imports.add(known);
    }
    if (missing.length > 0) {
      const problem = `${path} needs ${missing.join(', ')}, which cannot be found`;
      const parsed = type.parse(text, new Map([...imported].map(([key, each]) => [key, each.text])), true);
      if (isProblem(parsed)) throw new Error(`${problem}: ${advice}`);
      warnings.push(`${problem}; it is left out, because no field has one of its types`);
    }
    // As with Confluent's serializers, an import has its name as its subject. It is in the context of the root.
    const subjectFor = (root: string): string =>
      isLocal ? `${root}/${fromHome(path)}` : (/^:\.[^:]*:/.exec(root)?.[0] ?? '') + name;
    return { name, subjectFor, path, text, imports: [...imports] };
  }

  const root = read(file.path, file.path, file.text, []);
  function stored(): ReturnType<SchemaSet['stored']> {
    const references = new Map<string, string>();
    const storedText = ({ path, text }: SchemaFile): string => {
      // Only in Avro does the text depend on the references.
      const parsed = type.parse(text, typeName === 'AVRO' ? references : new Map(), false);
      if (isProblem(parsed)) throw new Error(`${path}: ${parsed.problem}`);
      return parsed.text;
    };
    for (const each of imported.values()) references.set(each.name, storedText(each));
    return { references, text: storedText(root) };
  }
  return { root, imported: [...imported.values()], warnings, stored };
}
