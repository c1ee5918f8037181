import assert from 'node:assert/strict';
import { untilProgress } from '../../durability/cluster/checks.ts';
import type { Clients } from '../../durability/cluster/clients.ts';
import { OTTLA, type Cluster, type ClusterNode } from '../../durability/cluster/cluster.ts';
import { Program } from '../../support/program.ts';

const COMMAND_MS = 180_000;

/** Runs the command `ottla` and checks its exit code. Returns its output. */
export async function ottla(args: readonly string[], exitCode = 0): Promise<string> {
  const program = new Program('ottla', { command: process.execPath, args: [OTTLA, ...args] });
  program.start();
  assert.equal(await program.ended(COMMAND_MS), exitCode, `ottla ${args.join(' ')}: ${program.lastOutput}`);
  return program.lastOutput;
}

/** The actions that several steps have in common. */
export class Operator {
  readonly cluster: Cluster;
  readonly #clients: Clients;

  constructor(cluster: Cluster, clients: Clients) {
    this.cluster = cluster;
    this.#clients = clients;
  }

  broker(id: number): ClusterNode {
    return this.cluster.brokers.find((broker) => broker.id === id) ?? assert.fail(`there is no broker ${id}`);
  }

  /** Runs `ottla cluster`. Returns its output. */
  run(...args: readonly string[]): Promise<string> {
    return ottla(['cluster', ...args, '--bootstrap-server', this.cluster.addresses]);
  }

  untilProgress(why: string): Promise<void> {
    return untilProgress(this.#clients, why);
  }

  async untilHealthy(): Promise<void> {
    await this.run('health', '--wait', '--timeout', '2m');
    await this.untilProgress('in the healthy cluster');
  }

  /** Also lets each broker lead again, so that records missing from its replicas would be lost. */
  async balance(): Promise<void> {
    await this.untilHealthy();
    await this.run('balance', '--execute');
    await this.untilProgress('after the balancing');
  }

  /** Stops a node, calls `meanwhile`, and starts it. */
  async restart(node: ClusterNode, meanwhile: () => unknown): Promise<void> {
    await node.stop();
    assert.equal(await node.ended(), 0, `${node.name} stops cleanly`);
    await meanwhile();
    await node.start();
    await this.untilHealthy();
  }
}
