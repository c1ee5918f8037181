/** Schemas in files, with their imports. Records that are encoded with such a schema have no schema id. */
import { delimiter } from 'node:path';
import { Option } from 'commander';
import { messageOf } from '../../base/index.ts';
import { readSchemaSet, type SchemaSet } from '../../schemas/registry/index.ts';
import { bareSerde, schemaTypeOf, type BareSerde, type Part, type SchemaType } from '../../schemas/serde/index.ts';
import { repeated, UsageError } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';

export type ImportOptions = Readonly<Partial<Record<'importPath' | 'proto_path', readonly string[]>>>;
export type SchemaFileOptions = ImportOptions &
  Readonly<Partial<Record<`${Part}SchemaFile` | `${Part}Message`, string>>>;
export type SchemaFiles = Partial<Record<Part, BareSerde>>;

export const importOptions = (): Option[] =>
  [
    new Option('-I, --import-path <path>', 'a folder with imported schemas, or a further .avsc file; can be repeated'),
    // The name in protoc.
    new Option('--proto-path, --proto_path <path>').hideHelp(),
  ].map((option) => option.argParser(repeated(String)));

export const schemaFileOptions = (verb: 'encode' | 'decode'): Option[] => [
  new Option('--value-schema-file <file>', `${verb} values with this .avsc or .proto file, without a registry`),
  new Option('--key-schema-file <file>', 'likewise for keys'),
];

const importPathsOf = ({ importPath = [], proto_path: others = [] }: ImportOptions): string[] =>
  [...importPath, ...others].flatMap((each) => each.split(delimiter));

function refuse(error: unknown): never {
  throw new UsageError(messageOf(error));
}

/** Prints the warnings. Rejects with UsageError. */
export async function withImports(
  { environment, terminal, output }: Session,
  type: SchemaType,
  file: { readonly path: string; readonly text: string },
  options: ImportOptions,
): Promise<SchemaSet> {
  const search = { fs: environment.fs, cwd: terminal.cwd(), importPaths: importPathsOf(options) };
  const set = await readSchemaSet(type, file, { ...search, advice: 'name its folder with -I' }).catch(refuse);
  for (const warning of set.warnings) output.note(`Warning: ${warning}.`);
  return set;
}

/** Rejects with UsageError. */
export async function readSchemaFiles(session: Session, options: SchemaFileOptions): Promise<SchemaFiles> {
  const files: SchemaFiles = {};
  for (const part of ['key', 'value'] as const) {
    const path = options[`${part}SchemaFile`];
    if (path === undefined) continue;
    const text = await session.readText(path);
    const type = schemaTypeOf(path, text);
    if (type === undefined)
      throw new UsageError(`the type of the schema in ${path} is unclear: give it the ending .avsc or .proto`);
    const stored = await withImports(session, type, { path, text }, options)
      .then((set) => set.stored())
      .catch(refuse);
    files[part] = await bareSerde(path, { type, ...stored }, options[`${part}Message`]).catch((error: unknown) =>
      refuse(`${path}: ${messageOf(error)}`),
    );
  }
  if ((files.key ?? files.value) === undefined && importPathsOf(options).length > 0)
    throw new UsageError('--import-path needs --value-schema-file or --key-schema-file');
  return files;
}
