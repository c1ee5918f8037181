import { systemRandom } from '../../../base/index.ts';
import {
  allSucceeded,
  createAcls,
  describeAcls,
  describeUsers,
  HOW_TO_ENABLE_ACLS,
  isKafkaError,
  setPasswords,
  type Client,
} from '../../../client/index.ts';
import { aclKey, AclOperation, AclPattern, AclPermission, AclResource, type Acl } from '../../../metadata/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import { aclsOf } from '../files/acls.ts';
import type { Contents } from '../api/index.ts';
import { usersOf } from '../loading/fill.ts';
import type { Difference } from './difference.ts';

/** Existing users keep their passwords, which no API can compare. */
export async function userDifferences(client: Client, all: readonly Contents[]): Promise<Difference[]> {
  const users = Object.entries(usersOf(all));
  if (users.length === 0) return [];
  const existing = new Set(allSucceeded(await describeUsers(client)).map(({ user }) => user));
  return users
    .filter(([user]) => !existing.has(user))
    .map(([user, password]) => ({
      resource: `user ${user}`,
      kind: 'change',
      text: 'create',
      apply: () => setPasswords(client, { [user]: password }, systemRandom),
    }));
}

const nameOf = (codes: Readonly<Record<string, number>>, code: number): string =>
  Object.keys(codes).find((name) => codes[name] === code) ?? String(code);

function aclText({ permissionType, operation, resourceType, resourceName, patternType, host }: Acl): string {
  const resource = `${nameOf(AclResource, resourceType)} ${resourceName}${patternType === AclPattern.prefixed ? '*' : ''}`;
  return `${nameOf(AclPermission, permissionType)} ${nameOf(AclOperation, operation)} on ${resource}${host === '*' ? '' : ` from ${host}`}`;
}

export async function aclDifferences(client: Client, all: readonly Contents[]): Promise<Difference[]> {
  const wanted = new Map(all.flatMap(({ acls = [] }) => acls.flatMap(aclsOf)).map((acl) => [aclKey(acl), acl]));
  if (wanted.size === 0) return [];
  try {
    for (const acl of await describeAcls(client)) wanted.delete(aclKey(acl));
  } catch (error) {
    if (!isKafkaError(error) || error.code !== ErrorCode.SECURITY_DISABLED) throw error;
    return [{ resource: 'ACLs', kind: 'impossible', text: `the brokers have no authorizer; ${HOW_TO_ENABLE_ACLS}` }];
  }
  const missing = [...wanted.values()];
  // One request, because the first ACL of the cluster can take away the right to create the others.
  let creating: ReturnType<typeof createAcls> | undefined;
  return missing.map((acl, at) => ({
    resource: `ACL of ${acl.principal}`,
    kind: 'change',
    text: aclText(acl),
    apply: async () => allSucceeded((await (creating ??= createAcls(client, missing))).slice(at, at + 1)),
  }));
}
