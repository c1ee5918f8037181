/** A cluster that the brokers of containers form. */
import { Sequence, SharedFolder, systemClock, systemRandom, within } from '../../base/index.ts';
import { splitList, type Properties } from '../../config/index.ts';
import { kitOf, type Kit } from '../../test-kit/index.ts';
import { refuse } from '../../containers/image/index.ts';
import { startNodes, type RunningBrokers, type StartPlan, type TestKit } from '../../launch/index.ts';
import type { openLog } from '../../process/index.ts';
import type { HostedContainer, Server } from './container.ts';

/** `ottla-switch` names the test that starts a container, for the findings. */
const TEST_LABEL = 'org.ottla.test';

type Node = Kit['nodes']['first'];

/** The brokers run in the test kit. Several share one controller, which stands for their voters or their ZooKeeper. */
export class Cluster {
  /** The containers that have started and are not removed, with their brokers. */
  readonly members = new Map<HostedContainer, Node | undefined>();
  /** Whether further brokers can join. */
  readonly canGrow: boolean;
  running: RunningBrokers | undefined;
  readonly #steps = new Sequence();
  readonly #quorumSize: number;
  /** The ids of the voters that have run, and are now stopped or paused. */
  readonly #absent = new Set<number>();
  readonly #evidenceFolder: SharedFolder | undefined;

  constructor(given: Properties, canGrow: boolean, evidenceFolder: SharedFolder | undefined) {
    this.canGrow = canGrow;
    this.#quorumSize = splitList(given.get('controller.quorum.voters') ?? '').length;
    this.#evidenceFolder = evidenceFolder;
  }

  get nodes(): Kit['nodes'] | undefined {
    return this.running && kitOf(this.running).nodes;
  }

  /** Without a majority of the voters, the controller stands still. */
  setVoter(id: number, isPresent: boolean): void {
    if (isPresent) this.#absent.delete(id);
    else this.#absent.add(id);
    for (const controller of this.nodes?.controllerNodes ?? [])
      if (this.#hasQuorum) controller.resume();
      else controller.pause();
  }

  get #hasQuorum(): boolean {
    return this.#absent.size === 0 || this.#absent.size * 2 < this.#quorumSize;
  }

  /** Resolves when clients can connect. Rejects with an error whose message is meant for the user. */
  async start(
    container: HostedContainer,
    plan: StartPlan,
    { logger, forBroker }: ReturnType<typeof openLog>,
    testKit: TestKit,
  ): Promise<Node> {
    const node = await this.#steps.run(async () => {
      const [settings = plan.settings] = plan.brokers;
      const id = settings.config.get('node.id');
      for (const [other, its] of this.members)
        if (other !== container && its?.nodeId === id && other.isRunning)
          refuse(`the id ${id}`, `is that of the broker in ${other.service.name}`);
      const known = this.members.get(container);
      if (known !== undefined) known.settings = settings;
      const added = known ?? this.nodes?.add(settings);
      this.running ??= await startNodes(plan, {
        environment: { fs: plan.fs, clock: systemClock, random: systemRandom, ...forBroker },
        stopping: { started: () => {}, closeFirst: () => {}, waitFor: () => {}, isRequested: false },
        logger,
        testKit,
        startedMs: systemClock.elapsed(),
      });
      const { nodes, traffic } = kitOf(this.running);
      traffic.namedTest = container.labels[TEST_LABEL] ?? traffic.namedTest;
      const own = added ?? nodes.first;
      this.members.set(container, own);
      return own;
    });
    container.servers.push(this.#serverOf(node));
    if (!container.life.signal.aborted) await node.start();
    return node;
  }

  #serverOf(node: Node): Server {
    return {
      setPaused: (isPaused) => (isPaused ? node.pause() : node.resume()),
      stop: async (graceMs) => {
        const isLast = this.nodes?.brokers().every((each) => each === node.broker) !== false;
        if (isLast && node.state === 'running') await this.#saveEvidence();
        const handsOver = !isLast && this.#hasQuorum;
        if (graceMs > 0 && node.broker !== undefined) await within(systemClock, graceMs, node.stop({ handsOver }), 0);
        await node.kill();
      },
    };
  }

  close(): Promise<void> {
    return this.#steps.run(async () => this.running?.close());
  }

  async #saveEvidence(): Promise<void> {
    this.#evidenceFolder?.write((await this.running?.evidence?.()) ?? {});
  }
}
