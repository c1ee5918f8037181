/**
 * The records of the topic `_schemas`, in the format of Confluent's Schema Registry. Compaction compares the bytes of keys, so the
 * order of their fields is fixed.
 */
import type { RecordSerializer } from '../../coordinator/index.ts';
import type { SchemaTypeName } from './schemas/schema-type.ts';

export interface Reference {
  readonly name: string;
  readonly subject: string;
  readonly version: number;
}

export interface Metadata {
  readonly tags?: Readonly<Record<string, readonly string[]>> | null;
  readonly properties?: Readonly<Record<string, string>> | null;
  readonly sensitive?: readonly string[] | null;
}

export interface Rule {
  readonly name?: string | null;
  readonly doc?: string | null;
  readonly kind?: string | null;
  readonly mode?: string | null;
  readonly type?: string | null;
  readonly tags?: readonly string[] | null;
  readonly params?: Readonly<Record<string, string>> | null;
  readonly expr?: string | null;
  readonly onSuccess?: string | null;
  readonly onFailure?: string | null;
  readonly disabled?: boolean;
}

export interface RuleSet {
  readonly migrationRules?: readonly Rule[] | null;
  readonly domainRules?: readonly Rule[] | null;
  readonly encodingRules?: readonly Rule[] | null;
  readonly enableAt?: string | null;
}

export interface SchemaValue {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  /** Older registries omit it for Avro schemas. */
  readonly schemaType?: SchemaTypeName;
  readonly references?: readonly Reference[];
  readonly metadata?: Metadata | null;
  readonly ruleSet?: RuleSet | null;
  readonly schema: string;
  readonly deleted?: boolean;
}

export interface Config {
  readonly alias?: string | null;
  /** Alias for Confluent's registry of data encryption keys. */
  readonly aliasForDeks?: string | null;
  readonly normalize?: boolean | null;
  readonly validateFields?: boolean | null;
  readonly validateNewSchemas?: boolean | null;
  readonly validateRules?: boolean | null;
  readonly compatibilityLevel?: string | null;
  readonly compatibilityPolicy?: string | null;
  readonly compatibilityGroup?: string | null;
  readonly defaultMetadata?: Metadata | null;
  readonly overrideMetadata?: Metadata | null;
  readonly defaultRuleSet?: RuleSet | null;
  readonly overrideRuleSet?: RuleSet | null;
}

const CONFIG_FIELDS: readonly (keyof Config)[] = [
  ...(['alias', 'aliasForDeks', 'normalize', 'validateFields', 'validateNewSchemas', 'validateRules'] as const),
  ...(['compatibilityLevel', 'compatibilityPolicy', 'compatibilityGroup'] as const),
  ...(['defaultMetadata', 'overrideMetadata', 'defaultRuleSet', 'overrideRuleSet'] as const),
];

/** The config with its fields in the order of Confluent's registry, without null fields. */
export const inOrder = (config: Config): Config =>
  Object.fromEntries(
    CONFIG_FIELDS.map((name) => [name, config[name]]).filter(([, value]) => value !== null && value !== undefined),
  ) as Config;

export type Mode = 'READWRITE' | 'READONLY' | 'READONLY_OVERRIDE' | 'IMPORT' | 'FORWARD';

/** The key of an association. The fields are in the order of the record's key. */
export interface AssociationKey {
  readonly resourceName: string;
  /** The name of the topic's cluster, as given by clients. */
  readonly resourceNamespace: string;
  readonly resourceType: string;
  readonly associationType: 'key' | 'value';
  readonly subject: string;
}

/** Assigns a subject to the keys or values of a topic. */
export interface Association extends AssociationKey {
  readonly guid: string;
  /** The id of the topic, as given by clients. */
  readonly resourceId: string;
  readonly lifecycle: Lifecycle;
  /** Whether the association cannot be changed, and is deleted only with `cascadeLifecycle`. */
  readonly frozen: boolean;
}

/** WEAK associations can share a subject; the subject of a STRONG association belongs to one topic alone. */
export type Lifecycle = 'WEAK' | 'STRONG';

/** A subject of `null` stands for the global config or mode. A value of `null` is a tombstone. */
export type RegistryRecord =
  | { readonly type: 'SCHEMA'; readonly subject: string; readonly version: number; readonly value: SchemaValue | null }
  | { readonly type: 'DELETE_SUBJECT'; readonly subject: string; readonly value: { readonly version: number } | null }
  | { readonly type: 'CONFIG'; readonly subject: string | null; readonly value: Config | null }
  | { readonly type: 'MODE'; readonly subject: string | null; readonly value: { readonly mode: Mode } | null }
  | { readonly type: 'CLEAR_SUBJECT'; readonly subject: string; readonly value: object | null }
  | { readonly type: 'ASSOC'; readonly key: AssociationKey; readonly value: Association | null }
  | { readonly type: 'CONTEXT'; readonly context: string; readonly value: object | null }
  /**
   * Keeps the highest id of a context when compaction removes its schema. Confluent's registry stops at an unknown type of key, but
   * ignores the value of a NOOP. Its own NOOP records have no context in the key, so they do not replace this one.
   */
  | { readonly type: 'NOOP'; readonly context: string; readonly value: { readonly highestId: number } };

const TENANT = 'default';

function keyOf(record: RegistryRecord): object {
  switch (record.type) {
    case 'SCHEMA':
      return { keytype: 'SCHEMA', subject: record.subject, version: record.version, magic: 1 };
    case 'ASSOC': {
      const { resourceName, resourceNamespace, resourceType, associationType, subject } = record.key;
      const ofResource = { resourceName, resourceNamespace, resourceType, associationType };
      return { keytype: 'ASSOC', tenant: TENANT, ...ofResource, subject, magic: 0 };
    }
    case 'CONTEXT':
      return { keytype: 'CONTEXT', tenant: TENANT, context: record.context, magic: 0 };
    case 'NOOP':
      return { keytype: 'NOOP', context: record.context, magic: 0 };
    case 'CONFIG':
    case 'MODE':
      return { keytype: record.type, ...(record.subject === null ? {} : { subject: record.subject }), magic: 0 };
    default:
      return { keytype: record.type, subject: record.subject, magic: 0 };
  }
}

function valueOf(record: RegistryRecord): object | null {
  if (record.value === null) return null;
  switch (record.type) {
    case 'SCHEMA':
    case 'NOOP':
      return record.value;
    case 'ASSOC': {
      const { guid, resourceName, resourceNamespace, resourceId, resourceType, ...rest } = record.value;
      const { associationType, subject, lifecycle, frozen } = rest;
      const resource = { resourceName, resourceNamespace, resourceId, resourceType };
      return { guid, tenant: TENANT, ...resource, associationType, subject, lifecycle, frozen };
    }
    case 'CONTEXT':
      return { tenant: TENANT, context: record.context };
    default:
      return { ...(record.subject === null ? {} : { subject: record.subject }), ...record.value };
  }
}

const toBuffer = (value: object): Buffer => Buffer.from(JSON.stringify(value));

/** Unknown types of keys are skipped, as in Confluent's readers since 7.0. Throws SyntaxError for a key or value that is not JSON. */
export const registryRecordSerializer: RecordSerializer<RegistryRecord> = {
  toRecord(record) {
    const value = valueOf(record);
    return { key: toBuffer(keyOf(record)), value: value === null ? null : toBuffer(value) };
  },
  fromRecord(keyBytes, valueBytes) {
    const key = JSON.parse(keyBytes.toString()) as Record<string, unknown>;
    const value = valueBytes === null ? null : (JSON.parse(valueBytes.toString()) as never);
    const subject = typeof key['subject'] === 'string' ? key['subject'] : null;
    switch (key['keytype']) {
      case 'SCHEMA':
        return subject === null ? undefined : { type: 'SCHEMA', subject, version: Number(key['version']), value };
      case 'DELETE_SUBJECT':
      case 'CLEAR_SUBJECT':
        return subject === null ? undefined : { type: key['keytype'], subject, value };
      case 'CONFIG': {
        const { subject: _subject, ...config } = (value ?? {}) as Config & { readonly subject?: unknown };
        return { type: 'CONFIG', subject, value: value === null ? null : config };
      }
      case 'MODE':
        return { type: 'MODE', subject, value };
      case 'ASSOC': {
        const { tenant: _tenant, ...association } = (value ?? {}) as Association & { readonly tenant?: unknown };
        return { type: 'ASSOC', key: key as unknown as AssociationKey, value: value === null ? null : association };
      }
      case 'CONTEXT':
        return typeof key['context'] === 'string' ? { type: 'CONTEXT', context: key['context'], value } : undefined;
      case 'NOOP':
        return typeof key['context'] === 'string' && value !== null && Number.isInteger(value['highestId'])
          ? { type: 'NOOP', context: key['context'], value }
          : undefined;
      default:
        return undefined;
    }
  },
};
