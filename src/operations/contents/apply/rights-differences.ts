import { counted, shellWord, systemRandom } from '../../../base/index.ts';
import {
  allSucceeded,
  alterQuotas,
  asValue,
  createAcls,
  describeAcls,
  describeUsers,
  HOW_TO_ENABLE_ACLS,
  isKafkaError,
  SCRAM_MECHANISMS,
  setPasswords,
  unlimitedRightsWarning,
  type Client,
  type KafkaError,
} from '../../../client/index.ts';
import { aclKey, AclOperation, AclPattern, AclPermission, AclResource, type Acl } from '../../../metadata/index.ts';
import { ErrorCode, errorName } from '../../../wire/index.ts';
import { entityText, withCurrentValues } from '../files/quotas.ts';
import type { Wanted } from '../files/wanted.ts';
import type { Cluster, Difference } from './difference.ts';

/** No API can compare passwords. Each mechanism needs its own request, so an interrupted run leaves a user with only one. */
export async function userDifferences(
  { client, note }: Cluster,
  users: Wanted['users'],
  resetsPasswords: boolean,
): Promise<Difference[]> {
  if (Object.keys(users).length === 0) return [];
  const existing = new Map(allSucceeded(await describeUsers(client)).map((each) => [each.user, each.credentials]));
  return Object.entries(users).flatMap(([user, password]): Difference[] => {
    const kept = resetsPasswords ? [] : (existing.get(user) ?? []);
    const mechanisms = SCRAM_MECHANISMS.filter((name) => !kept.some(({ mechanism }) => mechanism === name));
    if (mechanisms.length === 0) return [];
    const change = resetsPasswords ? 'set the password again' : `add the missing password for ${mechanisms.join()}`;
    const apply = async (): Promise<void> => {
      await setPasswords(client, { [user]: password }, systemRandom, { mechanisms });
      const warning = await unlimitedRightsWarning(client, user);
      if (warning !== undefined) note(warning);
    };
    return [{ resource: `user ${user}`, kind: 'change', text: existing.has(user) ? change : 'create', apply }];
  });
}

export async function quotaDifferences({ client }: Cluster, quotas: Wanted['quotas']): Promise<Difference[]> {
  return (await withCurrentValues(client, quotas)).flatMap(({ entity, values, current }): Difference[] => {
    const changed = Object.entries(values).filter(([name, value]) => current[name] !== value);
    if (changed.length === 0) return [];
    const text = `set ${changed.map(([name, value]) => `${name}=${value} (now ${current[name] ?? 'unset'})`).join(', ')}`;
    const apply = async (): Promise<unknown> => allSucceeded(await alterQuotas(client, [{ entity, values }]));
    return [{ resource: `quota of ${entityText(entity)}`, kind: 'change', text, apply }];
  });
}

export const nameOf = (codes: Readonly<Record<string, number>>, code: number): string =>
  Object.keys(codes).find((name) => codes[name] === code) ?? String(code);

export function aclText({ permissionType, operation, resourceType, resourceName, patternType, host }: Acl): string {
  const resource = `${nameOf(AclResource, resourceType)} ${patternType === AclPattern.prefixed ? 'with the prefix ' : ''}${resourceName}`;
  return `${nameOf(AclPermission, permissionType)} ${nameOf(AclOperation, operation)} on ${resource}${host === '*' ? '' : ` from ${host}`}`;
}

const RESOURCE_FLAGS: Readonly<Record<number, string>> = {
  [AclResource.Topic]: '--topic',
  [AclResource.Group]: '--group',
  [AclResource.TransactionalId]: '--transactional-id',
  [AclResource.Cluster]: '--cluster',
};

function keptAcl(acl: Acl): Difference {
  const flag = RESOURCE_FLAGS[acl.resourceType];
  const words = [
    ...['-u', acl.principal, '-o', nameOf(AclOperation, acl.operation), flag ?? ''],
    ...(acl.resourceType === AclResource.Cluster ? [] : [acl.resourceName]),
    ...(acl.patternType === AclPattern.prefixed ? ['--prefixed'] : []),
    ...['--host', acl.host, `--${nameOf(AclPermission, acl.permissionType)}`, '--execute'],
  ];
  const advice = flag === undefined ? '' : `; to delete it, run: ottla acls delete ${words.map(shellWord).join(' ')}`;
  const text = `keeps ${aclText(acl)}, which the file does not have${advice}`;
  return { resource: `ACL of ${acl.principal}`, kind: 'kept', text, endsWithCommand: flag !== undefined };
}

/** Teams share a cluster, so a file is responsible only for the ACLs of its own principals and resources. */
function concernOf({ acls = [], users, topics }: Wanted): (acl: Acl) => boolean {
  const principals = new Set([
    ...acls.map((acl) => acl.principal),
    ...Object.keys(users).map((user) => `User:${user}`),
  ]);
  const resourceOf = (acl: Acl): string => `${acl.resourceType} ${acl.patternType} ${acl.resourceName}`;
  const resources = new Set(acls.map(resourceOf));
  const coversTopic = ({ resourceName, patternType }: Acl): boolean =>
    topics.some(({ name }) =>
      patternType === AclPattern.prefixed ? name.startsWith(resourceName) : name === resourceName,
    );
  return (acl) =>
    principals.has(acl.principal) ||
    resources.has(resourceOf(acl)) ||
    (acl.resourceType === AclResource.Topic && coversTopic(acl));
}

const DENIED: readonly number[] = [ErrorCode.CLUSTER_AUTHORIZATION_FAILED, ErrorCode.TOPIC_AUTHORIZATION_FAILED];

export const isDenied = ({ code }: KafkaError): boolean => DENIED.includes(code);

/** Managed services refuse a request that they do not offer with one of these. */
const NOT_OFFERED: readonly number[] = [
  ErrorCode.UNSUPPORTED_VERSION,
  ErrorCode.INVALID_REQUEST,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.POLICY_VIOLATION,
];

/** Why a cluster refuses to return something. Throws other errors again. @param right the right that the request needs */
export function reasonOf(error: KafkaError, right: string): string {
  if (isDenied(error)) return `this user lacks ${right}`;
  if (NOT_OFFERED.includes(error.code)) return `the brokers answer ${errorName(error.code)}`;
  throw error;
}

/** Only an authorizer denies a request. */
export async function readAcls(client: Client): Promise<readonly Acl[] | 'disabled' | 'denied' | 'not offered'> {
  const acls = await describeAcls(client).catch(asValue);
  if (!isKafkaError(acls)) return acls;
  if (acls.code === ErrorCode.SECURITY_DISABLED) return 'disabled';
  if (isDenied(acls)) return 'denied';
  if (NOT_OFFERED.includes(acls.code)) return 'not offered';
  throw acls;
}

const NO_AUTHORIZER: Difference = {
  resource: 'ACLs',
  kind: 'impossible',
  text: `the brokers have no authorizer; ${HOW_TO_ENABLE_ACLS}`,
};

export async function aclDifferences({ client, note }: Cluster, wanted: Wanted): Promise<Difference[]> {
  if (wanted.acls === undefined && Object.keys(wanted.users).length === 0) return [];
  const open = new Map(wanted.acls?.map((acl) => [aclKey(acl), acl]));
  let others: Acl[];
  try {
    others = (await describeAcls(client)).filter((acl) => !open.delete(aclKey(acl)));
  } catch (error) {
    if (!isKafkaError(error) || error.code !== ErrorCode.SECURITY_DISABLED) throw error;
    return open.size === 0 ? [] : [NO_AUTHORIZER];
  }
  const kept = others.filter(concernOf(wanted));
  if (others.length > kept.length)
    note(
      `The cluster also has ${counted(others.length - kept.length, 'ACL')} for other principals and resources; \`ottla acls list\` shows all.`,
    );
  const missing = [...open.values()];
  // One call, because the first ACL of the cluster can take away the right to create the others.
  let creating: ReturnType<typeof createAcls> | undefined;
  const changes = missing.map((acl, at): Difference => ({
    resource: `ACL of ${acl.principal}`,
    kind: 'change',
    text: aclText(acl),
    apply: async () => allSucceeded((await (creating ??= createAcls(client, missing))).slice(at, at + 1)),
  }));
  return [...changes, ...kept.map(keptAcl)];
}
