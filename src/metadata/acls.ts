import type { AccessControlEntryRecord } from '../wire/messages/logs/index.ts';
import { ImmutableMap } from './immutable-map.ts';

/** Codes of org.apache.kafka.common.resource.ResourceType. */
export const AclResource = { Topic: 2, Group: 3, Cluster: 4, TransactionalId: 5, DelegationToken: 6, User: 7 } as const;
export type AclResource = keyof typeof AclResource;

/** Codes of org.apache.kafka.common.acl.AclOperation. */
export const AclOperation = {
  All: 2,
  Read: 3,
  Write: 4,
  Create: 5,
  Delete: 6,
  Alter: 7,
  Describe: 8,
  ClusterAction: 9,
  DescribeConfigs: 10,
  AlterConfigs: 11,
  IdempotentWrite: 12,
  CreateTokens: 13,
  DescribeTokens: 14,
  TwoPhaseCommit: 15,
} as const;
export type AclOperation = keyof typeof AclOperation;

/** The operations that apply to each type of resource (Kafka's AclEntry). */
export const OPERATIONS_BY_RESOURCE: Readonly<Record<AclResource, readonly AclOperation[]>> = {
  Topic: ['Read', 'Write', 'Create', 'Delete', 'Alter', 'Describe', 'DescribeConfigs', 'AlterConfigs'],
  Group: ['Read', 'Delete', 'Describe', 'DescribeConfigs', 'AlterConfigs'],
  Cluster: ['Create', 'Alter', 'Describe', 'ClusterAction', 'DescribeConfigs', 'AlterConfigs', 'IdempotentWrite'],
  TransactionalId: ['Write', 'Describe', 'TwoPhaseCommit'],
  DelegationToken: ['Describe'],
  User: ['CreateTokens', 'DescribeTokens'],
};

/** Codes of org.apache.kafka.common.resource.PatternType. `any` and `match` are for filters. */
export const AclPattern = { any: 1, match: 2, literal: 3, prefixed: 4 } as const;

/** Codes of org.apache.kafka.common.acl.AclPermissionType. */
export const AclPermission = { deny: 2, allow: 3 } as const;

/** The code of ANY, with which a filter matches all resource types, operations or permission types. */
export const ANY_ACL_CODE = 1;

/** The name of a literal ACL for all resources of a type; also the host that stands for all hosts. */
export const ACL_WILDCARD = '*';

/** An access control list entry, with the codes of the protocol. */
export interface Acl {
  readonly resourceType: number;
  readonly resourceName: string;
  readonly patternType: number;
  /** Type and name, such as `User:alice`. */
  readonly principal: string;
  readonly host: string;
  readonly operation: number;
  readonly permissionType: number;
}

/** Equal for equal ACLs. */
export const aclKey = (acl: Acl): string =>
  `${patternKey(acl.resourceType, acl.patternType, acl.resourceName)}\0${acl.principal}\0${acl.host}\0${acl.operation}\0${acl.permissionType}`;

const patternKey = (type: number, pattern: number, name: string): string => `${type} ${pattern} ${name}`;

interface Parts {
  readonly byId: ImmutableMap<Acl>;
  /** The id of each ACL by its content. */
  readonly ids: ImmutableMap<string>;
  /** By pattern and principal. */
  readonly byPrincipal: ImmutableMap<readonly Acl[]>;
  /** Number of ACLs with a pattern. */
  readonly patterns: ImmutableMap<number>;
  /** Number of prefixed ACLs by resource type and length of the name. */
  readonly prefixLengths: ReadonlyMap<number, ReadonlyMap<number, number>>;
}

const NOTHING: readonly Acl[] = [];
const NO_LENGTHS: ReadonlyMap<number, number> = new Map();

/** All ACLs of an image, indexed by resource and principal. */
export class Acls {
  static readonly EMPTY = new Acls({
    byId: ImmutableMap.empty(),
    ids: ImmutableMap.empty(),
    byPrincipal: ImmutableMap.empty(),
    patterns: ImmutableMap.empty(),
    prefixLengths: new Map(),
  });

  readonly #parts: Parts;

  private constructor(parts: Parts) {
    this.#parts = parts;
  }

  get size(): number {
    return this.#parts.byId.size;
  }

  /** All ACLs with their ids. */
  entries(): IterableIterator<[id: string, acl: Acl]> {
    return this.#parts.byId.entries();
  }

  has(acl: Acl): boolean {
    return this.#parts.ids.has(aclKey(acl));
  }

  /** The patterns of existing ACLs that apply to a resource: its literal name, the wildcard, and prefixes of the name. */
  patternsFor(type: number, name: string): string[] {
    const { patterns, prefixLengths } = this.#parts;
    const found: string[] = [];
    const add = (key: string): void => {
      if (patterns.has(key)) found.push(key);
    };
    add(patternKey(type, AclPattern.literal, name));
    if (name !== ACL_WILDCARD) add(patternKey(type, AclPattern.literal, ACL_WILDCARD));
    for (const length of (prefixLengths.get(type) ?? NO_LENGTHS).keys())
      if (length <= name.length) add(patternKey(type, AclPattern.prefixed, name.slice(0, length)));
    return found;
  }

  /** The ACLs with one of the patterns that `patternsFor` returned, for exactly this principal. */
  of(pattern: string, principal: string): readonly Acl[] {
    return this.#parts.byPrincipal.get(`${pattern}\0${principal}`) ?? NOTHING;
  }

  /** Returns a copy with the changes. `undefined` removes an ACL. An ACL that exists under another id is not added again. */
  with(changed: Iterable<readonly [id: string, acl: Acl | undefined]>): Acls {
    const byId = this.#parts.byId.draft();
    const ids = this.#parts.ids.draft();
    const byPrincipal = this.#parts.byPrincipal.draft();
    const patterns = this.#parts.patterns.draft();
    const lengths = new Map([...this.#parts.prefixLengths].map(([type, counts]) => [type, new Map(counts)]));
    const count = ({ resourceType, patternType, resourceName }: Acl, by: 1 | -1): void => {
      const key = patternKey(resourceType, patternType, resourceName);
      const left = (patterns.get(key) ?? 0) + by;
      patterns.set(key, left === 0 ? undefined : left);
      if (patternType !== AclPattern.prefixed) return;
      const counts = lengths.get(resourceType) ?? new Map<number, number>();
      const withLength = (counts.get(resourceName.length) ?? 0) + by;
      if (withLength === 0) counts.delete(resourceName.length);
      else counts.set(resourceName.length, withLength);
      lengths.set(resourceType, counts);
    };
    for (const [id, acl] of changed) {
      const before = byId.get(id);
      if (before !== undefined) {
        byId.set(id, undefined);
        ids.set(aclKey(before), undefined);
        const key = principalKey(before);
        const left = (byPrincipal.get(key) ?? NOTHING).filter((each) => each !== before);
        byPrincipal.set(key, left.length === 0 ? undefined : left);
        count(before, -1);
      }
      if (acl === undefined) continue;
      const content = aclKey(acl);
      if (ids.get(content) !== undefined) continue;
      byId.set(id, acl);
      ids.set(content, id);
      const key = principalKey(acl);
      byPrincipal.set(key, [...(byPrincipal.get(key) ?? NOTHING), acl]);
      count(acl, 1);
    }
    return new Acls({
      byId: byId.toMap(),
      ids: ids.toMap(),
      byPrincipal: byPrincipal.toMap(),
      patterns: patterns.toMap(),
      prefixLengths: lengths,
    });
  }
}

const principalKey = ({ resourceType, patternType, resourceName, principal }: Acl): string =>
  `${patternKey(resourceType, patternType, resourceName)}\0${principal}`;

/** Applies ACL records to the ACLs of an image. */
export class AclsDelta {
  readonly #before: Acls;
  readonly #changes = new Map<string, Acl | undefined>();

  constructor(before: Acls) {
    this.#before = before;
  }

  set({ id, ...acl }: AccessControlEntryRecord): void {
    this.#changes.set(id, acl);
  }

  remove(id: string): void {
    this.#changes.set(id, undefined);
  }

  apply(): Acls {
    return this.#changes.size === 0 ? this.#before : this.#before.with(this.#changes);
  }
}
