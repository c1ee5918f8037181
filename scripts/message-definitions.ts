/** Reads Kafka's message definitions from its jars, to generate Ottla's schemas and to compare them. */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

/** A range of versions; empty if `low` is greater than `high`. */
export interface Versions {
  readonly low: number;
  readonly high: number;
}

export interface FieldDefinition {
  readonly name: string;
  readonly type: string;
  readonly isArray: boolean;
  readonly versions: Versions;
  readonly nullable: Versions;
  readonly tag: number | undefined;
  readonly ignorable: boolean;
  readonly neverCompact: boolean;
  /** As written in the definition; undefined if the type determines the default. */
  readonly default: string | undefined;
  /** Set for a struct or an array of structs. */
  readonly struct: StructDefinition | undefined;
}

export interface StructDefinition {
  readonly name: string;
  /** Whether the struct is declared in `commonStructs`, for use in several fields. */
  readonly isCommon: boolean;
  readonly fields: readonly FieldDefinition[];
}

export interface MessageDefinition {
  readonly name: string;
  /** request, response, header, data, metadata, coordinator-key or coordinator-value */
  readonly type: string;
  readonly apiKey: number;
  readonly listeners: readonly string[];
  readonly latestVersionUnstable: boolean;
  readonly versions: Versions;
  readonly flexibleSince: number;
  readonly fields: readonly FieldDefinition[];
}

interface JsonField {
  name: string;
  type: string;
  versions?: string;
  nullableVersions?: string;
  taggedVersions?: string;
  flexibleVersions?: string;
  tag?: number;
  default?: string | number | boolean | null;
  ignorable?: boolean | 'true' | 'false';
  fields?: JsonField[];
}

interface JsonMessage {
  name: string;
  type: string;
  apiKey?: number;
  listeners?: string[];
  latestVersionUnstable?: boolean;
  validVersions: string;
  flexibleVersions?: string;
  fields?: JsonField[];
  commonStructs?: { name: string; fields: JsonField[] }[];
}

/** Fields that contain hashes: a JavaScript number would lose some of their 64 bits. */
const hashes = new Set(['MetadataHash']);

/** Ottla adds `DATA_EPOCH` beside the start offset of these messages; see docs/design/architecture.md. */
const withDataEpoch = new Set([
  'InitializeShareGroupStateRequest',
  'WriteShareGroupStateRequest',
  'ReadShareGroupStateResponse',
  'ShareSnapshotValue',
  'ShareUpdateValue',
]);
/** Apache Kafka numbers its tags from 0, and ignores unknown ones. */
const DATA_EPOCH: JsonField = { name: 'DataEpoch', type: 'int32', taggedVersions: '0+', tag: 15_000, default: -1 };
/** Ottla also adds `StateId` to these, with this default. */
const withStateId = new Map([
  ['WriteShareGroupStateRequest', -1],
  ['ReadShareGroupStateResponse', -1],
  ['ShareSnapshotValue', 0],
]);
const STATE_ID: JsonField = { name: 'StateId', type: 'int64', taggedVersions: '0+', tag: 15_001 };
/** Ottla adds this to a PartitionRecord. */
const COMPLETE_SINCE: JsonField = { name: 'CompleteSinceEpoch', type: 'int32', taggedVersions: '0+', tag: 15_000 };
/** Ottla adds these to each topic of a TransactionLogValue. */
const POSITIONS: readonly JsonField[] = [
  { name: 'PositionsTopicId', type: 'uuid', taggedVersions: '1+', tag: 15_000 },
  {
    name: 'Positions',
    type: '[]Position',
    taggedVersions: '1+',
    tag: 15_001,
    fields: [
      { name: 'Partition', type: 'int32', versions: '0+' },
      { name: 'LeaderEpoch', type: 'int32', versions: '0+' },
      { name: 'Offset', type: 'int64', versions: '0+' },
    ],
  },
];

/** Ottla adds this to each directory of a DescribeLogDirsResponse. */
const STRAY_FOLDERS: JsonField = {
  name: 'StrayFolders',
  type: '[]StrayFolder',
  taggedVersions: '2+',
  tag: 15_000,
  ignorable: true,
  fields: [
    { name: 'Name', type: 'string', versions: '0+' },
    { name: 'SizeBytes', type: 'int64', versions: '0+' },
    { name: 'MarksLoss', type: 'bool', versions: '0+' },
    { name: 'Lost', type: 'string', versions: '2+', taggedVersions: '2+', tag: 0, ignorable: true },
  ],
};

/** Ottla adds these to a ListOffsetsRequest, and to each partition of the response. */
const WITH_FIRST_FETCHES: JsonField = {
  name: 'WithFirstFetches',
  type: 'bool',
  taggedVersions: '6+',
  tag: 15_000,
  ignorable: true,
};
const FIRST_FETCHES: JsonField = {
  name: 'FirstFetches',
  type: '[]FirstFetch',
  taggedVersions: '6+',
  tag: 15_000,
  ignorable: true,
  fields: [
    { name: 'Reader', type: 'uint32', versions: '0+' },
    { name: 'FetchOffset', type: 'int64', versions: '0+' },
  ],
};

/** Ottla adds these to an OffsetFetchRequest, and to each group of the response. */
const WITH_DEPARTURES: JsonField = { ...WITH_FIRST_FETCHES, name: 'WithDepartures', taggedVersions: '8+' };
const DEPARTURES: JsonField = {
  name: 'Departures',
  type: '[]Departure',
  taggedVersions: '8+',
  tag: 15_000,
  ignorable: true,
  fields: [
    { name: 'MemberId', type: 'string', versions: '0+' },
    { name: 'ClientId', type: 'string', versions: '0+' },
    { name: 'ClientHost', type: 'string', versions: '0+' },
    { name: 'HasTimedOut', type: 'bool', versions: '0+' },
    { name: 'AgoMs', type: 'int64', versions: '0+' },
    { name: 'Topics', type: '[]string', versions: '8+', taggedVersions: '8+', tag: 0, ignorable: true },
  ],
};
const WITH_COMMITS: JsonField = { ...WITH_DEPARTURES, name: 'WithCommits', tag: 15_001 };
const COMMITS: JsonField = {
  ...DEPARTURES,
  name: 'Commits',
  type: '[]Commit',
  tag: 15_001,
  fields: [
    { name: 'Topic', type: 'string', versions: '0+' },
    { name: 'Partition', type: 'int32', versions: '0+' },
    { name: 'Offset', type: 'int64', versions: '0+' },
    { name: 'AgoMs', type: 'int64', versions: '0+' },
  ],
};
const ACTIVE_MS: JsonField = { ...WITH_DEPARTURES, name: 'ActiveMs', type: 'int64', tag: 15_002 };
const QUIET_MS: JsonField = { ...WITH_FIRST_FETCHES, name: 'QuietMs', type: 'int64', tag: 15_001 };

function addedFields(message: string, fields: readonly JsonField[]): readonly JsonField[] {
  const has = (field: string): boolean => fields.some(({ name }) => name === field);
  const noStateId = withStateId.get(message);
  if (withDataEpoch.has(message) && has('StartOffset'))
    return noStateId === undefined ? [DATA_EPOCH] : [DATA_EPOCH, { ...STATE_ID, default: noStateId }];
  if (message === 'PartitionRecord') return [COMPLETE_SINCE];
  if (message === 'DescribeLogDirsResponse' && has('LogDir')) return [STRAY_FOLDERS];
  if (message === 'ListOffsetsRequest' && has('ReplicaId')) return [WITH_FIRST_FETCHES];
  if (message === 'ListOffsetsResponse' && has('PartitionIndex')) return [FIRST_FETCHES, QUIET_MS];
  if (message === 'OffsetFetchRequest' && has('RequireStable')) return [WITH_DEPARTURES, WITH_COMMITS];
  if (message === 'OffsetFetchResponse' && has('GroupId')) return [DEPARTURES, COMMITS, ACTIVE_MS];
  return message === 'TransactionLogValue' && has('PartitionIds') ? POSITIONS : [];
}

const scalars = new Set('bool int8 int16 uint16 int32 uint32 int64 float64 string uuid bytes records'.split(' '));

/** Reads all messages with a supported version from jars, or from directories of jars or definitions. */
export function readDefinitions(paths: readonly string[]): MessageDefinition[] {
  const texts = paths.flatMap((path) => {
    if (!statSync(path).isDirectory()) return textsOfJar(path);
    const jars = readdirSync(path).filter((name) => /^kafka-.*\.jar$/.test(name));
    return jars.length > 0 ? jars.flatMap((name) => textsOfJar(join(path, name))) : textsOfFolder(path);
  });
  const messages = texts
    .map((text) => parse(withoutComments(text)))
    .filter((json) => json.validVersions !== undefined && json.validVersions !== 'none')
    .map(define);
  return messages.sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Kafka's parser ignores everything after the object. DescribeProducersRequest of Kafka 2.8 ends with two brackets too many. */
function parse(text: string): JsonMessage {
  try {
    return JSON.parse(text) as JsonMessage;
  } catch {
    return JSON.parse(text.slice(0, text.lastIndexOf('}', text.lastIndexOf('}') - 1) + 1)) as JsonMessage;
  }
}

/** Removes the comments from JSON with comments, but not slashes in strings. */
function withoutComments(text: string): string {
  return text.replaceAll(/("(?:[^"\\]|\\.)*")|\/\/.*|\/\*[^]*?\*\//g, (_, string: string | undefined) => string ?? '');
}

function textsOfJar(jar: string): string[] {
  const names = execFileSync('unzip', ['-Z1', jar], { encoding: 'utf8', maxBuffer: 1 << 26 }).split('\n');
  if (!names.some((name) => /(message|metadata)\/\w+\.json$/.test(name))) return [];
  const folder = mkdtempSync(join(tmpdir(), 'messages-'));
  try {
    execFileSync('unzip', ['-qoj', jar, '*message/*.json', '*metadata/*.json', '-d', folder], { stdio: 'pipe' });
  } catch (error) {
    // unzip exits with 11 if one of the patterns matches no file.
    if ((error as { status?: number }).status !== 11) throw error;
  }
  const texts = textsOfFolder(folder);
  rmSync(folder, { recursive: true });
  return texts;
}

function textsOfFolder(folder: string): string[] {
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.json'));
  return names.map((name) => readFileSync(join(folder, name), 'utf8'));
}

const none: Versions = { low: 1, high: 0 };

function versionsOf(text = 'none', otherwise = none): Versions {
  if (text === 'none') return otherwise;
  if (text.endsWith('+')) return { low: Number(text.slice(0, -1)), high: Infinity };
  const [low, high = low] = text.split('-').map(Number);
  return { low: low as number, high: high as number };
}

export const contains = (versions: Versions, version: number): boolean =>
  version >= versions.low && version <= versions.high;

function define(json: JsonMessage): MessageDefinition {
  const versions = versionsOf(json.validVersions);
  const flexible = versionsOf(json.flexibleVersions);
  const common = new Map((json.commonStructs ?? []).map((struct) => [struct.name, struct.fields]));

  const fieldOf = (field: JsonField): FieldDefinition => {
    const type = field.type.replace('[]', '');
    const fields = field.fields ?? common.get(type);
    if (fields === undefined && !scalars.has(type)) throw new Error(`${json.name}: unknown type ${field.type}`);
    if (field.taggedVersions !== undefined && (field.versions ?? field.taggedVersions) !== field.taggedVersions) {
      throw new Error(
        `${json.name}.${field.name}: the schema language does not support fields that are tagged only in some versions`,
      );
    }
    return {
      name: (field.name[0] as string).toLowerCase() + field.name.slice(1),
      type: hashes.has(field.name) ? 'bigint64' : type,
      isArray: field.type.startsWith('[]'),
      versions: versionsOf(field.versions ?? field.taggedVersions),
      nullable: versionsOf(field.nullableVersions),
      tag: field.taggedVersions === undefined ? undefined : field.tag,
      ignorable: String(field.ignorable) === 'true',
      neverCompact: field.flexibleVersions === 'none',
      default: field.default === undefined || field.default === null ? undefined : String(field.default),
      struct: fields && { name: type, isCommon: field.fields === undefined, fields: fieldsOf(fields) },
    };
  };
  const fieldsOf = (fields: readonly JsonField[]): FieldDefinition[] =>
    [...fields, ...addedFields(json.name, fields)].filter(lives).map(fieldOf);
  const lives = (field: JsonField): boolean => {
    const { low, high } = versionsOf(field.versions ?? field.taggedVersions);
    return low <= versions.high && high >= versions.low;
  };

  return {
    name: json.name,
    type: json.type,
    apiKey: json.apiKey ?? -1,
    listeners: json.listeners ?? [],
    latestVersionUnstable: json.latestVersionUnstable ?? false,
    versions,
    flexibleSince: flexible.low <= versions.high && flexible.high > 0 ? flexible.low : Infinity,
    fields: fieldsOf(json.fields ?? []),
  };
}
