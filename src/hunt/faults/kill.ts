/** SIGKILL for the application at one of its requests. It then starts again. */
import { boolean, text } from '../../input/index.ts';
import { at, atWork, early, earlyRequests, firstHalfOf, NEEDS, ofApp, type Aim } from './aim.ts';
import {
  atRequest,
  checkChoice,
  checkedRequest,
  COMMITS,
  type AtRequest,
  type FaultKind,
  type FaultOf,
} from './fault.ts';
import { atWorkOnRecords } from './work-on-records.ts';

interface Rule extends AtRequest {
  /** With `before`, the request is not handled. */
  readonly kill: 'before' | 'after';
  /** Waits from that Fetch request on until the application works on records. */
  readonly withRecords?: true;
}

export type Kill = FaultOf<'kill', Rule>;

export const kill = (rule: Rule): Kill => ({
  kind: 'kill',
  rule,
  endsApplication: true,
  aimsAtCommit: COMMITS.includes(rule.api),
  arm(stage) {
    const killAt = (moment: string): void => {
      stage.tell(`the application is killed ${moment}`);
      stage.app?.kill();
    };
    // A client fetches again in the background, before the application has begun its work.
    if (rule.withRecords) return atWorkOnRecords(rule, stage, ['Produce'], killAt);
    return {
      decide: atRequest(rule, (request) => {
        killAt(`just ${rule.kill} ${request}`);
        return rule.kill === 'before' && { close: 'before' };
      }),
    };
  },
});

/** A Fetch request alone can come while the application is idle. */
function duringWork(aim: Aim): Kill[] {
  const target = atWork(aim);
  if (target?.api === 'Fetch' && aim.round % 2 === 0)
    return earlyRequests(aim, firstHalfOf(target)).map((request) =>
      kill({ ...request, kill: 'after', withRecords: true }),
    );
  return earlyRequests(aim, target).map((request) =>
    kill({ ...request, kill: aim.round % 2 === 0 ? 'before' : 'after' }),
  );
}

function atCommit(aim: Aim, when: Rule['kill']): Kill[] {
  const { first, second, round } = aim;
  const target = ofApp(aim, ...COMMITS);
  if (target !== undefined) return [kill({ ...at(target, round === 0 ? 1 : early(aim, target)), kill: when })];
  // The records of `--input` wait for a commit that the calm runs had only after their work.
  const late = [...second.application.callers, ...first.application.callers].find(({ api }) => COMMITS.includes(api));
  return late === undefined || second.input.length === 0 ? [] : [kill({ ...at(late, 1), kill: when })];
}

const needs = 'an --app that commits while its input can still come';

export const KILL: FaultKind<Kill> = {
  read(rule) {
    if (!('kill' in rule)) return undefined;
    checkChoice('kill', rule.kill, ['before', 'after']);
    return kill(
      checkedRequest('a kill', rule, {
        kill: text,
        ...('api' in rule && rule.api === 'Fetch' && { withRecords: boolean }),
      }),
    );
  },
  scenarios: [
    { id: 'kill-after-commit', name: 'a kill after a commit', needs, plan: (aim) => atCommit(aim, 'after') },
    { id: 'kill-before-commit', name: 'a kill before a commit', needs, plan: (aim) => atCommit(aim, 'before') },
    { id: 'kill-at-work', name: 'a kill during the work', needs: NEEDS.app, plan: duringWork },
  ],
};
