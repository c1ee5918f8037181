import type { FaultRule } from '../api/index.ts';
import {
  about,
  anyJson,
  between,
  closed,
  duration,
  either,
  integer,
  listOf,
  mapOf,
  number,
  object,
  oneOf,
  only,
  positive,
  text,
  whole,
  type PropertiesOf,
} from '../../services/input/index.ts';

/** The largest number that the protocol has for a partition. */
const MAX_PARTITION = 2 ** 31 - 1;

/** What the function of a fault may return. */
const effect = {
  topic: text,
  partition: between(0, MAX_PARTITION),
  error: about('The name or number of an error of Kafka', either(text, integer)),
  delay: duration,
  close: oneOf('before', 'after'),
  truncate: about('Sends only this many bytes of the response', whole),
  answer: either(only(false), mapOf(anyJson('A field of the response'))),
  throttle: duration,
  maxBytes: about('Limits a Fetch response; its first batch is always whole', positive),
  event: about('Happens just before the request is handled', oneOf('leaderMoves', 'coordinatorMoves', 'memberExpires')),
};

/** The properties that JSON can have. */
export const faultRule = {
  api: either(text, listOf(text)),
  version: whole,
  clientId: text,
  group: text,
  transactionalId: text,
  nodeId: whole,
  call: about('Changes only the n-th matching request, from 1', positive),
  times: positive,
  probability: { ...number, minimum: 0, maximum: 1 },
  seed: number,
  ...effect,
  disk: oneOf('read', 'write', 'sync'),
  remoteStorage: oneOf('unreachable', 'denied', 'full', 'slow', 'absent', 'damaged'),
} satisfies PropertiesOf<Omit<FaultRule, 'when'>>;

export const ruleSchema = closed(object({}, { ...faultRule, when: anyJson('A function') }), 'a fault');
export const decisionSchema = closed(object({}, effect), 'its result');
