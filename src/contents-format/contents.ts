import type { RecordSchema, RecordToProduce } from './records.ts';
import type { TopicToCreate } from './topics.ts';

/** A topic of contents. If a cluster has fewer brokers than `replicationFactor`, the topic starts with the default number of replicas. */
export type DeclaredTopic = string | (Exclude<TopicToCreate, string> & { readonly replicationFactor?: number });

/** Committed offsets by topic: a list with the offset of each partition, or one offset for all partitions. */
export type OffsetsToCommit = Readonly<Record<string, number | readonly number[]>>;

/** The compatibility levels of Confluent's registry. */
export type CompatibilityLevel = 'NONE' | `${'BACKWARD' | 'FORWARD' | 'FULL'}${'' | '_TRANSITIVE'}`;

/**
 * A schema, as in a request to the registry, the path of its file, or only the level of a subject. In a contents file, the path is
 * relative to that file.
 */
export type SchemaToRegister = (
  | { readonly schema: string | object }
  | { readonly file: string }
  | { readonly compatibility: CompatibilityLevel }
) & {
  /** The level of the subject, which is set before its versions are registered. By default, the registry's level applies. */
  readonly compatibility?: CompatibilityLevel;
  /** The default is `PROTOBUF` for a file that ends in `.proto`, otherwise `AVRO`. */
  readonly schemaType?: 'AVRO' | 'PROTOBUF' | 'JSON';
  /** With `version`: a start gives the schema these numbers, and does not check its compatibility. `ottla apply` leaves them to the registry. */
  readonly id?: number;
  readonly version?: number;
  /** Further folders with the files that `file` imports, or single files with Avro's named types. */
  readonly importPaths?: readonly string[];
  /** Without this list, the imports of `file` are registered too. The default version is the latest. */
  readonly references?: readonly { readonly name: string; readonly subject: string; readonly version?: number }[];
};

/**
 * A file with one value in each line, a `.json` file with a list of values, or the output of `ottla consume --json`. In a contents file,
 * the path is relative to that file.
 */
export interface RecordFile {
  readonly file: string;
  /** Encodes the values, which must then be JSON. */
  readonly schema?: RecordSchema;
  readonly keySchema?: RecordSchema;
}

/** The quotas of a user, a client id, both, or an IP address. Null stands for the default of all. */
export interface QuotaToSet {
  readonly user?: string | null;
  readonly clientId?: string | null;
  readonly ip?: string | null;
  /** By Kafka's names, such as `producer_byte_rate`. */
  readonly limits: Readonly<Record<string, number | string>>;
}

/** Allows or denies operations on one or several resources. The name `*` stands for all resources of a type. */
export interface AclToCreate {
  /** Such as `User:alice`, or only `alice`. */
  readonly principal: string;
  /** Kafka's names, such as `Read`, `Write` or `All`. */
  readonly operations: readonly string[];
  readonly topic?: string;
  readonly group?: string;
  readonly transactionalId?: string;
  readonly cluster?: boolean;
  /** Whether the names of the resources are prefixes. The default is false. */
  readonly prefixed?: boolean;
  /** The default is false. */
  readonly deny?: boolean;
  /** The IP address of the client. The default is `*`. */
  readonly host?: string;
}

/**
 * How the cluster starts. Each property is the flag of `ottla start` with that name, and a flag or an option takes precedence. Paths
 * are relative to the contents file. Tests leave out the ports and folders, which are for `ottla start`.
 */
export interface ClusterSettings {
  readonly brokers?: number;
  readonly as?: string | number;
  readonly strict?: boolean;
  readonly secure?: boolean;
  readonly signIn?:
    | 'none'
    | 'tls'
    | 'plain'
    | 'scram-sha-256'
    | 'scram-sha-512'
    | 'oauthbearer'
    | 'mtls'
    | 'aws-msk-iam';
  readonly acls?: boolean;
  readonly user?: string;
  readonly config?: Readonly<Record<string, string | number | boolean>>;
  readonly compose?: string | readonly string[];
  /** By the name of an image: the known image that it counts as, or `docker`. */
  readonly images?: Readonly<Record<string, string>>;
  readonly remoteStorage?: string;
  readonly schemaRegistry?: boolean;
  readonly proxyPort?: number;
  /** `auto` is `--port 0`. */
  readonly port?: number | 'auto';
  readonly dataDir?: string;
  readonly memory?: boolean;
  readonly from?: string;
  readonly schemaRegistryPort?: number;
  readonly metrics?: boolean;
  readonly metricsPort?: number;
  readonly console?: boolean;
  readonly consolePort?: number;
}

/**
 * Initial contents of a broker, which apply whole or not at all. Topics, subjects and groups that exist in its data directory are not
 * changed.
 */
export interface Contents {
  readonly cluster?: ClusterSettings;
  /** The values of each axis, for `ottla run`: `as`, `brokers`, `sign-in` or a broker config. */
  readonly matrix?: Readonly<Record<string, readonly (string | number | boolean)[]>>;
  readonly topics?: readonly DeclaredTopic[];
  /** The schema of each subject, or its versions. They turn on the schema registry of a test broker. */
  readonly schemas?: Readonly<Record<string, SchemaToRegister | readonly SchemaToRegister[]>>;
  /** Records by topic. Topics that do not exist are created. */
  readonly records?: Readonly<Record<string, readonly RecordToProduce[] | RecordFile>>;
  /** Passwords by user, for SCRAM-SHA-256 and SCRAM-SHA-512. */
  readonly users?: Readonly<Record<string, string>>;
  /** They turn on the authorizer, with the user of `security` as a super user. */
  readonly acls?: readonly AclToCreate[];
  readonly quotas?: readonly QuotaToSet[];
  /** Committed offsets by consumer group. */
  readonly groups?: Readonly<Record<string, OffsetsToCommit>>;
}
