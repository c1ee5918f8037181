import { isDeepStrictEqual } from 'node:util';
import { systemRandom } from '../../../../base/index.ts';
import { aclWarnings } from '../../../../admin/index.ts';
import {
  allSucceeded,
  alterQuotas,
  createAcls,
  deleteAcls,
  deleteUser,
  describeAcls,
  describeQuotas,
  describeUsers,
  HOW_TO_ENABLE_ACLS,
  isKafkaError,
  quotaWarnings,
  setPasswords,
  unlimitedRightsWarning,
} from '../../../../client/index.ts';
import { AclOperation, AclPattern, AclPermission, AclResource, type Acl } from '../../../../metadata/index.ts';
import { ErrorCode } from '../../../../wire/index.ts';
import type { Handlers } from '../call.ts';
import type { Input } from '../inputs.ts';
import { Refusal } from '../refusal.ts';

/** SCRAM takes only ASCII in Apache Kafka, clients trim spaces, and a colon ends the name in HTTP. */
const USER_NAME = /^[!-9;-~]+$/;

type Codes = Readonly<Record<string, number>>;

const nameOf = (codes: Codes, code: number): string =>
  Object.keys(codes).find((name) => codes[name] === code) ?? String(code);

const aclOf = ({ resourceType, pattern, operation, permission, ...names }: Input<'deleteAcl'>): Acl => ({
  ...names,
  resourceType: AclResource[resourceType],
  patternType: AclPattern[pattern],
  operation: AclOperation[operation],
  permissionType: AclPermission[permission],
});

function withAdvice(error: Error): never {
  if (!isKafkaError(error) || error.code !== ErrorCode.SECURITY_DISABLED) throw error;
  throw new Refusal('off', `the brokers have no authorizer, so all users may do everything: ${HOW_TO_ENABLE_ACLS}`);
}

export const accessCalls: Handlers<
  'users' | 'setUser' | 'deleteUser' | 'acls' | 'createAcls' | 'aclWarnings' | 'deleteAcl' | 'quotas' | 'setQuota'
> = {
  users: async ({ client, signIns }) =>
    allSucceeded(await describeUsers(client)).map(({ user, credentials }) => ({
      name: user,
      mechanisms: credentials.map(({ mechanism }) => mechanism),
      sessions: signIns.count(user),
    })),

  async setUser({ actionClient: client }, { name: user, password, mechanism, isNew }) {
    if (password === '') throw new Refusal('invalid', 'the password is empty');
    if (isNew && !USER_NAME.test(user))
      throw new Refusal('invalid', 'a name can have only ASCII letters, digits and signs, and no space or colon');
    if (isNew && (await describeUsers(client)).some((each) => each.user === user))
      throw new Refusal('invalid', `the user ${user} exists already; its row has a button that changes the password`);
    await setPasswords(client, { [user]: password }, systemRandom, { mechanisms: [mechanism] });
    return { warning: (await unlimitedRightsWarning(client, user)) ?? null };
  },

  async deleteUser({ actionClient: client, signIns }, input) {
    await deleteUser(client, input.name);
    signIns.outdate(input.name);
    return null;
  },

  acls: async ({ client }) =>
    (await describeAcls(client).catch(withAdvice)).map(({ principal, host, resourceName, ...acl }) => ({
      principal,
      host,
      resourceName,
      resourceType: nameOf(AclResource, acl.resourceType),
      pattern: nameOf(AclPattern, acl.patternType),
      operation: nameOf(AclOperation, acl.operation),
      permission: nameOf(AclPermission, acl.permissionType),
    })),

  aclWarnings: async (_, input) => aclWarnings(input.acls.map(aclOf)),

  async createAcls({ actionClient: client, visibility }, input) {
    allSucceeded(
      await createAcls(client, input.acls.map(aclOf))
        .catch(withAdvice)
        .finally(() => visibility.outdate()),
    );
    return null;
  },

  async deleteAcl({ actionClient: client, visibility }, input) {
    allSucceeded(await deleteAcls(client, [aclOf(input)]).finally(() => visibility.outdate()));
    return null;
  },

  quotas: async ({ client }) =>
    (await describeQuotas(client)).flatMap(({ entity, values }) =>
      Object.entries(values).map(([name, value]) => ({ entity, name, value })),
    ),

  async setQuota({ actionClient: client }, { entity, name, value, isNew }) {
    if (isNew) {
      const same = (await describeQuotas(client)).find((each) => isDeepStrictEqual({ ...each.entity }, entity));
      const limit = new Map(Object.entries(same?.values ?? {})).get(name);
      if (limit !== undefined)
        throw new Refusal(
          'invalid',
          `this quota exists already, with the limit ${limit}; its row has a button that changes it`,
        );
    }
    allSucceeded(await alterQuotas(client, [{ entity, values: { [name]: value } }]));
    return { warnings: quotaWarnings(entity) };
  },
};
