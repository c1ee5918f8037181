/** Checks of fault rules, which tests in other languages send as JSON. */
import { milliseconds } from '../../base/index.ts';
import { encodeMessage, ErrorCode, WireError } from '../../wire/index.ts';
import { apis, type Api } from '../../wire/messages/index.ts';
import { ANY, checkProperties, type PropertyTypes } from '../input/checks.ts';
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
  disk: ['string'],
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

/** Minimum values of integers. */
const MINIMUMS = { call: 1, times: 1, truncate: 0 } as const;

/** A rule can have only one of these effects. */
const EXCLUSIVE: readonly (keyof FaultEffect)[] = ['error', 'close', 'truncate', 'answer', 'disk'];
const EFFECTS: readonly (keyof FaultEffect)[] = [...EXCLUSIVE, 'delay', 'throttle'];

const VALUES = { close: ['before', 'after'], disk: ['read', 'write', 'sync'] } as const;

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
  for (const name of ['close', 'disk'] as const) {
    const values: readonly string[] = VALUES[name];
    if (rule[name] !== undefined && !values.includes(rule[name]))
      throw new Error(`${name} must be ${values.join(' or ')}`);
  }
  for (const [name, least] of Object.entries(MINIMUMS)) {
    const value = rule[name as keyof typeof MINIMUMS] ?? least;
    if (!Number.isInteger(value) || value < least)
      throw new Error(`${name} is ${value}: it must be a whole number of at least ${least}`);
  }
  const misplaced = Object.entries(rule).flatMap(([name, value]) =>
    value === undefined || OF_DISK.has(name) ? [] : [name],
  );
  if (disk !== undefined && misplaced.length > 0)
    throw new Error(`a disk fault does not support ${misplaced.join(', ')}`);
  if (typeof answer === 'object') checkAnswer(answer, chosen);
  else if (Boolean(answer)) throw new Error('answer must be false or an object');
}

/** Checks what the function of a fault has returned for a request. */
export function checkDecided(effect: FaultRule, api: string): void {
  const { error, delay, close, truncate, answer, throttle, topic, partition } = faultProperties;
  checkProperties('its result', effect, { error, delay, close, truncate, answer, throttle, topic, partition });
  checkRule({ ...effect, api });
}

function apiCalled(name: string): Api {
  const api = [...apis.values()].find((each) => each.name === name);
  if (api === undefined) throw new Error(`${name} is not an API of Kafka; docs/protocol.md lists the names`);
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
      if (!(error instanceof WireError || error instanceof TypeError)) throw error;
      problem ??= error;
    }
  }
  throw new Error(`the answer is invalid for ${api.name}: ${(problem as Error).message}`, { cause: problem });
}
