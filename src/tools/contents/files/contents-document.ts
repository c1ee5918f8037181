/** Finds the unknown properties of contents, and those of a wrong type. Also removes those that mean nothing. */
import { messageOf, similarNames } from '../../../base/index.ts';
import { topicConfigs } from '../../../config/index.ts';
import { isPlainObject } from '../../../services/serde/index.ts';
import { RECORD_PROPERTIES, TOPIC_PROPERTIES } from '../../target/index.ts';
import type { Contents, RecordFile } from '../api/index.ts';
import { checkType, isSimilar, type PropertyTypes } from '../../../services/input/index.ts';
import { ACL_PROPERTIES } from './acls.ts';
import { REFERENCE_PROPERTIES, SCHEMA_PROPERTIES } from './schemas.ts';

export type Path = readonly (string | number)[];

/** A JSON file, or one document of a YAML file. */
export interface ContentsDocument {
  readonly value: unknown;
  /** The same value with each number as it is written. */
  readonly withNumbersAsText: () => unknown;
  readonly lineOf?: (path: Path) => number;
}

export interface Mistake {
  readonly path: Path;
  readonly text: string;
  /** Whether a start goes on with a warning, because topics and records can come from other libraries. */
  readonly isTolerated: boolean;
}

export const contentsProperties: PropertyTypes<keyof Contents> = {
  topics: ['array'],
  records: ['object'],
  users: ['object'],
  groups: ['object'],
  schemas: ['object'],
  acls: ['array'],
};

/** Editors find the JSON Schema of a file by `$schema`. */
export const FILE_PROPERTIES: PropertyTypes = { ...contentsProperties, $schema: ['string'] };

export const DECLARED_TOPIC_PROPERTIES: PropertyTypes = { ...TOPIC_PROPERTIES, replicationFactor: ['number'] };

export const RECORD_FILE_PROPERTIES: PropertyTypes<keyof RecordFile> = {
  file: ['string'],
  schema: ['boolean', 'string', 'number', 'object'],
  keySchema: ['boolean', 'string', 'number', 'object'],
};

/** What topicctl, Terraform, Strimzi and admin clients call our properties, in lower case and without `_`, `-` and `.`. */
const OTHER_NAMES: Readonly<Record<string, RegExp>> = {
  name: /^(topic|topicname)$/,
  partitions: /partition(s|s?count)$/,
  replicationFactor: /^(replicas|replication|rf)$/,
  config: /^(settings|configentries|configuration|properties)$/,
  principal: /^(aclprincipal|user)$/,
  operations: /^acloperation$/,
  host: /^aclhost$/,
  prefixed: /patterntype/,
  deny: /^(type|(acl)?permission(type)?)$/,
  topic: /^resource(name|type)?$/,
  file: /^path$/,
};

/** For these, the value of the other name would mean something else. */
const SPELLINGS: Readonly<Record<string, string>> = {
  deny: 'deny: true to deny, and nothing to allow',
  prefixed: 'prefixed: true for a prefix, and nothing for an exact name',
  topic: 'the name after topic, group or transactionalId, or cluster: true',
};

const plain = (name: string): string => name.toLowerCase().replace(/[_.-]/g, '');

function adviceOn(name: string, types: PropertyTypes): string {
  const names = Object.keys(types);
  if (types === DECLARED_TOPIC_PROPERTIES) {
    const wanted = plain(name).replace(/(minutes|hours|days)$/, 'ms');
    const config = [...topicConfigs.keys()].find((each) => plain(each) === wanted);
    if (config !== undefined) return `write ${config} under config${wanted === plain(name) ? '' : ', in milliseconds'}`;
    if (name.includes('.')) return `write ${name} under config`;
  }
  if (/^(spec|meta|metadata|apiVersion|kind)$/.test(name) && types === FILE_PROPERTIES)
    return 'write each topic under topics, with name, partitions, replicationFactor and config';
  const candidates = names.filter(
    (each) => OTHER_NAMES[each]?.test(plain(name)) === true || isSimilar(plain(name), each),
  );
  const [meant] = similarNames(name, candidates, () => Infinity);
  if (meant === undefined) return `it has only ${names.join(', ')}`;
  return `write ${isSimilar(plain(name), meant) ? meant : (SPELLINGS[meant] ?? meant)}`;
}

const TYPED: readonly PropertyTypes[] = [
  DECLARED_TOPIC_PROPERTIES,
  ACL_PROPERTIES,
  SCHEMA_PROPERTIES,
  REFERENCE_PROPERTIES,
];

const entriesOf = (value: unknown): [string, unknown][] => (isPlainObject(value) ? Object.entries(value) : []);

/**
 * Names each unknown property, that of records only once for each topic.
 * @param isFile removes properties that begin with `x-`, reads an empty list or object as such, and checks the types in topics,
 * ACLs and schemas, because later checks know no lines
 */
export function mistakesIn(contents: object, isFile: boolean): Mistake[] {
  const mistakes = new Map<string, Mistake>();
  const visit = (what: string, part: unknown, types: PropertyTypes, path: Path): void => {
    const isOpen = types === DECLARED_TOPIC_PROPERTIES || types === RECORD_PROPERTIES;
    for (const [name, value] of entriesOf(part)) {
      const allowed = Object.hasOwn(types, name) ? types[name] : undefined;
      const known = allowed?.join();
      if (isFile && name.startsWith('x-')) Reflect.deleteProperty(part as object, name);
      else if (isFile && value === null && /^(array|object|object,array)$/.test(known ?? ''))
        Reflect.set(part as object, name, known === 'array' ? [] : {});
      else if (known === undefined && value !== undefined && !mistakes.has(`${what} ${name}`)) {
        const text = `${what} has no ${name}: ${adviceOn(name, types)}`;
        const isMisspelt = Object.keys(types).some((each) => each !== 'replicationFactor' && isSimilar(name, each));
        mistakes.set(`${what} ${name}`, { path: [...path, name], text, isTolerated: isOpen && !isMisspelt });
      } else if (isFile && allowed && TYPED.includes(types) && name !== 'replicationFactor')
        try {
          checkType(name, value, allowed);
        } catch (error) {
          mistakes.set(`${what} ${name}`, { path: [...path, name], text: messageOf(error), isTolerated: false });
        }
    }
  };
  const each = (list: unknown, path: Path): (readonly [Readonly<Record<string, unknown>>, Path])[] =>
    Array.isArray(list)
      ? list.flatMap((item, at) => (isPlainObject(item) ? [[item, [...path, at]] as const] : []))
      : each([list], []).map(([item]) => [item, path] as const);
  if (isFile) visit('a contents file', contents, FILE_PROPERTIES, []);
  const { topics, acls, schemas, records } = contents as Readonly<Record<string, unknown>>;
  for (const [topic, path] of each(topics, ['topics'])) {
    const { name, replicationFactor: factor } = topic;
    const what = typeof name === 'string' ? `the topic ${name}` : 'a topic';
    visit(what, topic, DECLARED_TOPIC_PROPERTIES, path);
    if (factor === undefined || factor === -1 || isReplicationFactor(factor)) continue;
    const text = `the replicationFactor of ${what} must be a whole number of at least 1`;
    mistakes.set(text, { path: [...path, 'replicationFactor'], text, isTolerated: true });
  }
  for (const [acl, path] of each(acls, ['acls'])) visit('an ACL', acl, ACL_PROPERTIES, path);
  for (const [subject, versions] of entriesOf(schemas))
    for (const [schema, path] of each(versions, ['schemas', subject])) {
      visit(`the schema of ${subject}`, schema, SCHEMA_PROPERTIES, path);
      for (const [reference, its] of each(schema['references'], [...path, 'references']))
        visit(`a reference of ${subject}`, reference, REFERENCE_PROPERTIES, its);
    }
  for (const [topic, given] of entriesOf(records))
    if (!Array.isArray(given)) visit(`records.${topic}`, given, RECORD_FILE_PROPERTIES, ['records', topic]);
    else
      for (const [record, path] of each(given, ['records', topic]))
        visit(`a record for ${topic}`, record, RECORD_PROPERTIES, path);
  return [...mistakes.values()];
}

export const isReplicationFactor = (value: unknown): value is number => Number.isInteger(value) && Number(value) > 0;
