/** Changes of ACLs, users and delegation tokens. */
import {
  AclOperation,
  AclPattern,
  AclPermission,
  AclResource,
  ANY_ACL_CODE,
  ScramMechanism,
} from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import {
  AlterUserScramCredentials,
  CreateAcls,
  CreateDelegationToken,
  DeleteAcls,
  ExpireDelegationToken,
  RenewDelegationToken,
} from '../../wire/messages/index.ts';
import { changesOf, codesBy, failure, nameOfCode, type Change, type ChangeReader } from './change.ts';

/** An ACL, or a filter, in which null matches everything. */
interface Acl {
  readonly resourceType?: number | undefined;
  readonly resourceName?: string | null | undefined;
  readonly patternType?: number | undefined;
  readonly principal?: string | null | undefined;
  readonly host?: string | null | undefined;
  readonly operation?: number | undefined;
  readonly permissionType?: number | undefined;
}

const nameOrAny = (codes: Readonly<Record<string, number>>, code: number | undefined): string =>
  code === ANY_ACL_CODE ? 'any' : nameOfCode(codes, code);

const aclChange = (acl: Acl, errorCode: number | undefined): Change => ({
  resource: `${nameOrAny(AclResource, acl.resourceType)}:${acl.resourceName ?? '<any>'}`,
  errorCode,
  details: Object.entries({
    pattern: nameOrAny(AclPattern, acl.patternType),
    principal: acl.principal ?? null,
    host: acl.host ?? null,
    operation: nameOrAny(AclOperation, acl.operation),
    permission: nameOrAny(AclPermission, acl.permissionType),
  }),
});

export const accessChanges: readonly ChangeReader[] = [
  changesOf(CreateAcls, ({ creations }, { results }) =>
    creations.map((acl, index) => {
      const result = results?.[index];
      return aclChange(
        { ...acl, patternType: acl.resourcePatternType },
        result && (result.errorCode ?? ErrorCode.NONE),
      );
    }),
  ),

  changesOf(DeleteAcls, ({ filters }, { filterResults }) =>
    filters.flatMap((filter, index) => {
      const result = filterResults?.[index];
      if (result !== undefined && failure(result.errorCode) === undefined)
        return (result.matchingAcls ?? []).map((acl) => aclChange(acl, acl.errorCode ?? ErrorCode.NONE));
      const asAcl = {
        ...filter,
        resourceType: filter.resourceTypeFilter,
        resourceName: filter.resourceNameFilter,
        patternType: filter.patternTypeFilter,
        principal: filter.principalFilter,
        host: filter.hostFilter,
      };
      return [aclChange(asAcl, result?.errorCode)];
    }),
  ),

  changesOf(AlterUserScramCredentials, ({ deletions, upsertions }, { results }) => {
    const codeOf = codesBy(results, ({ user }) => user);
    return Object.entries({ deleted: deletions, set: upsertions }).flatMap(([operation, credentials]) =>
      credentials.map(({ name, mechanism }): Change => ({
        resource: `User:${name}`,
        errorCode: codeOf(name),
        details: [[nameOfCode(ScramMechanism, mechanism), operation]],
      })),
    );
  }),

  changesOf(CreateDelegationToken, (_, { errorCode, tokenId, principalType, principalName }) => [
    {
      resource: `DelegationToken:${tokenId ?? ''}`,
      errorCode,
      details: principalName ? [['owner', `${principalType}:${principalName}`]] : [],
    },
  ]),

  // These requests name the token by its HMAC, which is its password.
  changesOf(RenewDelegationToken, ({ renewPeriodMs }, { errorCode }) => [
    { resource: 'DelegationToken', errorCode, details: [['renewPeriodMs', renewPeriodMs]] },
  ]),
  changesOf(ExpireDelegationToken, ({ expiryTimePeriodMs }, { errorCode }) => [
    { resource: 'DelegationToken', errorCode, details: [['expiryTimePeriodMs', expiryTimePeriodMs]] },
  ]),
];
