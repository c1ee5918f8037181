import assert from 'node:assert/strict';
import {
  AclOperation,
  AclPattern,
  AclPermission,
  AclResource,
  ConfigResourceType,
  type MetadataImage,
} from '../../../../src/metadata/index.ts';
import { ErrorCode } from '../../../../src/wire/index.ts';
import { AlterClientQuotas } from '../../../../src/wire/messages/index.ts';
import { SimulatedClient } from '../client.ts';
import type { FailoverCluster, Voter } from './failover-cluster.ts';
import { NotCoordinatorError } from '../../../../src/coordinator/index.ts';

const quotasFor = (names: readonly string[]) => ({
  entries: names.map((entityName) => ({
    entity: [{ entityType: 'user', entityName }],
    ops: [{ key: 'producer_byte_rate', value: 1, remove: false }],
  })),
  validateOnly: false,
});

/** A request for one ACL on each of these topics. */
export const aclsFor = (names: readonly string[]) => ({
  creations: names.map((resourceName) => ({
    resourceType: AclResource.Topic,
    resourceName,
    resourcePatternType: AclPattern.literal,
    principal: 'User:alice',
    host: '*',
    operation: AclOperation.Read,
    permissionType: AclPermission.allow,
  })),
});

/** A request for a subscription to client metrics of each name, with a value of 30 kB. */
export const largeConfigsFor = (names: readonly string[]) => ({
  resources: names.map((resourceName) => ({
    resourceType: ConfigResourceType.clientMetrics,
    resourceName,
    configs: [{ name: 'metrics', value: 'm'.repeat(30_000) }],
  })),
  validateOnly: false,
});

export const hasLargeConfig = ({ configs }: MetadataImage, name: string): boolean =>
  configs.of(ConfigResourceType.clientMetrics, name).size > 0;

const namesIn = ({ clientQuotas, acls }: MetadataImage): Set<string> =>
  new Set([
    ...[...clientQuotas].map(({ entity }) => entity.get('user') ?? ''),
    ...[...acls.entries()].map(([, { resourceName }]) => resourceName),
  ]);

/** Changes the metadata through the brokers, and at each candidate that takes itself for the leader. Each change adds quotas, ACLs or configs with new names. */
export class MetadataLoad {
  readonly #cluster: FailoverCluster;
  readonly #client: SimulatedClient;
  readonly #changes: { readonly names: readonly string[]; isAcknowledged: boolean }[] = [];
  readonly #producerIds: number[] = [];
  #loop: Promise<void> | undefined;
  #isRunning = false;

  constructor(cluster: FailoverCluster) {
    this.#cluster = cluster;
    this.#client = new SimulatedClient(cluster);
  }

  get acknowledged(): number {
    return this.#changes.filter(({ isAcknowledged }) => isAcknowledged).length;
  }

  start(): void {
    this.#isRunning = true;
    this.#loop = this.#run();
  }

  untilProgress(): Promise<void> {
    const before = this.acknowledged;
    return this.#cluster.time.until('a change of the metadata is acknowledged', () => this.acknowledged > before);
  }

  /** Starts a change that is a metadata transaction, or one batch that needs several writes to the store. */
  startLargeChange(): void {
    const { leader, random } = this.#cluster;
    if (leader !== undefined) void (random.chance(50) ? this.#changeAt(leader, 610) : this.#writeLargeBatch(leader));
  }

  /** The checks that hold at any time. */
  verifySafety(): void {
    const leaders = new Map<string, string>();
    for (const line of this.#cluster.log) {
      const [, node, epoch] = /node (\d+) is now the active controller epoch=(\d+)/.exec(line) ?? [];
      if (node === undefined || epoch === undefined) continue;
      assert(!leaders.has(epoch), `epoch ${epoch} has two leaders, ${leaders.get(epoch)} and ${node}`);
      leaders.set(epoch, node);
    }
    const repeated = this.#producerIds.find((id, at) => this.#producerIds.indexOf(id) < at);
    assert(repeated === undefined, `producer id ${repeated} was given twice`);
  }

  /** Every node must have each acknowledged change, and all or nothing of any other. */
  async verify(): Promise<void> {
    const { time, candidates, brokers } = this.#cluster;
    await this.untilProgress();
    this.#isRunning = false;
    await this.#loop;
    const changes = this.#changes.map((change) => ({ ...change }));
    const { offset } = this.#cluster.image.position;
    const nodes = [
      ...candidates.map(({ candidate }) => candidate),
      ...brokers.flatMap(({ running }) => running?.node ?? []),
    ];
    assert.equal(nodes.length, 6);
    await time.until('all nodes have the metadata', () =>
      nodes.every((node) => node.image().position.offset >= offset),
    );
    this.verifySafety();
    for (const node of nodes) {
      const stored = namesIn(node.image());
      for (const { names, isAcknowledged } of changes) {
        const found = names.filter((each) => stored.has(each) || hasLargeConfig(node.image(), each)).length;
        const name = names[0];
        assert(found === names.length || !isAcknowledged, `node ${node.nodeId} has lost the change ${name}`);
        assert(found === names.length || found === 0, `node ${node.nodeId} has a part of the change ${name}`);
      }
    }
  }

  async #run(): Promise<void> {
    const { time, random } = this.#cluster;
    for (; this.#isRunning; await time.sleep(random.below(1_500))) {
      if (random.chance(30)) void this.#changeThroughBroker();
      for (const voter of this.#cluster.candidates) {
        // A request for a paused node waits, so it meets a former leader before that has noticed.
        if (voter.candidate.activeEpoch !== undefined)
          voter.process.clock.whenRunning(
            () => void (random.chance(50) ? this.#changeAt(voter) : this.#allocateAt(voter)),
          );
      }
    }
  }

  #newChange(count: number) {
    const names = Array.from({ length: count }, (_, at) => `${this.#changes.length}.${at}`);
    const change = { names, isAcknowledged: false };
    this.#changes.push(change);
    return change;
  }

  async #changeThroughBroker(): Promise<void> {
    const change = this.#newChange(1);
    const response = await this.#client.send(this.#client.anyBroker(), AlterClientQuotas, quotasFor(change.names));
    change.isAcknowledged = response?.entries[0]?.errorCode === ErrorCode.NONE;
  }

  async #changeAt({ candidate, process }: Voter, count = 1): Promise<void> {
    const change = this.#newChange(count);
    const response = await candidate.request('createAcls', aclsFor(change.names)).catch(unlessDeposed);
    change.isAcknowledged = response?.results[0]?.errorCode === ErrorCode.NONE && !process.hasEnded;
  }

  async #writeLargeBatch({ candidate, process }: Voter): Promise<void> {
    const change = this.#newChange(20);
    const response = await candidate.request('alterConfigs', largeConfigsFor(change.names)).catch(unlessDeposed);
    change.isAcknowledged = response?.responses[0]?.errorCode === ErrorCode.NONE && !process.hasEnded;
  }

  async #allocateAt({ candidate, process }: Voter): Promise<void> {
    const request = { brokerId: 1, brokerEpoch: candidate.image().brokers.get(1)?.epoch ?? -1 };
    const response = await candidate.request('allocateProducerIds', request).catch(unlessDeposed);
    if (response?.errorCode === ErrorCode.NONE && !process.hasEnded) this.#producerIds.push(response.producerIdStart);
  }
}

function unlessDeposed(error: unknown): undefined {
  if (error instanceof NotCoordinatorError) return undefined;
  throw error;
}
