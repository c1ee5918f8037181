/** The faults of each run of a search. They aim at the requests that the calm runs have shown. */
import { SeededRandom } from '../../base/index.ts';
import { stableName } from '../../testing/index.ts';
import { MAX_TURBULENCE_SEED } from '../../launch/index.ts';
import type { Caller } from '../history/history.ts';
import { COMMITS, type HuntRule } from '../faults/rules.ts';
import type { Calm, Plan, Run } from '../results/run.ts';

/** Longer than the retries of Sarama and kafka-go. */
const SHORT_OUTAGE_S = 8;
/** Longer than the default `delivery.timeout.ms` of Java and of librdkafka. */
const LONGEST_OUTAGE_S = { java: 125, librdkafka: 305 } as const;

interface Aim {
  readonly calm: Calm;
  readonly random: SeededRandom;
  /** How often the search has been through all scenarios. */
  readonly round: number;
  /** The index of a `--dependency`. */
  readonly dependency: number;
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
const early = ({ random }: Aim, { from, to }: Pick<Target, 'from' | 'to'>): number =>
  Math.min(to, from + 1 + random.below(Math.max(Math.floor(((to - from + 1) * 2) / 3) - 1, 1)));

const earlyRule = (aim: Aim, target: Target | undefined, effect: HuntRule): HuntRule[] =>
  target === undefined ? [] : [{ ...at(target, early(aim, target)), ...effect }];

const killAtCommit =
  (kill: 'before' | 'after'): Scenario =>
  (aim) => {
    const { first, second } = aim.calm;
    const target = ofApp(aim, ...COMMITS);
    if (target !== undefined) return [{ ...at(target, aim.round === 0 ? 1 : early(aim, target)), kill }];
    // The records of `--input` wait for a commit that the calm runs had only after their work.
    const late = [...second.application.callers, ...first.application.callers].find(({ api }) => COMMITS.includes(api));
    return late === undefined || second.input.length === 0 ? [] : [{ ...at(late, 1), kill }];
  };

/** A request that shows that the application is at work. */
const atWork = (aim: Aim): Target | undefined => ofApp(aim, 'Produce') ?? ofApp(aim, 'Fetch', 'ShareFetch');

const killAtWork: Scenario = (aim) => earlyRule(aim, atWork(aim), { kill: aim.round % 2 === 0 ? 'before' : 'after' });

const rollingDeployment: Scenario = (aim) =>
  aim.calm.second.ledger.hasMembers && aim.calm.second.application.readyMs !== undefined
    ? earlyRule(aim, atWork(aim), { deploy: 'rolling' })
    : [];

/** One bad record follows a good one in the same step of the input. Another precedes the last record, whose loss no update can hide. */
const badRecord: Scenario = ({ calm: { second }, random }) => {
  const read = second.input.filter(([topic]) => second.application.reads.has(stableName(topic)));
  if (read.length === 0) return [];
  const [topic, { length }] = random.pick(read);
  const first = Math.min(2 * (1 + random.below(Math.ceil(length / 3))), length);
  return [...new Set([first, length])].map((number) => ({ topic, badRecord: number }));
};

/** The rules begin at a request that the calm runs had during their work. */
const failingDependency =
  (rulesFrom: (call: number, round: number) => HuntRule[]): Scenario =>
  (aim) => {
    const { first, second } = aim.calm;
    const countIn = ({ dependencies, ledger }: Run): number =>
      dependencies[aim.dependency]?.times.filter((atMs) => atMs <= ledger.workMs).length ?? 0;
    const to = Math.min(countIn(first), countIn(second));
    const dependency = second.dependencies[aim.dependency]?.name;
    if (dependency === undefined || to === 0) return [];
    const call = early(aim, { from: 1, to: Math.ceil(to / 2) });
    return rulesFrom(call, aim.round).map((rule) => ({ dependency, ...rule }));
  };

const refusing = (time: string): Scenario => failingDependency((call) => [{ call, fail: 'refuse', for: time }]);

/** After SIGTERM, the outage outlasts the time that the service has to stop. */
const restartInOutage = failingDependency((call, round) => [
  round % 2 === 0
    ? { call, fail: 'refuse', for: '8 s', restart: 'SIGKILL' }
    : { call, fail: 'refuse', for: '18 s', restart: 'SIGTERM' },
]);

/** A write takes several requests, and a new connection some more. The distances differ, so that one cut hits a commit. */
const lostResponses = failingDependency((call) =>
  [0, 5, 11, 18, 26].map((more) => ({ call: call + more, fail: 'cut' })),
);

const stalling = failingDependency((call, round) => [{ call, fail: 'stall', for: round % 2 === 0 ? '12 s' : '35 s' }]);

/** Most clients discard the records that they have not handed out when they lose a partition. So the freeze comes at a write. */
const freeze: Scenario = (aim) => {
  if (rollingDeployment(aim).length === 0) return [];
  const dependency = aim.round % Math.max(aim.calm.second.dependencies.length, 1);
  const atDependency = failingDependency((call) => [{ call, freeze: true }])({ ...aim, dependency });
  const producer = ofApp(aim, 'Produce');
  const target = producer?.isAnswered === true ? producer : ofApp(aim, 'Fetch');
  // In the first half, so that later records replace those that the frozen instance holds.
  const firstHalf = target && { ...target, to: Math.ceil((target.from + target.to) / 2) };
  return atDependency.length > 0 ? atDependency : earlyRule(aim, firstHalf, { freeze: true });
};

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
  commit: 'an --app that commits while its input can still come',
  dependency: 'a --dependency',
  input: 'an --input',
  group: 'an --app in a consumer group',
  anyCommit: 'a consumer that commits outside transactions before its work has ended',
  producer: 'a producer that waits for responses',
  client: 'a client that reads or writes',
} as const;

type Kind = readonly [name: string, needs: string, scenario: Scenario | undefined];

/** One for each seed of a round, the likeliest first. Turbulence has no rules. */
const SCENARIOS: readonly Kind[] = [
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

/** By the index of a scenario: the kinds that follow it with the same seed. */
const FOLLOWERS: Readonly<Record<number, readonly Kind[]>> = {
  0: [['an outage of a dependency', NEEDS.dependency, refusing('6 s')]],
  1: [
    ['a restart during an outage of a dependency', NEEDS.dependency, restartInOutage],
    ['a record that cannot be parsed', NEEDS.input, badRecord],
    ['a frozen instance', NEEDS.group, freeze],
    ['lost responses of a dependency', NEEDS.dependency, lostResponses],
  ],
  3: [['a stalled dependency', NEEDS.dependency, stalling]],
  // Longer than the 30 s for which pools such as HikariCP wait for a connection.
  9: [['a long outage of a dependency', NEEDS.dependency, refusing('40 s')]],
};

/** Each kind of fault, with what it needs. */
export const KINDS: ReadonlyMap<string, string> = new Map(
  SCENARIOS.flatMap((kind, at) => [kind, ...(FOLLOWERS[at] ?? [])]).map(([name, needs]) => [name, needs]),
);
/** This many runs in a row have each kind. */
export const RUNS_OF_ALL_KINDS = 10 * KINDS.size;

export interface SeededPlan extends Plan {
  readonly kind: string;
  readonly seed: number;
}

/** The plans of each seed from this one on, except those whose scenario does not fit. Every second round adds turbulence to all. */
export function* plansFrom(firstSeed: number, calm: Calm): Generator<SeededPlan, never> {
  const { listedEnds } = calm.second.ledger;
  // A consumer that begins at the end nearly always loses records in a kill before its first commit, so that comes first.
  const beginsAtEnd = listedEnds.has('latest') && !listedEnds.has('earliest');
  const scenarios = beginsAtEnd ? [...SCENARIOS.slice(0, 2).reverse(), ...SCENARIOS.slice(2)] : SCENARIOS;
  for (let seed = firstSeed; ; seed = (seed + 1) % (MAX_TURBULENCE_SEED + 1)) {
    const index = Math.max(seed - 1, 0);
    const place = index % SCENARIOS.length;
    const round = Math.floor(index / SCENARIOS.length);
    for (const [kind, needs, scenario] of [scenarios[place] as Kind, ...(FOLLOWERS[place] ?? [])])
      for (const dependency of needs === NEEDS.dependency ? calm.second.dependencies.keys() : [0]) {
        const rules = scenario?.({ calm, round, dependency, random: new SeededRandom(seed) });
        const plan = { kind, seed, name: `seed ${seed}, ${kind}`, rules: rules ?? [] };
        // Turbulence can delay a service, which would look like a stop at the bad record.
        const isAlone = round % 2 === 0 || scenario === longestOutage || scenario === badRecord;
        if (rules === undefined) yield { ...plan, turbulenceSeed: seed };
        else if (rules.length > 0 && isAlone) yield plan;
        else if (rules.length > 0) yield { ...plan, name: `${plan.name} in turbulence`, turbulenceSeed: seed };
      }
  }
}
