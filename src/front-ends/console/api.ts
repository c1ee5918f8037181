/** The calls of the page to its server: `POST /api/NAME` with JSON. The page imports this file, so it has only types. */
import type { AclRow, QuotaRow, UserRow } from './api-types/access.ts';
import type {
  ClientRow,
  ConfigOwner,
  ConfigRow,
  GroupRow,
  History,
  Overview,
  SameTopic,
  Topic,
  TopicFigures,
  TopicRow,
} from './api-types/cluster.ts';
import type { ConnectorCheck, ConnectorConfig, ConnectorInput, ConnectorRow } from './api-types/connect.ts';
import type { ControlState, FindingRow } from './api-types/control.ts';
import type {
  Diagnosis,
  Group,
  GroupChange,
  Reset,
  ResetPlan,
  Skip,
  SkipPlan,
  Transaction,
} from './api-types/groups.ts';
import type { MoveGoal, MoveProgress, PlannedMoves, ReassignmentRow } from './api-types/moves.ts';
import type { Confirmation, Plan } from './api-types/plans.ts';
import type {
  ImportStep,
  NewRecord,
  RecordDetail,
  RecordPlace,
  RecordQuery,
  RecordRow,
  RecordStep,
  SendBackQuery,
  SentBack,
} from './api-types/records.ts';
import type { NewSchema, SchemaVersion, SubjectRow } from './api-types/schemas.ts';
import type { Status } from './api-types/session.ts';

export type * from './api-types/access.ts';
export type * from './api-types/cluster.ts';
export type * from './api-types/connect.ts';
export type * from './api-types/control.ts';
export type * from './api-types/groups.ts';
export type * from './api-types/moves.ts';
export type * from './api-types/plans.ts';
export type * from './api-types/records.ts';
export type * from './api-types/schemas.ts';
export type * from './api-types/session.ts';

/** With `isNew`, a call refuses to change something that exists. */
type Creation = { readonly isNew?: boolean };
type Nothing = Record<string, never>;
type Call<Input, Output = null> = { readonly input: Input; readonly output: Output };
type Named = { readonly name: string };
type OfTopic = { readonly topic: string };
type OfGroup = { readonly group: string };
type OfSubject = { readonly subject: string };

/** The changes whose effect depends on the state of the cluster. These calls change nothing: `confirm` does. */
export interface PlanCalls {
  planReset: Call<Reset, ResetPlan>;
  planSkip: Call<Skip, SkipPlan>;
  planEmptyTopic: Call<OfTopic & SameTopic, Plan>;
  planDeleteTopic: Call<OfTopic & SameTopic, Plan>;
  planDeleteGroup: Call<OfGroup, Plan>;
  planAbort: Call<{ readonly id: string; readonly startMs?: number | undefined }, Plan>;
  planDeleteSubject: Call<OfSubject, Plan>;
  /** The value null removes the config. */
  planConfig: Call<ConfigOwner & SameTopic & { readonly config: string; readonly value: string | null }, Plan>;
}

/** The calls that need a session if the cluster has users. */
export interface Calls extends PlanCalls {
  confirm: Call<Pick<Plan, 'planId'>, Confirmation>;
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
    },
    { readonly warning: string } | null
  >;
  growTopic: Call<OfTopic & SameTopic & { readonly partitions: number }>;
  configs: Call<ConfigOwner, readonly ConfigRow[]>;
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
  planSendBack: Call<SendBackQuery, SentBack>;
  sendBack: Call<SendBackQuery, SentBack>;
  /** A second call with the same `changeId` gets the result of the first. */
  produce: Call<NewRecord & { readonly changeId?: string | undefined }, RecordPlace>;
  /** Sends the next records of a file that `importRecords` has checked. */
  importStep: Call<{ readonly importId: string }, ImportStep>;
  groups: Call<Nothing, readonly (GroupRow & { readonly trend: History['values'] })[]>;
  groupsGap: Call<Nothing, string | null>;
  group: Call<OfGroup, Group & { readonly history: History; readonly atMost: History }>;
  diagnosis: Call<OfGroup, Diagnosis>;
  rebalances: Call<OfGroup, readonly GroupChange[]>;
  transactions: Call<Nothing, readonly Transaction[]>;
  transactionsGap: Call<Nothing, string | null>;
  /** JSON that fits the subjects of a topic. */
  samples: Call<OfTopic, { readonly key: string | null; readonly value: string | null }>;
  subjects: Call<Nothing, readonly SubjectRow[]>;
  subject: Call<OfSubject, { readonly versions: readonly number[]; readonly compatibility: string | null }>;
  schema: Call<OfSubject & { readonly version: number }, SchemaVersion>;
  /** `isRegistered` is false if the subject had the schema already. */
  registerSchema: Call<NewSchema & Creation, { readonly id: number; readonly isRegistered: boolean }>;
  setCompatibility: Call<OfSubject & { readonly level: string }>;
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
  setQuota: Call<QuotaRow & Creation, { readonly warnings: readonly string[] }>;
  clients: Call<Nothing, readonly ClientRow[]>;
  clientsGap: Call<Nothing, string | null>;
  /** `run` is the last plan of this console; `reassignments` are those of all clients. */
  moves: Call<Nothing, { readonly run: MoveProgress | null; readonly reassignments: readonly ReassignmentRow[] }>;
  planMoves: Call<{ readonly goal: MoveGoal }, PlannedMoves>;
  /** `throttle` is in bytes per second. */
  startMoves: Call<{ readonly goal: MoveGoal; readonly digest: string; readonly throttle?: number | undefined }>;
  stopMoves: Call<Pick<MoveProgress, 'id'>>;
  /** The topics that have the throttle of an interrupted move. */
  leftThrottle: Call<Nothing, readonly string[]>;
  removeThrottle: Call<Nothing>;
  connectors: Call<Nothing, readonly ConnectorRow[]>;
  connector: Call<Named, ConnectorRow & { readonly config: ConnectorConfig }>;
  connectorClasses: Call<Nothing, readonly string[]>;
  connectorOffsets: Call<Named, { readonly count: number; readonly json: string }>;
  checkConnector: Call<Named & Creation & ConnectorInput, ConnectorCheck>;
  /** Saves nothing if the result has errors. */
  saveConnector: Call<Named & Creation & ConnectorInput, ConnectorCheck>;
  controlConnector: Call<Named & { readonly action: 'pause' | 'resume' | 'stop' | 'restart'; readonly task?: number }>;
  /** The JSON null deletes all offsets. Entries that are also in the JSON `shown` are not written. */
  setConnectorOffsets: Call<Named & { readonly json: string | null; readonly shown?: string }>;
  deleteConnector: Call<Named>;
  control: Call<Nothing, ControlState>;
  findings: Call<Nothing, readonly FindingRow[]>;
  request: Call<{ readonly id: number }, { readonly request: string; readonly answer: string }>;
  addFault: Call<{ readonly rule: Readonly<Record<string, string | number>> }>;
  removeFault: Call<{ readonly id: number }>;
  /** A second call with the same `changeId` and duration changes nothing. */
  advanceClock: Call<{ readonly duration: string; readonly changeId?: string }, string>;
}

export interface AllCalls extends Calls {
  status: Call<Nothing, Status>;
  signIn: Call<{ readonly user: string; readonly password: string }, { readonly token: string }>;
  signOut: Call<Nothing>;
}

/** The query of `POST /api/importRecords`, whose body is the file. It sends nothing yet. */
export type ImportOptions = Readonly<Record<'topic' | 'encoding' | 'partitions' | 'timestamps' | 'schemas', string>>;

export interface CheckedImport {
  readonly importId: string;
  readonly count: number;
}
