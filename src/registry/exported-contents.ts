import {
  inOrder,
  registryRecordSerializer,
  type Config,
  type Mode,
  type RegistryRecord,
  type SchemaValue,
} from './records.ts';
import { DEFAULT_CONTEXT, parseSubject } from './subject.ts';

/** What the REST API of another registry shows. */
export interface RegistryContents {
  readonly schemas: readonly SchemaValue[];
  /** The subject `null` stands for the global config and mode. */
  readonly settings: readonly {
    readonly subject: string | null;
    readonly config: Config | undefined;
    readonly mode: Mode | undefined;
  }[];
}

/** The records of `_schemas` for a registry with these contents. */
export function recordsOfRegistry({ schemas, settings }: RegistryContents): { key: Buffer; value: Buffer | null }[] {
  const contexts = new Set(schemas.map(({ subject }) => parseSubject(subject).context));
  contexts.delete(DEFAULT_CONTEXT);
  const records: RegistryRecord[] = [...contexts].map((context) => ({ type: 'CONTEXT', context, value: {} }));
  // A schema has a higher id than those that it refers to.
  for (const each of schemas.toSorted((one, other) => one.id - other.id)) {
    const { subject, version, id, schemaType, references, metadata, ruleSet, schema, deleted } = each;
    const value = { subject, version, id, schemaType, references, metadata, ruleSet, schema, deleted } as SchemaValue;
    records.push({ type: 'SCHEMA', subject, version, value });
  }
  for (const { subject, config, mode } of settings) {
    if (config !== undefined) records.push({ type: 'CONFIG', subject, value: inOrder(config) });
    if (mode !== undefined) records.push({ type: 'MODE', subject, value: { mode } });
  }
  return records.map((record) => registryRecordSerializer.toRecord(record));
}
