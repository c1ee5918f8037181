import type { Clock, FaultHook } from '../../base/index.ts';
import type { BrokerConfig } from '../../config/index.ts';
import type { GroupEvent } from '../../groups/index.ts';
import { surroundingRun, type SurroundingRun } from '../../launch/index.ts';
import type { MetadataImage } from '../../metadata/index.ts';
import type { StoreFault, StoreOperation } from '../../adapters/object-store/index.ts';
import { ClientWatch, MemoryBudget, WATCH_BYTES, type Interceptor, type RunRequest } from '../../server/index.ts';
import type { Events } from '../faults/events.ts';
import { Faults, type FaultsOptions } from '../faults/faults.ts';
import { Counts, Exchange, Findings, GroupHistory, type Account } from '../../observing/index.ts';
import { warn } from '../../input/index.ts';
import type { BrokerHooks } from '../nodes/broker-node.ts';
import type { Nodes } from '../nodes/nodes.ts';
import { hasMemoryStore, type KitSettings } from '../nodes/settings.ts';
import { Recorder } from '../recording/recorder.ts';
import { testName } from '../access/test-runner.ts';
import type { Activity } from '../access/waiting.ts';
import type { Turbulence } from '../turbulence/turbulence.ts';
import { countedRequests } from './counted-requests.ts';
import { EmptyReads } from './empty-reads.ts';
import type { Hunter } from './hunter.ts';
import { observedNodes } from './observed-nodes.ts';
import { RetentionWarning } from './retention-warning.ts';
import { ReturningClients } from './returning-clients.ts';

/** Observes the requests of clients and their responses without changing them. */
interface Observer {
  requested(exchange: Exchange): void;
  /** @param reply the decoded response, before it is sent */
  answered?(exchange: Exchange, reply: unknown): void;
}

export interface TrafficOptions {
  readonly settings: KitSettings;
  readonly activity: Activity;
  readonly events: Events;
  readonly clock: Pick<Clock, 'now'>;
  /** Undefined while the nodes start or stop. */
  readonly image: () => MetadataImage | undefined;
  readonly usedProducerIds: Set<number>;
  readonly nodes: () => Nodes;
  readonly hunter: Hunter | undefined;
}

/** The path of each request of a client, on any broker: recorder, observers, faults, and then the handler. */
export class Traffic implements BrokerHooks {
  readonly recorder: Recorder;
  readonly history: GroupHistory;
  readonly returning: ReturningClients;
  readonly emptyReads: EmptyReads;
  readonly faults: Faults;
  /** It stays after its stop, for its report. */
  turbulence: Turbulence | undefined;
  readonly findings: Findings;
  /** The `ottla run` whose command has started these brokers. */
  readonly run: SurroundingRun | undefined;
  /** The test that has last used the control API, if its package names it. */
  namedTest: string | undefined;
  readonly usedProducerIds: Set<number>;
  readonly #activity: Activity;
  readonly #observers: readonly Observer[];
  readonly #budget: MemoryBudget;
  readonly #watches = new Map<number, ClientWatch>();
  readonly #isCluster: boolean;
  /** Undefined without `--coverage`. */
  readonly #counts: Counts | undefined;
  readonly #hunter: Hunter | undefined;

  constructor({ settings, activity, events, clock, image, usedProducerIds, nodes, hunter }: TrafficOptions) {
    const { brokers, logger, isInMemory } = settings;
    const config = brokers[0]?.config as BrokerConfig;
    const names = (topicId: string): string | undefined => image()?.topics.byId(topicId)?.name;
    const nodeIds = brokers.map((broker) => broker.config.get('node.id'));
    this.run = hunter === undefined ? surroundingRun() : undefined;
    const countsFolder = settings.countsFolder ?? this.run?.countsFolder;
    this.#counts = countsFolder === undefined ? undefined : Counts.in(countsFolder);
    this.recorder = new Recorder(clock);
    this.#budget = new MemoryBudget(WATCH_BYTES, image);
    // A test can ask for the history of a group that it has deleted.
    const ofKeptBrokers = settings.isKept === true ? this.#budget : undefined;
    const delayMs = config.get('group.initial.rebalance.delay.ms');
    this.history = new GroupHistory(clock, delayMs, ofKeptBrokers ?? new MemoryBudget(WATCH_BYTES));
    this.returning = new ReturningClients(logger);
    this.emptyReads = new EmptyReads(image, logger);
    this.faults = new Faults({
      activity,
      events,
      names,
      partitionCount: (topic) => image()?.topics.byName(topic)?.partitions.length,
      nodeIds,
      isInMemory,
      hasMemoryStore: hasMemoryStore(settings),
      logger,
      turbulence: () => this.turbulence,
      showsGaps: hunter !== undefined,
      onChange: this.run === undefined ? hunter?.onChange : this.#reportChange,
      checkNames: ({ topic, group }) => {
        if (topic !== undefined) this.emptyReads.noteUse(topic, `a fault for ${topic} has changed no request`);
        const doubt = group === undefined ? undefined : this.history.doubtOf(group);
        if (doubt?.meant === 'never') throw new Error(doubt.text);
        if (doubt !== undefined) warn(logger, doubt.text);
      },
    });
    this.findings = new Findings(observedNodes(nodes, this.faults), hunter?.checkOf, ofKeptBrokers);
    this.usedProducerIds = usedProducerIds;
    this.#activity = activity;
    this.#hunter = hunter;
    this.#isCluster = settings.controller !== undefined;
    const retention = new RetentionWarning(config, logger, () => ({ image: image(), now: clock.now() }));
    this.#observers = [this.history, this.returning, this.emptyReads, retention];
  }

  get account(): Account {
    return this.findings.observation.account;
  }

  readonly #reportChange: FaultsOptions['onChange'] = (_, { clientId }, isOfTurbulence) => {
    if (isOfTurbulence && this.turbulence?.seed === this.run?.turbulence) this.findings.reporter?.disturbed();
    else this.findings.reporter?.provoked(clientId ?? '');
  };

  readonly onGroupEvent = (event: GroupEvent): void => {
    this.history.changed(event);
    this.findings.observation.groupChanged(event);
    this.#activity.changed();
  };

  watchOf(nodeId: number): ClientWatch {
    const create = (): ClientWatch =>
      new ClientWatch(this.#budget, (...refusal) => this.findings.observation.refused(...refusal));
    return this.#watches.getOrInsertComputed(nodeId, create);
  }

  diskFaultOf(nodeId: number): FaultHook {
    return this.faults.ofDisk(nodeId);
  }

  storeFaultOf(operation: StoreOperation): StoreFault | undefined {
    return this.faults.ofStore(operation);
  }

  interceptorOf(nodeId: number): Interceptor {
    const observed = this.#activity.observed((frame, connection, run) => {
      const exchange = Exchange.read(frame, connection);
      if (exchange === undefined) return run();
      this.findings.reporter?.requested(this.namedTest ?? testName());
      for (const observer of this.#observers) observer.requested(exchange);
      const runObserved: RunRequest = (change, other) =>
        run((given) => {
          const changed = change === undefined ? given : change(given);
          const reply = this.#hunter?.replyOf(exchange.api.name, changed) ?? changed;
          for (const observer of this.#observers) observer.answered?.(exchange, reply);
          this.findings.reporter?.answered();
          return reply;
        }, other);
      return this.findings.observation.observe(nodeId, exchange, runObserved, (next) =>
        this.faults.intercept(nodeId, exchange, next),
      );
    });
    const counted = this.#counts === undefined ? observed : countedRequests(this.#counts, observed);
    return this.recorder.recorded(counted, this.#isCluster ? nodeId : undefined);
  }
}
