import type { AskGroup, Share, ShareContext } from '../../share/index.ts';
import { ErrorCode, errorResponse, type Infer, type Input, type Message, type MessagePair } from '../../wire/index.ts';
import { route, type RequestContext, type Route } from '../route.ts';
import type { CoordinatorTopic } from './coordinator-topic.ts';
import type { GroupCoordinator } from './group-coordinator.ts';

/** The way to the module `share`, which is loaded on first use. */
export interface ShareAccess {
  readonly stateTopic: CoordinatorTopic;
  load(): Share | Promise<Share>;
  /** If `share.version` is 0, a sentence that says how to raise it. */
  whyDisabled(): string | undefined;
}

export interface ShareServices {
  readonly share: ShareAccess;
  readonly groups: GroupCoordinator;
}

/** The route of an API for the clients of share groups. It fails with UNSUPPORTED_VERSION while they are not enabled. */
export function shareRoute<Q extends Message, P extends Message>(
  api: MessagePair<Q, P>,
  { versions, share: access }: { readonly versions: Route['versions']; readonly share: ShareAccess },
  answer: (request: Infer<Q>, context: RequestContext, share: Share) => Promise<Input<P>> | Input<P>,
): Route {
  const preparation = (): string | Share | Promise<Share> => access.whyDisabled() ?? access.load();
  return route(api, { versions, preparation }, (request, context, share) => {
    if (typeof share !== 'string') return answer(request, context, share);
    const error = { errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage: `Share groups are not enabled: ${share}` };
    return errorResponse(api, context.version, request, error);
  });
}

export const askGroup =
  (groups: GroupCoordinator, context: RequestContext): AskGroup =>
  (api, request) =>
    groups.request(api, request.groupId, request, context);

/** A session keeps its partitions, so the rights on topics are checked with each request and not by a guard. */
export const shareContext = ({ connection, maxReplyBytes, rights }: RequestContext): ShareContext => ({
  connection,
  maxReplyBytes,
  mayRead: (topic) => rights?.allows('Read', 'Topic', topic) ?? true,
});
