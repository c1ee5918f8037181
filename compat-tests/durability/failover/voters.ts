/** Nodes on machines of their own. All listeners have TLS and SASL, and an authorizer admits one user. */
import assert from 'node:assert/strict';
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { systemProcesses } from '../../../src/base/index.ts';
import { until } from '../../../test/support/until.ts';
import type { BrokerKind } from '../../support/brokers.ts';
import { OTTLA } from '../cluster/cluster.ts';
import { ottla } from '../../manual/operations/operator.ts';
import { javaCommand, Program } from '../../support/program.ts';
import { kafkaClassPath } from '../../support/toolchain.ts';
import { writeKeys, type Keys } from './keys.ts';
import { addressOf, Machine } from './network.ts';

const START_MS = 180_000;
export const CONTROLLER_PORT = 9093;
const METRICS_PORT = 9404;
const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';

export const votersConfig = (ids: readonly number[]): string =>
  `controller.quorum.voters=${ids.map((id) => `${id}@${addressOf(id)}:${CONTROLLER_PORT}`).join()}`;

const commonConfigs = ({ ca, both }: Keys): string[] => [
  'controller.listener.names=CONTROLLER',
  'inter.broker.listener.name=BROKER',
  'listener.security.protocol.map=CONTROLLER:SASL_SSL,BROKER:SASL_SSL',
  ...[
    'ssl.keystore.type=PEM',
    `ssl.keystore.location=${both}`,
    'ssl.truststore.type=PEM',
    `ssl.truststore.location=${ca}`,
  ],
  'sasl.enabled.mechanisms=PLAIN',
  'sasl.mechanism.inter.broker.protocol=PLAIN',
  'sasl.mechanism.controller.protocol=PLAIN',
  ...['broker', 'controller'].map(
    (listener) =>
      `listener.name.${listener}.plain.sasl.jaas.config=${PLAIN} username="admin" password="admin" user_admin="admin" user_guest="guest";`,
  ),
  'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users=User:admin',
  'min.insync.replicas=2',
  'offsets.topic.num.partitions=6',
  'transaction.state.log.num.partitions=6',
  'group.initial.rebalance.delay.ms=0',
  'replica.lag.time.max.ms=10000',
];

export class Node {
  readonly id: number;
  readonly name: string;
  readonly machine: Machine;
  readonly folder: string;
  readonly dataFolder: string;
  /** The command `ottla` of its next start, and a folder that then stands first in its path. */
  main = OTTLA;
  firstInPath: string | undefined;
  /** Its log lines about elections of the controller and fenced brokers, over all starts. */
  readonly events: string[] = [];
  readonly #kind: BrokerKind;
  #program: Program | undefined;
  #earlierOutput = '';

  constructor(id: number, kind: BrokerKind, machine: Machine, folder: string) {
    this.id = id;
    this.name = `node ${id}`;
    this.#kind = kind;
    this.machine = machine;
    this.folder = folder;
    this.dataFolder = join(folder, 'data');
    mkdirSync(this.dataFolder);
  }

  get etcdFolder(): string {
    return join(this.dataFolder, 'ottla-etcd');
  }

  /** The token of its etcd cluster. */
  get token(): string | undefined {
    const text = readFileSync(join(this.etcdFolder, 'member.json'), 'utf8');
    return (JSON.parse(text) as { founding?: { token: string } }).founding?.token;
  }

  get isRunning(): boolean {
    return this.#program?.isRunning ?? false;
  }

  /** Since its last start. */
  get output(): string {
    return this.#program?.lastOutput ?? '';
  }

  get allOutput(): string {
    return this.#earlierOutput + this.output;
  }

  /** From the next start on, these lines override earlier ones. */
  configure(...lines: readonly string[]): void {
    appendFileSync(join(this.folder, 'server.properties'), lines.map((line) => `${line}\n`).join(''));
  }

  /** Does not wait until the node is ready. */
  async launch(): Promise<void> {
    const properties = join(this.folder, 'server.properties');
    const command =
      this.#kind === 'apache'
        ? javaCommand(await kafkaClassPath(), 'kafka.Kafka', [properties], 'WARN')
        : { command: process.execPath, args: [this.main, 'start', '--properties', properties, '--no-schema-registry'] };
    this.#earlierOutput = this.allOutput;
    const merged = { command: 'sh', args: ['-c', 'exec "$@" 2>&1', 'sh', command.command, ...command.args] };
    const env = { PATH: [this.firstInPath ?? [], process.env['PATH']].flat().join(delimiter) };
    this.#program = new Program(this.name, { ...this.machine.inside(merged), env }, (line) => {
      if (/is now the active controller|is fenced/.test(line)) this.events.push(line);
    });
    this.#program.start();
  }

  async start(): Promise<void> {
    await this.launch();
    await this.printed(/ready on /);
  }

  printed(pattern: RegExp): Promise<void> {
    const holds = (): boolean =>
      pattern.test(this.output) || (this.isRunning ? false : assert.fail(this.output.slice(-500)));
    return until(holds, `${pattern} from ${this.name}`, START_MS);
  }

  /** The process ids of its etcd, and with `andGuards` those of the shells around it. */
  async etcdProcesses({ andGuards = false } = {}): Promise<number[]> {
    const own = (await systemProcesses.list()).filter(({ words }) =>
      words.some((word) => word.includes(this.etcdFolder)),
    );
    return own.filter(({ words }) => andGuards || words[0] === 'etcd').map(({ pid }) => pid);
  }

  async kill(): Promise<void> {
    await this.#program?.kill();
    await this.#untilChildrenEnd();
  }

  async stop(): Promise<void> {
    if (!this.isRunning) return;
    await this.#program?.stop(60_000);
    await this.#untilChildrenEnd();
    if (this.#kind === 'ottla') assert.equal(await this.#program?.ended(0), 0, `${this.name} stops cleanly`);
  }

  /** Waits as the readiness probe of a StatefulSet does. */
  untilReady(): Promise<void> {
    const ask = () => fetch(`http://${this.machine.address}:${METRICS_PORT}/ready`);
    return until(async () => (await ask().catch(() => undefined))?.ok === true, `/ready of ${this.name}`, START_MS);
  }

  /** Stops the node's own process for a time, while its etcd runs on. */
  async stall(ms: number): Promise<void> {
    this.#program?.signal('SIGSTOP');
    await sleep(ms);
    this.#program?.signal('SIGCONT');
  }

  /** Freezes or wakes the whole machine. */
  async signal(signal: 'SIGSTOP' | 'SIGCONT'): Promise<void> {
    this.#program?.signal(signal);
    for (const pid of await this.etcdProcesses()) process.kill(pid, signal);
  }

  wipe(): void {
    rmSync(this.dataFolder, { recursive: true });
  }

  #untilChildrenEnd(): Promise<void> {
    const haveEnded = async (): Promise<boolean> => (await this.etcdProcesses({ andGuards: true })).length === 0;
    return until(haveEnded, `the end of the children of ${this.name}`);
  }
}

export class Voters {
  readonly keys: Keys;
  /** Those that belong to the cluster now. */
  brokers: readonly Node[] = [];
  /** Also those that were replaced. */
  readonly nodes: Node[] = [];
  readonly #folder: string;
  readonly #configs: readonly string[];

  private constructor(scratch: string, configs: readonly string[]) {
    this.#folder = mkdtempSync(join(scratch, 'voters-'));
    this.keys = writeKeys(this.#folder);
    this.#configs = [...commonConfigs(this.keys), votersConfig([1, 2, 3]), ...configs];
    writeFileSync(join(this.#folder, 'client.properties'), this.clientConfigs().join('\n'));
  }

  /** Three voters that are brokers too. They are not started. */
  static async create(scratch: string, configs: readonly string[]): Promise<Voters> {
    const voters = new Voters(scratch, configs);
    voters.brokers = await Promise.all([1, 2, 3].map((id) => voters.newNode(id, 'ottla')));
    return voters;
  }

  get addresses(): string {
    return this.brokers.map(({ machine }) => `${machine.address}:9092`).join();
  }

  clientConfigs(user = 'admin'): string[] {
    return [
      ...[
        'security.protocol=SASL_SSL',
        'sasl.mechanism=PLAIN',
        `sasl.jaas.config=${PLAIN} username="${user}" password="${user}";`,
      ],
      ...['ssl.truststore.type=PEM', `ssl.truststore.location=${this.keys.ca}`],
      // A client waits this long for a frozen or absent machine.
      ...['socket.connection.setup.timeout.ms=4000', 'socket.connection.setup.timeout.max.ms=4000'],
    ];
  }

  /** A voter of Ottla, or a broker of Apache Kafka. It is not one of `brokers`. */
  async newNode(id: number, kind: BrokerKind): Promise<Node> {
    const node = new Node(id, kind, await Machine.at(id), mkdtempSync(join(this.#folder, `node${id}-`)));
    const { address } = node.machine;
    const ofController = kind === 'ottla' ? `,CONTROLLER://${address}:${CONTROLLER_PORT}` : '';
    node.configure(
      ...this.#configs,
      `node.id=${id}`,
      `process.roles=${kind === 'ottla' ? 'broker,controller' : 'broker'}`,
      `listeners=BROKER://${address}:9092${ofController}`,
      `log.dirs=${node.dataFolder}`,
      `ottla.metrics.listener=${address}:${METRICS_PORT}`,
    );
    this.nodes.push(node);
    return node;
  }

  node(id: number): Node {
    return this.brokers.find((node) => node.id === id) ?? assert.fail(`there is no node ${id}`);
  }

  /** Runs a command of Ottla with the cluster. Returns its output. */
  run(...args: readonly string[]): Promise<string> {
    return ottla([...args, ...this.#connection]);
  }

  /** Like `run`, for a command that must end with the exit code 1. */
  fail(...args: readonly string[]): Promise<string> {
    return ottla([...args, ...this.#connection], 1);
  }

  get #connection(): string[] {
    return ['--bootstrap-server', this.addresses, '--command-config', join(this.#folder, 'client.properties')];
  }

  /** Waits until the cluster is healthy. Returns the node of the active controller. */
  async controller(): Promise<Node> {
    const health = await this.run('cluster', 'health', '--wait', '--timeout', '2m', '--json');
    return this.node((JSON.parse(health.slice(health.indexOf('{'))) as { controller: number }).controller);
  }

  async start(): Promise<void> {
    await Promise.all(this.brokers.map((node) => node.start()));
  }

  async stopBrokers(): Promise<void> {
    await Promise.all(this.brokers.map((node) => node.stop()));
  }

  async dispose(): Promise<void> {
    await Promise.all(this.nodes.map((node) => node.kill()));
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
