/** Replaces the application, which gets SIGTERM. */
import { systemClock } from '../../base/index.ts';
import { boolean, text } from '../../input/index.ts';
import { atWork, earlyRequests, firstHalfOf, isInGroup, NEEDS, ofApp, type Aim } from './aim.ts';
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
import { atWorkOnRecords } from './work-on-records.ts';

/** The input is spread over this part of the time that the old instance took to start, because a second start is often quicker. */
const SHARE_OF_START = 0.8;

/** The default of most clients. */
const HEARTBEAT_MS = 3_000;
/** Enough for a fetch, and shorter than the time for which services collect a batch. */
const BEFORE_HEARTBEAT_MS = 250;

interface Rule extends AtRequest {
  /** With `rolling`, the new instance joins the group before the old one gets SIGTERM. */
  readonly deploy: 'restart' | 'rolling';
  /** Waits from that Fetch request on until the application has just got records. */
  readonly withRecords?: true;
}

export type Deployment = FaultOf<'deployment', Rule>;

/** Whether a member is about to send the heartbeat whose response makes it give up its partitions. */
function isBeforeHeartbeat({ heartbeatsMs }: Stage['history']): boolean {
  const [beforeLast = 0, last = beforeLast] = heartbeatsMs.slice(-2);
  // Some clients send a heartbeat right after they have joined.
  const intervalMs = last - beforeLast > BEFORE_HEARTBEAT_MS ? last - beforeLast : HEARTBEAT_MS;
  return systemClock.elapsed() >= last + intervalMs - BEFORE_HEARTBEAT_MS;
}

/**
 * The old instance keeps working while the new one starts, so that the state which the new one loads becomes stale. Half of the remaining
 * steps are spread over that start, and the last of them is sent when the new instance asks to join. One more step is sent just before the old
 * instance learns of the rebalance, so that it has unfinished records then.
 */
function rollingInput({ app, history }: Stage): (stepsLeft: number) => boolean {
  let start: { readonly atMs: number; readonly steps: number } | undefined;
  return (stepsLeft) => {
    if (app?.service.deployment !== 'starting') return app?.service.deployment === 'stopping' && stepsLeft === 1;
    start ??= { atMs: systemClock.elapsed(), steps: stepsLeft };
    const share = Math.floor(start.steps / 2);
    const fetchesMs = [...history.callers.values()].flatMap(({ api, times }) =>
      api.endsWith('Fetch') ? times.slice(0, 1) : [],
    );
    const readyMs = Math.min(start.atMs, ...fetchesMs) - (app.service.instances[0]?.startMs ?? 0);
    const progress = Math.min((systemClock.elapsed() - start.atMs) / (SHARE_OF_START * readyMs), 1);
    const extraSteps = Number(stepsLeft > 1 && isBeforeHeartbeat(history));
    const allowed = history.joining.size > 0 ? share + extraSteps : Math.floor(progress * (share - 1));
    return start.steps - stepsLeft >= allowed;
  };
}

function arm(rule: Rule, stage: Stage): Effect {
  const begin = (moment: string): undefined => {
    stage.tell(
      `${rule.deploy === 'restart' ? 'the application gets SIGTERM' : 'a rolling deployment begins'} ${moment}`,
    );
    stage.app?.deploy(rule.deploy);
  };
  const trigger = rule.withRecords
    ? atWorkOnRecords(rule, stage, ['Fetch', 'Produce'], begin)
    : { decide: atRequest(rule, (request) => begin(`at ${request}`)) };
  return { ...trigger, ...(rule.deploy === 'rolling' && { holdsInput: rollingInput(stage) }) };
}

const deployment = (rule: Rule): Deployment => ({
  kind: 'deployment',
  rule,
  endsApplication: true,
  aimsAtCommit: COMMITS.includes(rule.api),
  arm: (stage) => arm(rule, stage),
});

/** A mistake in a shutdown needs records that are received but not finished. */
function restart(aim: Aim): Deployment[] {
  const fetches = aim.round % 2 === 0 ? earlyRequests(aim, firstHalfOf(ofApp(aim, 'Fetch'))) : [];
  return fetches.length > 0
    ? fetches.map((request) => deployment({ ...request, deploy: 'restart', withRecords: true }))
    : earlyRequests(aim, atWork(aim)).map((request) => deployment({ ...request, deploy: 'restart' }));
}

export const DEPLOYMENT: FaultKind<Deployment> = {
  read(rule) {
    if (!('deploy' in rule)) return undefined;
    checkChoice('deploy', rule.deploy, ['restart', 'rolling']);
    const isFetch = 'api' in rule && rule.api === 'Fetch';
    return deployment(checkedRequest('a deployment', rule, { deploy: text, ...(isFetch && { withRecords: boolean }) }));
  },
  scenarios: [
    { id: 'sigterm', name: 'a restart with SIGTERM', needs: NEEDS.app, plan: restart },
    {
      id: 'rolling-deployment',
      name: 'a rolling deployment',
      needs: NEEDS.group,
      plan: (aim) =>
        earlyRequests(aim, isInGroup(aim) ? firstHalfOf(atWork(aim)) : undefined).map((request) =>
          deployment({ ...request, deploy: 'rolling' }),
        ),
    },
  ],
};
