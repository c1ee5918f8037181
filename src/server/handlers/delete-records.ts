/**
 * DeleteRecords v0-2: raises the log start offset (KIP-107). Clients can no longer read the records below it, even after a crash;
 * the next retention check deletes their segments. The response is sent when the low watermark, the lowest log start offset of
 * all live replicas, has reached the offset, or with REQUEST_TIMED_OUT after the request's timeout.
 *
 * - Offset -1 means the high watermark. A higher offset, or one below -1, is OFFSET_OUT_OF_RANGE.
 * - POLICY_VIOLATION if `cleanup.policy` lacks `delete`; INVALID_TOPIC_EXCEPTION for internal topics.
 * - If a partition is named twice, the last offset applies.
 */
import { mapping, type Clock } from '../../base/index.ts';
import type { PartitionLeader, Replicas } from '../../replication/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { DeleteRecords } from '../../wire/messages/index.ts';
import { inRequestSlices } from '../request-slices.ts';
import { route, type Route } from '../route.ts';
import { isInternalTopic } from '../internal-topics.ts';

const HIGH_WATERMARK = -1;
const NO_LOW_WATERMARK = -1;

interface Answer {
  readonly lowWatermark: number;
  readonly errorCode: number;
}

const failed = (errorCode: number): Answer => ({ lowWatermark: NO_LOW_WATERMARK, errorCode });

export function deleteRecords({ replicas, clock }: { readonly replicas: Replicas; readonly clock: Clock }): Route {
  return route(DeleteRecords, { versions: [0, 2] }, async ({ topics, timeoutMs }, context) => {
    const wanted = new Map<string, Map<number, number>>();
    for (const { name, partitions } of topics) {
      const offsets = wanted.get(name) ?? new Map<number, number>();
      for (const { partitionIndex, offset } of partitions) offsets.set(partitionIndex, offset);
      if (offsets.size > 0) wanted.set(name, offsets);
    }
    const all = [...wanted].flatMap(([name, offsets]) => [...offsets].map((entry) => [name, ...entry] as const));
    const started = await inRequestSlices(
      clock,
      context,
      mapping(all, (each) => deleteBefore(replicas, ...each)),
    );
    await replicas.checkpointLogStartsLater(
      started.flatMap((outcome) => ('leader' in outcome ? outcome.leader.log : [])),
    );
    const waiting = mapping(started, (outcome) =>
      'leader' in outcome ? deletedByAll(outcome, timeoutMs, clock) : Promise.resolve(outcome),
    );
    const answers = await Promise.all(await inRequestSlices(clock, context, waiting));
    let next = 0;
    return {
      topics: [...wanted].map(([name, offsets]) => ({
        name,
        partitions: [...offsets.keys()].map((partitionIndex) => ({ partitionIndex, ...(answers[next++] as Answer) })),
      })),
    };
  });
}

/** A deletion that the leader has completed, and its followers possibly not yet. */
interface Deletion {
  readonly leader: PartitionLeader;
  readonly before: number;
}

function deleteBefore(replicas: Replicas, topic: string, partition: number, offset: number): Answer | Deletion {
  const leader = replicas.leader(topic, partition);
  if (leader === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return failed(leader);
  if (isInternalTopic(topic)) return failed(ErrorCode.INVALID_TOPIC_EXCEPTION);
  if (typeof leader === 'number') return failed(leader);
  const { log } = leader;
  if (!log.config.cleanupPolicy.delete && log.config.cleanupPolicy.compact) return failed(ErrorCode.POLICY_VIOLATION);
  const before = offset === HIGH_WATERMARK ? leader.highWatermark : offset;
  if (before < 0) return failed(ErrorCode.OFFSET_OUT_OF_RANGE);
  const errorCode = log.deleteRecordsBefore(before);
  return errorCode === ErrorCode.NONE ? { leader, before } : failed(errorCode);
}

function deletedByAll({ leader, before }: Deletion, timeoutMs: number, clock: Clock): Promise<Answer> {
  return new Promise((resolve) => {
    const answer = (errorCode: number): void => {
      timer.cancel();
      resolve({ lowWatermark: leader.lowWatermark, errorCode });
    };
    const timer = clock.after(timeoutMs, () => {
      leader.stopWaiting(answer);
      answer(ErrorCode.REQUEST_TIMED_OUT);
    });
    leader.whenDeleted(before, answer);
  });
}
