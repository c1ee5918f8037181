/** A partition has no leader, or no broker can be reached. */
import { milliseconds, systemClock } from '../../base/index.ts';
import { withErrors, type FaultRequest } from '../../test-kit/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { text } from '../../input/index.ts';
import { earlyRequests, NEEDS, ofAnyone, producerOf, type Aim, type Target } from './aim.ts';
import {
  atRequest,
  checkChoice,
  checkedRequest,
  COMMITS,
  type AtRequest,
  type Effect,
  type FaultKind,
  type FaultOf,
  type Stage,
} from './fault.ts';

/** Longer than the retries of Sarama and kafka-go. */
const SHORT_S = 8;
/** Longer than the default `delivery.timeout.ms` of Java and of librdkafka. */
const LONGEST_S = { java: 125, librdkafka: 305 } as const;
const OF_LEADERS = ['Produce', 'Fetch', 'ListOffsets'];

interface Rule extends AtRequest {
  /** From this request on, and for this time, its first partition has no leader. */
  readonly outage: string;
  /** Closes all connections instead. */
  readonly close?: 'before';
}

export type BrokerOutage = FaultOf<'outage', Rule>;

function arm(rule: Rule, { history, tell }: Stage): Effect {
  let endMs = -Infinity;
  /** Undefined if the outage closes all connections. */
  let leaderless: FaultRequest['partitions'][number] | undefined;
  const isOver = (): boolean => systemClock.elapsed() >= endMs;
  const begin = atRequest(rule, (name, { partitions }) => {
    endMs = systemClock.elapsed() + milliseconds(rule.outage);
    leaderless = rule.close === undefined ? partitions[0] : undefined;
    const effect = leaderless
      ? `${leaderless.topic}-${leaderless.partition} has no leader`
      : 'no broker can be reached';
    tell(`${effect} for ${rule.outage}, from ${name} on`);
    const text = leaderless
      ? `${leaderless.topic}-${leaderless.partition} has a leader again`
      : 'the brokers can be reached again';
    history.events.push({ atMs: endMs, text });
    return undefined;
  });
  return {
    decide: (request) => {
      begin(request);
      if (isOver()) return undefined;
      if (leaderless === undefined) return { close: 'before' };
      // With acks=0, there is no response that could carry an error.
      const isRefused = OF_LEADERS.includes(request.api) && request.body['acks'] !== 0;
      return isRefused && { error: 'NOT_LEADER_OR_FOLLOWER', ...leaderless };
    },
    replyOf: (api, reply) =>
      api !== 'Metadata' || leaderless === undefined || isOver()
        ? reply
        : withErrors(reply, () => undefined, ErrorCode.LEADER_NOT_AVAILABLE, leaderless),
    outageEndMs: () => endMs,
  };
}

const outage = (rule: Rule): BrokerOutage => ({
  kind: 'outage',
  rule,
  aimsAtCommit: COMMITS.includes(rule.api),
  durationMs: milliseconds(rule.outage),
  arm: (stage) => arm(rule, stage),
});

function outageAt(aim: Aim, target: Target | undefined, seconds: number, closes: boolean): BrokerOutage[] {
  // A consumer hardly notices a partition without a leader.
  const isClosing = closes || target?.api !== 'Produce' || !target.isAnswered;
  return earlyRequests(aim, target).map((request) =>
    outage({ ...request, outage: `${seconds} s`, ...(isClosing && { close: 'before' }) }),
  );
}

const anyClient = (aim: Aim): Target | undefined => producerOf(aim) ?? ofAnyone(aim, 'Fetch', 'ShareFetch');

const short = (aim: Aim): BrokerOutage[] => outageAt(aim, anyClient(aim), SHORT_S, aim.round % 2 === 1);

/** It costs as much time as many other runs, so only every second round has one. */
function long(aim: Aim): BrokerOutage[] {
  const seconds = Math.min(Math.ceil(aim.second.history.longestTimeoutMs / 1_000) + SHORT_S, LONGEST_S.java);
  return aim.round % 2 === 0 ? outageAt(aim, anyClient(aim), seconds, aim.round % 4 === 2) : [];
}

function longest(aim: Aim): BrokerOutage[] {
  const target = aim.round % 10 === 1 ? producerOf(aim) : undefined;
  return outageAt(aim, target, LONGEST_S[target?.link.client.library === 'librdkafka' ? 'librdkafka' : 'java'], false);
}

export const BROKER_OUTAGE: FaultKind<BrokerOutage> = {
  read(saved) {
    if (!('outage' in saved)) return undefined;
    const rule = checkedRequest<Rule>('an outage', saved, { outage: text, close: text });
    checkChoice('close in an outage', rule.close ?? 'before', ['before']);
    return outage(rule);
  },
  scenarios: [
    { id: 'broker-outage', name: 'a short outage of the brokers', needs: NEEDS.client, plan: short },
    { id: 'broker-long-outage', name: 'a long outage of the brokers', needs: NEEDS.client, plan: long },
    {
      id: 'broker-longest-outage',
      name: 'an outage of the brokers that outlasts the delivery timeout',
      needs: NEEDS.producer,
      turbulence: 'never',
      plan: longest,
    },
  ],
};
