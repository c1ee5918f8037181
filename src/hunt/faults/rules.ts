/** The rules of a hunt: fault rules, and the effects that only a hunt has. */
import { milliseconds } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import {
  apiCalled,
  checkRule,
  fitsName,
  withErrors,
  type FaultDecision,
  type FaultRequest,
  type FaultRule,
} from '../../testing/index.ts';
import { checkProperties, checkWholeNumber } from '../../services/input/index.ts';

export interface HuntRule extends FaultRule {
  /** Kills the application when the request arrives, and starts it again. With `before`, the request is not handled. */
  readonly kill?: 'before' | 'after';
  /** Replaces the application, which gets SIGTERM. With `rolling`, the new instance joins the group before that. */
  readonly deploy?: 'restart' | 'rolling';
  /** From this request on, and for this time, its first partition has no leader. With `close`, all connections close instead. */
  readonly outage?: string;
  /**
   * Stops the application until a second instance has done the rest of the work. With Fetch, that happens at the next response with
   * records. Any other request is not handled, and one to a dependency arrives only afterwards.
   */
  readonly freeze?: true;
  /** The name of a `--dependency`. `call` counts the requests to it, from the start of the input. */
  readonly dependency?: string;
  /** `cut` closes the connection instead of passing on the response. The other two last for the time in `for`. */
  readonly fail?: 'refuse' | 'cut' | 'stall';
  readonly for?: string;
  /** The signal that the application gets during the failure of the dependency. */
  readonly restart?: 'SIGKILL' | 'SIGTERM';
  /** Sends a record that cannot be parsed, just before the record of `--input` with this number in `topic`, from 1. */
  readonly badRecord?: number;
}

export const COMMITS = ['OffsetCommit', 'TxnOffsetCommit', 'EndTxn', 'ShareAcknowledge'];

export const endsApplication = ({ kill, deploy, freeze, restart }: HuntRule): boolean =>
  (kill ?? deploy ?? freeze ?? restart) !== undefined;

export const isBadRecord = ({ badRecord }: HuntRule): boolean => badRecord !== undefined;

export const isOwnRule = (rule: HuntRule): boolean =>
  endsApplication(rule) || (rule.outage ?? rule.dependency ?? rule.badRecord) !== undefined;

export const aimsAtCommit = (rule: HuntRule): boolean => isOwnRule(rule) && COMMITS.includes(String(rule.api));

/** Whether a client must do something about the rule. */
export const isFailure = (rule: HuntRule): boolean =>
  isOwnRule(rule) || (rule.error ?? rule.close ?? rule.event ?? rule.truncate ?? rule.answer) !== undefined;

export function checkHuntRule(rule: HuntRule): void {
  if (typeof rule !== 'object' || rule === null || !isOwnRule(rule)) return checkRule(rule);
  const text = ['string'] as const;
  if (rule.badRecord !== undefined) {
    checkProperties('a bad record', rule, { topic: text, badRecord: ['number'] });
    if (rule.topic === undefined || !rule.badRecord) throw new Error('badRecord needs a number from 1, and topic');
    return checkWholeNumber('badRecord', rule.badRecord);
  }
  if (rule.dependency !== undefined) return checkDependencyRule(rule);
  const replacing = rule.kill === undefined ? { deploy: text } : { kill: text };
  const ending = rule.freeze === undefined ? replacing : { freeze: ['boolean'] as const };
  const effects = endsApplication(rule) ? ending : { outage: text, close: text };
  const name = 'a kill, a deployment, a freeze or an outage';
  checkProperties(name, rule, { api: text, clientId: text, call: ['number'], ...effects });
  if (rule.api === undefined || !rule.call) throw new Error(`${name} needs api, and a call from 1`);
  apiCalled(String(rule.api));
  checkWholeNumber('call', rule.call);
  if (rule.outage !== undefined) milliseconds(rule.outage);
  if (!['before', 'after'].includes(rule.kill ?? 'after')) throw new Error('kill must be before or after');
  if (!['restart', 'rolling'].includes(rule.deploy ?? 'restart')) throw new Error('deploy must be restart or rolling');
  if ((rule.close ?? 'before') !== 'before') throw new Error('close must be before in an outage');
  if (![undefined, true].includes(rule.freeze)) throw new Error('freeze must be true');
}

function checkDependencyRule(rule: HuntRule): void {
  const text = ['string'] as const;
  const name = 'the failure of a dependency';
  const effects = rule.freeze === true ? { freeze: ['boolean'] as const } : { fail: text };
  const lasting = rule.fail === 'cut' || rule.freeze === true ? {} : { for: text, restart: text };
  checkProperties(name, rule, { dependency: text, call: ['number'], ...effects, ...lasting });
  if (!rule.call) throw new Error(`${name} needs a call from 1`);
  checkWholeNumber('call', rule.call);
  if (rule.freeze === true) return;
  if (!['refuse', 'cut', 'stall'].includes(rule.fail ?? '')) throw new Error('fail must be refuse, cut or stall');
  if (rule.fail !== 'cut' && milliseconds(rule.for ?? 0) === 0) throw new Error(`${rule.fail} needs a time in for`);
  if (!['SIGKILL', 'SIGTERM'].includes(rule.restart ?? 'SIGKILL'))
    throw new Error('restart must be SIGKILL or SIGTERM');
}

const OF_LEADERS = ['Produce', 'Fetch', 'ListOffsets'];

/** Applies the rules with `kill`, `deploy`, `freeze` or `outage`. */
export class OwnRules {
  /** Real time; in the past if there is no outage. */
  outageEndMs = -Infinity;
  readonly #counts: Map<HuntRule, number>;
  readonly #now: () => number;
  readonly #onBegun: (rule: HuntRule, request: FaultRequest) => void;
  /** Undefined if the outage closes all connections. */
  #leaderless: FaultRequest['partitions'][number] | undefined;

  constructor(rules: readonly HuntRule[], now: () => number, onBegun: (rule: HuntRule, request: FaultRequest) => void) {
    this.#counts = new Map(rules.filter((rule) => isOwnRule(rule) && rule.api !== undefined).map((rule) => [rule, 0]));
    this.#now = now;
    this.#onBegun = onBegun;
  }

  /** Whether a rule still waits for its request. */
  get isPending(): boolean {
    return [...this.#counts].some(([{ call = 0 }, count]) => count < call);
  }

  readonly decide: FaultDecision = (request) => {
    let isDropped = false;
    for (const [rule, count] of this.#counts) {
      if (rule.api !== request.api || (rule.clientId !== undefined && !fitsName(rule.clientId, request.clientId)))
        continue;
      this.#counts.set(rule, count + 1);
      if (count + 1 !== rule.call) continue;
      isDropped ||= rule.kill === 'before' || (rule.freeze === true && rule.api !== 'Fetch');
      if (rule.outage !== undefined) {
        this.outageEndMs = this.#now() + milliseconds(rule.outage);
        this.#leaderless = rule.close === undefined ? request.partitions[0] : undefined;
      }
      this.#onBegun(rule, request);
    }
    if (!isDropped && this.#now() >= this.outageEndMs) return undefined;
    if (isDropped || this.#leaderless === undefined) return { close: 'before' };
    // With acks=0, there is no response that could carry an error.
    const isRefused = OF_LEADERS.includes(request.api) && request.body['acks'] !== 0;
    return isRefused && { error: 'NOT_LEADER_OR_FOLLOWER', ...this.#leaderless };
  };

  readonly metadataOf = (reply: unknown): unknown =>
    this.#leaderless === undefined || this.#now() >= this.outageEndMs
      ? reply
      : withErrors(reply, () => undefined, ErrorCode.LEADER_NOT_AVAILABLE, this.#leaderless);
}

const EVENTS = {
  leaderMoves: 'the leader moves',
  coordinatorMoves: 'the coordinator moves',
  memberExpires: 'the member is removed from its group',
};

/** What a rule does to a dependency, in words. */
export function describeFailure({ dependency, fail, call, for: time }: HuntRule): string {
  if (fail === undefined) return `the application freezes just before a request to the dependency ${dependency}`;
  if (fail === 'cut') return `the dependency ${dependency} handles request ${call}, but its response is lost`;
  const effect = fail === 'stall' ? 'stalls' : 'closes its connections and refuses new ones';
  return `the dependency ${dependency} ${effect} for ${time}, from request ${call} on`;
}

/** What a rule does to a request, in words. */
export function describeEffect(rule: HuntRule, { api, clientId, partitions: [first] }: FaultRequest): string {
  const request = `${api}${rule.call === undefined ? '' : ` ${rule.call}`} of ${JSON.stringify(clientId ?? '')}`;
  if (rule.kill !== undefined) return `the application is killed just ${rule.kill} ${request}`;
  if (rule.freeze)
    return `the application freezes ${api === 'Fetch' ? 'as it gets records after' : 'before it has sent'} ${request}`;
  if (rule.deploy === 'restart') return `the application gets SIGTERM at ${request}`;
  if (rule.deploy === 'rolling') return `a second instance of the application starts at ${request}`;
  if (rule.outage !== undefined)
    return rule.close === undefined && first !== undefined
      ? `${first.topic}-${first.partition} has no leader for ${rule.outage}, from ${request} on`
      : `no broker can be reached for ${rule.outage}, from ${request} on`;
  if (rule.event !== undefined) return `${EVENTS[rule.event]} just before ${request}`;
  if (rule.error !== undefined) return `${request} gets ${rule.error}`;
  if (rule.close === 'after') return `the response to ${request} is lost`;
  if (rule.close === 'before') return `the connection closes before ${request} is handled`;
  if (rule.maxBytes !== undefined) return `${request} gets only a part of the records`;
  return rule.delay === undefined ? `a rule changes ${request}` : `${request} is delayed by ${rule.delay}`;
}
