/**
 * DeleteTopics v1-6: deletes topics by name, from v6 also by id (KIP-516). The response is sent after the deletion.
 *
 * Responses have error messages from v5, also for a client above its quota (KIP-599). Up to v5, requests have a separate list of
 * names. Up to v2, TOPIC_DELETION_DISABLED is returned as INVALID_REQUEST.
 */
import type { ControllerRequests } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { DeleteTopics } from '../../wire/messages/index.ts';
import { withinMutationQuota } from '../forwarding/quota-client.ts';
import { route, type Route } from '../route.ts';

const FIRST_WITH_QUOTA_ERROR = 5;
const FIRST_WITH_DISABLED_ERROR = 3;

export function deleteTopics({ cluster }: { readonly cluster: ControllerRequests }): Route {
  return route(DeleteTopics, { versions: [1, 6] }, async (request, context) => {
    const quota = withinMutationQuota(context, FIRST_WITH_QUOTA_ERROR);
    const answer = await cluster.request('deleteTopics', { ...request, ...quota });
    if (context.version >= FIRST_WITH_DISABLED_ERROR) return answer;
    return {
      ...answer,
      responses: answer.responses.map((topic) =>
        topic.errorCode === ErrorCode.TOPIC_DELETION_DISABLED
          ? { ...topic, errorCode: ErrorCode.INVALID_REQUEST }
          : topic,
      ),
    };
  });
}
