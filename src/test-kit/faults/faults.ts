import { counted, FileError, milliseconds, systemClock, type FaultHook, type Logger } from '../../base/index.ts';
import type { StoreFault, StoreOperation } from '../../adapters/object-store/index.ts';
import type { BegunRequest, RunRequest } from '../../server/index.ts';
import { Fetch } from '../../wire/messages/index.ts';
import type { Fault, FaultDecision, FaultRequest, FaultRule } from '../api/index.ts';
import { check, warn, whole } from '../../input/index.ts';
import { Exchange, type TopicNames } from '../../observing/index.ts';
import { postponed } from '../nodes/postponing.ts';
import { checkWaitOptions, type Activity } from '../access/waiting.ts';
import { ActiveFault } from './active-fault.ts';
import { applyEffect, CLOSED, unlessBehindDropped } from './effects.ts';
import type { Events } from './events.ts';
import { FetchedPartitions } from './fetched-partitions.ts';
import { LongPolls } from './long-polls.ts';
import { groupsIn, isAt, partitionsIn, type TopicPartition } from './partitions.ts';
import { isIn, obstacleTo } from './selecting.ts';
import { ShareFetches } from './share-fetches.ts';
import { selectsOperation, storeFaultOf } from './store-faults.ts';
import { withWrongChecksum } from './wrong-checksums.ts';
import { apiCalled } from './fault-checks.ts';

interface RuleSource {
  readonly isOn: boolean;
  ruleFor(exchange: Exchange, partitions: readonly TopicPartition[]): FaultRule | undefined;
  stop(): void;
}

export interface FaultsOptions {
  readonly activity: Activity;
  readonly events: Events;
  readonly names: TopicNames;
  /** Undefined for a topic that does not exist. */
  readonly partitionCount: (topic: string) => number | undefined;
  readonly nodeIds: readonly number[];
  readonly isInMemory: boolean;
  readonly hasMemoryStore: boolean;
  readonly logger: Logger;
  /** Throws if the topic or group of a rule is misspelt. */
  readonly checkNames: (rule: FaultRule) => void;
  /** Decides about the requests that no fault changes. */
  readonly turbulence: () => RuleSource | undefined;
  readonly showsGaps: boolean;
  readonly onChange: ((rule: FaultRule, request: FaultRequest, isOfTurbulence: boolean) => void) | undefined;
}

interface Intercepted {
  readonly nodeId: number;
  readonly exchange: Exchange;
  readonly partitions: readonly TopicPartition[];
}

const FETCHES: ReadonlySet<string> = new Set(['Fetch', 'ShareFetch']);

/** Applies the faults of a test to the requests of clients and to the files of brokers. */
export class Faults {
  readonly #options: FaultsOptions;
  readonly #active = new Set<ActiveFault>();
  /** The faults that only `end` removes. */
  #lasting: ReadonlySet<ActiveFault> = new Set();
  readonly #fetched: FetchedPartitions;
  readonly #shareFetches: ShareFetches;
  readonly #longPolls = new LongPolls();
  /** Each function releases a request that is delayed or gets no answer. */
  readonly #held = new Set<() => void>();
  readonly #failedDisks = new Set<number>();
  /** The number of calls of `end`. */
  #ends = 0;

  constructor(options: FaultsOptions) {
    this.#options = options;
    this.#fetched = new FetchedPartitions(options.names);
    this.#shareFetches = new ShareFetches(options.names);
  }

  /** @param nodeId limits the fault to one broker */
  add(given: FaultRule | FaultDecision, nodeId?: number): Fault {
    const { activity, nodeIds, isInMemory, hasMemoryStore } = this.#options;
    const fault = new ActiveFault(given, nodeId);
    if (!nodeIds.some((id) => fault.isOn(id)))
      throw new Error(`there is no broker ${fault.rule.nodeId}, only ${nodeIds.join(', ')}`);
    if (fault.rule.disk !== undefined && !isInMemory)
      throw new Error('only a disk in memory can fail: start the broker without dataDir');
    if (fault.rule.remoteStorage !== undefined && !hasMemoryStore)
      throw new Error('only remote storage in memory can fail: start the broker with remoteStorage: true');
    this.#options.checkNames(fault.rule);
    const lack = this.#missingPartition(fault.rule);
    if (lack !== undefined) throw new Error(lack);
    for (const api of [fault.rule.api ?? []].flat()) {
      const obstacle = obstacleTo(fault.rule, apiCalled(api));
      if (obstacle !== undefined) warn(this.#options.logger, obstacle);
    }
    this.#active.add(fault);
    this.#longPolls.endFor(fault);
    const changed = (): number => {
      if (fault.failure !== undefined) throw fault.failure;
      return fault.count;
    };
    return {
      get count() {
        return changed();
      },
      async wait(count = 1, options = {}) {
        check(whole, count, 'count');
        checkWaitOptions('wait', options);
        if (count === 0 && milliseconds(options.timeout ?? 0) > 0)
          throw new Error('a wait for 0 changed requests would pass at once, whatever its timeout');
        if (changed() >= count) return;
        await activity.until(async () => (changed() >= count ? true : undefined), {
          timeout: options.timeout,
          missing: () => `the fault ${fault.text} has changed ${fault.count} requests, not ${count}`,
        });
      },
      remove: () => void this.#active.delete(fault),
    };
  }

  #missingPartition({ topic, partition }: FaultRule): string | undefined {
    const count = topic === undefined ? undefined : this.#options.partitionCount(topic);
    if (count === undefined || partition === undefined || partition < count) return undefined;
    return `a fault selects partition ${partition} of ${topic}, which has ${counted(count, 'partition')}, numbered from 0`;
  }

  /** The active faults, which the caller may remove. */
  get active(): Set<ActiveFault> {
    return this.#active;
  }

  /** Lets the active faults outlast `clear`. */
  makeLasting(): void {
    this.#lasting = new Set(this.#active);
  }

  clear(): void {
    for (const fault of this.#active) if (!this.#lasting.has(fault)) this.#active.delete(fault);
  }

  /** Removes all faults at the end of a test, and releases the requests that they hold. */
  end(): void {
    // The topic may have been created after its fault.
    for (const { rule, count } of this.#active) {
      const lack = count === 0 ? this.#missingPartition(rule) : undefined;
      if (lack !== undefined) warn(this.#options.logger, lack);
    }
    this.#active.clear();
    this.#options.turbulence()?.stop();
    this.#ends++;
    for (const release of this.#held) release();
  }

  /** The hook for the disk of a broker that starts. */
  ofDisk(nodeId: number): FaultHook {
    this.#failedDisks.delete(nodeId);
    return (operation, path) => {
      for (const fault of this.#active) {
        if (fault.rule.disk !== operation || !fault.isOn(nodeId) || !isIn(path, fault.rule) || !fault.takes()) continue;
        this.#failedDisks.add(nodeId);
        throw new FileError('EIO', operation, path);
      }
    };
  }

  /** The hook for remote storage. */
  ofStore(operation: StoreOperation): StoreFault | undefined {
    const fault = [...this.#active].find((each) => selectsOperation(each.rule, operation) && each.takes());
    if (fault !== undefined) this.#options.activity.changed();
    return fault && storeFaultOf(fault.rule);
  }

  /** Whether an operation has failed since the last start of the broker. */
  hasFailedDisk(nodeId: number): boolean {
    return this.#failedDisks.has(nodeId);
  }

  /** Applies the first fault that matches. */
  intercept(nodeId: number, given: Exchange, runGiven: RunRequest): BegunRequest {
    const shareFetch = this.#shareFetches.read(given, runGiven);
    const { exchange, run: runWhole } = shareFetch ?? { exchange: given, run: unlessBehindDropped(given, runGiven) };
    // Fetch requests are read even without faults, because a later one can affect the partitions of an existing fetch session.
    const fetch = exchange.bodyOf(Fetch.request);
    const fetched = fetch ? this.#fetched.of(exchange.connection, fetch) : shareFetch?.partitions;
    if (fetched !== undefined) this.#longPolls.note(nodeId, exchange, fetched);
    const source = this.#options.turbulence();
    const turbulence = source?.isOn === true ? source : undefined;
    if (this.#active.size === 0 && turbulence === undefined) return runWhole();
    const damages = fetched !== undefined && [...this.#active].some(({ rule }) => rule.corrupt);
    const run = damages
      ? withWrongChecksum(exchange, this.#options.names, (filled) => this.#toDamage(nodeId, exchange, filled), runWhole)
      : runWhole;
    const partitions = fetched ?? partitionsIn(exchange.body, this.#options.names);
    const begun = this.#applyFirst(this.#active, { nodeId, exchange, partitions }, run);
    if (begun !== undefined) return begun;
    const rule = turbulence?.ruleFor(exchange, partitions);
    if (rule === undefined) return run();
    this.#options.onChange?.(rule, requestOf(nodeId, exchange, partitions), true);
    return this.#begin(rule, { nodeId, exchange, partitions }, run);
  }

  /** The partition whose first batch gets a wrong checksum. */
  #toDamage(nodeId: number, exchange: Exchange, filled: readonly TopicPartition[]): TopicPartition | undefined {
    const request = requestOf(nodeId, exchange, filled);
    for (const fault of this.#active) {
      const rule =
        fault.rule.corrupt && fault.selects(nodeId, exchange, filled) && this.#ruleOf(fault, request, filled);
      if (!rule) continue;
      this.#options.activity.changed();
      this.#options.onChange?.(rule, request, false);
      return filled.find((at) => isAt(rule, at));
    }
    return undefined;
  }

  /** Undefined if none of the faults changes the request. */
  #applyFirst(faults: Iterable<ActiveFault>, request: Intercepted, run: RunRequest): BegunRequest | undefined {
    const { nodeId, exchange, partitions } = request;
    for (const fault of faults) {
      // A fault for a topic's leader must not fail the request for a group's offsets, which clients would not retry.
      const visible = fault.rule.api === undefined && groupsIn(exchange.body).length > 0 ? [] : partitions;
      if (fault.rule.corrupt || !fault.selects(nodeId, exchange, visible)) continue;
      const rule = this.#ruleOf(fault, requestOf(nodeId, exchange, visible), partitions);
      if (rule === undefined) continue;
      this.#options.activity.changed();
      this.#options.onChange?.(rule, requestOf(nodeId, exchange, partitions), false);
      this.#shareFetches.changed(exchange, rule);
      return this.#begin(rule, request, run);
    }
    return undefined;
  }

  /** An error in the function of a test must reach the test, not look like a fault to the client. */
  #ruleOf(fault: ActiveFault, request: FaultRequest, partitions: readonly TopicPartition[]): FaultRule | undefined {
    try {
      return fault.ruleFor(request, partitions);
    } catch (cause) {
      fault.failure = new Error(`the function of a fault failed for ${request.api}: ${String(cause)}`, { cause });
      this.#active.delete(fault);
      warn(this.#options.logger, fault.failure.message);
      return undefined;
    }
  }

  #begin(rule: FaultRule, { nodeId, exchange, partitions }: Intercepted, run: RunRequest): BegunRequest {
    const { names, showsGaps } = this.#options;
    const request = { exchange, partitions, names, showsGaps, ended: () => this.#hold(Infinity) };
    const delayMs = milliseconds(rule.delay ?? 0);
    const { event } = rule;
    if (delayMs === 0 && event === undefined) return applyEffect(rule, request, run);
    const kept = Exchange.read(Buffer.from(exchange.frame), exchange.connection) ?? exchange;
    let effect = rule;
    const due = async (): Promise<void> => {
      const ends = this.#ends;
      if (delayMs > 0) await this.#hold(delayMs);
      // The end of a test releases the request, and its event must not disturb the next test.
      if (event === undefined || this.#ends !== ends) return;
      const selected = partitions.filter((at) => isAt(rule, at));
      const error = await this.#options.events.cause(event, kept, selected);
      if (error !== undefined) effect = { ...rule, error };
    };
    const earlier = new Set(this.#active);
    const begun = postponed(due(), kept.frame, run, (_, runKept) => {
      const rest = partitions.filter((at) => effect.error === undefined || !isAt(effect, at));
      const runDue = this.#withNewFaults(earlier, { nodeId, exchange: kept, partitions: rest }, runKept);
      return applyEffect(effect, { ...request, exchange: kept }, runDue);
    });
    return rule.truncate === undefined ? begun : { ...begun, closing: CLOSED };
  }

  /** A delayed fetch gets the faults that were added meanwhile, because it would otherwise deliver the test's next record. */
  #withNewFaults(earlier: ReadonlySet<ActiveFault>, request: Intercepted, run: RunRequest): RunRequest {
    const { exchange, partitions } = request;
    if (!FETCHES.has(exchange.api.name) || partitions.length === 0) return run;
    const added = [...this.#active].filter((fault) => !earlier.has(fault) && fault.reachesEarlierFetches);
    return (change = (reply) => reply, frame = exchange.frame) => {
      const changed = { ...request, exchange: Exchange.read(frame, exchange.connection) ?? exchange };
      const runBoth: RunRequest = (inner = (reply) => reply, other = frame) =>
        run((reply) => change(inner(reply)), other);
      return this.#applyFirst(added, changed, runBoth) ?? runBoth();
    };
  }

  /** Resolves after the time, or at `end`. */
  #hold(ms: number): Promise<void> {
    return new Promise((done) => {
      const release = (): void => {
        timer.cancel();
        this.#held.delete(release);
        done();
      };
      const timer = systemClock.after(ms, release);
      this.#held.add(release);
    });
  }
}

function requestOf(
  nodeId: number,
  { api, version, clientId, body }: Exchange,
  partitions: readonly TopicPartition[],
): FaultRequest {
  return {
    api: api.name,
    version,
    clientId,
    nodeId,
    topics: [...new Set(partitions.map(({ topic }) => topic))],
    partitions: partitions.flatMap(({ topic, partition }) => (partition === undefined ? [] : { topic, partition })),
    body: (body ?? {}) as FaultRequest['body'],
  };
}
