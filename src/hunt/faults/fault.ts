/** What each kind of fault provides. */
import { check, closedObject, text, whole, type Properties } from '../../input/index.ts';
import { apiCalled, fitsName, type FaultDecision, type FaultRequest, type Kit } from '../../test-kit/index.ts';
import type { Input as Message } from '../../wire/index.ts';
import type { Fetch } from '../../wire/messages/index.ts';
import type { OpenHistory } from '../history/history.ts';
import type { Input, Outgoing } from '../service/input.ts';
import type { Relay, RelayedRequest } from '../service/relay.ts';
import type { Supervisor } from '../service/supervisor.ts';
import type { Aim } from './aim.ts';

export interface FaultOf<Kind extends string, Rule extends object> {
  readonly kind: Kind;
  /** Its form in a file of faults. */
  readonly rule: Rule;
  /** Whether it kills, replaces or freezes `--app`. */
  readonly endsApplication?: boolean;
  /** Whether it waits for a commit, which may come from a timer. */
  readonly aimsAtCommit?: boolean;
  /** Whether it only delays or splits a response, so that no client has to do anything about it. */
  readonly isHarmless?: boolean;
  /** Whether it adds a record to the input that has no result. */
  readonly isBadInput?: boolean;
  /** The server that it makes fail, other than a broker. */
  readonly server?: string;
  /** How long its outage lasts. */
  readonly durationMs?: number;
  /** The longest pause between retries that it can cause. Pauses that double during an outage grow as long as that outage. */
  readonly backoffMs?: number;
  /** Called before the application starts. */
  readonly arm: (stage: Stage) => Effect;
}

/** The parts of a run that a fault can act on. */
export interface Stage {
  readonly nodes: Kit['nodes'];
  readonly history: OpenHistory;
  readonly input: Input;
  readonly app: Supervisor | undefined;
  /** By the name of a dependency, or `REGISTRY`. */
  readonly relays: ReadonlyMap<string, Relay>;
  readonly isOver: () => boolean;
  /** Adds the fault's action to the timeline, by default at the current time. `request` is the request to a dependency at which the fault begins. */
  readonly tell: (text: string, details?: { readonly atMs?: number; readonly request?: RelayedRequest }) => void;
}

export interface Effect {
  readonly decide?: FaultDecision;
  /** Changes a response of a broker. */
  readonly replyOf?: (api: string, reply: unknown) => unknown;
  /** Changes what is sent for the input record with this number, from 1. */
  readonly outgoing?: (topic: string, number: number, planned: readonly Outgoing[]) => Promise<readonly Outgoing[]>;
  /** Whether the next step of the input must wait. `stepsLeft` includes that step. */
  readonly holdsInput?: (stepsLeft: number) => boolean;
  /** Can be in the future. -Infinity before the outage. */
  readonly outageEndMs?: () => number;
  /** Why the fault has not happened as planned. */
  readonly missed?: () => string | undefined;
}

/** A way in which the search uses faults. The manual and the report call it a kind of fault. */
export interface Scenario<Fault> {
  /** For `--only`. */
  readonly id: string;
  readonly name: string;
  /** What a service must have or do. */
  readonly needs: string;
  /** Whether it has a run for each `--dependency`. */
  readonly isPerDependency?: true;
  /** By default, every second round adds turbulence. */
  readonly turbulence?: 'always' | 'never';
  /** Returns no faults if no request of the calm runs fits. */
  readonly plan: (aim: Aim) => readonly Fault[];
}

export interface FaultKind<Fault> {
  /** Undefined for a saved rule of another kind. Throws for an invalid one. */
  readonly read: (rule: object) => Fault | undefined;
  readonly scenarios: readonly Scenario<Fault>[];
}

/** Selects one request to a broker. */
export interface AtRequest {
  readonly api: string;
  readonly clientId?: string;
  /** From 1. */
  readonly call: number;
}

export const COMMITS = ['OffsetCommit', 'TxnOffsetCommit', 'EndTxn', 'ShareAcknowledge'];

/** Checks a saved rule that has a `call`. */
export function checkedCall<Rule extends { readonly call: number }>(
  name: string,
  rule: object,
  types: Properties,
): Rule {
  const { call } = check(closedObject({}, { call: whole, ...types }), rule, name);
  if (!call) throw new Error(`${name} needs a call from 1`);
  return rule as Rule;
}

export function checkedRequest<Rule extends AtRequest>(name: string, rule: object, effects: Properties): Rule {
  if (!('api' in rule)) throw new Error(`${name} needs api, and a call from 1`);
  const checked = checkedCall<Rule>(name, rule, { api: text, clientId: text, ...effects });
  apiCalled(checked.api);
  return checked;
}

export function checkChoice(name: string, value: unknown, choices: readonly unknown[]): void {
  if (!choices.includes(value)) throw new Error(`${name} must be ${choices.join(' or ')}`);
}

const ordinal = (number: number): string =>
  `${number}${(number % 100 < 11 || number % 100 > 13 ? ['th', 'st', 'nd', 'rd'][number % 10] : undefined) ?? 'th'}`;

/** Such as `the 2nd OffsetCommit request of "billing"`. */
export const requestName = ({ api, clientId }: FaultRequest, call: number | undefined): string =>
  `${call === undefined ? 'one' : `the ${ordinal(call)}`} ${api} request of ${JSON.stringify(clientId ?? '')}`;

/** Lets `act` decide about the one request that the rule selects. */
export function atRequest(
  { api, clientId, call }: AtRequest,
  act: (name: string, request: FaultRequest) => ReturnType<FaultDecision>,
): FaultDecision {
  let count = 0;
  return (request) =>
    request.api === api && (clientId === undefined || fitsName(clientId, request.clientId)) && ++count === call
      ? act(requestName(request, call), request)
      : undefined;
}

const hasRecords = ({ responses = [] }: Message<typeof Fetch.response>): boolean =>
  responses.some(({ partitions = [] }) => partitions.some(({ records }) => (records?.length ?? 0) > 0));

/** Calls `act` just before the first response with records that follows the Fetch request of the rule. */
export function atRecords(rule: AtRequest, act: (name: string) => void): Effect {
  let dueAfter: string | undefined;
  return {
    decide: atRequest(rule, (name) => void (dueAfter = name)),
    replyOf: (api, reply) => {
      if (api !== 'Fetch' || dueAfter === undefined || !hasRecords(reply as Message<typeof Fetch.response>))
        return reply;
      act(dueAfter);
      dueAfter = undefined;
      return reply;
    },
    missed: () => dueAfter && 'the application got no further records',
  };
}
