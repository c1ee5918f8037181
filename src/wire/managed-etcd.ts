/** APIs that only Ottla has, between voters that run etcd as their child (`ottla.controller.store=managed`). */
import { array, bool, bytes, int16, int32, int64, message, string } from './schema.ts';

const manage = { apiKey: 32_002, versions: [0, 0], flexibleSince: 0 } as const;
const tunnel = { apiKey: 32_003, versions: [0, 0], flexibleSince: 0 } as const;

export const ManageEtcd = {
  request: message('ManageEtcdRequest', manage, () => ({
    /** `describe` does nothing. `admit` gives the sender a new membership, `lead` the leadership of etcd. */
    action: string(),
    voterId: int32(),
  })),
  response: message('ManageEtcdResponse', manage, () => ({
    errorCode: int16(),
    /** Why the action was not done; empty if it was. */
    problem: string(),
    nodeId: int32(),
    /** In ascending order. */
    voters: array({ voterId: int32() }),
    /** Random for each new folder of a member. Empty while the node has not decided whether it runs etcd. */
    folderId: string(),
    /** Random for each founding of an etcd cluster. Empty if the node knows of none. */
    token: string(),
    /** The folders that the cluster was founded with. */
    founders: array({ folderId: string() }),
    hasLeader: bool(),
    needsAdmission: bool(),
    /** After `admit`, the voters that are members. */
    members: array({ voterId: int32() }),
    /** Of the etcd on its path. Empty if the node does not tell it. */
    etcdVersion: string().tagged(0),
  })),
};

/**
 * Carries one connection between two members of etcd. The receiver holds the latest request until it has bytes to return, or
 * another request arrives.
 */
export const TunnelEtcd = {
  request: message('TunnelEtcdRequest', tunnel, () => ({
    /** Counts from 0 on each connection. */
    sequence: int64(),
    bytes: bytes(),
  })),
  response: message('TunnelEtcdResponse', tunnel, () => ({ errorCode: int16(), bytes: bytes(), isClosed: bool() })),
};
