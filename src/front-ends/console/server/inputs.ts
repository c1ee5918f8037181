/** The inputs of the calls. Properties that a call does not have are dropped. */
import * as v from 'valibot';
import { SCRAM_MECHANISMS } from '../../../client/index.ts';
import { AclOperation, AclPermission, AclResource } from '../../../metadata/index.ts';
import { anyObject, between, mapOf, number, orNull, type Schema } from '../../../input/index.ts';
import { ENCODINGS, KEY_HASHES } from '../../../schemas/readable-records/index.ts';
import type { Calls } from '../api.ts';

/** Strings of the protocol have a length of 16 bits. */
const MAX_NAME_BYTES = 32_767;
const INT16_MAX = 2 ** 15 - 1;
const INT32_MAX = 2 ** 31 - 1;
const MAX_PAGE = 500;
/** Bytes per second. */
const MIN_THROTTLE = 1024;

const { object, optional } = v;
const content = v.string();
const text = v.pipe(content, v.maxBytes(MAX_NAME_BYTES, `at most ${MAX_NAME_BYTES} bytes long`));
const flag = optional(v.boolean(), false);
const from = (lowest: number): Schema<number> => between(lowest, Number.MAX_SAFE_INTEGER);
const whole = from(0);
/** Of a broker, a partition or a task. */
const id = between(0, INT32_MAX);
const ids = v.pipe(
  v.array(id),
  v.check((all) => all.length > 0 && new Set(all).size === all.length, 'a list of different whole numbers'),
);
const nameIn = <Name extends string>(codes: Readonly<Record<Name, number>>): Schema<Name> =>
  v.picklist(Object.keys(codes) as Name[]);

const NOTHING = object({});
const NAMED = object({ name: text });
const OF_TOPIC = object({ topic: text });
const OF_GROUP = object({ group: text });
const OF_SUBJECT = object({ subject: text });
/** The id of the topic that the page has shown. */
const topicId = optional(v.pipe(content, v.regex(/^[\w-]{22}$/, 'the id of a topic')));
const seenTopic = { topic: text, topicId };
const owner = { type: v.picklist(['topic', 'broker', 'group']), name: text };

const ranges = optional(
  v.array(object({ partition: whole, offset: whole, end: whole, epoch: optional(between(-1, INT32_MAX)) })),
);
const QUERY = object({
  topic: text,
  search: optional(text),
  partition: optional(id),
  keyHash: optional(v.picklist(KEY_HASHES)),
  columns: optional(text),
  offset: optional(whole),
  timeMs: optional(whole),
  rest: ranges,
  after: ranges,
  until: ranges,
});
export type Query = v.InferOutput<typeof QUERY>;

const SEND_BACK = object({
  ...QUERY.entries,
  places: optional(v.array(object({ partition: whole, offset: whole, timestampMs: v.exactOptional(number) }))),
  again: flag,
  to: optional(text),
  incarnation: optional(text),
  runId: optional(text),
});

const newContent = orNull(
  v.union([
    object({ text: content }),
    object({ base64: content }),
    object({ json: content, schema: v.union([text, whole]), message: optional(text) }),
  ]),
);

const resetScope = { group: text, topic: optional(text), partitions: optional(ids) };

/** Without the patterns of filters, so that a deletion matches one ACL. */
const ACL = object({
  principal: text,
  host: text,
  resourceName: text,
  resourceType: nameIn(AclResource),
  pattern: v.picklist(['literal', 'prefixed']),
  operation: nameIn(AclOperation),
  permission: nameIn(AclPermission),
});
const ACLS = object({ acls: v.array(ACL) });

const goal = v.variant('kind', [
  object({ kind: v.literal('balance') }),
  object({ kind: v.literal('drain'), brokers: ids }),
  object({ kind: v.literal('move'), ...seenTopic, partition: id, to: ids }),
  object({ kind: v.literal('replicate'), ...seenTopic, factor: between(1, INT16_MAX) }),
]);

const connectorConfig = mapOf(orNull(content));
const CONNECTOR = object({
  name: text,
  isNew: flag,
  config: connectorConfig,
  initialState: optional(orNull(text), null),
  shown: optional(connectorConfig),
});

export const INPUTS = {
  confirm: object({ planId: text }),
  planReset: v.variant('to', [
    object({ ...resetScope, to: v.picklist(['earliest', 'latest']) }),
    object({ ...resetScope, to: v.picklist(['offset', 'time']), value: whole }),
    object({ ...resetScope, to: v.literal('shift'), value: from(-Number.MAX_SAFE_INTEGER) }),
  ]),
  planSkip: object({
    group: text,
    topic: optional(text),
    partition: optional(id),
    first: optional(whole),
    offset: optional(whole),
    copyTo: optional(text),
  }),
  planEmptyTopic: object(seenTopic),
  planDeleteTopic: object(seenTopic),
  planDeleteGroup: OF_GROUP,
  planDeleteSubject: OF_SUBJECT,
  planConfig: object({ ...owner, topicId, config: text, value: orNull(text) }),
  ping: NOTHING,
  allowed: object({
    scope: v.picklist(['cluster', 'topics', 'topic', 'group', 'transaction', 'subjects', 'subject']),
    name: optional(text, ''),
  }),
  overview: NOTHING,
  topics: NOTHING,
  topicsGap: NOTHING,
  topicFigures: NOTHING,
  topic: OF_TOPIC,
  topicActivity: OF_TOPIC,
  createTopic: object({
    topic: text,
    partitions: optional(between(1, INT32_MAX)),
    replicas: optional(between(1, INT16_MAX)),
    configs: mapOf(text),
  }),
  growTopic: object({ ...seenTopic, partitions: between(1, INT32_MAX) }),
  configs: object(owner),
  records: object({ ...QUERY.entries, order: v.picklist(['newest', 'oldest']), limit: between(1, MAX_PAGE) }),
  record: object({ topic: text, partition: id, offset: whole }),
  exportRecords: object({ ...QUERY.entries, format: optional(v.picklist(['json', 'csv']), 'json') }),
  planSendBack: SEND_BACK,
  sendBack: SEND_BACK,
  produce: object({
    changeId: optional(text),
    topic: text,
    partition: optional(id),
    key: newContent,
    value: newContent,
    headers: v.array(object({ key: text, value: newContent })),
  }),
  importStep: object({ importId: text }),
  groups: NOTHING,
  groupsGap: NOTHING,
  group: OF_GROUP,
  diagnosis: OF_GROUP,
  rebalances: OF_GROUP,
  transactions: NOTHING,
  transactionsGap: NOTHING,
  planAbort: object({ id: text, startMs: optional(whole) }),
  samples: OF_TOPIC,
  subjects: NOTHING,
  subject: OF_SUBJECT,
  schema: object({ subject: text, version: from(1) }),
  registerSchema: object({
    subject: text,
    isNew: flag,
    type: v.picklist(['AVRO', 'PROTOBUF', 'JSON']),
    text: content,
    references: v.array(object({ name: text, subject: text, version: number })),
  }),
  setCompatibility: object({ subject: text, level: text }),
  users: NOTHING,
  setUser: object({ name: text, isNew: flag, mechanism: v.picklist(SCRAM_MECHANISMS), password: text }),
  deleteUser: NAMED,
  acls: NOTHING,
  createAcls: ACLS,
  aclWarnings: ACLS,
  deleteAcl: ACL,
  quotas: NOTHING,
  setQuota: object({ entity: mapOf(orNull(text)), name: text, value: orNull(number), isNew: flag }),
  clients: NOTHING,
  clientsGap: NOTHING,
  moves: NOTHING,
  planMoves: object({ goal }),
  startMoves: object({ goal, digest: text, throttle: optional(from(MIN_THROTTLE)) }),
  stopMoves: object({ id: text }),
  leftThrottle: NOTHING,
  removeThrottle: NOTHING,
  connectors: NOTHING,
  connector: NAMED,
  connectorClasses: NOTHING,
  connectorOffsets: NAMED,
  checkConnector: CONNECTOR,
  saveConnector: CONNECTOR,
  controlConnector: object({
    name: text,
    action: v.picklist(['pause', 'resume', 'stop', 'restart']),
    task: v.exactOptional(id),
  }),
  setConnectorOffsets: object({ name: text, json: orNull(content), shown: optional(content, '[]') }),
  deleteConnector: NAMED,
  control: NOTHING,
  findings: NOTHING,
  request: object({ id: whole }),
  // The test kit checks the rule.
  addFault: object({ rule: anyObject as Schema<Calls['addFault']['input']['rule']> }),
  removeFault: object({ id: whole }),
  advanceClock: object({ duration: text, changeId: v.exactOptional(text) }),
} satisfies { readonly [Name in keyof Calls]: Schema<Calls[Name]['input']> };

export type Input<Name extends keyof Calls> = v.InferOutput<(typeof INPUTS)[Name]>;

export const SIGN_IN = object({ user: text, password: text });

const keeps = v.picklist(['keep', 'new']);
export const IMPORT = object({
  topic: text,
  encoding: optional(v.picklist(['', ...ENCODINGS])),
  partitions: keeps,
  timestamps: keeps,
  schemas: optional(v.picklist(['follow', 'ignore'])),
  encoded: optional(keeps),
});
export type Import = v.InferOutput<typeof IMPORT>;
