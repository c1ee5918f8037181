import { inHashMapOrder, javaHashCode } from '../coordinator/index.ts';
import type { ClientQuotaRecord } from '../wire/messages/logs/index.ts';
import { ImmutableMap } from './immutable-map.ts';

/** The entity of a quota: names by entity type (`user`, `client-id`, `ip`). Null means the default of the type. */
export type QuotaEntity = ReadonlyMap<string, string | null>;

/** The quotas of one entity by key, such as `producer_byte_rate`. */
export interface ClientQuota {
  readonly entity: QuotaEntity;
  readonly values: ReadonlyMap<string, number>;
}

/** Returns the same key for equal entities, regardless of the order of their parts. */
export function quotaEntityKey(entity: QuotaEntity): string {
  return JSON.stringify([...entity].sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0)));
}

/** The user and client id of a request, by which the quotas of a client are chosen. */
export interface QuotaClient {
  readonly user: string;
  readonly clientId: string;
}

export interface QuotaLimit {
  readonly value: number;
  /** Key of the shared quota: equal for all clients that share it. */
  readonly sharedBy: string;
}

const NOTHING: ReadonlyMap<string, number> = new Map();

/** More entities than this are in no particular order, because Kafka's order needs a sort of all for each change. */
const MAX_ORDERED = 100;

/** `ClientQuotaEntity.hashCode`. */
export function quotaEntityHash(entity: Iterable<readonly [type: string, name: string | null]>): number {
  let hash = 31;
  for (const [type, name] of entity) hash += javaHashCode(type) ^ (name === null ? 0 : javaHashCode(name));
  return hash | 0;
}

/**
 * All client quotas of an image (KIP-546). Entities, their parts and their values are in the iteration order of Kafka's
 * `HashMap`s, because tests of clients depend on it.
 */
export class ClientQuotas {
  static readonly EMPTY = new ClientQuotas(ImmutableMap.empty());

  readonly #quotas: ImmutableMap<ClientQuota>;
  readonly #ordered: readonly ClientQuota[] | undefined;

  private constructor(quotas: ImmutableMap<ClientQuota>, ordered?: readonly ClientQuota[]) {
    this.#quotas = quotas;
    this.#ordered = ordered;
  }

  /** The quotas of exactly this entity; empty if there are none. */
  of(entity: QuotaEntity): ReadonlyMap<string, number> {
    return this.#quotas.get(quotaEntityKey(entity))?.values ?? NOTHING;
  }

  /**
   * The most specific quota that applies to a client; null stands for the default user or client id. As in Apache
   * Kafka, quotas of client ids do not apply to a client without one.
   */
  limitOf(key: string, { user, clientId }: QuotaClient): QuotaLimit | undefined {
    if (this.#quotas.size === 0) return undefined;
    for (const [ofUser, ofClient] of [
      [user, clientId],
      [user, null],
      [user, undefined],
      [null, clientId],
      [null, null],
      [null, undefined],
      [undefined, clientId],
      [undefined, null],
    ] as const) {
      if (clientId === '' && ofClient !== undefined) continue;
      const entity = new Map<string, string | null>();
      if (ofUser !== undefined) entity.set('user', ofUser);
      if (ofClient !== undefined) entity.set('client-id', ofClient);
      const value = this.of(entity).get(key);
      if (value === undefined) continue;
      const sharedBy = JSON.stringify([ofUser === undefined ? null : user, ofClient === undefined ? null : clientId]);
      return { value, sharedBy };
    }
    return undefined;
  }

  /** All entities with quotas. */
  [Symbol.iterator](): IterableIterator<ClientQuota> {
    return (this.#ordered ?? this.#quotas).values();
  }

  /** Returns a copy with the changes; an entity without values is removed. */
  with(changed: ReadonlyMap<string, ClientQuota>): ClientQuotas {
    if (changed.size === 0) return this;
    const draft = this.#quotas.draft();
    for (const [key, quota] of changed) draft.set(key, quota.values.size > 0 ? quota : undefined);
    const quotas = draft.toMap();
    return new ClientQuotas(quotas, quotas.size > MAX_ORDERED ? undefined : this.#orderedWith(changed));
  }

  #orderedWith(changed: ReadonlyMap<string, ClientQuota>): ClientQuota[] {
    const kept = [...this].map((quota) => changed.get(quotaEntityKey(quota.entity)) ?? quota);
    // Java's `computeIfAbsent` inserts a new key at the head of its bucket.
    const added = inHashMapOrder([...changed].reverse(), ([, { entity }]) => quotaEntityHash(entity))
      .filter(([key]) => !this.#quotas.has(key))
      .map(([, quota]) => quota);
    const all = [...kept, ...added].filter(({ values }) => values.size > 0);
    return inHashMapOrder(all, ({ entity }) => quotaEntityHash(entity), this.#quotas.size);
  }
}

interface Draft {
  readonly entity: QuotaEntity;
  /** By key; undefined removes the value. */
  readonly changes: Map<string, number | undefined>;
}

/** Applies quota records to the quotas of an image. */
export class ClientQuotasDelta {
  readonly #before: ClientQuotas;
  readonly #drafts = new Map<string, Draft>();

  constructor(before: ClientQuotas) {
    this.#before = before;
  }

  set({ entity: parts, key, value, remove }: ClientQuotaRecord): void {
    const named = parts.map(({ entityType, entityName }) => [entityType, entityName] as const);
    const entity: QuotaEntity = new Map(inHashMapOrder(named, ([type]) => javaHashCode(type)));
    const id = quotaEntityKey(entity);
    let draft = this.#drafts.get(id);
    if (draft === undefined) this.#drafts.set(id, (draft = { entity, changes: new Map() }));
    draft.changes.set(key, remove ? undefined : value);
  }

  apply(): ClientQuotas {
    const changed = [...this.#drafts].map(([id, draft]) => [id, this.#applied(draft)] as const);
    return this.#before.with(new Map(changed));
  }

  #applied({ entity, changes }: Draft): ClientQuota {
    const before = this.#before.of(entity);
    const values = new Map<string, number | undefined>(before);
    for (const [key, value] of inHashMapOrder(changes, ([key]) => javaHashCode(key))) values.set(key, value);
    const left = [...values].flatMap(([key, value]) => (value === undefined ? [] : [[key, value] as const]));
    return { entity, values: new Map(inHashMapOrder(left, ([key]) => javaHashCode(key), before.size)) };
  }
}
