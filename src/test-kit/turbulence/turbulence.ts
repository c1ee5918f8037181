import { SeededRandom, systemRandom } from '../../base/index.ts';
import { MAX_TURBULENCE_SEED } from '../../settings/index.ts';
import type { FaultRule, TurbulenceOptions, TurbulenceReport } from '../api/index.ts';
import type { TopicPartition } from '../faults/partitions.ts';
import { stableName, type Exchange } from '../../observing/index.ts';
import { check, closedObject, number } from '../../input/index.ts';
import { ClientBugs } from './client-bugs.ts';
import { DISTURBANCES, type Disturbance } from './disturbances.ts';

/** After this many requests of an API, the chances fall with each further one, so that a long test still makes progress. */
const FIRST_REQUESTS = 20;
const MIN_SHARE_OF_CHANCE = 0.02;
/** The requests of the API that do not fail after a failure: the retry, and one more. */
const SPARED_REQUESTS = 2;

/** A failure that this many clients have not survived spares their successors. */
const MAX_VICTIMS = 2;

const MAX_FAULTS = 1_000;
const MAX_COUNTERS = 50_000;

interface Victim {
  readonly counter: Counter;
  /** The number of counters at the failure. */
  readonly counters: number;
}

interface Counter {
  /** The number of counters before this one. */
  readonly index: number;
  requests: number;
  lastFailure: number;
}

/** Checks the options, and chooses a seed if they have none. */
export function seedOf(options: TurbulenceOptions): number {
  check(closedObject({}, { seed: number }), options, 'turbulence');
  const { seed = systemRandom.below(MAX_TURBULENCE_SEED + 1) } = options;
  if (!Number.isInteger(seed) || seed < 0 || seed > MAX_TURBULENCE_SEED)
    throw new Error(`seed is ${seed}: it must be a whole number from 0 to ${MAX_TURBULENCE_SEED}`);
  return seed;
}

/**
 * Chooses fault rules for requests. A choice depends on the seed, the API, and the number of the request among those of its client
 * id. So it does not depend on the order in which the requests of different clients arrive.
 */
export class Turbulence {
  readonly seed: number;
  #isOn = true;
  /** By the filter of a rule. Each counts what `call` counts in a rule with that filter. */
  readonly #counters = new Map<string, Counter>();
  #hasLostCounters = false;
  readonly #faults: FaultRule[] = [];
  #omitted = 0;
  /** The clients that a failure has hit, by its API and the number of its request. */
  readonly #victims = new Map<string, Victim[]>();
  readonly #bugs: ClientBugs | undefined;

  constructor(seed: number, isCluster: boolean, avoidsClientBugs = true) {
    this.seed = seed;
    this.#bugs = avoidsClientBugs ? new ClientBugs(isCluster) : undefined;
  }

  get isOn(): boolean {
    return this.#isOn;
  }

  stop(): void {
    this.#isOn = false;
    this.#victims.clear();
    this.#counters.clear();
  }

  /** Undefined leaves the request unchanged. */
  ruleFor(exchange: Exchange, partitions: readonly TopicPartition[]): FaultRule | undefined {
    const { api } = exchange;
    const clientId = exchange.clientId && stableName(exchange.clientId);
    this.#bugs?.requested(exchange);
    const disturbances = DISTURBANCES[api.name];
    if (disturbances === undefined || exchange.body === undefined) return undefined;
    if (this.#counters.size > MAX_COUNTERS) {
      this.#counters.clear();
      this.#victims.clear();
      this.#hasLostCounters = true;
    }
    // No filter selects only the clients without an id, so their rules count the requests of all clients.
    const ofApi = this.#count({ api: api.name });
    const ofClient = clientId === null ? ofApi : this.#count({ api: api.name, clientId });
    const ofPartitions =
      clientId !== null && disturbances.some(({ isOfPartition }) => isOfPartition)
        ? partitions.flatMap(({ topic, partition }) =>
            partition === undefined ? [] : this.#count({ api: api.name, clientId, topic, partition }),
          )
        : [];

    const { counter } = ofClient;
    const random = randomOf([this.seed, api.apiKey, counter.requests]);
    const chosen = choose(disturbances, counter.requests, random);
    if (chosen === undefined || chosen.fits?.(exchange) === false) return undefined;
    if (chosen.isFailure) {
      if (counter.requests <= counter.lastFailure + SPARED_REQUESTS) return undefined;
      if (!this.#hits(api.name, counter)) return undefined;
      counter.lastFailure = counter.requests;
    }
    const selected = chosen.isOfPartition && ofPartitions.length > 0 ? random.pick(ofPartitions) : ofClient;
    const effect = this.#bugs?.harmless(chosen.effect, exchange) ?? chosen.effect;
    const rule = { ...selected.filter, call: selected.counter.requests, ...effect };
    if (this.#faults.length < MAX_FAULTS && !this.#hasLostCounters) this.#faults.push(rule);
    else this.#omitted++;
    return rule;
  }

  /** Newest first, because a rule does not count the requests that a rule before it changes. */
  report(): TurbulenceReport {
    return { seed: this.seed, faults: this.#faults.toReversed(), omitted: this.#omitted };
  }

  /** For the output of a failed test. */
  describe(): string {
    const { seed, faults, omitted } = this.report();
    const count = faults.length + omitted;
    const done = `Turbulence with the seed ${seed} has changed ${count} ${count === 1 ? 'request' : 'requests'}.`;
    if (faults.length === 0) return done;
    const listed = omitted === 0 ? 'As' : `The first ${faults.length} as`;
    const lines = faults.map((rule) => `  ${JSON.stringify(rule)}`);
    return `${done} ${listed} fault rules, newest first:\n[\n${lines.join(',\n')}\n]`;
  }

  /** An application that replaces its client after a failure, with a new id each time, would otherwise meet that failure for ever. */
  #hits(api: string, counter: Counter): boolean {
    const key = `${api} ${counter.requests}`;
    const gone = (this.#victims.get(key) ?? []).filter((victim) => victim.counter.requests === counter.requests);
    if (gone.filter(({ counters }) => counters <= counter.index).length >= MAX_VICTIMS) return false;
    this.#victims.set(key, [...gone, { counter, counters: this.#counters.size }]);
    return true;
  }

  #count(filter: FaultRule): { readonly filter: FaultRule; readonly counter: Counter } {
    const key = JSON.stringify(filter);
    let counter = this.#counters.get(key);
    if (counter === undefined)
      this.#counters.set(key, (counter = { index: this.#counters.size, requests: 0, lastFailure: -Infinity }));
    counter.requests++;
    return { filter, counter };
  }
}

function randomOf(numbers: readonly number[]): SeededRandom {
  return numbers.reduce((random, each) => new SeededRandom(random.below(2 ** 32) ^ each), new SeededRandom(0));
}

/** @param request its number, from 1 */
function choose(disturbances: readonly Disturbance[], request: number, random: SeededRandom): Disturbance | undefined {
  const share = Math.max(Math.min(FIRST_REQUESTS / request, 1), MIN_SHARE_OF_CHANCE);
  let percent = random.below(1_000_000) / 10_000 / share;
  return disturbances.find((each) => (percent -= each.percent) < 0);
}
