/**
 * CreateAcls v1-3: creates ACLs, each with a result of its own. Without an authorizer: SECURITY_DISABLED. An ACL with an
 * UNKNOWN type, operation or permission closes the connection. Mirrors Kafka's AclApis and CreateAclsRequest.
 */
import type { Cluster } from '../../metadata/index.ts';
import { ErrorCode, errorResponse } from '../../wire/index.ts';
import { CreateAcls } from '../../wire/messages/index.ts';
import { refuseUnknownAcl } from '../unknown-acls.ts';
import { route, type Route } from '../route.ts';

/** @param cluster undefined without an authorizer */
export function createAcls({ cluster }: { readonly cluster: Pick<Cluster, 'request'> | undefined }): Route {
  return route(CreateAcls, { versions: [1, 3] }, (request, { version }) => {
    for (const { resourceType, resourcePatternType, operation, permissionType } of request.creations)
      refuseUnknownAcl('CreateAcls', [resourceType, resourcePatternType, operation, permissionType]);
    if (cluster !== undefined) return cluster.request('createAcls', request);
    const refused = { errorCode: ErrorCode.SECURITY_DISABLED, errorMessage: 'No Authorizer is configured.' };
    return errorResponse(CreateAcls, version, request, refused);
  });
}
