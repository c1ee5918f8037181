/** Checks of fault rules, which tests in other languages send as JSON. */
import { isError, milliseconds } from '../../base/index.ts';
import { encodeMessage, ErrorCode } from '../../wire/index.ts';
import { apis, type Api } from '../../wire/messages/index.ts';
import { ANY, checkProperties, type PropertyTypes } from '../../services/input/index.ts';
import type { FaultEffect, FaultRule } from '../api/index.ts';

export const faultProperties: PropertyTypes<Exclude<keyof FaultRule, 'when'>> = {
  nodeId: ['number'],
  api: ['string', 'array'],
  version: ['number'],
  clientId: ['string'],
  topic: ['string'],
  partition: ['number'],
  group: ['string'],
  transactionalId: ['string'],
  call: ['number'],
  times: ['number'],
  probability: ['number'],
  seed: ['number'],
  error: ['string', 'number'],
  delay: ['string', 'number'],
  close: ['string'],
  truncate: ['number'],
  answer: ['boolean', 'object'],
  throttle: ['string', 'number'],
  maxBytes: ['number'],
  event: ['string'],
  disk: ['string'],
  remoteStorage: ['string'],
};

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

/** Minimum values of integers. */
const MINIMUMS = { call: 1, times: 1, truncate: 0, maxBytes: 1 } as const;

/** A rule can have only one of these effects. */
const EXCLUSIVE: readonly (keyof FaultEffect)[] = [
  'error',
  'close',
  'truncate',
  'answer',
  'maxBytes',
  'event',
  'disk',
  'remoteStorage',
];
const EFFECTS: readonly (keyof FaultEffect)[] = [...EXCLUSIVE, 'delay', 'throttle'];

export const REMOTE_STORAGE_FAULTS = ['unreachable', 'denied', 'full', 'slow', 'absent', 'damaged'] as const;

export const EVENTS = ['leaderMoves', 'coordinatorMoves', 'memberExpires'] as const;

const OF_TRANSACTIONS = ['AddPartitionsToTxn', 'AddOffsetsToTxn', 'EndTxn'];
const OF_MEMBERS = ['OffsetCommit', 'TxnOffsetCommit', 'Heartbeat', 'ConsumerGroupHeartbeat', 'JoinGroup', 'SyncGroup'];
/** The APIs that an effect can change. */
const APIS_OF = {
  maxBytes: ['Fetch'],
  leaderMoves: ['Produce', 'Fetch', 'ListOffsets'],
  coordinatorMoves: [...OF_MEMBERS, ...OF_TRANSACTIONS],
  memberExpires: OF_MEMBERS,
};

const VALUES = {
  event: EVENTS,
  close: ['before', 'after'],
  disk: ['read', 'write', 'sync'],
  remoteStorage: REMOTE_STORAGE_FAULTS,
} as const;

/** Throws an error with the reason if a rule is invalid. */
export function checkRule(rule: FaultRule): void {
  checkProperties('a fault', rule, { ...faultProperties, when: ANY });
  if (rule.when !== undefined && typeof rule.when !== 'function') throw new Error('when must be a function');
  const { api, error, delay, throttle, probability = 1, disk, answer } = rule;
  const effects = EFFECTS.filter((name) => rule[name] !== undefined);
  const exclusive = EXCLUSIVE.filter((name) => rule[name] !== undefined);
  if (effects.length === 0) throw new Error(`a fault needs an effect: ${EFFECTS.join(', ')}`);
  if (exclusive.length > 1) throw new Error(`a fault can have only one of ${exclusive.join(', ')}`);
  if (Array.isArray(api) && api.length === 0) throw new Error('api is an empty list');
  const chosen = [api ?? []].flat().map(apiCalled);
  if (error !== undefined) errorCodeOf(error);
  for (const duration of [delay, throttle]) if (duration !== undefined) milliseconds(duration);
  if (!(probability >= 0 && probability <= 1)) throw new Error(`probability is ${probability}: it must be from 0 to 1`);
  for (const name of ['close', 'event', 'disk', 'remoteStorage'] as const) {
    const values: readonly string[] = VALUES[name];
    if (rule[name] !== undefined && !values.includes(rule[name]))
      throw new Error(`${name} must be ${values.join(' or ')}`);
  }
  for (const [name, least] of Object.entries(MINIMUMS)) {
    const value = rule[name as keyof typeof MINIMUMS] ?? least;
    if (!Number.isInteger(value) || value < least)
      throw new Error(`${name} is ${value}: it must be a whole number of at least ${least}`);
  }
  const limited = rule.maxBytes === undefined ? rule.event : 'maxBytes';
  if (limited !== undefined && (api === undefined || chosen.some(({ name }) => !APIS_OF[limited].includes(name))))
    throw new Error(`a fault with ${limited} needs the api ${APIS_OF[limited].join(' or ')}`);
  if (disk !== undefined) refuseOthers('a disk fault', rule, OF_DISK);
  if (rule.remoteStorage !== undefined) refuseOthers('a fault of remote storage', rule, OF_REMOTE_STORAGE);
  if (typeof answer === 'object') checkAnswer(answer, chosen);
  else if (Boolean(answer)) throw new Error('answer must be false or an object');
}

function refuseOthers(what: string, rule: FaultRule, supported: ReadonlySet<string>): void {
  const others = Object.entries(rule).filter(([name, value]) => value !== undefined && !supported.has(name));
  if (others.length > 0) throw new Error(`${what} does not support ${others.map(([name]) => name).join(', ')}`);
}

/** Checks what the function of a fault has returned for a request. */
export function checkDecided(effect: FaultRule, api: string): void {
  const { error, delay, close, truncate, answer, throttle, maxBytes, event, topic, partition } = faultProperties;
  const allowed = { error, delay, close, truncate, answer, throttle, maxBytes, event, topic, partition };
  checkProperties('its result', effect, allowed);
  checkRule({ ...effect, api });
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
      if (!isError(error, 'WireError', 'TypeError')) throw error;
      problem ??= error;
    }
  }
  throw new Error(`the answer is invalid for ${api.name}: ${(problem as Error).message}`, { cause: problem });
}
