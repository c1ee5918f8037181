/**
 * BrokerHeartbeat v0-2: a broker renews its session, reports its metadata offset, and may request to be fenced or to shut down
 * (KIP-631). v1 has offline log directories (KIP-858), v2 cordoned ones (KIP-1066).
 */
import type { ControllerRequests } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { BrokerHeartbeat } from '../../wire/messages/index.ts';
import type { ConnectionContext } from '../connections/connection-context.ts';
import { route, type Route } from '../route.ts';

interface Services {
  readonly cluster: ControllerRequests;
  /** Called for each accepted heartbeat. */
  readonly onHeartbeat: (brokerId: number, connection: ConnectionContext) => void;
}

export function brokerHeartbeat({ cluster, onHeartbeat }: Services): Route {
  return route(BrokerHeartbeat, { versions: [0, 2] }, async (request, { connection }) => {
    const response = await cluster.request('brokerHeartbeat', request);
    if (response.errorCode === ErrorCode.NONE) onHeartbeat(request.brokerId, connection);
    return response;
  });
}
