/** The connection to a `--dependency` breaks before or after one of the requests that a record causes. */
import { systemClock } from '../../base/index.ts';
import { check, closedObject, text, whole } from '../../input/index.ts';
import { stepsOf, type Outgoing } from '../service/input.ts';
import { QUIET } from '../service/pauses.ts';
import type { RelayedRequest } from '../service/relay.ts';
import { earlyCalls, readInput, type Aim, type Observed } from './aim.ts';
import { failure, type DependencyFailure } from './dependency-failure.ts';
import { checkChoice, type Effect, type FaultKind, type FaultOf, type Stage } from './fault.ts';

/** After this time without a request or a delivery, the application has finished a record. */
const IDLE_MS = 120;

interface Rule {
  readonly dependency: string;
  /** Counts the requests to the dependency since the hunt has sent a record, from 1. */
  readonly position: number;
  /** With `before`, the dependency does not get the request. */
  readonly break: 'before' | 'after';
}

export type BrokenConnection = FaultOf<'broken connection', Rule>;

function describeBreak({ dependency, position, break: when }: Rule, record: string): string {
  const request = `request ${position} of those that followed ${record}`;
  return when === 'before'
    ? `the request is lost: the connection to ${dependency} breaks before it gets ${request}`
    : `the response is lost: the connection to ${dependency} breaks after it has handled ${request}`;
}

function arm(rule: Rule, { history, relays, isOver, tell }: Stage): Effect {
  const relay = relays.get(rule.dependency);
  /** The number of requests before the current record. Undefined if it may begin with the requests of a new connection. */
  let earlier: number | undefined;
  let brokenMs: number | undefined;
  /** The offset and the partition of the current record. The service can get it before the hunt knows them. */
  let place = Promise.withResolvers<string>();
  relay?.intercept((number, request) => {
    if (isOver() || brokenMs !== undefined || earlier === undefined || number !== earlier + rule.position)
      return undefined;
    // A retry has moved the positions of this record.
    if (relay.requests.slice(earlier).some(({ isCut }) => isCut)) return undefined;
    const { promise } = place;
    const onBreak = (): void => {
      const atMs = (brokenMs = systemClock.elapsed());
      void promise.then((record) => tell(describeBreak(rule, record), { atMs, request }));
    };
    return rule.break === 'before' ? { onDrop: onBreak } : { onCut: onBreak };
  });
  return {
    outgoing: (_topic, _number, planned) => {
      const last = relay?.requests.at(-1);
      earlier = last === undefined || last.isCut ? undefined : relay?.requests.length;
      const { resolve } = (place = Promise.withResolvers());
      const announcing = (each: Outgoing): Outgoing => ({
        ...each,
        onWritten: (record, atMs) => {
          each.onWritten?.(record, atMs);
          resolve(record);
        },
      });
      return Promise.resolve(planned.map(announcing));
    },
    holdsInput: () => {
      const nowMs = systemClock.elapsed();
      const lastMs = relay?.requests.at(-1)?.atMs ?? 0;
      const activeMs = Math.max(lastMs, history.commits.at(-1)?.request.arrivedMs ?? 0);
      const awaitsRetry = brokenMs !== undefined && activeMs < brokenMs && nowMs - brokenMs < QUIET.committed;
      return awaitsRetry || nowMs - Math.max(lastMs, history.deliveries.at(-1)?.atMs ?? 0) < IDLE_MS;
    },
  };
}

const brokenConnection = (rule: Rule): BrokenConnection => ({
  kind: 'broken connection',
  rule,
  server: rule.dependency,
  arm: (stage) => arm(rule, stage),
});

const requestsFor = ({ dependencies }: Observed, name: string): readonly RelayedRequest[] =>
  dependencies.find((each) => each.name === name)?.requests ?? [];

/** Each record gets the break with the lowest position that is left. A position that no record reaches has no effect. */
function plan(aim: Aim): (BrokenConnection | DependencyFailure)[] {
  const input = readInput(aim);
  return earlyCalls(aim).flatMap(({ dependency, call }): (BrokenConnection | DependencyFailure)[] => {
    // The records of a command cannot be told apart. The distances between the breaks differ, so that one lost response hits a commit.
    if (input.length === 0)
      return [0, 5, 11, 18, 26].map((more) => failure({ dependency, call: call + more, fail: 'cut' }));
    // A record on its own can cause as many requests as a whole step of the calm run.
    const most = Math.min(Math.ceil(requestsFor(aim.second, dependency).length / stepsOf(input)), stepsOf(input, true));
    return Array.from({ length: most }, (_, at) => at + 1).flatMap((position) =>
      (['before', 'after'] as const).map((when) => brokenConnection({ dependency, position, break: when })),
    );
  });
}

/** Such as `requests 1 to 3, 5`. */
function spansOf(positions: readonly number[]): string {
  const [firsts = [], lasts = []] = [-1, 1].map((step) => positions.filter((each) => !positions.includes(each + step)));
  const spans = firsts.map((first, index) => (first === lasts[index] ? first : `${first} to ${lasts[index]}`));
  return `${positions.length > 1 ? 'requests' : 'request'} ${spans.join(', ')}`;
}

/** For the report of a pass. A break after a request replaces its response, so a request that closes a connection has none. */
export function positionsTried(rules: readonly Rule[], dependency: string, calm: Observed): string {
  const records = calm.input.reduce((sum, [, { length }]) => sum + length, 0);
  const requests = requestsFor(calm, dependency);
  const usual = Math.floor(requests.length / records);
  const answered = Math.floor(requests.filter(({ isAnswered }) => isAnswered).length / records);
  const [before = [], after = []] = ['before', 'after'].map((when) =>
    rules.filter((rule) => rule.break === when).map(({ position }) => position),
  );
  const sides = Object.entries(before.join() === after.join() ? { 'before and after': before } : { before, after });
  const tried = sides.flatMap(([when, positions]) => (positions.length > 0 ? `${when} ${spansOf(positions)}` : []));
  const lines = [`The connection to ${dependency} broke ${tried.join(', and ')} of those that follow a record.`];
  if (before.length < usual || after.length < answered)
    lines.push(
      `Not tried: the others of the ${usual} requests that a record causes. Each break needs a record, so send more with --input.`,
    );
  else if (after.length < usual) lines.push('A request without a response has no break after it.');
  return lines.join(' ');
}

export const BROKEN_CONNECTION: FaultKind<BrokenConnection | DependencyFailure> = {
  read(saved) {
    if (!('break' in saved)) return undefined;
    const rule = check(closedObject({ dependency: text, position: whole, break: text }), saved, 'a broken connection');
    checkChoice('break', rule.break, ['before', 'after']);
    if (rule.position === 0) throw new Error('a broken connection needs a position from 1');
    return brokenConnection(saved as Rule);
  },
  scenarios: [
    {
      id: 'dependency-cut',
      name: 'broken connections to a dependency',
      needs: 'a --dependency',
      isPerDependency: true,
      plan,
    },
  ],
};
