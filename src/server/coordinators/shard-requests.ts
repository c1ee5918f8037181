import { isError } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';

/**
 * The replies of all coordinator shards on this broker. Leaves out shards that moved to another broker during the request,
 * because that broker lists their groups or transactions.
 */
export async function requestFromAllShards<Reply>(
  partitions: readonly number[],
  request: (partition: number) => Promise<Reply | number>,
): Promise<(Reply | number)[]> {
  const answers = await Promise.all(partitions.map(request));
  return answers.filter((answer) => answer !== ErrorCode.NOT_COORDINATOR);
}

/** Returns a shard's reply, or an error code after which clients look for the coordinator or retry. */
export async function requestFromShard<Request, Reply>(
  shards: { request(partition: number, request: Request): Promise<Reply> },
  partition: number,
  request: Request,
): Promise<Reply | number> {
  try {
    return await shards.request(partition, request);
  } catch (error) {
    if (isError(error, 'NotCoordinatorError')) return ErrorCode.NOT_COORDINATOR;
    if (isError(error, 'CoordinatorLoadInProgressError')) return ErrorCode.COORDINATOR_LOAD_IN_PROGRESS;
    if (isError(error, 'CommitTimeoutError')) return ErrorCode.COORDINATOR_NOT_AVAILABLE;
    throw error;
  }
}
