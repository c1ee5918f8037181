import { isDeepStrictEqual } from 'node:util';
import { systemRandom } from '../../../../base/index.ts';
import {
  aclWarnings,
  allSucceeded,
  alterQuotas,
  createAcls,
  deleteAcls,
  deleteUser,
  describeAcls,
  describeQuotas,
  describeUsers,
  isKafkaError,
  quotaWarnings,
  SCRAM_MECHANISMS,
  setPasswords,
  HOW_TO_ENABLE_ACLS,
  unlimitedRightsWarning,
} from '../../../../client/index.ts';
import { AclOperation, AclPattern, AclPermission, AclResource, type Acl } from '../../../../metadata/index.ts';
import { ErrorCode } from '../../../../wire/index.ts';
import type { Handlers } from '../call.ts';
import type { Fields } from '../fields.ts';
import { Refusal } from '../refusal.ts';

/** SCRAM takes only ASCII in Apache Kafka, clients trim spaces, and a colon ends the name in HTTP. */
const USER_NAME = /^[!-9;-~]+$/;

type Codes = Readonly<Record<string, number>>;

/** Without the patterns of filters, so that a deletion matches one ACL. */
const PATTERNS: Codes = { literal: AclPattern.literal, prefixed: AclPattern.prefixed };

const nameOf = (codes: Codes, code: number): string =>
  Object.keys(codes).find((name) => codes[name] === code) ?? String(code);

function aclIn(input: Fields): Acl {
  const code = (name: string, codes: Codes): number => codes[input.oneOf(name, Object.keys(codes))] as number;
  return {
    principal: input.text('principal'),
    host: input.text('host'),
    resourceName: input.text('resourceName'),
    resourceType: code('resourceType', AclResource),
    patternType: code('pattern', PATTERNS),
    operation: code('operation', AclOperation),
    permissionType: code('permission', AclPermission),
  };
}

function withAdvice(error: Error): never {
  if (!isKafkaError(error) || error.code !== ErrorCode.SECURITY_DISABLED) throw error;
  throw new Refusal('off', `the brokers have no authorizer, so all users may do everything: ${HOW_TO_ENABLE_ACLS}`);
}

export const accessCalls: Handlers<
  'users' | 'setUser' | 'deleteUser' | 'acls' | 'createAcls' | 'aclWarnings' | 'deleteAcl' | 'quotas' | 'setQuota'
> = {
  users: async ({ client }) =>
    allSucceeded(await describeUsers(client)).map(({ user, credentials }) => ({
      name: user,
      mechanisms: credentials.map(({ mechanism }) => mechanism),
    })),

  async setUser({ actionClient: client }, input) {
    const mechanism = input.oneOf('mechanism', SCRAM_MECHANISMS);
    const [user, password] = [input.text('name'), input.text('password')];
    if (password === '') throw new Refusal('invalid', 'the password is empty');
    if (input.isSet('isNew') && !USER_NAME.test(user))
      throw new Refusal('invalid', 'a name can have only ASCII letters, digits and signs, and no space or colon');
    if (input.isSet('isNew') && (await describeUsers(client)).some((each) => each.user === user))
      throw new Refusal('invalid', `the user ${user} exists already; its row has a button that changes the password`);
    await setPasswords(client, { [user]: password }, systemRandom, { mechanisms: [mechanism] });
    return { warning: (await unlimitedRightsWarning(client, user)) ?? null };
  },

  async deleteUser({ actionClient: client }, input) {
    await deleteUser(client, input.text('name'));
    return null;
  },

  acls: async ({ client }) =>
    (await describeAcls(client).catch(withAdvice)).map(({ principal, host, resourceName, ...acl }) => ({
      ...{ principal, host, resourceName },
      resourceType: nameOf(AclResource, acl.resourceType),
      pattern: nameOf(PATTERNS, acl.patternType),
      operation: nameOf(AclOperation, acl.operation),
      permission: nameOf(AclPermission, acl.permissionType),
    })),

  aclWarnings: async (_, input) => aclWarnings(input.list('acls').map(aclIn)),

  async createAcls({ actionClient: client, sight }, input) {
    allSucceeded(
      await createAcls(client, input.list('acls').map(aclIn))
        .catch(withAdvice)
        .finally(() => sight.outdate()),
    );
    return null;
  },

  async deleteAcl({ actionClient: client, sight }, input) {
    allSucceeded(await deleteAcls(client, [aclIn(input)]).finally(() => sight.outdate()));
    return null;
  },

  quotas: async ({ client }) =>
    (await describeQuotas(client)).flatMap(({ entity, values }) =>
      Object.entries(values).map(([name, value]) => ({ entity, name, value })),
    ),

  async setQuota({ actionClient: client }, input) {
    const entity = input.map('entity', (names, type) => (names.has(type) ? names.text(type) : null));
    const values = { [input.text('name')]: input.has('value') ? input.number('value') : null };
    if (input.isSet('isNew')) {
      const same = (await describeQuotas(client)).find((each) => isDeepStrictEqual({ ...each.entity }, entity));
      const limit = new Map(Object.entries(same?.values ?? {})).get(input.text('name'));
      if (limit !== undefined)
        throw new Refusal(
          'invalid',
          `this quota exists already, with the limit ${limit}; its row has a button that changes it`,
        );
    }
    allSucceeded(await alterQuotas(client, [{ entity, values }]));
    return { warnings: quotaWarnings(entity) };
  },
};
