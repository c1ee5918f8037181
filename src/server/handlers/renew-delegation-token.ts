/** RenewDelegationToken v1-2: lets a token expire later (KIP-48). Its owner and its renewers may do so. */
import type { Clock } from '../../base/index.ts';
import type { ControllerRequests } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { RenewDelegationToken } from '../../wire/messages/index.ts';
import { mayUseTokens } from '../delegation-tokens.ts';
import { route, type Route } from '../route.ts';

export function renewDelegationToken({
  cluster,
  clock,
}: {
  readonly cluster: ControllerRequests;
  readonly clock: Clock;
}): Route {
  return route(RenewDelegationToken, { versions: [1, 2] }, async (request, { connection }) =>
    mayUseTokens(connection)
      ? cluster.request('renewDelegationToken', { ...request, requester: connection.principal, nowMs: clock.now() })
      : { errorCode: ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED, expiryTimestampMs: -1 },
  );
}
