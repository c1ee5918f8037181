/**
 * CreateDelegationToken v1-3: creates a token with which clients can authenticate as its owner (KIP-48). From v3, the owner may
 * be another user than the requester (KIP-900), which requires CreateTokens on that user.
 */
import type { Clock } from '../../base/index.ts';
import { principalText, type ControllerRequests } from '../../metadata/index.ts';
import { ErrorCode, errorResponse } from '../../wire/index.ts';
import { CreateDelegationToken } from '../../wire/messages/index.ts';
import { mayUseTokens, tokenRequester } from '../delegation-tokens.ts';
import { route, type Route } from '../route.ts';

const USER = 'User';

export function createDelegationToken({
  cluster,
  clock,
}: {
  readonly cluster: ControllerRequests;
  readonly clock: Clock;
}): Route {
  return route(CreateDelegationToken, { versions: [1, 3] }, async (request, { connection, version, rights }) => {
    const { principal: requester } = connection;
    const { ownerPrincipalType, ownerPrincipalName, renewers } = request;
    const owner =
      ownerPrincipalName === null || ownerPrincipalName === ''
        ? requester
        : { type: ownerPrincipalType ?? USER, name: ownerPrincipalName };
    const refuse = (errorCode: ErrorCode) => ({
      ...errorResponse(CreateDelegationToken, version, request, errorCode),
      principalType: owner.type,
      principalName: owner.name,
      ...tokenRequester(version, requester),
    });
    if (!mayUseTokens(connection)) return refuse(ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
    const user = principalText(owner);
    if (user !== principalText(requester) && rights?.allows('CreateTokens', 'User', user) === false)
      return refuse(ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED);
    if (renewers.some(({ principalType }) => principalType !== USER)) return refuse(ErrorCode.INVALID_PRINCIPAL_TYPE);
    const created = await cluster.request('createDelegationToken', { ...request, requester, nowMs: clock.now() });
    const { tokenRequesterPrincipalType: type = '', tokenRequesterPrincipalName: name = '', ...rest } = created;
    return { ...rest, ...tokenRequester(version, { type, name }) };
  });
}
