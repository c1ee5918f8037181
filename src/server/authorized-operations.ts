import { AclOperation, OPERATIONS_BY_RESOURCE, type AclResource } from '../metadata/index.ts';

/** A bit field of org.apache.kafka.common.acl.AclOperation codes, for Metadata and the Describe APIs (KIP-430). */
const bits = (resource: AclResource): number =>
  OPERATIONS_BY_RESOURCE[resource].reduce((sum, name) => sum | (1 << AclOperation[name]), 0);

/** The value if the client did not request authorized operations. */
export const OPERATIONS_NOT_REQUESTED = -(2 ** 31);

/** All operations on each kind of resource. Without an authorizer, every client may perform them. */
export const ALL_OPERATIONS = {
  topic: bits('Topic'),
  group: bits('Group'),
  cluster: bits('Cluster'),
} as const;
