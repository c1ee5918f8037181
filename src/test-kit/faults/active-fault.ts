import { SeededRandom } from '../../base/index.ts';
import type { FaultDecision, FaultRequest, FaultRule } from '../api/index.ts';
import type { Exchange } from '../../observing/index.ts';
import { checkDecided, checkRule } from './fault-checks.ts';
import type { TopicPartition } from './partitions.ts';
import { matches, selectsAny } from './selecting.ts';

/** A rule or a function of a test, with its counters. */
export class ActiveFault {
  /** Without effects if a function decides. */
  readonly rule: FaultRule;
  /** For messages. */
  readonly text: string;
  /** The number of changed requests. */
  count = 0;
  /** The error of the test's function, after which the fault is off. */
  failure: Error | undefined;
  readonly #decide: FaultDecision | undefined;
  readonly #random: SeededRandom;
  /** The number of requests that the filter has selected. */
  #seen = 0;

  /** @param nodeId limits the fault to one broker */
  constructor(given: FaultRule | FaultDecision, nodeId: number | undefined) {
    const isFunction = typeof given === 'function';
    if (!isFunction) checkRule(given);
    if (!isFunction && given.remoteStorage !== undefined && nodeId !== undefined)
      throw new Error('all brokers share the remote storage: add its fault to the cluster');
    const rule = isFunction ? {} : given;
    if ((isFunction ? given : rule.when)?.constructor.name === 'AsyncFunction')
      throw new Error('the function of a fault must not be async');
    if (nodeId !== undefined && (rule.nodeId ?? nodeId) !== nodeId)
      throw new Error(`a fault of broker ${nodeId} cannot select broker ${rule.nodeId}`);
    this.rule = nodeId === undefined ? rule : { ...rule, nodeId };
    this.text = isFunction ? 'function' : JSON.stringify(this.rule);
    this.#decide = isFunction ? given : undefined;
    this.#random = new SeededRandom(rule.seed ?? 1);
  }

  /** False if an idle consumer would use up a fault that is meant for the test's next request. */
  get reachesEarlierFetches(): boolean {
    const { api, times, call } = this.rule;
    return api !== undefined || (times ?? call) === undefined;
  }

  isOn(nodeId: number): boolean {
    return (this.rule.nodeId ?? nodeId) === nodeId;
  }

  selects(nodeId: number, exchange: Exchange, partitions: readonly TopicPartition[]): boolean {
    const isOfRequests = (this.rule.disk ?? this.rule.remoteStorage) === undefined;
    return isOfRequests && this.isOn(nodeId) && matches(this.rule, exchange, partitions);
  }

  /** The rule for a request that the filter selects; undefined leaves it unchanged. Throws the errors of the test's function. */
  ruleFor(request: FaultRequest, partitions: readonly TopicPartition[]): FaultRule | undefined {
    if (this.#decide !== undefined) {
      const effect = this.#decide(request) ?? false;
      if (effect === false) return undefined;
      checkDecided(effect, request.api);
      if (effect.error !== undefined && !selectsAny(effect, partitions)) return undefined;
      this.count++;
      return effect;
    }
    const isSelected: unknown = this.rule.when === undefined || this.rule.when(request);
    if (typeof isSelected !== 'boolean') throw new Error(`when must return true or false, not ${typeof isSelected}`);
    return isSelected && this.takes() ? this.rule : undefined;
  }

  /** Counts a selected request or disk operation. Returns whether `call`, `times` and `probability` let the fault change it. */
  takes(): boolean {
    const { call, times = Infinity, probability = 1 } = this.rule;
    this.#seen++;
    if (call !== undefined && this.#seen !== call) return false;
    if (this.count >= times || this.#random.below(1_000_000) >= probability * 1_000_000) return false;
    this.count++;
    return true;
  }
}
