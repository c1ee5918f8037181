import { dirname, resolve } from 'node:path';
import { decodeTextFile, Repository, silentLogger } from '../../../base/index.ts';
import { readFile, warn } from '../../../input/index.ts';
import { readSchemaSet, type SchemaFile } from '../../../schemas/registry/index.ts';
import type { Contents, SchemaToRegister } from '../../../contents-format/index.ts';
import { schemaTypeIn } from './schemas.ts';
import { filesOf } from './repository-files.ts';

const referencesOf = ({ imports }: SchemaFile, root: string): NonNullable<SchemaToRegister['references']> =>
  imports.map(({ name, subjectFor }) => ({ name, subject: subjectFor(root) }));

/**
 * Adds a subject for each file that a schema file without `references` imports.
 * @param source the path of the contents file
 * @param limit the repository in which the imports must be
 * @param texts the files that other contents have imported, by subject
 */
export async function withImports(
  contents: Contents,
  source: string | undefined,
  texts: Map<string, SchemaFile>,
  limit?: Repository,
): Promise<Contents> {
  if (contents.schemas === undefined) return contents;
  const schemas = new Map<string, SchemaToRegister[]>();
  const add = (subject: string, entry: SchemaToRegister): unknown =>
    schemas.set(subject, [...(schemas.get(subject) ?? []), entry]);
  for (const [subject, given] of Object.entries(contents.schemas))
    for (const [at, entry] of [given].flat().entries()) {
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
          fs: filesOf(limit),
          cwd: resolve(dirname(source ?? '.')),
          importPaths: entry.importPaths ?? [],
          advice: 'name its folder in importPaths',
        },
      );
      for (const warning of warnings) warn(silentLogger, warning);
      // The versions of a subject can lie in folders with files of the same name.
      const isTaken = imported.some(({ subjectFor, text }) => (texts.get(subjectFor(subject))?.text ?? text) !== text);
      const base = isTaken ? `${subject}/${at + 1}` : subject;
      for (const each of imported) {
        const own = each.subjectFor(base);
        const other = texts.get(own) ?? each;
        if (other.text !== each.text)
          throw new Error(
            `both ${other.path} and ${each.path} are imported as ${each.name}: give their subjects in references`,
          );
        texts.set(own, each);
        add(own, { schema: each.text, schemaType, references: referencesOf(each, base) });
      }
      const { importPaths: _, ...rest } = entry;
      add(subject, { ...rest, references: referencesOf(root, base) });
    }
  return { ...contents, schemas: Object.fromEntries(schemas) };
}
