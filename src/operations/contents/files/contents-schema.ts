/** The form of contents. `npm run docs` publishes it for editors. */
import * as v from 'valibot';
import { topicConfigs } from '../../../config/index.ts';
import { AclOperation } from '../../../metadata/index.ts';
import {
  about,
  anyJson,
  anyObject,
  boolean,
  closedObject,
  integer,
  listOf,
  mapOf,
  number,
  orNull,
  text,
  type ObjectRules,
  type Properties,
  type PropertiesOf,
  type Schema,
} from '../../../input/index.ts';
import { COMPATIBILITY_LEVELS } from '../../../schemas/registry/index.ts';
import type { AclToCreate, Contents } from '../../../contents-format/index.ts';
import { recordProperties, recordSchema } from '../../target/index.ts';
import { clusterSchema } from './cluster-schema.ts';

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
  topics: /^(spec|meta|metadata|apiversion|kind)$/,
};

/** For these, the value of the other name would mean something else. */
const SPELLINGS: Readonly<Record<string, string>> = {
  deny: 'deny: true to deny, and nothing to allow',
  prefixed: 'prefixed: true for a prefix, and nothing for an exact name',
  topic: 'the name after topic, group or transactionalId, or cluster: true',
  topics: 'each topic under topics, with name, partitions, replicationFactor and config',
};

const plain = (name: string): string => name.toLowerCase().replace(/[_.-]/g, '');

/** An object that has no other properties, except those that begin with `x-`, such as the anchors of YAML. */
function part(
  noun: ObjectRules['noun'],
  needed: Properties,
  optional: Properties,
  ownAdvice?: ObjectRules['adviceOn'],
): Schema {
  const adviceOn = (name: string): string | undefined => {
    const meant = Object.keys({ ...needed, ...optional }).find((each) => OTHER_NAMES[each]?.test(plain(name)));
    return ownAdvice?.(name) ?? (meant && (SPELLINGS[meant] ?? meant));
  };
  return closedObject(needed, optional, { noun, adviceOn, allows: /^x-/ });
}

function adviceOnConfig(name: string): string | undefined {
  const wanted = plain(name).replace(/(minutes|hours|days)$/, 'ms');
  const config = [...topicConfigs.keys()].find((each) => plain(each) === wanted);
  if (config !== undefined) return `${config} under config${wanted === plain(name) ? '' : ', in milliseconds'}`;
  return name.includes('.') ? `${name} under config` : undefined;
}

/** Editors complete the names of configs. */
const configs = v.pipe(
  mapOf(v.union([text, number, boolean])),
  v.metadata({ properties: Object.fromEntries([...topicConfigs.keys()].map((name) => [name, {}])) }),
);
const integerOrUnset = v.pipe(integer, v.minValue(-1));

/** YAML reads a property whose entries are all commented out as null. */
const orEmpty = orNull;

const topic = part(
  ({ name }) => (typeof name === 'string' ? `the topic ${name}` : 'a topic'),
  { name: text },
  {
    partitions: about('By default, num.partitions of the broker', integer),
    replicationFactor: about('A cluster with fewer brokers keeps fewer replicas', integerOrUnset),
    config: about('Topic configs of Apache Kafka', orEmpty(configs)),
  },
  adviceOnConfig,
);

const reference = part(
  'a reference',
  { name: text, subject: text },
  { version: about('By default, the latest', integer) },
);
const schema = part(
  undefined,
  {},
  {
    schema: about('The schema as text or JSON', v.union([text, anyObject, v.array(v.any())])),
    file: about('The path of the schema, relative to this file', text),
    schemaType: about(
      'The default is PROTOBUF for a .proto file, otherwise AVRO',
      v.pipe(text, v.examples(['AVRO', 'PROTOBUF', 'JSON'])),
    ),
    importPaths: about('Further folders with the files that the schema imports, relative to this file', listOf(text)),
    references: orEmpty(listOf(reference)),
    id: about('With version: the id that a start gives to the schema, as records name it', integer),
    version: about('With id: the version that a start gives to the schema', integer),
    compatibility: about('The level of the subject', v.picklist(COMPATIBILITY_LEVELS)),
  },
);

/** Their values are checked when they are encoded, because JavaScript also has bytes and dates. */
const recordNames = Object.entries(recordProperties).map(
  ([name, each]) => [name, anyJson(v.getDescription(each) ?? name)] as const,
);
const record = part(undefined, {}, Object.fromEntries(recordNames));
const textOrBytes = v.pipe(
  v.custom((value) => typeof value === 'string' || ArrayBuffer.isView(value), 'of type string'),
  v.metadata({ type: 'string' }),
);
const recordFile = part(
  undefined,
  { file: about('The path of the records, relative to this file', text) },
  { schema: recordSchema, keySchema: recordSchema },
);

const acl = part(
  'an ACL',
  {
    principal: about('Such as User:alice, or only alice', text),
    operations: listOf(v.pipe(text, v.examples(Object.keys(AclOperation)))),
  },
  {
    topic: text,
    group: text,
    transactionalId: text,
    cluster: boolean,
    prefixed: about('Whether the names are prefixes', boolean),
    deny: boolean,
    host: about('The IP address of the client; the default is *', text),
  } satisfies PropertiesOf<Omit<AclToCreate, 'principal' | 'operations'>>,
);

const entityName = about('null stands for the default of all', orNull(text));
const quota = part(
  'a quota',
  { limits: about('Such as producer_byte_rate', mapOf(v.union([number, text]))) },
  { user: entityName, clientId: entityName, ip: entityName },
);

const offset = about('-1 stands for no offset', integerOrUnset);

export const contentsProperties = {
  cluster: about('How the cluster starts, as the flags of ottla start say it', orEmpty(clusterSchema)),
  matrix: about(
    'For ottla run: the values of as, brokers, sign-in or a broker config',
    orEmpty(mapOf(listOf(v.union([text, number, boolean])))),
  ),
  topics: about('Names, or names with partitions and configs', orEmpty(listOf(v.union([text, topic])))),
  schemas: about('By subject: a schema, or a list of its versions', orEmpty(mapOf(v.union([schema, listOf(schema)])))),
  records: about(
    'By topic: records, or a file of them',
    orEmpty(mapOf(v.union([listOf(v.union([textOrBytes, record])), recordFile]))),
  ),
  groups: about(
    'By group and topic: one committed offset, or one for each partition',
    orEmpty(mapOf(mapOf(v.union([offset, listOf(offset)])))),
  ),
  users: about('Passwords by name; ${NAME} stands for an environment variable', orEmpty(mapOf(text))),
  acls: orEmpty(listOf(acl)),
  quotas: orEmpty(listOf(quota)),
} satisfies PropertiesOf<Contents>;

/** Editors find the JSON Schema of a file by `$schema`. */
export const contentsFile = part('a contents file', {}, { ...contentsProperties, $schema: text });
