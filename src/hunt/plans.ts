/** The faults of each run of a search. They aim at the requests that the calm runs have shown. */
import { SeededRandom } from '../base/index.ts';
import { MAX_TURBULENCE_SEED } from '../launch/index.ts';
import type { Caller } from './ledger.ts';
import type { HuntRule } from './rules.ts';
import type { Calm, Plan, Run } from './run.ts';

/** Longer than the retries of Sarama and kafka-go. */
const SHORT_OUTAGE_S = 8;
/** Longer than the default `delivery.timeout.ms` of Java and of librdkafka. */
const LONGEST_OUTAGE_S = { java: 125, librdkafka: 305 } as const;
const COMMITS = ['OffsetCommit', 'TxnOffsetCommit', 'EndTxn', 'ShareAcknowledge'];

interface Aim {
  readonly calm: Calm;
  readonly random: SeededRandom;
  /** How often the search has been through all scenarios. */
  readonly round: number;
}

/** The requests of a caller that came while there was work, by their numbers from 1. */
interface Target extends Caller {
  readonly from: number;
  readonly to: number;
}

/** Returns no rules if no request fits. */
type Scenario = (aim: Aim) => HuntRule[];

/** A fault after the last result tests nothing, and a request that only one calm run had may not come again. */
function targetOf({ calm, random }: Aim, callers: Iterable<Caller>, ...apis: string[]): Target | undefined {
  const countBefore = ({ ledger }: Run, { api, clientId }: Caller, atMs = ledger.workMs): number =>
    ledger.callers.get(`${api} ${clientId}`)?.times.filter((each) => each <= atMs).length ?? 0;
  const targets = [...callers].flatMap((caller) => {
    if (!apis.includes(caller.api)) return [];
    const to = Math.min(countBefore(calm.first, caller), countBefore(calm.second, caller));
    const idle = countBefore(calm.second, caller, calm.second.ledger.deliveries[0]?.atMs ?? 0);
    return to === 0 ? [] : { ...caller, from: caller.api === 'Fetch' ? Math.min(idle + 1, to) : 1, to };
  });
  return targets.length === 0 ? undefined : random.pick(targets);
}

const ofApp = (aim: Aim, ...apis: string[]): Target | undefined =>
  targetOf(aim, aim.calm.second.application.callers, ...apis);
const ofAnyone = (aim: Aim, ...apis: string[]): Target | undefined =>
  targetOf(aim, aim.calm.second.ledger.callers.values(), ...apis);

/** Prefers the requests of `--app`. */
const producerOf = (aim: Aim): Target | undefined =>
  (aim.round % 4 === 3 ? undefined : ofApp(aim, 'Produce')) ?? ofAnyone(aim, 'Produce');

/** A client without an id has no filter. */
const at = ({ api, clientId }: Caller, call: number): HuntRule => ({ api, ...(clientId !== '' && { clientId }), call });

/** A request in the first two thirds, so that work remains after it. It is not the first one if there are others. */
const early = ({ random }: Aim, { from, to }: Target): number =>
  Math.min(to, from + 1 + random.below(Math.max(Math.floor(((to - from + 1) * 2) / 3) - 1, 1)));

const earlyRule = (aim: Aim, target: Target | undefined, effect: HuntRule): HuntRule[] =>
  target === undefined ? [] : [{ ...at(target, early(aim, target)), ...effect }];

const killAtCommit =
  (kill: 'before' | 'after'): Scenario =>
  (aim) => {
    const target = ofApp(aim, ...COMMITS);
    return target === undefined ? [] : [{ ...at(target, aim.round === 0 ? 1 : early(aim, target)), kill }];
  };

/** A request that shows that the application is at work. */
const atWork = (aim: Aim): Target | undefined => ofApp(aim, 'Produce') ?? ofApp(aim, 'Fetch', 'ShareFetch');

const killAtWork: Scenario = (aim) => earlyRule(aim, atWork(aim), { kill: aim.round % 2 === 0 ? 'before' : 'after' });

const rollingDeployment: Scenario = (aim) =>
  aim.calm.second.ledger.hasMembers && aim.calm.second.application.readyMs !== undefined
    ? earlyRule(aim, atWork(aim), { deploy: 'rolling' })
    : [];

/** A consumer returns to a group with offsets, and its coordinator answers slowly. */
const slowReturn: Scenario = (aim) => {
  const kill = aim.round % 2 === 0 ? earlyRule(aim, ofApp(aim, 'OffsetCommit'), { kill: 'after' }) : [];
  const leave = kill.length > 0 ? kill : earlyRule(aim, ofAnyone(aim, 'OffsetCommit'), { event: 'memberExpires' });
  return leave.length === 0 ? [] : [...leave, { api: 'OffsetFetch', delay: '1500 ms' }];
};

const BURST_RULES = 6;

/** Failures in quick succession, so that some of them hit retries. */
const burstOf =
  (effects: readonly HuntRule[]): Scenario =>
  (aim) => {
    const target = producerOf(aim);
    if (target?.isAnswered !== true) return [];
    let call = early(aim, target);
    return Array.from({ length: BURST_RULES }, () => {
      const rule = { ...at(target, call), ...aim.random.pick(effects) };
      call += 1 + aim.random.below(3);
      return rule;
    }).toReversed();
  };

/** An idempotent producer must recover from a gap in one partition while it does not know the fate of a batch for another. */
const refusalInDoubt: Scenario = (aim) => {
  const target = producerOf(aim);
  if (target?.isAnswered !== true) return [];
  const call = early(aim, target);
  return [
    { ...at(target, call + 1), close: 'after', delay: '500 ms' },
    { ...at(target, call), error: 'NOT_LEADER_OR_FOLLOWER', delay: '250 ms' },
  ];
};

function outage(aim: Aim, target: Target | undefined, seconds: number, closes: boolean): HuntRule[] {
  // A consumer notices a partition without a leader hardly at all.
  const isClosing = closes || target?.api !== 'Produce' || !target.isAnswered;
  return earlyRule(aim, target, { outage: `${seconds} s`, ...(isClosing && { close: 'before' }) });
}

const anyClient = (aim: Aim): Target | undefined => producerOf(aim) ?? ofAnyone(aim, 'Fetch', 'ShareFetch');

/** A long outage costs as much time as many other runs, so only every second round has one. */
const longOutage: Scenario = (aim) => {
  const seconds = Math.ceil(aim.calm.second.ledger.longestTimeoutMs / 1_000) + SHORT_OUTAGE_S;
  const length = Math.min(seconds, LONGEST_OUTAGE_S.java);
  return aim.round % 2 === 0 ? outage(aim, anyClient(aim), length, aim.round % 4 === 2) : [];
};

const longestOutage: Scenario = (aim) => {
  const target = aim.round % 10 === 1 ? producerOf(aim) : undefined;
  const seconds = LONGEST_OUTAGE_S[target?.link.client.library === 'librdkafka' ? 'librdkafka' : 'java'];
  return outage(aim, target, seconds, false);
};

/** What a scenario needs. */
const NEEDS = {
  app: 'an --app that reads or writes',
  commit: 'an --app that commits before its work has ended',
  group: 'an --app in a consumer group',
  anyCommit: 'a consumer that commits outside transactions before its work has ended',
  producer: 'a producer that waits for responses',
  client: 'a client that reads or writes',
} as const;

/** The likeliest first. Turbulence has no rules. */
const SCENARIOS: readonly (readonly [name: string, needs: string, scenario: Scenario | undefined])[] = [
  ['a kill after a commit', NEEDS.commit, killAtCommit('after')],
  ['a kill before a commit', NEEDS.commit, killAtCommit('before')],
  ['a restart with SIGTERM', NEEDS.app, (aim) => earlyRule(aim, atWork(aim), { deploy: 'restart' })],
  ['a kill during the work', NEEDS.app, killAtWork],
  ['a rolling deployment', NEEDS.group, rollingDeployment],
  ['a slow coordinator', NEEDS.anyCommit, slowReturn],
  ['moving leaders', NEEDS.producer, burstOf([{ event: 'leaderMoves' }])],
  [
    'failing writes',
    NEEDS.producer,
    // The delay lets further requests queue behind the one that fails.
    burstOf([
      { close: 'after', delay: '50 ms' },
      { error: 'NOT_LEADER_OR_FOLLOWER', delay: '50 ms' },
      { error: 'NOT_LEADER_OR_FOLLOWER' },
      { close: 'after' },
      { close: 'before' },
    ]),
  ],
  ['a short outage', NEEDS.client, (aim) => outage(aim, anyClient(aim), SHORT_OUTAGE_S, aim.round % 2 === 1)],
  ['turbulence', NEEDS.client, undefined],
  ['a refusal beside a lost response', NEEDS.producer, refusalInDoubt],
  ['a long outage', NEEDS.client, longOutage],
  ['an outage beyond the delivery timeout', NEEDS.producer, longestOutage],
];

/** Each kind of fault, with what it needs. */
export const KINDS: ReadonlyMap<string, string> = new Map(SCENARIOS.map(([name, needs]) => [name, needs]));
/** This many seeds in a row have each kind. */
export const SEEDS_OF_ALL_KINDS = 10 * SCENARIOS.length;

export interface SeededPlan extends Plan {
  readonly kind: string;
  readonly seed: number;
}

/** One plan for each seed from this one on, except those whose scenario does not fit. Every second round adds turbulence to all. */
export function* plansFrom(firstSeed: number, calm: Calm): Generator<SeededPlan, never> {
  const { listedEnds } = calm.second.ledger;
  // A consumer that begins at the end nearly always loses records in a kill before its first commit, so that comes first.
  const beginsAtEnd = listedEnds.has('latest') && !listedEnds.has('earliest');
  const scenarios = beginsAtEnd ? [...SCENARIOS.slice(0, 2).reverse(), ...SCENARIOS.slice(2)] : SCENARIOS;
  for (let seed = firstSeed; ; seed = (seed + 1) % (MAX_TURBULENCE_SEED + 1)) {
    const index = Math.max(seed - 1, 0);
    const [kind = '', , scenario] = scenarios[index % SCENARIOS.length] ?? [];
    const round = Math.floor(index / SCENARIOS.length);
    const rules = scenario?.({ calm, round, random: new SeededRandom(seed) });
    const plan = { kind, seed, name: `seed ${seed}, ${kind}`, rules: rules ?? [] };
    if (rules === undefined) yield { ...plan, turbulenceSeed: seed };
    else if (rules.length > 0 && (round % 2 === 0 || scenario === longestOutage)) yield plan;
    else if (rules.length > 0) yield { ...plan, name: `${plan.name} in turbulence`, turbulenceSeed: seed };
  }
}
