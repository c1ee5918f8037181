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
  /** `ts` is the time of the registration, ms since the epoch. `maxId` is the highest id that its context has ever had. */
  readonly schemas: readonly (SchemaValue & { readonly ts?: number; readonly maxId?: number | null })[];
  /** The subject `null` stands for the global config and mode. */
  readonly settings: readonly {
    readonly subject: string | null;
    readonly config: Config | undefined;
    readonly mode: Mode | undefined;
  }[];
}

export interface SchemasRecord {
  readonly key: Buffer;
  readonly value: Buffer | null;
  readonly timestampMs?: number | undefined;
}

/** The records of `_schemas` for a registry with these contents. */
export function* recordsOfRegistry({ schemas, settings }: RegistryContents): Generator<SchemasRecord> {
  const encoded = (record: RegistryRecord): SchemasRecord => registryRecordSerializer.toRecord(record);
  for (const context of new Set(schemas.map(({ subject }) => parseSubject(subject).context)))
    if (context !== DEFAULT_CONTEXT) yield encoded({ type: 'CONTEXT', context, value: {} });
  // A schema has a higher id than those that it refers to.
  for (const each of schemas.toSorted((one, other) => one.id - other.id)) {
    const { subject, version, id, schemaType, references, metadata, ruleSet, schema, deleted } = each;
    const value = { subject, version, id, schemaType, references, metadata, ruleSet, schema, deleted } as SchemaValue;
    yield { ...encoded({ type: 'SCHEMA', subject, version, value }), timestampMs: each.ts };
    const highestId = each.maxId ?? id;
    if (highestId > id) yield encoded({ type: 'NOOP', context: parseSubject(subject).context, value: { highestId } });
  }
  for (const { subject, config, mode } of settings) {
    if (config !== undefined) yield encoded({ type: 'CONFIG', subject, value: inOrder(config) });
    if (mode !== undefined) yield encoded({ type: 'MODE', subject, value: { mode } });
  }
}
