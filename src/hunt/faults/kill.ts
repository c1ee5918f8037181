/** SIGKILL for the application at one of its requests. It then starts again. */
import { at, atWork, early, earlyRequests, NEEDS, ofApp, type Aim } from './aim.ts';
import {
  atRequest,
  checkChoice,
  checkedRequest,
  COMMITS,
  TEXT,
  type AtRequest,
  type FaultKind,
  type FaultOf,
} from './fault.ts';

interface Rule extends AtRequest {
  /** With `before`, the request is not handled. */
  readonly kill: 'before' | 'after';
}

export type Kill = FaultOf<'kill', Rule>;

export const kill = (rule: Rule): Kill => ({
  kind: 'kill',
  rule,
  endsApplication: true,
  aimsAtCommit: COMMITS.includes(rule.api),
  arm: ({ app, tell }) => ({
    decide: atRequest(rule, (request) => {
      tell(`the application is killed just ${rule.kill} ${request}`);
      app?.kill();
      return rule.kill === 'before' && { close: 'before' };
    }),
  }),
});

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
    return kill(checkedRequest('a kill', rule, { kill: TEXT }));
  },
  scenarios: [
    {
      id: 'kill-after-commit',
      name: 'a kill after a commit',
      needs,
      place: [1, 0],
      plan: (aim) => atCommit(aim, 'after'),
    },
    {
      id: 'kill-before-commit',
      name: 'a kill before a commit',
      needs,
      place: [2, 0],
      plan: (aim) => atCommit(aim, 'before'),
    },
    {
      id: 'kill-at-work',
      name: 'a kill during the work',
      needs: NEEDS.app,
      place: [4, 0],
      plan: (aim) =>
        earlyRequests(aim, atWork(aim)).map((request) =>
          kill({ ...request, kill: aim.round % 2 === 0 ? 'before' : 'after' }),
        ),
    },
  ],
};
