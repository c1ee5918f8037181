import { addressBytes, addressOfBytes, isSubnet, parseSubnet } from '../../base/index.ts';
import {
  ACL_WILDCARD,
  AclOperation,
  AclPattern,
  AclPermission,
  AclResource,
  principalText,
  type Acl,
  type Acls,
  type Principal,
} from '../../metadata/index.ts';

/** The client whose request needs authorization. */
export interface AuthorizableClient {
  readonly principal: Principal;
  readonly clientAddress: string;
}

/** Whether an operation is allowed, and by which rule. */
export interface AuthorizationResult {
  readonly isAllowed: boolean;
  /** In the format of Apache Kafka's authorizer log. */
  readonly rule: string;
  /** Set if an ACL has decided. */
  readonly isByAcl?: true;
}

export interface AuthorizerSettings {
  /** `super.users`: principals that may do everything, such as `User:admin`. */
  readonly superUsers: ReadonlySet<string>;
  /** `allow.everyone.if.no.acl.found`: whether everyone may use resources without any ACL. */
  readonly allowsWithoutAcl: boolean;
}

const SUPER_USER: AuthorizationResult = { isAllowed: true, rule: 'SuperUser' };
const DEFAULT_ALLOW: AuthorizationResult = { isAllowed: true, rule: 'DefaultAllow' };
const DEFAULT_DENY: AuthorizationResult = { isAllowed: false, rule: 'DefaultDeny' };

/** Builds its text only for the log, because that takes longer than the decision. */
class MatchingAcl implements AuthorizationResult {
  readonly isAllowed: boolean;
  readonly isByAcl = true;
  readonly #acl: Acl;

  constructor(isAllowed: boolean, acl: Acl) {
    this.isAllowed = isAllowed;
    this.#acl = acl;
  }

  get rule(): string {
    return describe(this.#acl);
  }
}

const EVERY_USER = 'User:*';

/** By operation, the other operations whose Allow ACLs allow it too. Deny ACLs imply nothing. */
const IMPLIED_BY: Partial<Record<AclOperation, readonly number[]>> = {
  Describe: [AclOperation.Read, AclOperation.Write, AclOperation.Delete, AclOperation.Alter],
  DescribeConfigs: [AclOperation.AlterConfigs],
};

/** Limit of the cached results. They are discarded when the ACLs change. */
const MAX_KEPT = 10_000;

/** Authorizes operations by the ACLs of the cluster, like Kafka's StandardAuthorizer. */
export class Authorizer {
  readonly #acls: () => Acls;
  readonly #settings: AuthorizerSettings;
  readonly #kept = new Map<string, AuthorizationResult>();
  /** The ACLs for which the cached results are valid. */
  #keptFor: Acls | undefined;

  constructor(acls: () => Acls, settings: AuthorizerSettings) {
    this.#acls = acls;
    this.#settings = settings;
  }

  isSuperUser(principal: Principal): boolean {
    return this.#settings.superUsers.has(principalText(principal));
  }

  decide(
    client: AuthorizableClient,
    operation: AclOperation,
    resource: AclResource,
    name: string,
  ): AuthorizationResult {
    const principal = principalText(client.principal);
    if (this.#settings.superUsers.has(principal)) return SUPER_USER;
    const acls = this.#acls();
    if (acls !== this.#keptFor || this.#kept.size >= MAX_KEPT) {
      this.#kept.clear();
      this.#keptFor = acls;
    }
    // The length separates the principal from the name, because both may contain any character.
    const key = `${operation} ${resource} ${client.clientAddress} ${principal.length} ${principal}${name}`;
    let result = this.#kept.get(key);
    if (result === undefined) {
      result = this.#find(acls, { principal, host: hostInAcls(client.clientAddress), operation, resource, name });
      this.#kept.set(key, result);
    }
    return result;
  }

  #find(
    acls: Acls,
    action: {
      readonly principal: string;
      readonly host: string;
      readonly operation: AclOperation;
      readonly resource: AclResource;
      readonly name: string;
    },
  ): AuthorizationResult {
    const patterns = acls.patternsFor(AclResource[action.resource], action.name);
    if (patterns.length === 0) return this.#settings.allowsWithoutAcl ? DEFAULT_ALLOW : DEFAULT_DENY;
    const implied = IMPLIED_BY[action.operation] ?? [];
    let allowing: Acl | undefined;
    for (const pattern of patterns) {
      for (const principal of new Set([action.principal, EVERY_USER])) {
        for (const acl of acls.of(pattern, principal)) {
          if (!coversHost(acl, action.host)) continue;
          const isNamed = acl.operation === AclOperation.All || acl.operation === AclOperation[action.operation];
          if (acl.permissionType === AclPermission.deny) {
            if (isNamed) return new MatchingAcl(false, acl);
          } else if (isNamed || implied.includes(acl.operation)) allowing = acl;
        }
      }
    }
    return allowing === undefined ? DEFAULT_DENY : new MatchingAcl(true, allowing);
  }

  /**
   * Whether there may be a resource of this type on which the operation is allowed: one with an Allow ACL whose resource pattern
   * no Deny ACL covers completely (Authorizer.authorizeByResourceType). Implied operations do not count.
   */
  isAllowedOnAny(client: AuthorizableClient, operation: AclOperation, resource: AclResource): boolean {
    if (this.decide(client, operation, resource, 'hardcode').isAllowed) return true;
    const principal = principalText(client.principal);
    const host = hostInAcls(client.clientAddress);
    const allowed: Acl[] = [];
    const denied = new Set<string>();
    for (const [, acl] of this.#acls().entries()) {
      if (acl.resourceType !== AclResource[resource]) continue;
      if (!coversHost(acl, host)) continue;
      if (acl.principal !== principal && acl.principal !== EVERY_USER) continue;
      if (acl.operation !== AclOperation.All && acl.operation !== AclOperation[operation]) continue;
      if (acl.permissionType === AclPermission.allow) allowed.push(acl);
      else denied.add(`${acl.patternType} ${acl.resourceName}`);
    }
    const { literal, prefixed } = AclPattern;
    if (denied.has(`${literal} ${ACL_WILDCARD}`)) return false;
    return allowed.some(({ patternType, resourceName }) => {
      if (patternType === literal && resourceName === ACL_WILDCARD) return true;
      if (patternType === literal && denied.has(`${literal} ${resourceName}`)) return false;
      for (let length = 1; length <= resourceName.length; length++)
        if (denied.has(`${prefixed} ${resourceName.slice(0, length)}`)) return false;
      return true;
    });
  }
}

const subnets = new WeakMap<Acl, ReturnType<typeof parseSubnet>>();

function coversHost(acl: Acl, host: string): boolean {
  if (!isSubnet(acl.host)) return acl.host === ACL_WILDCARD || acl.host === host;
  if (!subnets.has(acl)) subnets.set(acl, parseSubnet(acl.host));
  return subnets.get(acl)?.(host) ?? false;
}

/** An address in the format of Java, because ACLs compare addresses as text: `::1` is `0:0:0:0:0:0:0:1`. */
export const hostInAcls = (address: string): string =>
  address.includes(':') ? (addressOfBytes(addressBytes(address)) ?? address) : address;

const nameOf = (codes: Readonly<Record<string, number>>, code: number): string =>
  constantName(Object.entries(codes).find(([, each]) => each === code)?.[0] ?? 'Unknown');

/** The name of Kafka's Java constant: `AlterConfigs` is `ALTER_CONFIGS`. */
export const constantName = (name: string): string => name.replace(/(?<=[a-z])(?=[A-Z])/g, '_').toUpperCase();

function describe(acl: Acl): string {
  const fields = {
    resourceType: nameOf(AclResource, acl.resourceType),
    resourceName: acl.resourceName,
    patternType: nameOf(AclPattern, acl.patternType),
    principal: acl.principal,
    host: acl.host,
    operation: nameOf(AclOperation, acl.operation),
    permissionType: nameOf(AclPermission, acl.permissionType),
  };
  const text = Object.entries(fields).map(([field, value]) => `${field}=${value}`);
  return `MatchingAcl(acl=StandardAcl(${text.join(', ')}))`;
}
