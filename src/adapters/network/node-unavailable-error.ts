/**
 * Why a request has no response:
 * - `no connection`: the node cannot be reached; it has not received the request.
 * - `closed`: the connection was closed before the response; the node may have handled the request.
 * - `timed out`: the response did not arrive in time; the node may have handled the request.
 * - `no common version`: the two nodes support no common version of the API.
 */
export type UnavailableReason = 'no connection' | 'closed' | 'timed out' | 'no common version';

/** Another node did not answer a request. */
export class NodeUnavailableError extends Error {
  override readonly name = 'NodeUnavailableError';
  readonly reason: UnavailableReason;

  constructor(reason: UnavailableReason, message: string, cause?: unknown) {
    super(message, { cause });
    this.reason = reason;
  }
}

/** For `catch`: undefined if another node did not respond. Throws other errors again. */
export function unlessUnavailable(error: unknown): undefined {
  if (error instanceof NodeUnavailableError) return undefined;
  throw error;
}
