import type { EtcdServices } from '../adapters/managed-etcd/index.ts';
import { ManageEtcd, TunnelEtcd } from '../wire/index.ts';
import { route, type Route } from './route.ts';

/** The routes of the controller listener of a voter that runs etcd as its child. */
export const etcdRoutes = (etcd: EtcdServices): Route[] => [
  route(ManageEtcd, { versions: [0, 0] }, (request) => etcd.manage(request)),
  route(TunnelEtcd, { versions: [0, 0], pipelined: true }, (request, { connection }) =>
    etcd.tunnel(request, connection),
  ),
];
