import * as v from 'valibot';
import type { FaultRule } from '../api/index.ts';
import {
  about,
  anyJson,
  between,
  boolean,
  closedObject,
  duration,
  integer,
  listOf,
  mapOf,
  number,
  text,
  whole,
  type PropertiesOf,
} from '../../input/index.ts';

/** The largest number that the protocol has for a partition. */
const MAX_PARTITION = 2 ** 31 - 1;

const positive = v.pipe(integer, v.minValue(1));

/** What the function of a fault may return. */
const effect = {
  topic: text,
  partition: between(0, MAX_PARTITION),
  error: about('The name or number of an error of Kafka', v.union([text, integer])),
  handled: about('With error: the request is handled first', boolean),
  delay: duration,
  close: v.picklist(['before', 'after']),
  truncate: about('Sends only this many bytes of the response', whole),
  answer: v.union([v.literal(false), mapOf(anyJson('A field of the response'))]),
  throttle: duration,
  maxBytes: about('Limits a Fetch response; its first batch is always whole', positive),
  event: about(
    'Happens just before the request is handled',
    v.picklist(['leaderMoves', 'coordinatorMoves', 'memberExpires']),
  ),
};

/** The properties that JSON can have. */
export const faultRule = {
  api: v.union([text, listOf(text)]),
  version: whole,
  clientId: text,
  group: text,
  transactionalId: text,
  nodeId: whole,
  call: about('Changes only the n-th matching request, from 1', positive),
  times: positive,
  probability: v.pipe(number, v.minValue(0), v.maxValue(1, 'from 0 to 1')),
  seed: number,
  ...effect,
  corrupt: about('Gives a fetched batch a wrong checksum', v.literal(true)),
  disk: v.picklist(['read', 'write', 'sync']),
  remoteStorage: v.picklist(['unreachable', 'denied', 'full', 'slow', 'absent', 'damaged']),
} satisfies PropertiesOf<Omit<FaultRule, 'when'>>;

export const ruleSchema = closedObject({}, { ...faultRule, when: v.any() });
export const decisionSchema = closedObject({}, effect);
