/** Chooses the request for a fault among those that the calm runs have shown. */
import type { SeededRandom } from '../../base/index.ts';
import { stableName } from '../../test-kit/index.ts';
import type { Application, Caller, History } from '../history/history.ts';
import type { Input } from '../service/input.ts';
import type { Relayed } from '../service/relay.ts';

/** What a plan needs to know of a calm run. */
export interface Observed {
  readonly history: History;
  readonly application: Application;
  /** The records of `--input`. */
  readonly input: Input;
  readonly dependencies: readonly Relayed[];
  /** Undefined without `--app`. */
  readonly registry: Relayed | undefined;
}

export interface Aim {
  readonly first: Observed;
  readonly second: Observed;
  readonly random: SeededRandom;
  /** How often the search has been through all scenarios. */
  readonly round: number;
  /** The index of a `--dependency`. */
  readonly dependency: number;
}

/** The requests of a caller that came while there was work, by their numbers from 1. */
export interface Target extends Caller {
  readonly from: number;
  readonly to: number;
}

interface Selector {
  readonly api: string;
  readonly clientId?: string;
  readonly call: number;
}

/** What scenarios of several kinds need. */
export const NEEDS = {
  app: 'an --app that reads or writes',
  input: 'an --input',
  group: 'an --app in a consumer group',
  producer: 'a producer that waits for responses',
  client: 'a client that reads or writes',
} as const;

/** A fault after the last result tests nothing, and a request that only one calm run had may not come again. */
function targetOf({ first, second, random }: Aim, callers: Iterable<Caller>, apis: string[]): Target | undefined {
  const countBefore = ({ history }: Observed, { api, clientId }: Caller, atMs = history.workMs): number =>
    history.callers.get(`${api} ${clientId}`)?.times.filter((each) => each <= atMs).length ?? 0;
  const targets = [...callers].flatMap((caller) => {
    if (!apis.includes(caller.api)) return [];
    const to = Math.min(countBefore(first, caller), countBefore(second, caller));
    const idle = countBefore(second, caller, second.history.deliveries[0]?.atMs ?? 0);
    return to === 0 ? [] : { ...caller, from: caller.api === 'Fetch' ? Math.min(idle + 1, to) : 1, to };
  });
  return targets.length === 0 ? undefined : random.pick(targets);
}

export const ofApp = (aim: Aim, ...apis: string[]): Target | undefined =>
  targetOf(aim, aim.second.application.callers, apis);
export const ofAnyone = (aim: Aim, ...apis: string[]): Target | undefined =>
  targetOf(aim, aim.second.history.callers.values(), apis);

/** Prefers the requests of `--app`. */
export const producerOf = (aim: Aim): Target | undefined =>
  (aim.round % 4 === 3 ? undefined : ofApp(aim, 'Produce')) ?? ofAnyone(aim, 'Produce');

/** A request that shows that the application is at work. */
export const atWork = (aim: Aim): Target | undefined => ofApp(aim, 'Produce') ?? ofApp(aim, 'Fetch', 'ShareFetch');

export const isInGroup = ({ second }: Aim): boolean =>
  second.history.hasMembers && second.application.readyMs !== undefined;

/** A client without an id has no filter. */
export const at = ({ api, clientId }: Caller, call: number): Selector => ({
  api,
  ...(clientId !== '' && { clientId }),
  call,
});

/** A request in the first two thirds, so that work remains after it. It is not the first one if there are others. */
export const early = ({ random }: Aim, { from, to }: Pick<Target, 'from' | 'to'>): number =>
  Math.min(to, from + 1 + random.below(Math.max(Math.floor(((to - from + 1) * 2) / 3) - 1, 1)));

/** One early request, or none without a target. */
export const earlyRequests = (aim: Aim, target: Target | undefined): Selector[] =>
  target === undefined ? [] : [at(target, early(aim, target))];

export const firstHalfOf = (target: Target | undefined): Target | undefined =>
  target && { ...target, to: Math.ceil((target.from + target.to) / 2) };

/** One early request that the calm runs had for the dependency during their work, or none. */
export function earlyCalls(aim: Aim): { readonly dependency: string; readonly call: number }[] {
  const countIn = ({ dependencies, history }: Observed): number =>
    dependencies[aim.dependency]?.requests.filter(({ atMs }) => atMs <= history.workMs).length ?? 0;
  const to = Math.min(countIn(aim.first), countIn(aim.second));
  const dependency = aim.second.dependencies[aim.dependency]?.name;
  return dependency === undefined || to === 0
    ? []
    : [{ dependency, call: early(aim, { from: 1, to: Math.ceil(to / 2) }) }];
}

/** The part of `--input` that the application reads. */
export const readInput = ({ second }: Aim): Input =>
  second.input.filter(([topic]) => second.application.reads.has(stableName(topic)));
