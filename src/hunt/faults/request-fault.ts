/** A fault rule of the test kit. The brokers apply it themselves. */
import { checkRule, type FaultRequest, type FaultRule } from '../../test-kit/index.ts';
import { at, early, earlyRequests, NEEDS, ofAnyone, ofApp, producerOf, type Aim } from './aim.ts';
import { requestName, type FaultKind, type FaultOf } from './fault.ts';
import { kill, type Kill } from './kill.ts';

const BURST_RULES = 6;
const EVENTS = {
  leaderMoves: 'the leader moves',
  coordinatorMoves: 'the coordinator moves',
  memberExpires: 'the member is removed from its group',
};

export type RequestFault = FaultOf<'request', FaultRule>;

export const requestFault = (rule: FaultRule): RequestFault => ({
  kind: 'request',
  rule,
  isHarmless: (rule.error ?? rule.close ?? rule.event ?? rule.truncate ?? rule.answer) === undefined,
  arm: () => ({}),
});

/** What a rule does to a request, in words. */
export function describeEffect(rule: FaultRule, changed: FaultRequest): string {
  const request = requestName(changed, rule.call);
  if (rule.event !== undefined) return `${EVENTS[rule.event]} just before ${request} is handled`;
  if (rule.error !== undefined) return `${request} gets ${rule.error}`;
  if (rule.close === 'after') return `the response to ${request} is lost`;
  if (rule.close === 'before') return `the connection closes before ${request} is handled`;
  if (rule.maxBytes !== undefined) return `${request} gets only a part of the records`;
  return rule.delay === undefined ? `the response to ${request} is changed` : `${request} is delayed by ${rule.delay}`;
}

/** A consumer returns to a group with offsets, and its coordinator answers slowly. */
function rejoinWithSlowCoordinator(aim: Aim): (Kill | RequestFault)[] {
  const commits = aim.round % 2 === 0 ? earlyRequests(aim, ofApp(aim, 'OffsetCommit')) : [];
  const leave =
    commits.length > 0
      ? commits.map((request) => kill({ ...request, kill: 'after' }))
      : earlyRequests(aim, ofAnyone(aim, 'OffsetCommit')).map((request) =>
          requestFault({ ...request, event: 'memberExpires' }),
        );
  return leave.length === 0 ? [] : [...leave, requestFault({ api: 'OffsetFetch', delay: '1500 ms' })];
}

/** Failures in quick succession, so that some of them hit retries. */
const burstOf =
  (effects: readonly FaultRule[]) =>
  (aim: Aim): RequestFault[] => {
    const target = producerOf(aim);
    if (target?.isAnswered !== true) return [];
    let call = early(aim, target);
    return Array.from({ length: BURST_RULES }, () => {
      const rule = { ...at(target, call), ...aim.random.pick(effects) };
      call += 1 + aim.random.below(3);
      return requestFault(rule);
    }).toReversed();
  };

/** The delay lets further requests queue behind the one that fails. */
const failingWrites = burstOf([
  { close: 'after', delay: '50 ms' },
  { error: 'NOT_LEADER_OR_FOLLOWER', delay: '50 ms' },
  { error: 'NOT_LEADER_OR_FOLLOWER' },
  { close: 'after' },
  { close: 'before' },
]);

/** An idempotent producer must recover from a gap in one partition while it does not know whether a batch for another was stored. */
function errorThenLostResponse(aim: Aim): RequestFault[] {
  const target = producerOf(aim);
  if (target?.isAnswered !== true) return [];
  const call = early(aim, target);
  return [
    requestFault({ ...at(target, call + 1), close: 'after', delay: '500 ms' }),
    requestFault({ ...at(target, call), error: 'NOT_LEADER_OR_FOLLOWER', delay: '250 ms' }),
  ];
}

const { producer, client } = NEEDS;

export const REQUEST_FAULT: FaultKind<Kill | RequestFault> = {
  read(rule) {
    checkRule(rule);
    return requestFault(rule);
  },
  scenarios: [
    {
      id: 'slow-coordinator',
      name: 'a slow group coordinator',
      needs: 'a consumer without transactions that commits while input still arrives',
      plan: rejoinWithSlowCoordinator,
    },
    {
      id: 'moving-leaders',
      name: 'moving partition leaders',
      needs: producer,
      plan: burstOf([{ event: 'leaderMoves' }]),
    },
    { id: 'failing-writes', name: 'failing Produce requests', needs: producer, plan: failingWrites },
    { id: 'turbulence', name: 'turbulence', needs: client, turbulence: 'always', plan: () => [] },
    {
      id: 'writes-in-doubt',
      name: 'an error for one Produce request and a lost response to the next',
      needs: producer,
      plan: errorThenLostResponse,
    },
  ],
};
