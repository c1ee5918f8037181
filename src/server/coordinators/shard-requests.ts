import {
  CommitTimeoutError,
  CoordinatorLoadInProgressError,
  NotCoordinatorError,
  PreconditionError,
  type Precondition,
} from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';

export interface ListingOptions {
  /** Whether this broker is the elected leader of a partition of the coordinator's topic whose log is offline. */
  readonly hasOfflineLog: () => boolean;
}

/**
 * The replies of all coordinator shards on this broker. Leaves out shards that moved to another broker during the request,
 * because that broker lists their groups or transactions. A failed shard gives an error, so that no list looks complete without it.
 */
export async function requestFromAllShards<Reply>(
  shards: { readonly partitions: readonly number[] },
  { hasOfflineLog }: ListingOptions,
  request: (partition: number) => Promise<Reply | number>,
): Promise<(Reply | number)[]> {
  const answers = shards.partitions.map(async (partition) => {
    const answer = await request(partition);
    const hasFailed = answer === ErrorCode.NOT_COORDINATOR && shards.partitions.includes(partition);
    return hasFailed ? ErrorCode.COORDINATOR_NOT_AVAILABLE : answer;
  });
  const replies = (await Promise.all(answers)).filter((answer) => answer !== ErrorCode.NOT_COORDINATOR);
  return hasOfflineLog() ? [...replies, ErrorCode.COORDINATOR_NOT_AVAILABLE] : replies;
}

/** Returns a shard's response, the error code of the precondition, or one after which clients look for the coordinator or retry. */
export function requestFromShard<Request, Reply extends { readonly response: unknown }>(
  shards: { request(partition: number, request: Request, precondition?: Precondition): Promise<Reply> },
  partition: number,
  request: Request,
  precondition?: Precondition,
): Promise<Reply['response'] | number> {
  return shards.request(partition, request, precondition).then(responseOf, errorCodeOf);
}

const responseOf = <Response>({ response }: { readonly response: Response }): Response => response;

function errorCodeOf(error: unknown): number {
  if (error instanceof NotCoordinatorError) return ErrorCode.NOT_COORDINATOR;
  if (error instanceof CoordinatorLoadInProgressError) return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
  if (error instanceof CommitTimeoutError) return ErrorCode.COORDINATOR_NOT_AVAILABLE;
  if (error instanceof PreconditionError) return error.code;
  throw error;
}
