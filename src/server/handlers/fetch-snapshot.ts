/** FetchSnapshot v0-1: brokers read a snapshot of the metadata, piece by piece (KIP-630). v1 has the address of the leader. */
import type { LeaderAddress, ServedLog } from '../../metadata/index.ts';
import { FetchSnapshot } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

export function fetchSnapshot(services: {
  readonly log: ServedLog;
  readonly address: (listener: string, clientAddress: string) => LeaderAddress | undefined;
}): Route {
  const { log, address } = services;
  return route(FetchSnapshot, { versions: [0, 1] }, (request, { version, connection }) =>
    log.fetchSnapshot(request, version, address(connection.listener, connection.clientAddress)),
  );
}
