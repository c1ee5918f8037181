/**
 * DeleteAcls v1-3: deletes the ACLs that match a filter, and returns them. Without an authorizer: SECURITY_DISABLED. A filter
 * with an UNKNOWN type, operation or permission closes the connection. Mirrors Kafka's AclApis and DeleteAclsRequest.
 */
import type { Cluster } from '../../metadata/index.ts';
import { ErrorCode, errorResponse } from '../../wire/index.ts';
import { DeleteAcls } from '../../wire/messages/index.ts';
import { refuseUnknownAcl } from '../unknown-acls.ts';
import { route, type Route } from '../route.ts';

/** @param cluster undefined without an authorizer */
export function deleteAcls({ cluster }: { readonly cluster: Pick<Cluster, 'request'> | undefined }): Route {
  return route(DeleteAcls, { versions: [1, 3] }, (request, { version }) => {
    for (const { resourceTypeFilter, patternTypeFilter, operation, permissionType } of request.filters)
      refuseUnknownAcl('DeleteAcls', [resourceTypeFilter, patternTypeFilter, operation, permissionType]);
    if (cluster !== undefined) return cluster.request('deleteAcls', request);
    const errorMessage = 'No Authorizer is configured.';
    return errorResponse(DeleteAcls, version, request, { errorCode: ErrorCode.SECURITY_DISABLED, errorMessage });
  });
}
