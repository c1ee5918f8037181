/** The schemas of records that have no registry, and so no schema id. */
import { Option } from 'commander';
import { messageOf } from '../../../base/index.ts';
import { bareSerde, schemaTypeOf, type BareSerde, type Part } from '../../../services/serde/index.ts';
import { UsageError } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';

export type SchemaFileOptions = Readonly<Partial<Record<`${Part}SchemaFile` | `${Part}Message`, string>>>;
export type SchemaFiles = Partial<Record<Part, BareSerde>>;

export const schemaFileOptions = (verb: 'encode' | 'decode'): Option[] => [
  new Option('--value-schema-file <file>', `${verb} values without a registry's schema id, by an .avsc or .proto file`),
  new Option('--key-schema-file <file>', 'likewise for keys'),
];

/** Rejects with UsageError. */
export async function readSchemaFiles(session: Session, options: SchemaFileOptions): Promise<SchemaFiles> {
  const files: SchemaFiles = {};
  for (const part of ['key', 'value'] as const) {
    const file = options[`${part}SchemaFile`];
    if (file === undefined) continue;
    const text = await session.readText(file);
    const type = schemaTypeOf(file, text);
    if (type === undefined)
      throw new UsageError(`the type of the schema in ${file} is unclear: give it the ending .avsc or .proto`);
    files[part] = await bareSerde(file, type, text, options[`${part}Message`]).catch((error: unknown) => {
      throw new UsageError(`${file}: ${messageOf(error)}`);
    });
  }
  return files;
}
