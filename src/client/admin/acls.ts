import type { Acl } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { CreateAcls, DeleteAcls, DescribeAcls, type DescribeAclsRequest } from '../../wire/messages/index.ts';
import type { Client } from '../client.ts';
import { asValue, checked, isKafkaError, errorIn, type Outcome } from '../kafka-error.ts';
import { inBatches, MAX_RECORDS } from './batches.ts';

/** An omitted field matches every ACL. The codes are in the module `metadata`. */
export type AclFilter = { readonly [Field in keyof Acl]?: Acl[Field] | undefined };

const ANY = 1;
/** The resource type. */
const CLUSTER = 4;

export async function describeAcls(client: Client, filter: AclFilter = {}): Promise<Acl[]> {
  const { resources } = checked(await client.toAny(DescribeAcls, onWire(filter)));
  return resources.flatMap(({ acls, ...resource }) => acls.map((entry) => ({ ...resource, ...entry })));
}

/** For people who create a user or an ACL on brokers without an authorizer. */
export const HOW_TO_ENABLE_ACLS =
  'start the brokers with `--secure --acls`, or with authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer';

/** A warning for the creator of a user if the brokers have no authorizer; undefined if they have one, or do not answer. */
export async function unlimitedRightsWarning(client: Client, user: string): Promise<string | undefined> {
  const acls = await describeAcls(client, { principal: `User:${user}` }).catch(asValue);
  if (!isKafkaError(acls) || acls.code !== ErrorCode.SECURITY_DISABLED) return undefined;
  return `The brokers have no authorizer, so ${user} may do everything: ${HOW_TO_ENABLE_ACLS}`;
}

/** Rejects if the brokers have no authorizer. */
export async function createAcls(client: Client, acls: readonly Acl[]): Promise<(Acl & Outcome)[]> {
  // The first ACL on the cluster can take away the right to create others, so those come last, and together.
  const ofCluster = acls.length > MAX_RECORDS ? acls.filter(({ resourceType }) => resourceType === CLUSTER) : [];
  const others = ofCluster.length === 0 ? acls : acls.filter(({ resourceType }) => resourceType !== CLUSTER);
  const errors = new Map<Acl, Outcome['error']>();
  for (const part of [others, ofCluster])
    await inBatches(part, MAX_RECORDS, async (batch) => {
      const creations = batch.map((acl) => ({ ...acl, resourcePatternType: acl.patternType }));
      const { results } = await client.toAny(CreateAcls, { creations });
      if (results[0]?.errorCode === ErrorCode.SECURITY_DISABLED) checked(results[0]);
      return batch.map((acl, at) => ({ error: errors.set(acl, errorIn(results[at])).get(acl) }));
    });
  return acls.map((acl) => ({ ...acl, error: errors.get(acl) }));
}

/** Returns the ACLs that match one of the filters. Rejects if a filter is refused. */
export async function deleteAcls(client: Client, filters: readonly AclFilter[]): Promise<(Acl & Outcome)[]> {
  return inBatches(filters, MAX_RECORDS, async (batch) => {
    const { filterResults } = await client.toAny(DeleteAcls, { filters: batch.map(onWire) });
    return filterResults
      .flatMap((result) => checked(result).matchingAcls)
      .map(({ errorCode, errorMessage, ...acl }) => ({ ...acl, error: errorIn({ errorCode, errorMessage }) }));
  });
}

const onWire = (filter: AclFilter): DescribeAclsRequest => ({
  resourceTypeFilter: filter.resourceType ?? ANY,
  resourceNameFilter: filter.resourceName ?? null,
  patternTypeFilter: filter.patternType ?? ANY,
  principalFilter: filter.principal ?? null,
  hostFilter: filter.host ?? null,
  operation: filter.operation ?? ANY,
  permissionType: filter.permissionType ?? ANY,
});
