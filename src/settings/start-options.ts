/** What a user gives to a start (`StartFlags`), and what the planner gets (`StartOptions`). The names are those of the flags. */
import type { Properties } from '../config/index.ts';
import type { HttpAddress } from '../adapters/http/index.ts';
import type { LogOptions } from '../process/index.ts';
import { Repository } from '../base/index.ts';

export const DEFAULT_PORT = 9092;
export const DEFAULT_DATA_DIR = './data';
/** The usual port of Prometheus's JMX exporter. */
export const DEFAULT_METRICS_PORT = 9404;
/** The port of Confluent's Schema Registry. */
export const DEFAULT_REGISTRY_PORT = 8081;
/** The port of Confluent's Control Center. With 8080, the broker would take the port of many applications. */
export const DEFAULT_CONSOLE_PORT = 9021;
export const DEFAULT_SECURE_FOLDER = './ottla-security';
/** The user of `--secure`. */
export const SUPER_USER = 'admin';
/** Fits the integers of the packages for other languages. */
export const MAX_TURBULENCE_SEED = 2 ** 31 - 1;

/** `tls` has no user, and `mtls` is a client's certificate. */
export const SIGN_IN_WAYS = [
  'none',
  'tls',
  'plain',
  'scram-sha-256',
  'scram-sha-512',
  'oauthbearer',
  'mtls',
  'aws-msk-iam',
] as const;
export type SignInWay = (typeof SIGN_IN_WAYS)[number];

/** Where a setting comes from, if the user has not given it. */
export interface Origin {
  readonly repository: Repository;
  /** For messages, such as `ottla.yaml, line 3`. */
  readonly place: () => string;
}

/** The values of each axis. */
export type Matrix = ReadonlyMap<string, readonly string[]>;
/** One value of each axis. */
export type Cell = Readonly<Record<string, string>>;

/** The cell of a matrix in which a broker starts. */
export interface CellOfRun {
  readonly values: Cell;
  /** Reports something that the cell has not tested. */
  readonly addNote: (note: string) => void;
}

/** The address of the control API, with the token that its requests need. */
export interface ControlEndpoint extends HttpAddress {
  readonly token?: string | undefined;
}

export const LOCAL_CONTROL: ControlEndpoint = { host: '127.0.0.1', port: 0 };

/** The nodes of a test cluster whose brokers each have their own id, folder and configs. */
export interface ListedNodes {
  readonly brokers: readonly { readonly nodeId: number; readonly folder: string; readonly config: Properties }[];
  /** Its folder. */
  readonly controller: string;
}

/** A topic of `--topics`, as in a contents file. */
export interface TopicFlag {
  readonly name: string;
  readonly partitions?: number;
}

/** The path of a contents file, or the topics of the flags. */
export type ContentsSource = string | { readonly topics: readonly TopicFlag[] };

export interface ConsoleFlags {
  /** False with `--no-console`. */
  readonly console?: boolean;
  readonly consolePort?: number | undefined;
  readonly consoleHost?: string | undefined;
  readonly consoleOrigin?: readonly string[] | undefined;
  readonly consoleReadOnly?: boolean | undefined;
  /** The URL of a worker of Kafka Connect. */
  readonly consoleConnect?: string | undefined;
}

export interface ProxyEndpoint extends HttpAddress {
  readonly allowedOrigins?: readonly string[] | undefined;
  readonly advertisedUrl?: string | undefined;
}

/** Only `ottla run` has these. */
export interface FindingFlags {
  readonly failOnFindings?: true;
  /** Prints each finding instead of one for each kind. */
  readonly allFindings?: true;
  readonly allowFindings?: readonly string[];

  readonly findingsJunit?: string;
  /** A file with the findings that do not fail the run. */
  readonly findingsBaseline?: string;
  readonly updateBaseline?: true;
  /** The folder for the log, the last requests, the findings and the groups. */
  readonly evidence?: string;
}

/** The flags that stand for broker configs. */
export interface ConfigFlags {
  readonly properties?: string;
  readonly config?: Properties;
  /** A properties file with the precedence of `config`. */
  readonly secrets?: string;
  readonly remoteStorage?: string | undefined;
  /** The release of Apache Kafka whose APIs and versions are offered to clients. */
  readonly as?: string | undefined;
  /** The release of a project's own broker, for which neither a test nor its run has chosen one. */
  readonly defaultAs?: string | undefined;
  readonly strict?: true | undefined;
}

interface CommonFlags extends ConfigFlags, ConsoleFlags, LogOptions {
  readonly host?: string;
  readonly dataDir?: string | undefined;
  readonly memory?: true | undefined;
  readonly metricsPort?: number;
  /** False with `--no-metrics`. */
  readonly metrics: boolean;
  readonly schemaRegistryPort?: number;
  /** False with `--no-schema-registry`. */
  readonly schemaRegistry: boolean;
  /** Without it, the HTTP proxy is off. */
  readonly proxyPort?: number;
  readonly proxyHost?: string;
  readonly proxyOrigin?: readonly string[];
  readonly proxyAdvertisedUrl?: string;
  /** YAML or JSON files with topics, records, users and groups. */
  readonly contents?: readonly string[];
  readonly topics?: readonly TopicFlag[];
  /** Whether it serves the Docker Engine API. */
  readonly containers?: true;
  /** Ottla's image in the user's engine. */
  readonly kafkaImage?: string;
  /** By the name of an image: the known image that it counts as, or `docker`. */
  readonly images?: Readonly<Record<string, string>>;
  readonly stopWithStdin?: true;
  /** Whether the caller waits for the ready signal of this process, and then ends. */
  readonly detach?: true;
  readonly check?: boolean;
  /** Whether `ottla restart` has called this start. */
  readonly restarted?: true;
  /** Configs that take precedence over `config`, and that `ottla restart` does not repeat. */
  readonly configOnce?: Properties;
  /** False with `--no-project-file`. */
  readonly projectFile?: boolean;
  /** The path of the project's file, which is the first of `contents` if it has any. */
  readonly projectPath?: string | undefined;
  /** The values of the flags that the user has set, by their long names. */
  readonly givenFlags?: ReadonlyMap<string, unknown>;
  /** The package that has started the broker. Advice is in its language. */
  readonly startedBy?: 'python' | 'java' | 'go';
  /** Whether the ready message is followed by the event as JSON. */
  readonly readyEvent?: true;
  /** Gives the words for a flag in a front end that has no flags. */
  readonly spelling?: (flag: string) => string;
}

/** What a compose file says itself. */
interface NodeFlags {
  readonly port?: number;
  readonly brokers?: number | undefined;
  /** Whether the brokers of a cluster in memory are numbered from 0, as those of Spring are. */
  readonly idsFromZero?: true;
  /** A data folder, of which the nodes get a copy in memory. */
  readonly from?: string | undefined;
  /** A folder, or true for the default one. */
  readonly secure?: string | true;
  /** Whether users other than that of `secure` need ACLs. */
  readonly acls?: boolean;
  /** The user in the settings that `secure` writes for clients. */
  readonly user?: string;
  /** Each way but `none` implies `secure`. */
  readonly signIn?: SignInWay | undefined;
  /** Set by the entry point of the container image, to a mounted `server.properties` if there is one. */
  readonly image?: string | true;
  readonly writeProperties?: string;
}

/** For nodes in the test kit, which share a process, a clock and the faults. */
export interface KitFlags extends FindingFlags {
  /** Address of the control API. */
  readonly control?: ControlEndpoint;
  /** The seed. */
  readonly turbulence?: number;
  /** A JSON file with fault rules. */
  readonly faults?: string;
  /** False with `--no-client-variables` of `ottla run`. */
  readonly clientVariables?: boolean;
  /** False with `--no-matrix` of `ottla run`. */
  readonly matrix?: Matrix | false;
  readonly cell?: CellOfRun;
  /** Gets the counts of requests and errors, for `--coverage`. */
  readonly countsFolder?: string | undefined;
}

interface TestClusterFlags {
  /** More than one needs `brokers` and `memory`. */
  readonly controllers?: number | undefined;
  /** The port of each broker, for ports that are not consecutive; 0 is a free one. */
  readonly brokerPort?: readonly number[] | undefined;
}

interface ComposeFlags {
  /** Compose files, of which later ones override earlier ones. */
  readonly compose?: readonly string[];
  /** Whether Compose starts the services of these files that do not need Kafka. */
  readonly withServices?: boolean;
  /** Whether Compose builds their images first. */
  readonly build?: boolean;
}

/** `kit` is a test broker. */
export type Caller = 'start' | 'run' | 'kit';

/** In any combination. `resolveStart` checks it. */
export type StartFlags = CommonFlags & NodeFlags & KitFlags & TestClusterFlags & ComposeFlags;

type Without<Flags> = { readonly [Name in keyof Flags]?: never };

interface Resolved extends CommonFlags {
  /** Whether the start fails if the default port of the registry is taken, instead of going on without it. */
  readonly needsRegistry?: boolean;
  /** The names of those configs that do not come from a contents file. */
  readonly configsOfFlags?: readonly string[];
  /** The settings that come from a contents file. */
  readonly fromFile?: readonly (keyof StartFlags)[];
  /** The files and lines of these settings, and of the configs by `configKey`. */
  readonly origins?: ReadonlyMap<string, Origin>;
}

/** A node in this process, or a local cluster with a process for each broker. */
interface ServerOptions extends Resolved, NodeFlags, Without<KitFlags & TestClusterFlags & ComposeFlags> {
  readonly mode: 'server';
}

/** Nodes that a test controls. */
interface TestOptions extends Resolved, NodeFlags, KitFlags, TestClusterFlags, Without<ComposeFlags> {
  readonly mode: 'test';
}

/** The clusters of a compose file, which run in the test kit. */
export interface ComposeOptions
  extends Resolved, KitFlags, ComposeFlags, Without<Omit<NodeFlags, 'port'> & TestClusterFlags> {
  readonly mode: 'compose';
  /** Gives each service a free port instead of the published one. */
  readonly port?: 0;
  readonly compose: readonly string[];
  /** Whether the records are a developer's, which no test may delete. */
  readonly keepsData: boolean;
  /** Whether the containers that the start adds are removed at its end, instead of stopped. */
  readonly removesServices: boolean;
  /** Set by the planner for a cluster of several brokers. */
  readonly nodes?: ListedNodes;
}

export type StartOptions = ServerOptions | TestOptions | ComposeOptions;

/** Names a flag in a message, in the words of the front end. */
export const wordsOf = ({ spelling = String }: Pick<StartFlags, 'spelling'>): ((flag: string) => string) => spelling;

/** Undefined if the proxy is off. */
export function proxyEndpointOf(options: StartOptions): ProxyEndpoint | undefined {
  const { proxyPort: port, proxyHost, proxyOrigin: allowedOrigins, proxyAdvertisedUrl: advertisedUrl, image } = options;
  // No other container can reach localhost.
  const host = proxyHost || (image === undefined ? 'localhost' : '');
  return port === undefined ? undefined : { host, port, allowedOrigins, advertisedUrl };
}

/** Undefined if the data goes to the default folder. */
export const namesData = ({ dataDir, memory, from, config }: StartFlags): unknown =>
  dataDir ?? memory ?? from ?? config?.get('log.dirs') ?? config?.get('log.dir');
