/** Decodes and encodes subscriptions and assignments of the classic protocol's embedded consumer protocol. */
import type { Topics } from '../../metadata/index.ts';
import { compatibleVersion, decodeCompatible, encodeMessage } from '../../wire/index.ts';
import { ConsumerProtocolAssignment, ConsumerProtocolSubscription } from '../../wire/messages/index.ts';
import { sorted, type ListedPartitions } from '../partitions.ts';

/** Undefined if the bytes are malformed. */
export const subscriptionIn = (metadata: Buffer): ConsumerProtocolSubscription | undefined =>
  decodeCompatible(ConsumerProtocolSubscription, metadata);

/** Undefined if the bytes are malformed. */
export const assignmentIn = (assignment: Buffer): ConsumerProtocolAssignment | undefined =>
  decodeCompatible(ConsumerProtocolAssignment, assignment);

/**
 * Encodes an assignment in the version of the member's subscription; in version 0 if that is malformed, because only the
 * metadata of a member's first protocol is checked when it joins. Leaves out deleted topics.
 */
export function encodedAssignment(
  assigned: Iterable<readonly [string, { keys(): Iterable<number> }]>,
  topics: Topics,
  metadata: Buffer,
): Buffer {
  const version = compatibleVersion(ConsumerProtocolAssignment, metadata) ?? 0;
  const head = Buffer.alloc(2);
  head.writeInt16BE(version);
  const assignedPartitions = [...assigned].flatMap(([topicId, partitions]) => {
    const topic = topics.byId(topicId)?.name;
    return topic === undefined ? [] : [{ topic, partitions: sorted(partitions.keys()) }];
  });
  return Buffer.concat([
    head,
    encodeMessage(ConsumerProtocolAssignment, version, { assignedPartitions, userData: null }),
  ]);
}

/** Converts topic names to ids. Leaves out topics that do not exist. */
export function byTopicId(
  listed: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
  topics: Topics,
): ListedPartitions[] {
  return listed.flatMap(({ topic, partitions }) => {
    const topicId = topics.byName(topic)?.id;
    return topicId === undefined ? [] : [{ topicId, partitions }];
  });
}
