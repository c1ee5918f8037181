import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePort, type BrokerKind } from '../../compat-tests/support/brokers.ts';
import { ClusterNode } from '../../compat-tests/durability/cluster/cluster.ts';
import { javaCommand } from '../../compat-tests/support/program.ts';
import { kafkaClassPath } from '../../compat-tests/support/toolchain.ts';
import { systemClock, systemProcesses } from '../../src/base/index.ts';
import { connectTcp, NodeClient, unlessUnavailable } from '../../src/adapters/network/index.ts';
import { ErrorCode, errorName, type Infer, type Input, type Message, type MessagePair } from '../../src/wire/index.ts';
import { CreateTopics, DescribeQuorum, Metadata, Produce } from '../../src/wire/messages/index.ts';
import { buildBatch } from '../../src/wire/records/index.ts';
import { residentMiB } from '../load/measure.ts';
import { JVM } from './measured-cluster.ts';

const IDS = [1, 2, 3];
const CLUSTER_ID = 'MkU3OEVBNTcwNTJENDM2Qk';
const RETRY_MS = 10;
const TIMEOUT_MS = 30_000;
/** The last version that names topics. */
const PRODUCE_VERSION = 12;

/** Three nodes that are brokers and voters. */
export class CombinedNodes {
  readonly nodes: readonly ClusterNode[];
  readonly #folder: string;
  readonly #clients = new Map<ClusterNode, NodeClient>();
  #topics = 0;

  private constructor(nodes: readonly ClusterNode[], folder: string) {
    this.nodes = nodes;
    this.#folder = folder;
    for (const node of nodes) {
      const options = { clientId: 'bench', connect: connectTcp, clock: systemClock };
      this.#clients.set(node, new NodeClient({ host: '127.0.0.1', port: node.port, ...options }));
    }
  }

  static async start(kind: BrokerKind): Promise<CombinedNodes> {
    const folder = mkdtempSync(join(tmpdir(), 'ottla-bench-'));
    const voters = await Promise.all(IDS.map(async () => `127.0.0.1:${await freePort()}`));
    const nodes = await Promise.all(
      IDS.map(async (id) => new ClusterNode(id, kind, await freePort(), join(folder, `${id}`), JVM)),
    );
    for (const [at, node] of nodes.entries()) {
      mkdirSync(node.dataFolder, { recursive: true });
      node.configure(
        'process.roles=broker,controller',
        `node.id=${node.id}`,
        `controller.quorum.voters=${IDS.map((id, each) => `${id}@${voters[each]}`).join()}`,
        'controller.listener.names=CONTROLLER',
        `listeners=PLAINTEXT://${node.address},CONTROLLER://${voters[at]}`,
        `log.dirs=${node.dataFolder}`,
        'min.insync.replicas=2',
      );
      if (kind === 'ottla') node.configure('ottla.controller.store=managed');
      else {
        const format = ['format', '-t', CLUSTER_ID, '-c', join(node.folder, 'server.properties')];
        const { command, args } = javaCommand(await kafkaClassPath(), 'kafka.tools.StorageTool', format);
        execFileSync(command, args);
      }
    }
    await Promise.all(nodes.map((node) => node.start()));
    return new CombinedNodes(nodes, folder);
  }

  /** For each node, with all its descendants. */
  async residentMiB(): Promise<number[]> {
    const processes = await systemProcesses.list();
    const sum = (pid: number): number =>
      processes
        .filter(({ parent }) => parent === pid)
        .reduce((total, child) => total + sum(child.pid), residentMiB(pid).now);
    return this.nodes.map(({ pid }) => sum(pid ?? assert.fail()));
  }

  /** The node of the active controller, or another one. */
  async find(isController: boolean): Promise<ClusterNode> {
    const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
    for (; ; await sleep(RETRY_MS)) {
      const quorum = (await this.#send(this.nodes[0], DescribeQuorum, { topics }))?.topics[0]?.partitions[0];
      if (quorum?.errorCode !== ErrorCode.NONE) continue;
      return this.nodes.find(({ id }) => (id === quorum.leaderId) === isController) ?? assert.fail();
    }
  }

  /** Creates a topic of one partition with three replicas, through its leader. Returns its name. */
  async create(leader: ClusterNode | undefined): Promise<string> {
    const name = `topic-${this.#topics++}`;
    const brokerIds = [leader?.id ?? assert.fail(), ...IDS.filter((id) => id !== leader?.id)];
    const topic = {
      name,
      numPartitions: -1,
      replicationFactor: -1,
      assignments: [{ partitionIndex: 0, brokerIds }],
      configs: [],
    };
    for (; ; await sleep(RETRY_MS)) {
      const response = await this.#send(leader, CreateTopics, { topics: [topic], timeoutMs: TIMEOUT_MS });
      const errorCode = response?.topics[0]?.errorCode;
      if (errorCode === ErrorCode.NONE) return name;
      assert.equal(errorCode, undefined, `${name}: ${errorName(errorCode ?? 0)}`);
    }
  }

  /** @param except is not asked, because its metadata may be old */
  async untilInSync(topic: string, except?: ClusterNode): Promise<void> {
    while ((await this.#partition(topic, except))?.isrNodes.length !== IDS.length) await sleep(10 * RETRY_MS);
  }

  /** Writes with acks=all, as a client that always has fresh metadata and does not wait for the absent node. */
  async untilAcknowledged(topic: string, absent?: ClusterNode): Promise<void> {
    const records = buildBatch({
      baseOffset: 0,
      records: [{ timestampMs: Date.now(), key: null, value: Buffer.from('a') }],
    });
    const request = {
      acks: -1,
      timeoutMs: TIMEOUT_MS,
      topicData: [{ name: topic, partitionData: [{ index: 0, records }] }],
    };
    for (; ; await sleep(RETRY_MS)) {
      const leaderId = (await this.#partition(topic, absent))?.leaderId;
      const leader = this.nodes.find((node) => node.id === leaderId && node !== absent);
      const response = await this.#send(leader, Produce, request, PRODUCE_VERSION);
      if (response?.responses[0]?.partitionResponses[0]?.errorCode === ErrorCode.NONE) return;
    }
  }

  async dispose(): Promise<void> {
    for (const client of this.#clients.values()) client.close();
    await Promise.all(this.nodes.map((node) => node.kill()));
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 5 });
  }

  async #partition(name: string, except: ClusterNode | undefined) {
    const asked = this.nodes.find((node) => node !== except);
    const response = await this.#send(asked, Metadata, { topics: [{ name }], allowAutoTopicCreation: false });
    return response?.topics[0]?.partitions[0];
  }

  /** Undefined without a node or a response. */
  async #send<Q extends Message, P extends Message>(
    node: ClusterNode | undefined,
    api: MessagePair<Q, P>,
    body: Input<Q>,
    version?: number,
  ): Promise<Infer<P> | undefined> {
    const client = node && this.#clients.get(node);
    return client
      ?.send(api, body, { timeoutMs: TIMEOUT_MS, ...(version !== undefined && { version }) })
      .catch(unlessUnavailable);
  }
}
