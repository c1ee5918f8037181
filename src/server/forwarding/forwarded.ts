import type { NotForwarded, Principal } from '../../metadata/index.ts';
import {
  decodeMessage,
  encodeMessage,
  encodeRequestFrame,
  errorResponse,
  readResponseHeader,
  type Infer,
  type Input,
  type Message,
  type MessagePair,
} from '../../wire/index.ts';
import { CreateDelegationToken, ExpireDelegationToken, RenewDelegationToken } from '../../wire/messages/index.ts';
import { mayUseTokens } from '../delegation-tokens.ts';
import type { RequestContext, Route } from '../route.ts';

/**
 * Sends a client's request to the active controller, which authorizes the client for it. Resolves to the response. Request and
 * response are frames without their size. Rejects if the connection must be closed.
 */
export type Forward = (
  request: Buffer,
  client: { readonly principal: Principal; readonly address: string; readonly isByToken: boolean },
) => Promise<Buffer | NotForwarded>;

/** The APIs that the active controller answers. The handlers that alter configs forward only a part of a request. */
const OF_CONTROLLER: ReadonlySet<string> = new Set([
  'AddRaftVoter',
  'AlterClientQuotas',
  'AlterPartitionReassignments',
  'AlterUserScramCredentials',
  'CreateAcls',
  'CreateDelegationToken',
  'CreatePartitions',
  'CreateTopics',
  'DeleteAcls',
  'DeleteTopics',
  'DescribeQuorum',
  'ElectLeaders',
  'ExpireDelegationToken',
  'ListPartitionReassignments',
  'RemoveRaftVoter',
  'RenewDelegationToken',
  'UnregisterBroker',
  'UnregisterController',
  'UpdateFeatures',
]);

/**
 * APIs that this broker refuses to clients that may not use tokens, because a controller does not see whether they authenticated.
 */
const OF_TOKENS = new Set(
  [CreateDelegationToken, ExpireDelegationToken, RenewDelegationToken].map(({ request }) => request.apiKey),
);

const SIZE_BYTES = 4;

/**
 * Forwards a client's request to the active controller in the version that the client used. If no controller answers within a
 * minute, the response has the error REQUEST_TIMED_OUT.
 */
export async function forwardToController<Q extends Message, P extends Message>(
  { request, response }: MessagePair<Q, P>,
  forward: Forward,
  body: Input<Q>,
  { version, clientId, connection }: RequestContext,
): Promise<Infer<P>> {
  const { principal, clientAddress: address, isByToken } = connection;
  const frame = Buffer.concat(encodeRequestFrame(request, version, { correlationId: 0, clientId }, body));
  const answer = await forward(frame.subarray(SIZE_BYTES), { principal, address, isByToken });
  if ('errorCode' in answer) {
    const reply = errorResponse({ request, response }, version, body as object, answer.errorCode);
    return decodeMessage(response, version, encodeMessage(response, version, reply));
  }
  return decodeMessage(response, version, answer, readResponseHeader(answer, response, version).bodyAt);
}

/**
 * Returns the route unchanged if this broker answers the API, otherwise a route that forwards its requests to the active
 * controller (KIP-590).
 */
export function forwarded(route: Route, forward: Forward): Route {
  if (!OF_CONTROLLER.has(route.name)) return route;
  return {
    ...route,
    preparation: () => undefined,
    handle: (body, context) =>
      OF_TOKENS.has(route.apiKey) && !mayUseTokens(context.connection)
        ? route.handle(body, context, undefined)
        : forwardToController(route, forward, body as Input<Message>, context),
  };
}
