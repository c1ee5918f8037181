/** No broker shows the values of the authorizer's configs. They can often be inferred from the responses that the export itself has got. */
import type { RulesSource, ClusterRules } from '../apply/cluster-rules.ts';
import { ACL_WILDCARD, AclResource, type Acl } from '../../../metadata/index.ts';
import { withCurrentNames, type Properties } from '../../../config/index.ts';
import { STANDARD_AUTHORIZER } from '../../../security/authorization/index.ts';
import { Client, topicRights } from '../../../client/index.ts';

export const ALLOW_EVERYONE = 'allow.everyone.if.no.acl.found';
export const SUPER_USERS = 'super.users';
const ANONYMOUS = 'User:ANONYMOUS';

/** @param acls the user has read them, which needs a right on the cluster */
export async function authorizerConfigsOf(
  { client, note }: RulesSource,
  { signIn, setNames, shown }: ClusterRules,
  acls: readonly Acl[],
): Promise<Properties> {
  const isAnonymous = signIn === 'none' || signIn === 'tls';
  // With Apache Kafka's authorizer, the brokers list the names of those that are set. Other authorizers have their own rules.
  const isListed = withCurrentNames(shown).get('authorizer.class.name') === STANDARD_AUTHORIZER;
  if (!isListed || signIn === 'aws-msk-iam')
    note('Unknown: rights outside of the ACLs, such as roles and IAM policies. A start has only the ACLs.');
  const mayBeSet = (name: string): boolean => !isListed || setNames.has(name);
  const onCluster = acls.filter(({ resourceType }) => resourceType === AclResource.Cluster);
  const hasOwnAcl = onCluster.some(
    ({ principal }) => !isAnonymous || principal === ANONYMOUS || principal === 'User:*',
  );
  const isSuperUser =
    !hasOwnAcl &&
    mayBeSet(SUPER_USERS) &&
    (onCluster.length > 0 || !mayBeSet(ALLOW_EVERYONE) || (await passesOtherAcls(client, acls)));
  // A service with its own rights, such as IAM, serves a user who has signed in without any ACL.
  const isOpen =
    onCluster.length === 0 &&
    !isSuperUser &&
    (isListed ? setNames.has(ALLOW_EVERYONE) : isAnonymous || acls.length === 0);
  const configs = new Map<string, string>();
  if (isOpen) configs.set(ALLOW_EVERYONE, 'true');
  if (isSuperUser && isAnonymous) configs.set(SUPER_USERS, ANONYMOUS);
  for (const [name, value] of configs)
    note(`Inferred, because the cluster has served this client without an ACL: ${name}=${value}.`);
  const unknown = [SUPER_USERS, ALLOW_EVERYONE].filter((name) => mayBeSet(name) && !configs.has(name));
  if (unknown.length > 0)
    note(
      `Unknown: ${unknown.join(' and ')}, which the brokers do not show. Add the value to cluster.config if clients rely on it.`,
    );
  return configs;
}

/** Whether the user may delete each topic that has ACLs. A cluster that is open only without ACLs would deny that for some. */
async function passesOtherAcls(client: Client, acls: readonly Acl[]): Promise<boolean> {
  const names = new Set(
    acls
      .filter(({ resourceType }) => resourceType === AclResource.Topic)
      .map(({ resourceName }) => resourceName.replace(ACL_WILDCARD, 'any')),
  );
  for (const name of [...names].slice(0, MAX_PROBES)) if (!(await topicRights(client, name))('Delete')) return false;
  return names.size > 0;
}

const MAX_PROBES = 20;
