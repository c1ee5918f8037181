import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { appendFileSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { answersApiVersions, freePort, repository, type BrokerKind } from '../../support/brokers.ts';
import { Program, type Command } from '../../support/program.ts';
import { kafkaClassPath, OLDER_RELEASE, olderKafkaClassPath } from '../../support/toolchain.ts';

const run = promisify(execFile);
/** Time limit for the start of a node. Several JVMs start slowly on a busy machine. */
const START_MS = 300_000;

/** Options for JVMs that start fast and need little memory. */
const SMALL_JVM = ['-Xms32m', '-Xmx320m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
const LOGGING = '-Dlog4j2.level=WARN';

/** Configs of all nodes: three replicas, since a broker may fail, and short timeouts, so that failures are detected within seconds. */
const CONFIGS = [
  'controller.listener.names=CONTROLLER',
  'listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT',
  'default.replication.factor=3',
  'min.insync.replicas=2',
  'offsets.topic.replication.factor=3',
  'offsets.topic.num.partitions=6',
  'transaction.state.log.replication.factor=3',
  'transaction.state.log.min.isr=2',
  'transaction.state.log.num.partitions=6',
  'share.coordinator.state.topic.replication.factor=3',
  'share.coordinator.state.topic.min.isr=2',
  'group.initial.rebalance.delay.ms=0',
  'broker.heartbeat.interval.ms=500',
  'broker.session.timeout.ms=6000',
  'replica.lag.time.max.ms=10000',
];

/** The command of this checkout. */
export const OTTLA = join(repository, 'dist/cli/main.js');

/** A node of a cluster. It has the same id, port and folder after each restart. */
export class ClusterNode {
  readonly id: number;
  readonly port: number;
  readonly folder: string;
  /** The command that runs it as a node of Ottla. */
  ottla = OTTLA;
  /** The jars that run it as a node of Apache Kafka. */
  classPath = kafkaClassPath;
  readonly #jvm: readonly string[];
  #kind: BrokerKind;
  #program: Program | undefined;
  #output = '';

  constructor(id: number, kind: BrokerKind, port: number, folder: string, jvm: readonly string[]) {
    this.id = id;
    this.#jvm = jvm;
    this.#kind = kind;
    this.port = port;
    this.folder = folder;
  }

  get kind(): BrokerKind {
    return this.#kind;
  }

  get address(): string {
    return `127.0.0.1:${this.port}`;
  }

  get name(): string {
    return `node ${this.id} (${this.#kind === 'ottla' ? 'Ottla' : 'Apache Kafka'})`;
  }

  /** Folder of the partitions. */
  get dataFolder(): string {
    return join(this.folder, 'data');
  }

  /** The end of its output, over all restarts. */
  get lastOutput(): string {
    return (this.#output + (this.#program?.lastOutput ?? '')).slice(-20_000);
  }

  /** Process id; undefined before the first start. */
  get pid(): number | undefined {
    return this.#program?.pid;
  }

  get isRunning(): boolean {
    return this.#program?.isRunning ?? false;
  }

  /** Starts the node, also as the other kind with the same folder, and waits until it responds. */
  async start(kind: BrokerKind = this.#kind): Promise<void> {
    this.#kind = kind;
    this.#output = this.lastOutput;
    const program = new Program(this.name, await this.#command());
    this.#program = program;
    program.start();
    const deadline = Date.now() + START_MS;
    while (!(await answersApiVersions(this.port))) {
      if (!program.isRunning || Date.now() > deadline)
        throw new Error(`${this.name} did not start: ${this.lastOutput.slice(-3000)}`);
      await sleep(50);
    }
  }

  /** Adds lines to the properties file. From the next start on, they override earlier lines. */
  configure(...lines: readonly string[]): void {
    appendFileSync(join(this.folder, 'server.properties'), lines.map((line) => `${line}\n`).join(''));
  }

  /** Waits until the process ends by itself. Returns its exit code; null if it had to be killed. */
  async ended(): Promise<number | null | undefined> {
    return this.#program?.ended(60_000);
  }

  /** Sends SIGKILL. */
  async kill(): Promise<void> {
    await this.#program?.kill();
  }

  /** Sends SIGTERM, and waits for the end of the controlled shutdown. */
  async stop(): Promise<void> {
    await this.#program?.stop(60_000);
  }

  /** Suspends the process (SIGSTOP). Meanwhile it answers no requests and keeps its connections open. */
  suspend(): void {
    this.#program?.signal('SIGSTOP');
  }

  resume(): void {
    this.#program?.signal('SIGCONT');
  }

  async #command(): Promise<Command> {
    const properties = join(this.folder, 'server.properties');
    if (this.#kind === 'apache')
      return {
        command: 'java',
        args: [...this.#jvm, LOGGING, '-cp', await this.classPath(), 'kafka.Kafka', properties],
      };
    if (!existsSync(this.ottla)) throw new Error('dist/cli/main.js is missing: run `npm run build` first');
    return {
      command: process.execPath,
      args: [this.ottla, 'start', '--properties', properties, '--no-metrics', '--no-schema-registry'],
    };
  }
}

export interface ClusterOptions {
  /** The kind of each broker. The ids are 1, 2 and so on. */
  readonly brokers: readonly BrokerKind[];
  readonly controller: BrokerKind;
  /** Additional lines for the properties files. */
  readonly configs?: readonly string[];
  /** Options of Apache Kafka's JVMs. Default: for a fast start and little memory. */
  readonly jvm?: readonly string[];
  /** The command of another release of Ottla. */
  readonly ottla?: string;
  /** Whether the cluster has the features of `OLDER_RELEASE`, and the last broker runs that release as Apache Kafka. */
  readonly hasOlderBroker?: boolean;
}

type Role = 'broker' | 'controller';

const CONTROLLER_ID = 101;

/** A controller and several brokers, each in its own process. Their common folder is removed at the end. */
export class Cluster {
  readonly controller: ClusterNode;
  brokers: readonly ClusterNode[] = [];
  /** All nodes, also those that were replaced. */
  readonly nodes: ClusterNode[];
  readonly #folder: string;
  readonly #options: ClusterOptions;
  readonly #clusterId = newId();

  private constructor(folder: string, controller: ClusterNode, options: ClusterOptions) {
    this.#folder = folder;
    this.#options = options;
    this.controller = controller;
    this.nodes = [controller];
  }

  static async start(options: ClusterOptions): Promise<Cluster> {
    const { jvm = SMALL_JVM, ottla = OTTLA } = options;
    const folder = mkdtempSync(join(tmpdir(), 'ottla-cluster-'));
    process.on('exit', () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
    const controller = new ClusterNode(
      CONTROLLER_ID,
      options.controller,
      await freePort(),
      join(folder, 'controller'),
      jvm,
    );
    const cluster = new Cluster(folder, controller, options);
    cluster.#configure(controller, 'controller');
    await cluster.format(controller, 'controller');
    const brokers = await Promise.all(options.brokers.map((kind, i) => cluster.newNode(i + 1, kind, 'broker')));
    for (const broker of brokers) await cluster.format(broker, 'broker');
    for (const node of cluster.nodes) node.ottla = ottla;
    cluster.brokers = brokers;
    if (options.hasOlderBroker === true) {
      (brokers.at(-1) as ClusterNode).classPath = olderKafkaClassPath;
      if (controller.kind === 'ottla') controller.configure(`ottla.as=${OLDER_RELEASE}`);
    }
    try {
      await controller.start();
      await Promise.all(brokers.map((broker) => broker.start()));
    } catch (error) {
      await cluster.dispose();
      throw error;
    }
    return cluster;
  }

  /** Addresses of all brokers, for `bootstrap.servers`. */
  get addresses(): string {
    return this.brokers.map(({ address }) => address).join(',');
  }

  /** A node with a properties file and an empty log directory. It is not started, and not one of `brokers`. */
  async newNode(id: number, kind: BrokerKind, role: Role): Promise<ClusterNode> {
    const folder = mkdtempSync(join(this.#folder, `node${id}-`));
    const node = new ClusterNode(id, kind, await freePort(), folder, this.#options.jvm ?? SMALL_JVM);
    this.nodes.push(node);
    this.#configure(node, role);
    return node;
  }

  /** Formats the node's log directory. */
  async format(node: ClusterNode, role: Role): Promise<void> {
    if (role === 'controller' && node.kind === 'apache') {
      const tool = [
        'kafka.tools.StorageTool',
        'format',
        '-t',
        this.#clusterId,
        '-c',
        join(node.folder, 'server.properties'),
        ...(this.#options.hasOlderBroker === true ? ['--release-version', OLDER_RELEASE] : []),
      ];
      await run('java', [...SMALL_JVM, LOGGING, '-cp', await kafkaClassPath(), ...tool]);
      return;
    }
    // On other nodes the format tool would write only this file.
    const meta = ['version=1', `cluster.id=${this.#clusterId}`, `node.id=${node.id}`, `directory.id=${newId()}`];
    writeFileSync(join(node.dataFolder, 'meta.properties'), meta.map((line) => `${line}\n`).join(''));
  }

  /** Stops the brokers but not the controller, which they need for their shutdown. */
  async stopBrokers(): Promise<void> {
    await Promise.all(this.brokers.map((broker) => broker.stop()));
  }

  /** Kills all processes and removes the folder. */
  async dispose(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill()));
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 5 });
  }

  #configure(node: ClusterNode, role: Role): void {
    const listener = `${role === 'controller' ? 'CONTROLLER' : 'PLAINTEXT'}://${node.address}`;
    mkdirSync(node.dataFolder, { recursive: true });
    node.configure(
      `process.roles=${role}`,
      `node.id=${node.id}`,
      `controller.quorum.voters=${this.controller.id}@${this.controller.address}`,
      `listeners=${listener}`,
      `advertised.listeners=${listener}`,
      `log.dirs=${node.dataFolder}`,
      ...CONFIGS,
      ...(this.#options.configs ?? []),
    );
  }
}

/** Returns a random UUID in Kafka's base64 form. Its first byte is fixed, because the format tool reads an id that starts with `-` as an option. */
function newId(): string {
  const id = randomBytes(16);
  id[0] = 1;
  return id.toString('base64url');
}
