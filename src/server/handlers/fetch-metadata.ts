/**
 * Fetch v4-18 on a controller's listener: brokers read the metadata log (KIP-595). Other logs are on the brokers.
 *
 * v17 has the directory id of the reader, and in the response the address of the leader (KIP-853); v18 the reader's high watermark.
 */
import type { LeaderAddress, ServedLog } from '../../metadata/index.ts';
import { Fetch } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

export function fetchMetadata(services: {
  readonly log: ServedLog;
  readonly address: (listener: string, clientAddress: string) => LeaderAddress | undefined;
}): Route {
  const { log, address } = services;
  return route(Fetch, { versions: [4, 18] }, (request, { version, connection }) =>
    log.fetch(request, version, address(connection.listener, connection.clientAddress)),
  );
}
