import { decodeMessage, WireError } from '../../wire/index.ts';
import { ConsumerProtocolSubscription } from '../../wire/messages/index.ts';

/** The protocol type of consumers, the only one whose metadata the coordinator decodes. */
export const CONSUMER_PROTOCOL_TYPE = 'consumer';

/**
 * The subscribed topics in a consumer's metadata, or undefined if the bytes are malformed. The bytes start with an
 * int16 version. Only the fields of version 0 are read, with which every later version begins.
 */
export function subscribedTopics(metadata: Buffer): readonly string[] | undefined {
  if (metadata.length < 2) return undefined;
  try {
    return decodeMessage(ConsumerProtocolSubscription, 0, metadata, 2).topics;
  } catch (error) {
    if (error instanceof WireError) return undefined;
    throw error;
  }
}
