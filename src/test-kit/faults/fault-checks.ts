/** Checks of fault rules, which tests in other languages send as JSON. */
import { milliseconds } from '../../base/index.ts';
import { encodeMessage, ErrorCode, WireError } from '../../wire/index.ts';
import { apis, type Api } from '../../wire/messages/index.ts';
import { check } from '../../input/index.ts';
import type { FaultEffect, FaultRule } from '../api/index.ts';
import { decisionSchema, ruleSchema } from './fault-schema.ts';
import { obstacleTo } from './selecting.ts';

/** The properties that a fault rule with `disk` can have. */
const OF_DISK: ReadonlySet<string> = new Set([
  'disk',
  'nodeId',
  'topic',
  'partition',
  'call',
  'times',
  'probability',
  'seed',
]);

/** The same for `remoteStorage`. All brokers share one storage. */
const OF_REMOTE_STORAGE: ReadonlySet<string> = new Set(
  [...OF_DISK, 'remoteStorage', 'delay'].filter((name) => name !== 'nodeId'),
);

/** A rule can have only one of these effects. */
const EXCLUSIVE: readonly (keyof FaultEffect)[] = [
  'error',
  'close',
  'truncate',
  'answer',
  'maxBytes',
  'corrupt',
  'event',
  'disk',
  'remoteStorage',
];
const EFFECTS: readonly (keyof FaultEffect)[] = [...EXCLUSIVE, 'delay', 'throttle'];

const OF_TRANSACTIONS = ['AddPartitionsToTxn', 'AddOffsetsToTxn', 'EndTxn'];
const OF_MEMBERS = ['OffsetCommit', 'TxnOffsetCommit', 'Heartbeat', 'ConsumerGroupHeartbeat', 'JoinGroup', 'SyncGroup'];
/** The APIs that an effect can change. */
const APIS_OF = {
  maxBytes: ['Fetch'],
  corrupt: ['Fetch', 'ShareFetch'],
  leaderMoves: ['Produce', 'Fetch', 'ListOffsets'],
  coordinatorMoves: [...OF_MEMBERS, ...OF_TRANSACTIONS],
  memberExpires: OF_MEMBERS,
};

/** Throws an error with the reason if a rule is invalid, or can never match. */
export function checkRule(rule: FaultRule): void {
  check(ruleSchema, rule, 'a fault');
  if (rule.when !== undefined && typeof rule.when !== 'function') throw new Error('when must be a function');
  checkEffect(rule);
  if (rule.probability === 0) throw new Error('a fault with the probability 0 would change nothing');
  if (rule.disk !== undefined) return refuseOthers('a disk fault', rule, OF_DISK);
  if (rule.remoteStorage !== undefined) return refuseOthers('a fault of remote storage', rule, OF_REMOTE_STORAGE);
  const candidates = rule.api === undefined ? [...apis.values()] : [rule.api].flat().map(apiCalled);
  const obstacles = candidates.map((api) => obstacleTo(rule, api));
  if (obstacles.includes(undefined)) return;
  throw new Error(
    rule.api === undefined
      ? 'no API has all that the fault selects by: remove one of its filters'
      : obstacles.join('; '),
  );
}

function checkEffect(rule: FaultRule): void {
  const { api, error, delay, throttle, answer } = rule;
  const effects = EFFECTS.filter((name) => rule[name] !== undefined);
  const exclusive = EXCLUSIVE.filter((name) => rule[name] !== undefined);
  if (effects.length === 0) throw new Error(`a fault needs an effect: ${EFFECTS.join(', ')}`);
  if (exclusive.length > 1) throw new Error(`a fault can have only one of ${exclusive.join(', ')}`);
  if (Array.isArray(api) && api.length === 0) throw new Error('api is an empty list');
  const chosen = [api ?? []].flat().map(apiCalled);
  if (error !== undefined) errorCodeOf(error);
  for (const duration of [delay, throttle]) if (duration !== undefined) milliseconds(duration);
  if (rule.handled === true && error === undefined) throw new Error('a fault with handled needs an error');
  if (rule.corrupt && effects.length > 1) throw new Error('a fault with corrupt can have no other effect');
  const limited = (['maxBytes', 'corrupt'] as const).find((name) => rule[name] !== undefined) ?? rule.event;
  if (limited !== undefined && (api === undefined || chosen.some(({ name }) => !APIS_OF[limited].includes(name))))
    throw new Error(`a fault with ${limited} needs the api ${APIS_OF[limited].join(' or ')}`);
  if (typeof answer === 'object') checkAnswer(answer, chosen);
}

function refuseOthers(what: string, rule: FaultRule, supported: ReadonlySet<string>): void {
  const others = Object.entries(rule).filter(([name, value]) => value !== undefined && !supported.has(name));
  if (others.length > 0) throw new Error(`${what} does not support ${others.map(([name]) => name).join(', ')}`);
}

/** Checks what the function of a fault has returned for a request. */
export function checkDecided(effect: FaultRule, api: string): void {
  check(decisionSchema, effect, 'its result');
  checkEffect({ ...effect, api });
}

export function apiCalled(name: string): Api {
  const api = [...apis.values()].find((each) => each.name === name);
  if (api === undefined) throw new Error(`${name} is not an API of Kafka; docs/reference/protocol.md lists the names`);
  return api;
}

export function errorCodeOf(error: string | number): number {
  const codes = new Map<string, number>(Object.entries(ErrorCode));
  const code = typeof error === 'number' ? [...codes.values()].find((each) => each === error) : codes.get(error);
  if (code === undefined || code === ErrorCode.NONE)
    throw new Error(`${error} is not a Kafka error; write its name, such as NOT_LEADER_OR_FOLLOWER, or its number`);
  return code;
}

/** An answer must consist of fields of the API's response, and be valid in at least one version. */
function checkAnswer(answer: object, [api, ...others]: readonly Api[]): void {
  if (api === undefined || others.length > 0) throw new Error('a fault with an answer needs one api');
  const unknown = Object.keys(answer).filter((name) => !(name in api.response.shape));
  if (unknown.length > 0) throw new Error(`an answer of ${api.name} has no ${unknown.join(', ')}`);
  const [lowest, highest] = api.response.versions;
  let problem: unknown;
  for (let version = highest; version >= lowest; version--) {
    try {
      encodeMessage(api.response, version, answer as Readonly<Record<string, unknown>>);
      return;
    } catch (error) {
      if (!(error instanceof WireError || (Error.isError(error) && error.name === 'TypeError'))) throw error;
      problem ??= error;
    }
  }
  throw new Error(`the answer is invalid for ${api.name}: ${(problem as Error).message}`, { cause: problem });
}
