import { messageOf } from '../../base/index.ts';
import type { OpenConsole } from '../../front-ends/console/index.ts';
import { foldersOnDisk, startProxy } from '../../launch/index.ts';
import { isApplicationTopic } from '../../observing/index.ts';
import type { OpenProxy } from '../../front-ends/proxy/index.ts';
import { missingApis } from '../../server/index.ts';
import { ContentsError, fill } from '../../operations/contents/index.ts';
import { settle } from '../../operations/target/index.ts';
import { warn } from '../../input/index.ts';
import { letDeadLettersEnd } from '../access/dead-letters.ts';
import { ENDING, lastTransaction, transactionalIdsIn } from '../access/transactions.ts';
import type { Contents, Fault, FaultRule } from '../api/index.ts';
import { Events } from '../faults/events.ts';
import { EarlierTransactions } from '../nodes/earlier-transactions.ts';
import { targetOf } from '../nodes/http-target.ts';
import { clearCommitted, type LogEnd } from '../nodes/logs.ts';
import { Nodes, type SavedNodes } from '../nodes/nodes.ts';
import {
  balance,
  letReplicasCatchUp,
  logEnds,
  missingReplicas,
  outageOf,
  uncommitted,
  usedTopics,
} from '../nodes/replication.ts';
import { forkSettings, hasMemoryStore, staticProperties, type KitSettings } from '../nodes/settings.ts';
import { tellHunt, type Hunter } from '../traffic/hunter.ts';
import { Traffic } from '../traffic/traffic.ts';
import { EarlierTurbulence } from '../turbulence/earlier-turbulence.ts';
import { Turbulence } from '../turbulence/turbulence.ts';
import { untilMarkersAreWritten } from '../access/ending-transactions.ts';
import { Activity } from '../access/waiting.ts';

/** The parts of a test broker or cluster, and the changes of its whole state. */
export class Kit {
  readonly nodes: Nodes;
  readonly traffic: Traffic;
  readonly activity: Activity;
  /** The identities of the transactions that had ended at the last `clear`. A wait must not report them to the next test. */
  readonly clearedTransactions = new Set<string>();
  readonly earlierTransactions: EarlierTransactions;
  readonly earlierTurbulence = new EarlierTurbulence();
  readonly consoles: OpenConsole[] = [];
  proxy: OpenProxy | undefined;
  readonly #events = new Events(() => this.nodes);
  /** The rules of `--faults` that had changed no request at the last `clear` or `reset`, with their present faults. */
  readonly #unusedRules = new Map<FaultRule, Fault | undefined>();
  readonly #hunter: Hunter | undefined;
  #missing: readonly string[] = [];
  /** The number of calls of `restore` that have replaced the nodes. */
  restores = 0;
  /** The state to which `reset` returns. */
  #initial: SavedNodes | undefined;
  /** Before the initial contents. */
  #endsAtStart: readonly LogEnd[] = [];

  /** @param usedProducerIds shared with forks, because each can restore the snapshots of the others */
  private constructor(settings: KitSettings, usedProducerIds: Set<number>, hunter?: Hunter) {
    this.#hunter = hunter;
    this.activity = new Activity({
      ready: () => this.nodes.ready(),
      outage: () => this.#outage(),
      isImpaired: () => this.nodes.hasCutLinks || missingReplicas(this.nodes) !== undefined,
      turbulenceSeed: () => this.traffic.turbulence?.seed,
      warn: (text) => warn(settings.logger, text),
    });
    this.traffic = new Traffic({
      settings,
      usedProducerIds,
      activity: this.activity,
      events: this.#events,
      clock: { now: () => this.nodes.clock.now() },
      image: () => this.nodes.latestImage,
      nodes: () => this.nodes,
      hunter,
    });
    for (const rule of settings.initialFaults ?? []) this.#unusedRules.set(rule, undefined);
    this.nodes = new Nodes(settings, this.traffic);
    this.earlierTransactions = new EarlierTransactions(this.nodes);
  }

  static start(settings: KitSettings, contents: readonly Contents[], hunter?: Hunter): Promise<Kit> {
    if (hunter === undefined) tellHunt();
    return new Kit(settings, new Set(), hunter).#start(contents);
  }

  async #start(contents: readonly Contents[], saved?: SavedNodes): Promise<this> {
    const { nodes } = this;
    try {
      await nodes.start(saved);
      await balance(nodes);
      this.traffic.findings.noteOldRecords((this.#endsAtStart = logEnds(nodes)));
      this.earlierTransactions.note(this.#endsAtStart);
      if (saved === undefined) await nodes.prepare();
      // A topic that only the init scripts of a compose file have created or written gets the records of the contents too.
      const keptTopics = nodes.settings.addContents && usedTopics(nodes);
      if (saved === undefined) await nodes.settings.addContents?.(nodes.current);
      const onWarning = this.#hunter?.onContentsWarning ?? ((text: string) => warn(nodes.settings.logger, text));
      for (const warning of await fill(nodes, contents, foldersOnDisk(nodes.settings), keptTopics)) onWarning(warning);
      await balance(nodes);
      this.#missing = await missingApis(staticProperties(nodes.first.settings), nodes.current.request);
      this.#initial = await this.save();
      this.#startFaults();
      await this.#startProxy();
      await nodes.settings.tokens?.open(this);
      return this;
    } catch (error) {
      await nodes.stop();
      throw error;
    }
  }

  /** APIs and versions of the imitated release that Ottla does not have. */
  get missing(): readonly string[] {
    return this.#missing;
  }

  /** The rules of `--faults` that have changed nothing since the start. */
  get unusedRules(): FaultRule[] {
    return [...this.#unusedRules].filter(([, fault]) => !fault?.count).map(([rule]) => rule);
  }

  save(): Promise<SavedNodes> {
    return this.nodes.exclusively(async () => {
      await letReplicasCatchUp(this.nodes);
      return this.nodes.save();
    });
  }

  async fork(saved: SavedNodes | undefined): Promise<Kit> {
    const { settings } = this.nodes;
    if (settings.brokers[0]?.remoteStorage !== undefined && !hasMemoryStore(settings))
      throw new Error('a fork would delete remote segments of this broker: use remote storage in memory');
    const state = saved ?? (await this.save());
    const fork = await new Kit(forkSettings(settings), this.traffic.usedProducerIds).#start([], state);
    fork.traffic.findings.keepIn(this.traffic.findings.archive);
    fork.traffic.namedTest = this.traffic.namedTest;
    return fork;
  }

  async reset(): Promise<void> {
    if (this.#initial !== undefined) await this.restore(this.#initial);
  }

  restore(saved: SavedNodes): Promise<void> {
    const { faults, history, returning, emptyReads } = this.traffic;
    this.activity.endTest();
    return this.nodes.exclusively(async () => {
      this.nodes.checkFits(saved);
      await this.traffic.findings.keep();
      faults.end();
      emptyReads.endTest();
      if (this.proxy !== undefined) await this.proxy.reset();
      const disconnected = returning.beforeReset();
      await this.nodes.replace(saved, () => {
        disconnected();
        this.restores++;
        this.traffic.findings.reset();
        history.clear();
        this.clearedTransactions.clear();
      });
      await this.#events.idle();
      await balance(this.nodes);
      const ends = saved === this.#initial ? this.#endsAtStart : logEnds(this.nodes);
      this.traffic.findings.noteOldRecords(ends);
      this.earlierTransactions.note(ends);
      this.#startFaults();
    });
  }

  clear(): Promise<void> {
    const { nodes, traffic } = this;
    this.activity.endTest();
    return nodes.exclusively(async () => {
      await traffic.findings.keep();
      // First, because consumers that a fault has kept waiting would read the old records when it ends.
      for (const { broker } of nodes.brokerNodes) if (broker !== undefined) clearCommitted(broker);
      traffic.faults.end();
      await this.#repair();
      await this.#noteEndedTransactions();
      // The requests that faults and pauses have held are appended first, so that their records go too.
      for (const node of nodes.brokerNodes) await node.whileRunning((_, process) => process.appended());
      await untilMarkersAreWritten(nodes, this.activity);
      await letDeadLettersEnd(nodes);
      await letReplicasCatchUp(nodes);
      const ends = logEnds(nodes).filter(isApplicationTopic);
      await settle(() => uncommitted(nodes, ends));
      const cleared = nodes.clearLogs(ends);
      this.earlierTransactions.note(ends);
      traffic.recorder.clear();
      traffic.emptyReads.endTest();
      traffic.findings.observation.clear();
      this.#startFaults();
      await cleared;
    });
  }

  async stop(): Promise<void> {
    const mistake = this.traffic.emptyReads.takeMistake();
    if ((this.traffic.findings.archive ?? this.traffic.findings.reporter) !== undefined)
      await this.traffic.findings.end();
    if (this.proxy !== undefined) await this.proxy.close();
    const stopped = this.nodes.stop();
    this.traffic.faults.end();
    this.activity.changed();
    await Promise.all([stopped, this.nodes.settings.tokens?.close(this), ...this.consoles.map((each) => each.close())]);
    if (mistake !== undefined) throw mistake;
  }

  async #startProxy(): Promise<void> {
    const { nodes } = this;
    const { proxy, logger } = nodes.settings;
    if (proxy === undefined) return;
    const brokers = { security: nodes.current.forConsole.security, consoleTarget: () => targetOf(nodes) };
    this.proxy = await startProxy(proxy, nodes.first.settings, brokers, logger);
  }

  /** Begins the faults and the turbulence that the options ask for, and the report to a surrounding run. */
  #startFaults(): void {
    const { initialFaults = [], turbulenceSeed } = this.nodes.settings;
    const { faults, findings, run } = this.traffic;
    if (run !== undefined) findings.reportTo(run.folder);
    if (this.#hunter !== undefined) faults.add(this.#hunter.decide);
    try {
      const unused = new Set(this.unusedRules);
      this.#unusedRules.clear();
      for (const rule of initialFaults) {
        const fault = faults.add(rule);
        if (unused.has(rule)) this.#unusedRules.set(rule, fault);
      }
    } catch (cause) {
      throw new ContentsError(`--faults: ${messageOf(cause)}`, { cause });
    }
    // A test that calls `clearFaults` means its own faults.
    if (this.#hunter !== undefined) faults.makeLasting();
    this.earlierTurbulence.keep(this.traffic.turbulence);
    this.traffic.turbulence =
      turbulenceSeed === undefined
        ? undefined
        : new Turbulence(turbulenceSeed, this.nodes.isCluster, this.#hunter === undefined);
  }

  #outage(): string | undefined {
    const failed = this.nodes.brokers().find(({ nodeId }) => this.traffic.faults.hasFailedDisk(nodeId));
    return outageOf(this.nodes) ?? (failed && `the disk of broker ${failed.nodeId} has failed`);
  }

  /** Undoes the failures of nodes, disks and the network. */
  async #repair(): Promise<void> {
    const { nodes, traffic } = this;
    nodes.heal();
    await nodes.bringControllersBack();
    await Promise.all(
      nodes.brokerNodes.map(async (node) => {
        node.resume();
        // Only a restart brings a failed log directory back. After a kill, the controller does not wait for the broker's session.
        if (traffic.faults.hasFailedDisk(node.nodeId))
          await (nodes.isCluster ? node.kill() : node.stop({ keepsPorts: true }));
        await node.start();
      }),
    );
    await this.#events.idle();
    await balance(nodes);
  }

  async #noteEndedTransactions(): Promise<void> {
    this.clearedTransactions.clear();
    for (const id of await transactionalIdsIn(this.nodes, [...ENDING, 'CompleteCommit', 'CompleteAbort'])) {
      const transaction = await lastTransaction(this.nodes, id);
      if (transaction !== undefined && transaction.state !== 'Ongoing')
        this.clearedTransactions.add(transaction.identity);
    }
  }
}
