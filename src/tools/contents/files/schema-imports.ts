import { dirname, resolve } from 'node:path';
import { decodeTextFile, diskFileSystem, silentLogger } from '../../../base/index.ts';
import { readFile, warn } from '../../../services/input/index.ts';
import { readSchemaSet, type SchemaFile } from '../../../services/registry/index.ts';
import type { Contents, SchemaToRegister } from '../../target/index.ts';
import { schemaTypeIn } from './schemas.ts';

const referencesOf = ({ imports }: SchemaFile, context: string): NonNullable<SchemaToRegister['references']> =>
  imports.map((name) => ({ name, subject: context + name }));

/**
 * Adds a subject for each file that a schema file without `references` imports.
 * @param source the path of the contents file
 * @param texts the files that other contents have imported, by subject
 */
export async function withImports(
  contents: Contents,
  source: string | undefined,
  texts: Map<string, SchemaFile>,
): Promise<Contents> {
  if (contents.schemas === undefined) return contents;
  const schemas = new Map<string, SchemaToRegister[]>();
  const add = (subject: string, entry: SchemaToRegister): unknown =>
    schemas.set(subject, [...(schemas.get(subject) ?? []), entry]);
  for (const [subject, given] of Object.entries(contents.schemas))
    for (const entry of [given].flat()) {
      const schemaType = schemaTypeIn(entry);
      const isResolved = 'file' in entry && !entry.references && /^(AVRO|PROTOBUF|JSON)$/.test(schemaType);
      if (!isResolved && entry.importPaths !== undefined)
        throw new Error(`importPaths of the schema of ${subject} needs a file, and no references`);
      if (!isResolved) {
        add(subject, entry);
        continue;
      }
      const { root, imported, warnings } = await readSchemaSet(
        schemaType,
        { path: entry.file, text: decodeTextFile(readFile(entry.file), entry.file) },
        {
          fs: diskFileSystem,
          cwd: resolve(dirname(source ?? '.')),
          importPaths: entry.importPaths ?? [],
          advice: 'name its folder in importPaths',
        },
      );
      for (const warning of warnings) warn(silentLogger, warning);
      // A reference is in the context of its subject.
      const context = /^:\.[^:]*:/.exec(subject)?.[0] ?? '';
      for (const each of imported) {
        const other = texts.get(context + each.name) ?? each;
        if (other.text !== each.text)
          throw new Error(
            `both ${other.path} and ${each.path} are imported as ${each.name}: give their subjects in references`,
          );
        texts.set(context + each.name, each);
        add(context + each.name, { schema: each.text, schemaType, references: referencesOf(each, context) });
      }
      const { importPaths: _, ...rest } = entry;
      add(subject, { ...rest, references: referencesOf(root, context) });
    }
  return { ...contents, schemas: Object.fromEntries(schemas) };
}
