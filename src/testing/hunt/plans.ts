/** The faults of each run of a search. They aim at the requests that a calm run has shown. */
import { SeededRandom } from '../../base/index.ts';
import { MAX_TURBULENCE_SEED } from '../../launch/index.ts';
import type { Caller } from './ledger.ts';
import type { HuntRule } from './rules.ts';
import type { Plan, Trial } from './trial.ts';

/** Longer than the retries of Sarama and kafka-go. */
const SHORT_OUTAGE_S = 8;
/** Longer than `delivery.timeout.ms` of Java. */
const LONGEST_OUTAGE_S = 125;
const COMMITS = ['OffsetCommit', 'TxnOffsetCommit', 'EndTxn', 'ShareAcknowledge'];

interface Aim {
  readonly calm: Trial;
  readonly random: SeededRandom;
  /** How often the search has been through all scenarios. */
  readonly round: number;
}

/** Returns no rules if the application has no request that fits. */
type Scenario = (aim: Aim) => HuntRule[];

const callersOf = (callers: Iterable<Caller>, ...apis: string[]): Caller[] =>
  [...callers].filter(({ api }) => apis.includes(api));

const pick = (random: SeededRandom, callers: readonly Caller[]): Caller | undefined =>
  callers.length === 0 ? undefined : random.pick(callers);

/** A client without an id has no filter. */
const at = ({ api, clientId }: Caller, call: number): HuntRule => ({ api, ...(clientId !== '' && { clientId }), call });

/** A request in the first two thirds, so that work remains after it. It is not the first one if there are others. */
const early = (random: SeededRandom, { calls }: Caller): number =>
  Math.min(calls, 2 + random.below(Math.max(Math.floor((calls * 2) / 3) - 1, 1)));

/** Prefers the requests of `--app`. */
function producerOf({ calm, random, round }: Aim): Caller | undefined {
  const ofApp = callersOf(calm.application.callers, 'Produce');
  return pick(random, ofApp.length > 0 && round % 4 !== 3 ? ofApp : callersOf(calm.ledger.callers.values(), 'Produce'));
}

const killAfterCommit: Scenario = ({ calm, random }) => {
  const caller = pick(random, callersOf(calm.application.callers, ...COMMITS));
  return caller === undefined ? [] : [{ ...at(caller, early(random, caller)), kill: 'after' }];
};

const killBeforeCommit: Scenario = ({ calm, random, round }) => {
  const caller = pick(random, callersOf(calm.application.callers, ...COMMITS));
  return caller === undefined ? [] : [{ ...at(caller, round === 0 ? 1 : early(random, caller)), kill: 'before' }];
};

const killInWrite: Scenario = ({ calm, random, round }) => {
  const caller = pick(random, callersOf(calm.application.callers, 'Produce'));
  const kill = round % 2 === 0 ? 'before' : 'after';
  return caller === undefined ? [] : [{ ...at(caller, early(random, caller)), kill }];
};

/** A consumer returns to a group with offsets, and its coordinator answers slowly. */
const slowReturn: Scenario = (aim) => {
  const caller = pick(aim.random, callersOf(aim.calm.ledger.callers.values(), 'OffsetCommit'));
  if (caller === undefined) return [];
  const kill = aim.round % 2 === 0 ? killAfterCommit(aim) : [];
  const leave: HuntRule[] =
    kill.length > 0 ? kill : [{ ...at(caller, early(aim.random, caller)), event: 'memberExpires' }];
  return [...leave, { api: 'OffsetFetch', delay: '1500 ms' }];
};

const BURST_RULES = 6;

/** Failures in quick succession, so that some of them hit retries. */
const burstOf =
  (effects: readonly HuntRule[]): Scenario =>
  (aim) => {
    const caller = producerOf(aim);
    if (caller?.isAnswered !== true) return [];
    let call = early(aim.random, caller);
    return Array.from({ length: BURST_RULES }, () => {
      const rule = { ...at(caller, call), ...aim.random.pick(effects) };
      call += 1 + aim.random.below(3);
      return rule;
    }).toReversed();
  };

/** An idempotent producer must recover from a gap in one partition while it does not know the fate of a batch for another. */
const refusalInDoubt: Scenario = (aim) => {
  const caller = producerOf(aim);
  if (caller?.isAnswered !== true) return [];
  const call = early(aim.random, caller);
  return [
    { ...at(caller, call + 1), close: 'after', delay: '500 ms' },
    { ...at(caller, call), error: 'NOT_LEADER_OR_FOLLOWER', delay: '250 ms' },
  ];
};

const outageOf =
  (seconds: (aim: Aim) => number | undefined, closesInRound: (round: number) => boolean): Scenario =>
  (aim) => {
    const caller = producerOf(aim);
    const length = seconds(aim);
    if (caller === undefined || length === undefined) return [];
    const closes = closesInRound(aim.round) || !caller.isAnswered;
    return [{ ...at(caller, early(aim.random, caller)), outage: `${length} s`, ...(closes && { close: 'before' }) }];
  };

/** A long outage costs as much time as many other runs, so most rounds have none. */
function longOutageSeconds({ calm, round }: Aim): number | undefined {
  const seconds = Math.min(Math.ceil(calm.ledger.longestTimeoutMs / 1_000) + SHORT_OUTAGE_S, LONGEST_OUTAGE_S);
  return [seconds, undefined, seconds, undefined, LONGEST_OUTAGE_S][round % 10];
}

const SCENARIOS: readonly (readonly [name: string, scenario: Scenario | undefined])[] = [
  ['a kill after a commit', killAfterCommit],
  ['turbulence', undefined],
  ['a kill before a commit', killBeforeCommit],
  ['a slow coordinator', slowReturn],
  ['moving leaders', burstOf([{ event: 'leaderMoves' }])],
  [
    'failing writes',
    // The delay lets further requests queue behind the one that fails.
    burstOf([
      { close: 'after', delay: '50 ms' },
      { error: 'NOT_LEADER_OR_FOLLOWER', delay: '50 ms' },
      { error: 'NOT_LEADER_OR_FOLLOWER' },
      { close: 'after' },
      { close: 'before' },
    ]),
  ],
  ['a refusal beside a lost response', refusalInDoubt],
  ['a kill during a write', killInWrite],
  ['turbulence', undefined],
  [
    'a short outage',
    outageOf(
      () => SHORT_OUTAGE_S,
      (round) => round % 2 === 1,
    ),
  ],
  ['a long outage', outageOf(longOutageSeconds, (round) => round % 10 === 2)],
];

/** One plan for each seed from this one on, except those whose scenario does not fit. Every second round adds turbulence to all. */
export function* plansFrom(firstSeed: number, calm: Trial): Generator<Plan, never> {
  for (let seed = firstSeed; ; seed = (seed + 1) % (MAX_TURBULENCE_SEED + 1)) {
    const index = Math.max(seed - 1, 0);
    const [name, scenario] = SCENARIOS[index % SCENARIOS.length] ?? [];
    const round = Math.floor(index / SCENARIOS.length);
    const rules = scenario?.({ calm, round, random: new SeededRandom(seed) });
    if (rules === undefined) yield { name: `seed ${seed}, ${name}`, rules: [], turbulenceSeed: seed };
    else if (rules.length > 0 && round % 2 === 0) yield { name: `seed ${seed}, ${name}`, rules };
    else if (rules.length > 0) yield { name: `seed ${seed}, ${name} in turbulence`, rules, turbulenceSeed: seed };
  }
}
