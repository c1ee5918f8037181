import type { Configs, Contents, TopicToCreate } from '../../contents-format/index.ts';
import type { Fault, FaultDecision, FaultRule } from './faults.ts';
import type { FindingMethods } from '../../observing/index.ts';
import type { RecordedRequest } from './recording.ts';
import type { RecordMethods } from './records.ts';
import type { TurbulenceMethods, TurbulenceOptions } from './turbulence.ts';
import type { WaitMethods } from './waits.ts';

declare global {
  interface SymbolConstructor {
    /** Declared here too, for projects whose `lib` lacks `esnext.disposable`. */
    readonly asyncDispose: unique symbol;
  }
}

/** Receives the log messages of the broker; `console` works. */
export interface TestLogger {
  debug(message: string, fields?: Readonly<Record<string, unknown>>): void;
  info(message: string, fields?: Readonly<Record<string, unknown>>): void;
  warn(message: string, fields?: Readonly<Record<string, unknown>>): void;
  error(message: string, fields?: Readonly<Record<string, unknown>>): void;
}

/** The ways of signing in (docs/testing/sign-in.md). `tls` has no user, and `mtls` is a client's certificate. */
export type SignInWay = 'tls' | 'plain' | 'scram-sha-256' | 'scram-sha-512' | 'oauthbearer' | 'mtls' | 'aws-msk-iam';

/** The option `sasl` of kafkajs, for a password. */
export type KafkajsPassword = { readonly username: string; readonly password: string } & (
  | { readonly mechanism: 'plain' }
  | { readonly mechanism: 'scram-sha-256' }
  | { readonly mechanism: 'scram-sha-512' }
);

/** What a client shows to the broker. */
export interface TestCredentials {
  /** A super user, unless `cluster.user` names another. Also the client id of `oauthbearer`, and the access key id of `aws-msk-iam`. */
  readonly username: string;
  /** Also the client secret, and the secret access key. */
  readonly password: string;
  /** The CA certificate that clients must trust, PEM. */
  readonly ca: string;
  /** Key and certificate of a client, for `mtls` and `ssl.client.auth`, PEM. */
  readonly key: string;
  readonly cert: string;
  /** A signed token, with `oauthbearer`. */
  readonly token: string | undefined;
  /** For `new Kafka({ brokers, ...kafkajs })`. With `aws-msk-iam`, `sasl` needs a library of Amazon. */
  readonly kafkajs: {
    readonly ssl: false | { readonly ca: string; readonly key?: string; readonly cert?: string };
    readonly sasl?:
      | KafkajsPassword
      | { readonly mechanism: 'oauthbearer'; readonly oauthBearerProvider: () => Promise<{ value: string }> };
  };
}

/** The credentials of a broker with the option `security`. */
export interface TestSecurity extends TestCredentials {
  readonly signIn: SignInWay;
  /** For the ways with a password: `plain`, unless `security` or `sasl.enabled.mechanisms` leaves it out. */
  readonly mechanism: 'plain' | 'scram-sha-256' | 'scram-sha-512';
  /** False with `security.inter.broker.protocol=SASL_PLAINTEXT`. */
  readonly hasTls: boolean;
  /** With `oauthbearer`: an endpoint for the client credentials grant. The scope `expired` gets an expired token. */
  readonly tokenUrl: string | undefined;
  /** With these, the sign-in fails: a wrong password, an expired token, or a certificate of another authority. */
  readonly wrong: TestCredentials;
}

/** Releases of Apache Kafka that a broker can imitate. */
export type KafkaRelease = '2.8' | `3.${0 | 1 | 2 | 3 | 4 | 5 | 6 | 7 | 8 | 9}` | `4.${0 | 1 | 2 | 3 | 4}`;

export interface TestBrokerOptions extends Contents {
  /** Offers clients only the APIs, versions and features of this release. The default is 4.4. */
  readonly as?: KafkaRelease;
  /**
   * Turns off the behaviour that makes Ottla kinder than Apache Kafka (docs/reference/differences.md). For example, a
   * topic that a client's request creates is then unknown until its next request. The default is false.
   */
  readonly strict?: boolean;
  /** Any broker configs of Apache Kafka, e.g. `{ 'auto.create.topics.enable': false }`. */
  readonly config?: Configs;
  /** Port to listen on. The default 0 selects a free port. */
  readonly port?: number;
  /** Directory for all data, for tests that restart the broker. By default, data is in memory. */
  readonly dataDir?: string;
  /** A folder of `ottla clone`. The broker begins with a copy of it in memory, and never changes it. */
  readonly from?: string;
  /**
   * Tiered storage for topics with `remote.storage.enable`: true for a storage in memory, which `addFault` can make fail, or a
   * location as for `--remote-storage`. `clock.advance` copies and deletes the segments that are due.
   */
  readonly remoteStorage?: boolean | string;
  /** Starts a schema registry (Confluent's REST API) on a free port, with the broker's TLS and users. The default is false. */
  readonly schemaRegistry?: boolean;
  /** Starts the HTTP proxy (Confluent's REST Proxy API) on a free port, with the broker's TLS and users. The default is false. */
  readonly proxy?: boolean;
  /** Serves the control API on a free port, so that tests in other processes can call `attachBroker`. The default is false. */
  readonly control?: boolean;
  /**
   * `true` requires TLS and a password, and a word requires that way of signing in. `broker.security` contains the generated
   * certificates and credentials for clients; `users` can also sign in. The default is false.
   */
  readonly security?: boolean | SignInWay | 'none';
  /** JSON or YAML files with `topics`, `records`, `users` and `groups`, in the form of these options. */
  readonly files?: readonly string[];
  /**
   * Lets the broker set the timestamps of all records, because those of clients do not follow `clock.advance`. The default is
   * false.
   */
  readonly stampRecords?: boolean;
  /** Starts with turbulence, as `startTurbulence` does. After `clear`, `reset` and `restore` it begins again with the same seed. */
  readonly turbulence?: TurbulenceOptions;
  /** By default, the broker logs nothing, and warnings about the test are process warnings of Node.js. */
  readonly logger?: TestLogger;
}

/** The state of a broker at one time: all its data and its clock. */
export interface Snapshot {
  readonly id: string;
}

export interface AdvanceOptions {
  /**
   * By default, members of consumer groups with an open connection do not time out during an advance, because they had no time to
   * send heartbeats. `true` lets all members time out; a list, only the members of these groups.
   */
  readonly expire?: true | readonly string[];
}

/**
 * The time of the broker: real time plus all advances. It determines the timeouts of groups and transactions, the expiry of
 * offsets, retention, compaction and quotas. Long polls and connections follow real time.
 */
export interface BrokerClock {
  /**
   * Milliseconds since 1970.
   * @example
   * await broker.produce('orders', { value: 'coffee', timestamp: broker.clock.now() });
   */
  now(): number;
  /** The sum of all advances, ms. */
  readonly ahead: number;
  /**
   * Moves the time forward by `'7 days'`, `'1h 30m'` or a number of milliseconds. Resolves when everything that is due has
   * happened: retention and compaction have run, timeouts have passed.
   * @example
   * await broker.clock.advance('8 days');
   * await broker.clock.advance('1 minute', { expire: ['kitchen'] });
   */
  advance(duration: string | number, options?: AdvanceOptions): Promise<void>;
}

export interface TestBroker extends RecordMethods, WaitMethods, FindingMethods, TurbulenceMethods {
  /** Defined with the option `security`. */
  readonly security: TestSecurity | undefined;
  readonly port: number;
  /** `host:port` of each broker, as kafkajs takes them: `new Kafka({ brokers: broker.addresses })`. */
  readonly addresses: string[];
  /** The addresses separated by commas, for `bootstrap.servers`. */
  readonly bootstrapServers: string;
  readonly clusterId: string;
  /** Port of `/metrics` and `/health` if `config` sets `ottla.metrics.listener`, whose port may be 0. */
  readonly metricsPort: number | undefined;
  /** URL of the schema registry, with `schemaRegistry: true`. */
  readonly schemaRegistryUrl: string | undefined;
  /** URL of the HTTP proxy, with `proxy: true`. */
  readonly proxyUrl: string | undefined;
  /** URL of the control API, with `control: true`. */
  readonly controlUrl: string | undefined;

  /** APIs and versions of the release in `as` that Ottla does not have, each as a name and a range. */
  readonly missing: readonly string[];

  readonly clock: BrokerClock;

  /**
   * Prepares the next test for an application that stays connected. Records, faults and recorded requests go. Connections,
   * topics, groups, producers, schemas and the time stay, and offsets go on.
   * @example
   * beforeEach(() => broker.clear());
   */
  clear(): Promise<void>;
  /**
   * Closes the connections of clients and returns to the state in which `startBroker` resolved: topics, records, groups,
   * transactions, configs, quotas, users and time. Ports stay the same.
   * @example
   * beforeEach(() => broker.reset());
   */
  reset(): Promise<void>;
  /**
   * Keeps the current state for `restore` and `fork`. Clients notice nothing.
   * @example
   * const prepared = await broker.snapshot();
   */
  snapshot(): Promise<Snapshot>;
  /**
   * Closes the connections of clients and returns to the state of a snapshot, also one of another broker.
   * @example
   * const prepared = await broker.snapshot();
   * beforeEach(() => broker.restore(prepared));
   */
  restore(snapshot: Snapshot): Promise<void>;
  /**
   * Starts another broker in memory, on free ports, with the state of this one or of a snapshot.
   * @example
   * const copy = await broker.fork();
   * await copy.stop();
   */
  fork(snapshot?: Snapshot): Promise<TestBroker>;

  /**
   * Makes requests fail, until `remove`, `clearFaults`, `clear`, `reset` or `restore`. The first rule that matches applies.
   * @example
   * broker.addFault({ api: 'Produce', topic: 'orders', error: 'NOT_LEADER_OR_FOLLOWER', times: 2 });
   */
  addFault(rule: FaultRule | FaultDecision): Fault;
  /**
   * Removes all faults.
   * @example
   * broker.clearFaults();
   */
  clearFaults(): void;

  /**
   * Returns one line for each state change of a group: its reason, its duration and the last member.
   * @example
   * console.log(broker.explain('kitchen'));
   */
  explain(group: string): string;
  /**
   * The last requests of clients with their answers, oldest first; a thousand at most.
   * @example
   * const commits = broker.requests().filter(({ api }) => api === 'OffsetCommit');
   */
  requests(last?: number): readonly RecordedRequest[];
  /**
   * The same as text, for the output of a failed test. Of a connection's empty fetches and heartbeats it has only the last. It ends with
   * what turbulence has done.
   * @example
   * console.log(broker.transcript(20));
   */
  transcript(last?: number): string;
  /**
   * Removes the recorded requests, which `reset` and `restore` keep.
   * @example
   * broker.clearRequests();
   */
  clearRequests(): void;
  /**
   * Writes the last requests to a file for `ottla trace` and `replay`.
   * @example
   * broker.saveRequests('requests.jsonl');
   */
  saveRequests(path: string): void;
  /**
   * Serves the web console on localhost until the broker stops, by default on a free port. Resolves to its URL.
   * @example
   * console.log(await broker.openConsole());
   */
  openConsole(port?: number): Promise<string>;

  /**
   * Creates topics. They are ready for use when the promise resolves.
   * @example
   * await broker.createTopics('orders', { name: 'payments', partitions: 3 });
   */
  createTopics(...topics: readonly TopicToCreate[]): Promise<void>;

  /**
   * Closes all connections and unlocks the data directory. Can be called repeatedly. Afterwards it rejects if `checkReads` would throw.
   * @example
   * afterAll(() => broker.stop());
   */
  stop(): Promise<void>;
  /** For `await using broker = await startBroker()`. */
  [Symbol.asyncDispose](): Promise<void>;
}
