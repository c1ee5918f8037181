/** AlterPartitionReassignments v0-1: moves partitions to other replicas, or stops such a move (KIP-455; v1: KIP-860). */
import type { ControllerRequests } from '../../metadata/index.ts';
import { ErrorCode, errorResponse } from '../../wire/index.ts';
import { AlterPartitionReassignments } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

export function alterPartitionReassignments({ cluster }: { readonly cluster: ControllerRequests }): Route {
  return route(AlterPartitionReassignments, { versions: [0, 1] }, (request, { version }) => {
    const isTooLate = request.timeoutMs <= 0 && request.topics.length > 0;
    return isTooLate
      ? errorResponse(AlterPartitionReassignments, version, request, ErrorCode.REQUEST_TIMED_OUT)
      : cluster.request('alterPartitionReassignments', request);
  });
}
