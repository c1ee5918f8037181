import { isSubnet, parseSubnet, randomUuid } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { CreateAclsRequest, DeleteAclsRequest } from '../../wire/messages/index.ts';
import { matchesAclFilter, type AclFilter } from '../acl-filter.ts';
import { aclKey, AclPattern, AclPermission, AclResource, ANY_ACL_CODE, type Acl } from '../acls.ts';
import { METADATA_VERSION, missingFeature, type Features } from '../features.ts';
import { fitsRecord, MAX_TEXT_BYTES, type MetadataRecord } from '../record.ts';
import type { Answer } from './apis.ts';
import { MAX_RECORDS_PER_REQUEST, type ControllerContext, type Decision } from './context.ts';
import { refused, type Refusal } from './refusal.ts';

type Created = Answer<'createAcls'>;
type Deleted = Answer<'deleteAcls'>;

/** The only resource of type Cluster. */
const CLUSTER_NAME = 'kafka-cluster';

/** CreateAcls: an ACL that exists already is not an error and changes nothing (AclControlManager). */
export function createAcls({ image, random }: ControllerContext, { creations }: CreateAclsRequest): Decision<Created> {
  const records: MetadataRecord[] = [];
  const added = new Set<string>();
  const results = creations.map(({ resourcePatternType: patternType, ...rest }) => {
    const acl: Acl = { patternType, ...rest };
    const problem = problemOf(acl);
    if (problem !== undefined) return refused(ErrorCode.INVALID_REQUEST, problem);
    const refusal = hostRefusal(acl.host, image.features);
    if (refusal !== undefined) return refusal;
    const key = aclKey(acl);
    if (!image.acls.has(acl) && !added.has(key)) {
      added.add(key);
      records.push({ type: 'AccessControlEntryRecord', value: { id: randomUuid(random), ...acl } });
    }
    return { errorCode: ErrorCode.NONE, errorMessage: null };
  });
  if (records.length <= MAX_RECORDS_PER_REQUEST) return { records, response: { results } };
  const errorMessage = `one request can create up to ${MAX_RECORDS_PER_REQUEST} ACLs`;
  return {
    records: [],
    response: { results: creations.map(() => ({ errorCode: ErrorCode.POLICY_VIOLATION, errorMessage })) },
  };
}

/** The level of metadata.version from which the host of an ACL can be a subnet: 4.4-IV1. */
const SUBNETS_LEVEL = 32;

function hostRefusal(host: string, features: Features): Refusal | undefined {
  if (host === '') return refused(ErrorCode.INVALID_REQUEST, 'Host pattern cannot be null or empty');
  if (!isSubnet(host)) return undefined;
  const advice = missingFeature(features, METADATA_VERSION, SUBNETS_LEVEL);
  if (advice !== undefined)
    return refused(
      ErrorCode.UNSUPPORTED_VERSION,
      `CIDR-based ACL host patterns require metadata version 4.4-IV1 or higher. ${advice}`,
    );
  if (parseSubnet(host) !== undefined) return undefined;
  return refused(
    ErrorCode.INVALID_REQUEST,
    `Invalid CIDR notation '${host.slice(0, 200)}': expected a subnet such as 10.0.0.0/8`,
  );
}

function problemOf(acl: Acl): string | undefined {
  const { resourceType, resourceName, patternType, principal, host, operation, permissionType } = acl;
  if (resourceType === ANY_ACL_CODE) return 'Invalid resourceType ANY';
  if (patternType !== AclPattern.literal && patternType !== AclPattern.prefixed)
    return 'the pattern type of an ACL must be LITERAL or PREFIXED';
  if (operation === ANY_ACL_CODE) return 'Invalid operation ANY';
  if (permissionType !== AclPermission.allow && permissionType !== AclPermission.deny)
    return 'the permission type of an ACL must be ALLOW or DENY';
  if (resourceName === '') return 'Invalid empty resource name';
  if (resourceType === AclResource.Cluster && resourceName !== CLUSTER_NAME)
    return `The only valid name for the CLUSTER resource is ${CLUSTER_NAME}`;
  if (!principal.includes(':'))
    return `Could not parse principal from \`${principal}\` (no colon is present separating the principal type from the principal name)`;
  if (!fitsRecord(resourceName, principal, host)) return `a text is longer than ${MAX_TEXT_BYTES} bytes`;
  return undefined;
}

/** DeleteAcls: removes the ACLs that match any of the filters, and returns them by filter. */
export function deleteAcls({ image }: ControllerContext, { filters }: DeleteAclsRequest): Decision<Deleted> {
  const removed = new Set<string>();
  const searches = filters.map((filter: AclFilter) => ({ filter, matching: [] as Acl[] }));
  // Indexes the filters instead of the ACLs, because most requests have only one.
  const byName = Map.groupBy(searches, ({ filter }) =>
    filter.patternTypeFilter === AclPattern.match ? null : filter.resourceNameFilter,
  );
  const byPrincipal = Map.groupBy(byName.get(null) ?? [], ({ filter }) => filter.principalFilter);
  for (const [id, acl] of image.acls.entries())
    for (const candidates of [byName.get(acl.resourceName), byPrincipal.get(acl.principal), byPrincipal.get(null)])
      for (const { filter, matching } of candidates ?? []) {
        if (!matchesAclFilter(acl, filter)) continue;
        removed.add(id);
        matching.push(acl);
      }
  const filterResults = searches.map(({ matching }) => ({
    errorCode: ErrorCode.NONE,
    errorMessage: null,
    matchingAcls: matching.map((acl) => ({ errorCode: ErrorCode.NONE, errorMessage: null, ...acl })),
  }));
  if (removed.size > MAX_RECORDS_PER_REQUEST) {
    const errorMessage = `one request can delete up to ${MAX_RECORDS_PER_REQUEST} ACLs`;
    const failed = { errorCode: ErrorCode.INVALID_REQUEST, errorMessage, matchingAcls: [] };
    return { records: [], response: { filterResults: filters.map(() => failed) } };
  }
  const records = [...removed].map((id): MetadataRecord => ({
    type: 'RemoveAccessControlEntryRecord',
    value: { id },
  }));
  return { records, response: { filterResults } };
}
