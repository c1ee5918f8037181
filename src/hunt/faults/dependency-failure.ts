/** A `--dependency` refuses connections, stalls, or loses a request or a response. */
import { milliseconds, sleep, systemClock } from '../../base/index.ts';
import { text } from '../../input/index.ts';
import { earlyCalls, type Aim } from './aim.ts';
import {
  checkChoice,
  checkedCall,
  type Effect,
  type FaultKind,
  type FaultOf,
  type Scenario,
  type Stage,
} from './fault.ts';

/** Most clients commit every 5 s, so a commit comes before this. */
const RESTART_MS = 6_000;

interface Rule {
  readonly dependency: string;
  /** Counts the requests to it, from the start of the input. */
  readonly call: number;
  /** `cut` closes the connection instead of passing on the response. The others last for the time in `for`; `hang` affects one request. */
  readonly fail: 'refuse' | 'cut' | 'stall' | 'hang';
  readonly for?: string;
  /** The signal that the application gets during the failure. */
  readonly restart?: 'SIGKILL' | 'SIGTERM';
}

export type DependencyFailure = FaultOf<'dependency', Rule>;

function arm(rule: Rule, ms: number, { app, history, relays, isOver, tell }: Stage): Effect {
  const { call, fail, restart } = rule;
  const subject = `the dependency ${rule.dependency}`;
  const relay = relays.get(rule.dependency);
  let hangEndMs: number | undefined;
  const note = (text: string): void => void history.events.push({ atMs: systemClock.elapsed(), text });
  const restartNow = (): void => {
    if (isOver()) return;
    tell(`the application gets ${restart}`);
    if (restart === 'SIGKILL') app?.kill();
    else app?.deploy('restart');
  };
  relay?.intercept((number, request) => {
    if (number !== call) return undefined;
    if (fail === 'cut')
      return {
        onCut: () =>
          tell(`the response is lost: the connection to ${rule.dependency} breaks after it has handled the request`, {
            request,
          }),
      };
    if (restart !== undefined) systemClock.after(Math.min(RESTART_MS, 0.75 * ms), restartNow);
    if (fail === 'hang') {
      hangEndMs = systemClock.elapsed() + ms;
      tell(`the request is lost: its connection to ${rule.dependency} hangs for ${rule.for}, and then breaks`, {
        request,
      });
      return {
        holdUntil: sleep(systemClock, ms),
        onDrop: () => note(`the hanging connection to ${rule.dependency} breaks`),
      };
    }
    const effect = fail === 'stall' ? 'stalls' : 'closes its connections and refuses new ones';
    tell(`${subject} ${effect} for ${rule.for}`, { request });
    void relay.fail(fail, ms).then(() => note(`${subject} works again`));
    return undefined;
  });
  return { outageEndMs: () => hangEndMs ?? relay?.outageEndMs ?? -Infinity };
}

export function failure(rule: Rule): DependencyFailure {
  const durationMs = milliseconds(rule.for ?? 0);
  return {
    kind: 'dependency',
    rule,
    server: rule.dependency,
    endsApplication: rule.restart !== undefined,
    durationMs,
    backoffMs: rule.fail === 'refuse' ? durationMs : 0,
    arm: (stage) => arm(rule, durationMs, stage),
  };
}

const scenario = (
  id: string,
  name: string,
  effectIn: (round: number) => Omit<Rule, 'dependency' | 'call'>,
): Scenario<DependencyFailure> => ({
  id,
  name,
  needs: 'a --dependency',
  isPerDependency: true,
  plan: (aim) => earlyCalls(aim).map((request) => failure({ ...request, ...effectIn(aim.round) })),
});

/**
 * The first request after a delivery of several records fails late, so that the requests for the later records have succeeded by then. The
 * numbers of requests vary between runs, so two more requests fail at other distances.
 */
function failedRequests(aim: Aim): DependencyFailure[] {
  const { history, dependencies } = aim.second;
  const requests = dependencies[aim.dependency]?.requests ?? [];
  const firstCalls = history.deliveries
    .filter(({ from, to }) => to - from > 1)
    .map((delivery) => requests.findIndex(({ atMs }) => atMs >= delivery.atMs) + 1);
  return earlyCalls(aim).flatMap(({ dependency, call }) => {
    const first = firstCalls.findLast((each) => each > 0 && each <= call) ?? call;
    return [0, 5, 11].map((more) => failure({ dependency, call: first + more, fail: 'hang', for: '1 s' }));
  });
}

export const DEPENDENCY_FAILURE: FaultKind<DependencyFailure> = {
  read(saved) {
    if (!('dependency' in saved)) return undefined;
    const lasting = 'fail' in saved && saved.fail === 'cut' ? {} : { for: text, restart: text };
    const rule = checkedCall<Rule>('the failure of a dependency', saved, { dependency: text, fail: text, ...lasting });
    checkChoice('fail', rule.fail, ['refuse', 'cut', 'stall', 'hang']);
    checkChoice('restart', rule.restart ?? 'SIGKILL', ['SIGKILL', 'SIGTERM']);
    if (rule.fail !== 'cut' && milliseconds(rule.for ?? 0) === 0) throw new Error(`${rule.fail} needs a time in for`);
    return failure(rule);
  },
  scenarios: [
    scenario('dependency-outage', 'an outage of a dependency', () => ({ fail: 'refuse', for: '6 s' })),
    // After SIGTERM, the outage outlasts the time that the service has to stop.
    scenario('dependency-restart', 'a restart during an outage of a dependency', (round) =>
      round % 2 === 0
        ? { fail: 'refuse', for: '8 s', restart: 'SIGKILL' }
        : { fail: 'refuse', for: '18 s', restart: 'SIGTERM' },
    ),
    {
      id: 'dependency-failed-request',
      name: 'a request to a dependency that fails while later ones succeed',
      needs: 'a --dependency',
      isPerDependency: true,
      plan: failedRequests,
    },
    // Handlers that run side by side can commit past the record that waits.
    scenario('dependency-hang', 'a restart while one request to a dependency hangs', () => ({
      fail: 'hang',
      for: '7 s',
      restart: 'SIGKILL',
    })),
    scenario('dependency-stall', 'a stall of a dependency', (round) => ({
      fail: 'stall',
      for: round % 2 === 0 ? '12 s' : '35 s',
    })),
    // Longer than the 30 s for which pools such as HikariCP wait for a connection.
    scenario('dependency-long-outage', 'a long outage of a dependency', () => ({
      fail: 'refuse',
      for: '40 s',
    })),
  ],
};
