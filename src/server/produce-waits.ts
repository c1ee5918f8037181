/** What a Produce request waits for after its appends: the search for old retries, and the acknowledgement of each batch. */
import type { Clock } from '../base/index.ts';
import type { MetadataImage } from '../metadata/index.ts';
import type { PartitionLeader } from '../replication/index.ts';
import type { Appended, AppendRefused } from '../storage/index.ts';
import { ErrorCode } from '../wire/index.ts';
import type { ProduceRequest } from '../wire/messages/index.ts';
import { RefusedRequestError } from './pipeline.ts';
import { failedPartition, refusedPartition, type PartitionAnswer, type TopicAnswer } from './produce-answer.ts';
import { noReply, type RequestContext } from './route.ts';

/** Appended but not committed yet. */
interface Pending {
  readonly kind: 'pending';
  readonly index: number;
  readonly leader: PartitionLeader;
  readonly outcome: Appended;
}

export type PartitionResult = PartitionAnswer | Pending;

const isPending = (answer: PartitionResult): answer is Pending => 'kind' in answer;

export interface TopicResults<Result = PartitionResult> {
  readonly name: string;
  readonly topicId: string;
  readonly partitions: readonly Result[];
}

/** A result is a promise while the log is searched for the original of an old retry. */
export type SearchingTopic = TopicResults<PartitionResult | Promise<PartitionResult>>;

export function resultOf(index: number, leader: PartitionLeader, outcome: Appended | AppendRefused): PartitionResult {
  return outcome.kind === 'refused' ? refusedPartition(index, outcome) : { kind: 'pending', index, leader, outcome };
}

export const hasNoSearch = (topics: readonly SearchingTopic[]): topics is readonly TopicResults[] =>
  topics.every(({ partitions }) => partitions.every((result) => !(result instanceof Promise)));

export function afterSearches(topics: readonly SearchingTopic[]): Promise<TopicResults[]> {
  return Promise.all(
    topics.map(async (topic) => ({
      ...topic,
      partitions: await Promise.all(topic.partitions.map((result) => Promise.resolve(result))),
    })),
  );
}

/**
 * Resolves to the response when all appends are acknowledged. Uses one promise per request, and none if nothing was appended.
 */
export function whenAcknowledged(
  topics: readonly TopicResults[],
  { acks, timeoutMs }: ProduceRequest,
  clock: Clock,
): TopicAnswer[] | Promise<TopicAnswer[]> {
  // The loop below counts as one wait, so that an immediate acknowledgement does not end the request.
  let left = 1;
  let onAcknowledged: (() => void) | undefined;
  const timeouts: (() => void)[] = [];
  const wait = (pending: Pending, answers: PartitionAnswer[], at: number): void => {
    const { leader } = pending;
    const endOffset = pending.outcome.lastOffset + 1;
    const acknowledge = (errorCode: number): void => {
      answers[at] = acknowledged(pending, errorCode);
      if (--left === 0) onAcknowledged?.();
    };
    left++;
    if (acks === 1) leader.whenWritten(endOffset, acknowledge);
    else leader.whenCommitted(endOffset, acknowledge);
    // Without followers, a leader acknowledges when the batch is written, regardless of the timeout.
    if (acks === 1 || leader.replicas === undefined || answers[at] !== undefined) return;
    timeouts.push(() => {
      if (answers[at] !== undefined) return;
      leader.stopWaiting(acknowledge);
      // The memory of the request is reused after the response, so the batch must have left it.
      leader.whenWritten(endOffset, (errorCode) => acknowledge(errorCode || ErrorCode.REQUEST_TIMED_OUT));
    });
  };
  const responses = topics.map(({ name, topicId, partitions }) => {
    const answers = new Array<PartitionAnswer>(partitions.length);
    partitions.forEach((result, at) => (isPending(result) ? wait(result, answers, at) : (answers[at] = result)));
    return { name, topicId, partitionResponses: answers };
  });
  if (--left === 0) return responses;
  const timer =
    timeouts.length > 0 ? clock.after(timeoutMs, () => timeouts.forEach((timeOut) => timeOut())) : undefined;
  return new Promise((resolve) => {
    onAcknowledged = () => {
      timer?.cancel();
      resolve(responses);
    };
  });
}

function acknowledged({ index, outcome }: Pending, errorCode: number): PartitionAnswer {
  if (errorCode === ErrorCode.KAFKA_STORAGE_ERROR) return failedPartition(index, errorCode);
  const { baseOffset, logAppendTimeMs, logStartOffset } = outcome;
  // Clients treat this error as a success without an offset.
  if (errorCode === ErrorCode.NONE && baseOffset === -1) errorCode = ErrorCode.DUPLICATE_SEQUENCE_NUMBER;
  return { index, errorCode, baseOffset, logAppendTimeMs, logStartOffset };
}

/** Resolves when all batches are written, so that the next request on this connection can read them. */
export async function withoutAnswer(
  topics: readonly TopicResults[],
  { connection, notes }: RequestContext,
  image: () => MetadataImage,
): Promise<typeof noReply> {
  const check = ({ index, errorCode }: PartitionAnswer): void => {
    if (errorCode === ErrorCode.NONE) return;
    connection.isRefused = true;
    throw new RefusedRequestError(`Produce with acks=0 failed with error ${errorCode} on partition ${index}`);
  };
  for (const { name, topicId, partitions } of notes === undefined ? [] : topics)
    for (const answer of partitions)
      if (!isPending(answer))
        notes?.push({ errorCode: answer.errorCode, topic: name || image().topics.byId(topicId)?.name });
  const answers = topics.flatMap(({ partitions }) => partitions);
  // Checks synchronous failures before the first await, so that later requests on the connection do not start.
  for (const answer of answers) if (!isPending(answer)) check(answer);
  for (const answer of answers) {
    if (!isPending(answer)) continue;
    const { leader, outcome } = answer;
    const errorCode = await new Promise<number>((resolve) => leader.whenWritten(outcome.lastOffset + 1, resolve));
    check(acknowledged(answer, errorCode));
  }
  return noReply;
}
