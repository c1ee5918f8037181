/**
 * DescribeAcls v1-3: the ACLs that match a filter, by resource. Without an authorizer: SECURITY_DISABLED. A filter with an
 * UNKNOWN type, operation or permission closes the connection. Mirrors Kafka's AclApis and DescribeAclsRequest.
 */
import { matchesAclFilter, type Acl, type Acls } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { DescribeAcls } from '../../wire/messages/index.ts';
import { refuseUnknownAcl } from '../unknown-acls.ts';
import { route, type Route } from '../route.ts';

/** @param acls undefined without an authorizer */
export function describeAcls({ acls }: { readonly acls: (() => Acls) | undefined }): Route {
  return route(DescribeAcls, { versions: [1, 3] }, (filter) => {
    const { resourceTypeFilter, patternTypeFilter, operation, permissionType } = filter;
    refuseUnknownAcl('DescribeAcls', [resourceTypeFilter, patternTypeFilter, operation, permissionType]);
    if (acls === undefined) {
      const errorMessage = 'No Authorizer is configured on the broker';
      return { errorCode: ErrorCode.SECURITY_DISABLED, errorMessage, resources: [] };
    }
    const byResource = new Map<string, Acl[]>();
    for (const [, acl] of acls().entries()) {
      if (!matchesAclFilter(acl, filter)) continue;
      const key = `${acl.resourceType} ${acl.patternType} ${acl.resourceName}`;
      const found = byResource.get(key);
      if (found === undefined) byResource.set(key, [acl]);
      else found.push(acl);
    }
    const resources = [...byResource.values()].map((found) => {
      const { resourceType, resourceName, patternType } = found[0] as Acl;
      return { resourceType, resourceName, patternType, acls: found };
    });
    return { errorCode: ErrorCode.NONE, errorMessage: null, resources };
  });
}
