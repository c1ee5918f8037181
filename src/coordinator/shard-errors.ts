/** NOT_COORDINATOR (16): the shard is closed or has failed. The client must find the coordinator again. */
export class NotCoordinatorError extends Error {
  override name = 'NotCoordinatorError';
  readonly code = 16;
}

/** COORDINATOR_LOAD_IN_PROGRESS (14): the shard is still reading its log. The client must retry. */
export class CoordinatorLoadInProgressError extends Error {
  override name = 'CoordinatorLoadInProgressError';
  readonly code = 14;
}

/**
 * COORDINATOR_NOT_AVAILABLE (15): the reply depends on records that were not committed in time. They may be committed
 * later.
 */
export class CommitTimeoutError extends Error {
  override name = 'CommitTimeoutError';
  readonly code = 15;
}

/** The request was not handled, because its `Precondition` has returned this error code. */
export class PreconditionError extends Error {
  override name = 'PreconditionError';
  readonly code: number;

  constructor(code: number) {
    super(`the precondition of a request has failed with error ${code}`);
    this.code = code;
  }
}
