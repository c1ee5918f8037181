import { isSubnet } from '../../base/index.ts';
import {
  ACL_WILDCARD,
  AclPattern,
  AclResource,
  OPERATIONS_BY_RESOURCE,
  AclOperation,
  type Acl,
} from '../../metadata/index.ts';

/** The reasons why ACLs that a broker accepts will probably never match. Each is one sentence, and appears once. */
export const aclWarnings = (acls: readonly Acl[]): string[] => [
  ...new Set(
    acls.flatMap((acl) =>
      [principalWarning(acl), hostWarning(acl), nameWarning(acl), operationWarning(acl)].flatMap((each) => each ?? []),
    ),
  ),
];

function principalWarning({ principal }: Acl): string | undefined {
  const [type = '', name = ''] = principal.split(/:(.*)/s);
  if (type !== 'User' && type.trim().toLowerCase() === 'user')
    return `${principal} matches no user, because letter case counts: write User:${name.trim()}.`;
  if (name !== name.trim()) return `The name in "${principal}" starts or ends with a space.`;
  if (name !== ACL_WILDCARD && name.includes('*'))
    return `${principal} is one name: only User:* stands for several users.`;
  return undefined;
}

/** Brokers compare the host as text with the address of a client, as Java prints it. */
const IPV4 = /^((25[0-5]|(2[0-4]|1\d|[1-9])?\d)(\.\b|$)){4}$/;
const IPV6 = /^((0|[1-9a-f][\da-f]{0,3})(:\b|(%.+)?$)){8}$/;

function hostWarning({ host }: Acl): string | undefined {
  if (host === ACL_WILDCARD || isSubnet(host) || IPV4.test(host) || IPV6.test(host)) return undefined;
  return `The host "${host}" matches no client: write an address like 127.0.0.1 or 0:0:0:0:0:0:0:1, a subnet like 10.0.0.0/8, or * for all.`;
}

function nameWarning({ resourceName: name, patternType }: Acl): string | undefined {
  if (name !== name.trim()) return `The name "${name}" starts or ends with a space.`;
  const isPrefix = patternType === AclPattern.prefixed;
  if (!name.includes('*') || (name === ACL_WILDCARD && !isPrefix)) return undefined;
  const prefix = name.replace(/\.?\*.*/s, (rest) => (rest.startsWith('.') ? '.' : ''));
  const advice = prefix === '' ? 'the exact name * stands for all' : `use the prefix ${prefix} in a prefixed ACL`;
  return `The * in ${name} is taken literally: ${advice}.`;
}

function operationWarning({ resourceType, operation }: Acl): string | undefined {
  const type = (Object.keys(AclResource) as AclResource[]).find((each) => AclResource[each] === resourceType);
  const name = (Object.keys(AclOperation) as AclOperation[]).find((each) => AclOperation[each] === operation);
  if (type === undefined || name === undefined || name === 'All') return undefined;
  return OPERATIONS_BY_RESOURCE[type].includes(name) ? undefined : `No request needs ${name} on a ${type}.`;
}
