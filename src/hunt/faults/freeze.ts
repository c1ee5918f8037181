/** Stops the application until a second instance has done the rest of the work. */
import { boolean, text } from '../../input/index.ts';
import { earlyCalls, earlyRequests, firstHalfOf, isInGroup, NEEDS, ofApp, type Aim } from './aim.ts';
import {
  atRecords,
  atRequest,
  checkChoice,
  checkedCall,
  checkedRequest,
  COMMITS,
  type AtRequest,
  type Effect,
  type FaultKind,
  type FaultOf,
  type Stage,
} from './fault.ts';

interface AtDependency {
  readonly dependency: string;
  readonly call: number;
}

type Rule = (AtRequest | AtDependency) & { readonly freeze: true };

export type Freeze = FaultOf<'freeze', Rule>;

/** The request arrives only after the instance is resumed. It is the first request of new work, so the frozen instance holds no locks. */
function atDependency({ dependency, call }: AtDependency, { app, relays, tell }: Stage): Effect {
  let isDone = false;
  relays.get(dependency)?.intercept((number, request, isNewWork) => {
    if (isDone || !isNewWork || number < call || app === undefined) return undefined;
    isDone = true;
    tell(`the application freezes, and this request to ${dependency} waits until it wakes up`, { request });
    return { holdUntil: app.freeze() };
  });
  return {};
}

/** Freezes the application just before a response reaches it, so that it holds records when it wakes up. */
const atFetch = (rule: AtRequest, { app, tell }: Stage): Effect =>
  atRecords(rule, (request) => {
    tell(`the application freezes as it gets records after ${request}`);
    void app?.freeze();
  });

const atOtherRequest = (rule: AtRequest, { app, tell }: Stage): Effect => ({
  decide: atRequest(rule, (request) => {
    tell(`the application freezes, and ${request} is not handled`);
    void app?.freeze();
    return { close: 'before' };
  }),
});

const freeze = (rule: Rule): Freeze => ({
  kind: 'freeze',
  rule,
  endsApplication: true,
  aimsAtCommit: 'api' in rule && COMMITS.includes(rule.api),
  arm: (stage) => ({
    ...('dependency' in rule
      ? atDependency(rule, stage)
      : (rule.api === 'Fetch' ? atFetch : atOtherRequest)(rule, stage)),
    holdsInput: () => stage.app?.service.deployment === 'starting',
  }),
});

/** Most clients discard the records that they have not handed out when they lose a partition. So the freeze comes at a write. */
function plan(aim: Aim): Freeze[] {
  if (!isInGroup(aim)) return [];
  const calls = earlyCalls({ ...aim, dependency: aim.round % Math.max(aim.second.dependencies.length, 1) });
  const producer = ofApp(aim, 'Produce');
  // In the first half, so that later records replace those that the frozen instance holds.
  const target = firstHalfOf(producer?.isAnswered === true ? producer : ofApp(aim, 'Fetch'));
  return (calls.length > 0 ? calls : earlyRequests(aim, target)).map((place) => freeze({ ...place, freeze: true }));
}

export const FREEZE: FaultKind<Freeze> = {
  read(rule) {
    if (!('freeze' in rule)) return undefined;
    checkChoice('freeze', rule.freeze, [true]);
    const effect = { freeze: boolean };
    return freeze(
      'dependency' in rule
        ? checkedCall<Rule>('a freeze', rule, { dependency: text, ...effect })
        : checkedRequest<AtRequest & Rule>('a freeze', rule, effect),
    );
  },
  scenarios: [{ id: 'freeze', name: 'a frozen instance', needs: NEEDS.group, plan }],
};
