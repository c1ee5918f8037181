/** The calls of the page to its server: `POST /api/NAME` with JSON. The page imports this file, so it has only types. */

export interface Failure {
  readonly kind: 'signIn' | 'token' | 'denied' | 'gone' | 'missing' | 'off' | 'invalid' | 'failed';
  readonly message: string;
}

export interface Status {
  readonly needsSignIn: boolean;
  readonly user: string | null;
  readonly bootstrapServers: string;
  readonly isSecured: boolean;
  readonly hasControl: boolean;
  readonly hasConnect: boolean;
  readonly isReadOnly: boolean;
}

/** Values over time; null where one is unknown. */
export interface History {
  readonly times: readonly number[];
  readonly values: readonly (number | null)[];
}

export interface Replicas {
  readonly topic: string;
  readonly partition: number;
  /** -1 without a leader. */
  readonly leader: number;
  readonly replicas: readonly number[];
  readonly isr: readonly number[];
}

export interface BrokerRow {
  readonly id: number;
  readonly address: string;
  readonly rack: string | null;
  readonly isUp: boolean;
  /** Whether it is registered as running, and does not answer. */
  readonly isSilent: boolean;
  readonly leaders: number;
  readonly replicas: number;
  readonly inSync: number;
  readonly bytes: number | null;
}

export interface TopicRow {
  readonly name: string;
  readonly isInternal: boolean;
  readonly partitions: number;
  readonly replicas: number;
  readonly underReplicated: number;
  readonly offline: number;
}

/** Null where the user has no right to the figure, or no broker tells it. */
export interface TopicFigures {
  readonly name: string;
  /** The distance between the first and the last offsets. */
  readonly records: number | null;
  /** Of the leaders. */
  readonly bytes: number | null;
  /** Records per second. */
  readonly rate: number | null;
  /** Of the group that is furthest behind. */
  readonly lag: number | null;
}

export interface GroupRow {
  readonly id: string;
  readonly kind: string;
  readonly state: string;
  readonly members: number | null;
  readonly topics: readonly string[];
  readonly lag: number | null;
}

export interface Overview {
  readonly clusterId: string;
  readonly isHealthy: boolean;
  readonly problems: readonly string[];
  /** The checks that the cluster refused. */
  readonly unchecked: readonly string[];
  /** Without it, the states of brokers and replicas can be outdated. */
  readonly isControllerSilent: boolean;
  /** The reasons why the figures can lack topics and groups. */
  readonly topicsGap: string | null;
  readonly groupsGap: string | null;
  readonly brokers: readonly BrokerRow[];
  /** Without internal topics. */
  readonly topics: number;
  readonly partitions: number;
  readonly groups: number;
  readonly troubledCount: number;
  readonly troubled: readonly (Replicas & { readonly problem: string })[];
  readonly busiest: readonly TopicFigures[];
  readonly slowest: readonly GroupRow[];
  readonly produced: History;
  readonly consumed: History;
  readonly lag: History;
}

export interface PartitionRow extends Replicas {
  readonly start: number | null;
  readonly end: number | null;
  readonly bytes: number | null;
}

export interface TieredPartitionRow extends PartitionRow {
  /** Only in a topic with tiered storage, and null if unknown. Remote storage has the offsets from `start` to before `remoteEnd`. */
  readonly tiers?: { readonly localStart: number; readonly remoteEnd: number | null } | null;
}

export interface Topic {
  readonly id: string;
  readonly isInternal: boolean;
  readonly partitions: readonly TieredPartitionRow[];
}

export interface ConfigRow {
  readonly name: string;
  readonly value: string | null;
  readonly source: string;
  /** Whether this resource sets it, so that it can be removed. */
  readonly isOwn: boolean;
  readonly isReadOnly: boolean;
  readonly isSensitive: boolean;
  readonly documentation: string;
}

export interface ConfigOwner {
  readonly type: 'topic' | 'broker' | 'group';
  readonly name: string;
}

export type Format = 'json' | 'text' | 'binary' | 'avro' | 'protobuf' | 'json-schema';

/** The start of a key or value; hexadecimal for binary data. */
export interface Preview {
  readonly format: Format;
  readonly text: string;
  /** For binary data of 4 or 8 bytes. */
  readonly integer?: string;
}

export interface RecordPlace {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

export interface RecordRow {
  readonly partition: number;
  readonly offset: number;
  readonly timestampMs: number;
  readonly key: Preview | null;
  readonly value: Preview | null;
  readonly bytes: number;
  /** A pending record is in or behind an open transaction. */
  readonly state: 'committed' | 'aborted' | 'pending';
  /** The starts of the fields that `columns` names; null for a missing one. */
  readonly fields?: readonly (string | null)[];
  /** Only for a dead letter: the topic in its headers. */
  readonly origin?: string;
}

export interface Content {
  readonly format: Format;
  readonly base64: string;
  /** The text, or the JSON of a decoded value; null for binary data, and for text that a field would change. */
  readonly text: string | null;
  /** For 4 or 8 bytes: the signed number in big-endian order. */
  readonly integer?: string;
  readonly schemaId?: number;
  readonly message?: string;
}

export interface RecordDetail extends Omit<RecordRow, 'key' | 'value'> {
  readonly key: Content | null;
  readonly value: Content | null;
  readonly headers: readonly { readonly key: string; readonly value: Content | null }[];
  readonly notes: readonly string[];
}

/** The offsets of a partition from `offset` to before `end`. */
export interface Range {
  readonly partition: number;
  readonly offset: number;
  readonly end: number;
}

export interface RecordQuery {
  readonly topic: string;
  readonly search?: string | undefined;
  readonly partition?: number | undefined;
  /** Reads only the partitions to which this hash sends the exact keys of the search. */
  readonly keyHash?: string | undefined;
  /** Fields, such as `$.id, $.total`. */
  readonly columns?: string | undefined;
  /** The lowest offset or time. */
  readonly offset?: number | undefined;
  readonly timeMs?: number | undefined;
  /** `rest` of the step before. */
  readonly rest?: readonly Range[] | undefined;
  /** `ranges` of an earlier call: selects the records that have arrived since. */
  readonly after?: readonly Range[] | undefined;
}

/** Each call reads for a short time. The page continues with `rest`, or cancels by not doing so. */
export interface RecordStep {
  /** Changes when the topic is created again, or a test broker is reset. Earlier offsets then mean nothing. */
  readonly incarnation: string;
  readonly ranges: readonly Range[];
  readonly rest: readonly Range[];
  readonly notes: readonly string[];
  /** Those of the notes that say why records can be missing. */
  readonly gaps: readonly string[];
}

export interface ResendQuery extends RecordQuery {
  /** Limits it to these records. */
  readonly places?: readonly Omit<RecordPlace, 'topic'>[] | undefined;
  /** That of the preview. */
  readonly incarnation?: string | undefined;
}

/** The dead letters of one step: their numbers by destination, and by the reason why they have none. */
export interface Resending extends RecordStep {
  readonly sent: readonly (readonly [topic: string, count: number])[];
  readonly skipped: readonly (readonly [reason: string, count: number])[];
  readonly failure?: string;
}

export type NewContent =
  | null
  | { readonly text: string }
  | { readonly base64: string }
  | { readonly json: string; readonly schema: string | number; readonly message?: string | undefined };

export interface NewRecord {
  readonly topic: string;
  readonly partition?: number | undefined;
  readonly key: NewContent;
  readonly value: NewContent;
  readonly headers: readonly { readonly key: string; readonly value: NewContent }[];
}

export interface Member {
  readonly id: string;
  readonly instanceId: string | null;
  readonly clientId: string;
  readonly host: string;
  /** Partitions by topic; in a streams group, tasks by role and subtopology. */
  readonly assignment: readonly { readonly name: string; readonly partitions: readonly number[] }[];
}

export interface Progress {
  readonly topic: string;
  readonly partition: number;
  /** The committed offset; in a share group, the start offset. */
  readonly offset: number | null;
  readonly end: number | null;
  readonly lag: number | null;
  readonly clientIds: readonly string[];
}

export interface Group {
  readonly id: string;
  readonly kind: string;
  readonly state: string;
  readonly assignor: string;
  readonly members: readonly Member[];
  readonly partitions: readonly Progress[];
}

export interface Diagnosis {
  /** The age of the oldest record that the group has not committed. */
  readonly behindMs: number | null;
  readonly trend: string;
  readonly doneInMs: number | null;
  readonly summary: string;
  readonly causes: readonly { readonly kind: string; readonly text: string; readonly record?: RecordPlace }[];
  readonly unchecked: readonly string[];
  readonly partitions: readonly (Omit<RecordPlace, 'offset'> & { readonly behindMs: number | null })[];
}

export interface GroupChange {
  readonly atMs: number;
  readonly from: string;
  readonly to: string;
  readonly generation: number;
  readonly reason: string;
}

export interface Reset {
  readonly group: string;
  readonly to: 'earliest' | 'latest' | 'offset' | 'time' | 'shift';
  /** The offset, the time in ms, or the distance. */
  readonly value?: number | undefined;
  /** By default all partitions with an offset. */
  readonly topic?: string | undefined;
  /** Of `topic`; by default all. */
  readonly partitions?: readonly number[] | undefined;
}

export interface PlannedReset extends RecordPlace {
  readonly current: number | null;
  readonly end: number;
}

export interface Transaction {
  readonly id: string;
  readonly state: string;
  readonly producerId: number;
  readonly epoch: number;
  readonly startMs: number | null;
  readonly timeoutMs: number;
  /** From `offset` on, `records` offsets are hidden from read_committed consumers. */
  readonly blocks: readonly (RecordPlace & { readonly records: number | null; readonly groups: readonly string[] })[];
}

export interface SubjectRow {
  readonly name: string;
  readonly type: string;
  readonly version: number;
  readonly id: number;
}

export interface SchemaVersion extends SubjectRow {
  readonly text: string;
  readonly references: readonly { readonly name: string; readonly subject: string; readonly version: number }[];
}

export interface NewSchema extends Pick<SchemaVersion, 'type' | 'text' | 'references'> {
  readonly subject: string;
}

export interface UserRow {
  readonly name: string;
  readonly mechanisms: readonly string[];
}

export interface AclRow {
  readonly principal: string;
  readonly permission: string;
  readonly operation: string;
  readonly resourceType: string;
  readonly resourceName: string;
  readonly pattern: string;
  readonly host: string;
}

export interface QuotaRow {
  /** Names by type; null is the default of the type. */
  readonly entity: Readonly<Record<string, string | null>>;
  readonly name: string;
  readonly value: number | null;
}

/** The connections with the same client id, software, user and address. */
export interface ClientRow {
  readonly clientId: string;
  readonly software: string;
  readonly principal: string;
  readonly address: string;
  readonly brokers: readonly number[];
  readonly connections: number;
  readonly requests: number;
  readonly lastApi: string | null;
  readonly lastMs: number | null;
  readonly lastError: { readonly name: string; readonly api: string; readonly atMs: number } | null;
}

export interface RequestRow {
  readonly id: number;
  readonly atMs: number;
  readonly clientId: string | null;
  readonly api: string;
  readonly version: number;
  readonly tookMs: number | null;
  readonly errors: readonly string[];
}

export interface ControlState {
  readonly nowMs: number;
  readonly aheadMs: number;
  readonly faults: readonly { readonly id: number; readonly rule: string; readonly count: number }[];
  /** The newest first. */
  readonly requests: readonly RequestRow[];
}

export type MoveGoal =
  | { readonly kind: 'balance' }
  | { readonly kind: 'drain'; readonly brokers: readonly number[] }
  | { readonly kind: 'move'; readonly topic: string; readonly partition: number; readonly to: readonly number[] }
  | { readonly kind: 'replicate'; readonly topic: string; readonly factor: number };

export interface PlannedMoves {
  readonly moves: readonly (Omit<RecordPlace, 'offset'> &
    Readonly<Record<'from' | 'to', readonly number[]>> & { readonly bytes: number })[];
  readonly elections: number;
  /** `startMoves` takes it, so that the user gets what was shown. */
  readonly digest: string;
}

export interface MoveProgress {
  readonly goal: MoveGoal;
  readonly state: 'running' | 'done' | 'failed';
  readonly moved: number;
  readonly total: number;
  readonly reason?: string;
}

export interface ReassignmentRow extends Omit<RecordPlace, 'offset'> {
  readonly adding: readonly number[];
  readonly removing: readonly number[];
  /** The share of the bytes that the new replicas have. */
  readonly copied: number | null;
}

export interface ConnectorState {
  readonly state: string;
  readonly worker: string;
  readonly trace: string | null;
}

export interface ConnectorRow extends ConnectorState {
  readonly name: string;
  readonly type: string;
  readonly class: string;
  readonly tasks: readonly (ConnectorState & { readonly id: number })[];
}

/** Secrets are masked. A mask that comes back unchanged keeps its secret. */
export type ConnectorConfig = Readonly<Record<string, string | null>>;

export interface ConnectorCheck {
  readonly errors: readonly Readonly<Record<'config' | 'message' | 'documentation', string>>[];
}

/** With `isNew`, a call refuses to change something that exists. */
type Creation = { readonly isNew?: boolean };
type Nothing = Record<string, never>;
type Call<Input, Output = null> = { readonly input: Input; readonly output: Output };
type Named = { readonly name: string };
type OfTopic = { readonly topic: string };
type OfGroup = { readonly group: string };
type OfSubject = { readonly subject: string };

/** The calls that need a session if the cluster has users. */
export interface Calls {
  ping: Call<Nothing>;
  /** The changes that the user may make. One call stands for its kind: `setUser` also for `deleteUser`. */
  allowed: Call<
    {
      readonly scope: 'cluster' | 'topics' | 'topic' | 'group' | 'transaction' | 'subjects' | 'subject';
      readonly name?: string | undefined;
    },
    readonly (keyof Calls)[]
  >;
  overview: Call<Nothing, Overview>;
  topics: Call<Nothing, readonly TopicRow[]>;
  /** Each call of this kind gives the reason why its list can be incomplete. */
  topicsGap: Call<Nothing, string | null>;
  topicFigures: Call<Nothing, readonly TopicFigures[]>;
  topic: Call<OfTopic, Topic>;
  topicActivity: Call<OfTopic, { readonly produced: History; readonly groups: readonly GroupRow[] }>;
  createTopic: Call<
    OfTopic & {
      readonly partitions?: number | undefined;
      readonly replicas?: number | undefined;
      readonly configs: Readonly<Record<string, string>>;
    }
  >;
  growTopic: Call<OfTopic & { readonly partitions: number }>;
  emptyTopic: Call<OfTopic>;
  deleteTopic: Call<OfTopic>;
  configs: Call<ConfigOwner, readonly ConfigRow[]>;
  /** The value null removes the config. */
  setConfig: Call<ConfigOwner & { readonly config: string; readonly value: string | null }>;
  records: Call<
    RecordQuery & { readonly order: 'newest' | 'oldest'; readonly limit: number },
    RecordStep & {
      readonly rows: readonly RecordRow[];
      /** The last stable offsets by partition. */
      readonly stableEnds: Readonly<Record<number, number>>;
      readonly columns: readonly string[];
    }
  >;
  record: Call<RecordPlace, RecordDetail>;
  exportRecords: Call<
    RecordQuery & { readonly format?: 'json' | 'csv' },
    RecordStep & { readonly text: string; readonly count: number }
  >;
  planResend: Call<ResendQuery, Resending>;
  resend: Call<ResendQuery, Resending>;
  produce: Call<NewRecord, RecordPlace>;
  groups: Call<Nothing, readonly (GroupRow & { readonly trend: History['values'] })[]>;
  groupsGap: Call<Nothing, string | null>;
  group: Call<OfGroup, Group & { readonly history: History }>;
  diagnosis: Call<OfGroup, Diagnosis>;
  rebalances: Call<OfGroup, readonly GroupChange[]>;
  planReset: Call<Reset, readonly PlannedReset[]>;
  /** Refuses if an offset is no longer its `current`. */
  reset: Call<OfGroup & { readonly offsets: readonly (RecordPlace & { readonly current?: number | null })[] }>;
  deleteGroup: Call<OfGroup>;
  transactions: Call<Nothing, readonly Transaction[]>;
  transactionsGap: Call<Nothing, string | null>;
  abortTransaction: Call<{ readonly id: string }>;
  subjects: Call<Nothing, readonly SubjectRow[]>;
  subject: Call<OfSubject, { readonly versions: readonly number[]; readonly compatibility: string | null }>;
  schema: Call<OfSubject & { readonly version: number }, SchemaVersion>;
  registerSchema: Call<NewSchema & Creation, { readonly id: number }>;
  setCompatibility: Call<OfSubject & { readonly level: string }>;
  deleteSubject: Call<OfSubject>;
  users: Call<Nothing, readonly UserRow[]>;
  setUser: Call<
    Named & Creation & { readonly mechanism: string; readonly password: string },
    { readonly warning: string | null }
  >;
  deleteUser: Call<Named>;
  acls: Call<Nothing, readonly AclRow[]>;
  createAcls: Call<{ readonly acls: readonly AclRow[] }>;
  aclWarnings: Call<{ readonly acls: readonly AclRow[] }, readonly string[]>;
  deleteAcl: Call<AclRow>;
  quotas: Call<Nothing, readonly QuotaRow[]>;
  /** The value null removes the quota. */
  setQuota: Call<QuotaRow & Creation>;
  clients: Call<Nothing, readonly ClientRow[]>;
  clientsGap: Call<Nothing, string | null>;
  /** `run` is the last plan of this console; `reassignments` are those of all clients. */
  moves: Call<Nothing, { readonly run: MoveProgress | null; readonly reassignments: readonly ReassignmentRow[] }>;
  planMoves: Call<{ readonly goal: MoveGoal }, PlannedMoves>;
  /** `throttle` is in bytes per second. */
  startMoves: Call<{ readonly goal: MoveGoal; readonly digest: string; readonly throttle?: number | undefined }>;
  stopMoves: Call<Nothing>;
  connectors: Call<Nothing, readonly ConnectorRow[]>;
  connector: Call<Named, ConnectorRow & { readonly config: ConnectorConfig }>;
  connectorClasses: Call<Nothing, readonly string[]>;
  connectorOffsets: Call<Named, { readonly count: number; readonly json: string }>;
  checkConnector: Call<Named & Creation & { readonly config: ConnectorConfig }, ConnectorCheck>;
  /** Saves nothing if the result has errors. */
  saveConnector: Call<Named & Creation & { readonly config: ConnectorConfig }, ConnectorCheck>;
  controlConnector: Call<Named & { readonly action: 'pause' | 'resume' | 'stop' | 'restart'; readonly task?: number }>;
  /** The JSON null deletes all offsets. */
  setConnectorOffsets: Call<Named & { readonly json: string | null }>;
  deleteConnector: Call<Named>;
  control: Call<Nothing, ControlState>;
  request: Call<{ readonly id: number }, { readonly request: string; readonly answer: string }>;
  addFault: Call<{ readonly rule: Readonly<Record<string, string | number>> }>;
  removeFault: Call<{ readonly id: number }>;
  advanceClock: Call<{ readonly duration: string }>;
}

export interface AllCalls extends Calls {
  status: Call<Nothing, Status>;
  signIn: Call<{ readonly user: string; readonly password: string }, { readonly token: string }>;
  signOut: Call<Nothing>;
}

/** The query of `POST /api/importRecords`, whose body is the file. */
export type ImportOptions = Readonly<Record<'topic' | 'encoding' | 'partitions' | 'timestamps' | 'schemas', string>>;
