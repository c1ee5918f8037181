/** ElectLeaders v0-2: elects the preferred leader of partitions; from v1 on also an unclean one (KIP-460). */
import type { ControllerRequests } from '../../metadata/index.ts';
import { ErrorCode, errorResponse } from '../../wire/index.ts';
import { ElectLeaders } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

export function electLeaders({ cluster }: { readonly cluster: ControllerRequests }): Route {
  return route(ElectLeaders, { versions: [0, 2] }, async (request, { version }) => {
    const isTooLate = request.timeoutMs <= 0 && request.topicPartitions?.length !== 0;
    const { errorCode, ...response } = isTooLate
      ? errorResponse(ElectLeaders, version, request, ErrorCode.REQUEST_TIMED_OUT)
      : await cluster.request('electLeaders', request);
    return version === 0 ? response : { errorCode: errorCode ?? ErrorCode.NONE, ...response };
  });
}
