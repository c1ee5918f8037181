import { laterTurn, resultInSlices, type Clock, type Work } from '../base/index.ts';
import {
  decodeMessage,
  decodingMessage,
  encodingEntries,
  readResponseHeader,
  type Codec,
  type Infer,
  type Input,
  type Message,
} from '../wire/index.ts';
import {
  ConsumerGroupDescribe,
  CreateTopics,
  DescribeConfigs,
  DescribeGroups,
  DescribeShareGroupOffsets,
  ListGroups,
  ListTransactions,
  Metadata,
  OffsetFetch,
  ShareGroupDescribe,
  StreamsGroupDescribe,
} from '../wire/messages/index.ts';

/** The responses with very many topics, groups or transactions, and their arrays. Their entries do not change while they are encoded. */
const LONG_FIELDS = new Map<Message, string>([
  [CreateTopics.response, 'topics'],
  [DescribeConfigs.response, 'results'],
  [ListGroups.response, 'groups'],
  [ListTransactions.response, 'transactionStates'],
  [Metadata.response, 'topics'],
  [OffsetFetch.response, 'groups'],
  [DescribeGroups.response, 'groups'],
  [ConsumerGroupDescribe.response, 'groups'],
  [ShareGroupDescribe.response, 'groups'],
  [DescribeShareGroupOffsets.response, 'groups'],
  [StreamsGroupDescribe.response, 'groups'],
]);
const MAX_ENTRIES_AT_ONCE = 256;
const MAX_BYTES_AT_ONCE = 32 * 1024;

/** Returns undefined if the reply can be encoded in one turn. See `encodingEntries`. */
export function encodingIfLong(
  response: Message,
  version: number,
  reply: unknown,
): Work<Pick<Codec, 'encode'>> | undefined {
  const field = LONG_FIELDS.get(response);
  if (field === undefined) return undefined;
  const entries = (reply as Record<string, readonly Input<Message>[]>)[field] ?? [];
  return entries.length > MAX_ENTRIES_AT_ONCE ? encodingEntries(response, version, field, entries) : undefined;
}

/**
 * Decodes a response frame without its size. A large one is decoded in slices from a later turn on. Otherwise a series of requests within
 * the process would run in microtasks, and block the event loop.
 */
export function decodeResponse<P extends Message>(
  response: P,
  version: number,
  frame: Buffer,
  { clock, maxBytesAtOnce = MAX_BYTES_AT_ONCE }: { readonly clock: Clock; readonly maxBytesAtOnce?: number },
): Infer<P> | Promise<Infer<P>> {
  const { bodyAt } = readResponseHeader(frame, response, version);
  if (frame.length <= maxBytesAtOnce) return decodeMessage(response, version, frame, bodyAt);
  return laterTurn(clock).then(() => resultInSlices(clock, decodingMessage(response, version, frame, bodyAt)));
}
