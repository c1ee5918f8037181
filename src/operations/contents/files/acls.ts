import {
  ACL_WILDCARD,
  AclOperation,
  AclPattern,
  AclPermission,
  AclResource,
  type Acl,
} from '../../../metadata/index.ts';
import type { AclToCreate } from '../../../contents-format/index.ts';

/** Accepts `DescribeConfigs` and `DESCRIBE_CONFIGS`. */
function operationCode(name: string): number {
  const plain = name.replace(/[-_]/g, '').toLowerCase();
  const [, code] = Object.entries(AclOperation).find(([known]) => known.toLowerCase() === plain) ?? [];
  if (code === undefined)
    throw new Error(`${name} is no operation of an ACL; use ${Object.keys(AclOperation).join(', ')}`);
  return code;
}

/** One of Kafka's ACLs for each resource and operation. */
export function aclsOf(given: AclToCreate): Acl[] {
  const { principal, operations, cluster = false, prefixed = false, deny = false, host = ACL_WILDCARD } = given;
  const resources = [
    [AclResource.Topic, given.topic],
    [AclResource.Group, given.group],
    [AclResource.TransactionalId, given.transactionalId],
    [AclResource.Cluster, cluster ? 'kafka-cluster' : undefined],
  ] as const;
  const shared = {
    principal: principal.includes(':') ? principal : `User:${principal}`,
    host,
    permissionType: deny ? AclPermission.deny : AclPermission.allow,
  };
  const acls = resources.flatMap(([resourceType, resourceName]) => {
    if (resourceName === undefined) return [];
    // As a prefix, the wildcard would match only names that begin with a star.
    const isPrefix = prefixed && resourceType !== AclResource.Cluster && resourceName !== ACL_WILDCARD;
    const patternType = isPrefix ? AclPattern.prefixed : AclPattern.literal;
    return operations.map((name) => ({
      ...shared,
      resourceType,
      resourceName,
      patternType,
      operation: operationCode(name),
    }));
  });
  if (acls.length === 0)
    throw new Error(`an ACL of ${principal} needs an operation, and a topic, group, transactionalId or cluster`);
  return acls;
}
