import { ErrorCode } from '../wire/index.ts';

/** An error code with the message that Kafka sends for it. */
export interface Failure {
  readonly errorCode: number;
  readonly errorMessage: string | null;
}

export const SUCCESS: Failure = { errorCode: ErrorCode.NONE, errorMessage: null };

/** The default messages of Kafka's `Errors`, for the errors that the APIs of share groups send with one. */
const MESSAGES: ReadonlyMap<number, string> = new Map([
  [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, 'This server does not host this topic-partition.'],
  [ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "The coordinator is loading and hence can't process requests."],
  [ErrorCode.COORDINATOR_NOT_AVAILABLE, 'The coordinator is not available.'],
  [ErrorCode.NOT_COORDINATOR, 'This is not the correct coordinator.'],
  [ErrorCode.INVALID_GROUP_ID, 'The group id is invalid.'],
  [ErrorCode.FENCED_LEADER_EPOCH, 'The leader epoch in the request is older than the epoch on the broker.'],
  [
    ErrorCode.FENCED_STATE_EPOCH,
    'The share coordinator rejected the request because the share-group state epoch did not match.',
  ],
]);

export const failure = (errorCode: number, errorMessage = MESSAGES.get(errorCode) ?? null): Failure => ({
  errorCode,
  errorMessage,
});

export const isFailed = ({ errorCode }: Pick<Failure, 'errorCode'>): boolean => errorCode !== ErrorCode.NONE;
