export { findClusterId } from './cluster-id.ts';
export { RemoteCluster, type RemoteClusterOptions } from './remote-cluster.ts';
export type { NotForwarded } from './forwarding.ts';
