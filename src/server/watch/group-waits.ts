import { removedMembers, type GroupEvent } from '../../groups/index.ts';
import type { GroupWait } from '../../admin/index.ts';
import type { MemoryBudget, RecentMap } from './memory-budget.ts';
import type { Owned, WatchedBroker } from './watched-broker.ts';

/** An ordinary rebalance takes the initial delay or one heartbeat interval, 3 s each. In ms. */
const LONG_REBALANCE_MS = 10_000;
/** A client needs a moment to reconnect, to rejoin, or to close its connections after it has left. In ms. */
const LASTING_MS = 2_000;

export const MEMBER_REQUESTS: ReadonlySet<string> = new Set(['JoinGroup', 'Heartbeat', 'ConsumerGroupHeartbeat']);

export interface MemberRequest {
  readonly groupId: string;
  readonly memberId: string;
  readonly sessionTimeoutMs?: number;
}

/** The last request that a member has sent to its coordinator. */
interface Contact {
  readonly client: string;
  readonly clientId: string;
  readonly group: string;
  readonly sessionMs: number;
  connection: number;
  lastMs: number;
  isJoining: boolean;
  removedMs?: number;
}

/** Finds the members that wait for their group: in a rebalance, behind a member without a connection, or outside the group. */
export class GroupWaits {
  readonly #broker: () => WatchedBroker;
  /** By group and member id; before a member has an id, by group and connection. */
  readonly #contacts: RecentMap<Contact>;

  constructor(budget: MemoryBudget, broker: () => WatchedBroker) {
    this.#broker = broker;
    this.#contacts = budget.map(({ group, client }) => ({ group, bytes: 2 * client.length }));
  }

  requested(sender: Pick<Contact, 'client' | 'clientId' | 'connection'>, api: string, request: MemberRequest): void {
    const { clock, config } = this.#broker();
    const { groupId: group, memberId, sessionTimeoutMs } = request;
    const key = keyOf(group, memberId || sender.connection);
    const latest = { connection: sender.connection, lastMs: clock.now(), isJoining: api === 'JoinGroup' };
    const known = this.#contacts.get(key);
    if (known !== undefined) return void Object.assign(known, latest);
    // A heartbeat of the classic protocol does not have the session timeout.
    if (api === 'Heartbeat') return;
    const sessionMs = sessionTimeoutMs ?? config().get('group.consumer.session.timeout.ms');
    this.#contacts.set(key, { ...sender, ...latest, group, sessionMs });
  }

  /** @param givenId undefined if the request was refused */
  replied(connection: number, { groupId, memberId }: MemberRequest, givenId: string | undefined): void {
    const key = keyOf(groupId, memberId || connection);
    const contact = this.#contacts.get(key);
    if (contact === undefined) return;
    const wasJoining = contact.isJoining;
    contact.isJoining = false;
    if (memberId === '' || (wasJoining && givenId === undefined)) this.#contacts.delete(key);
    if (memberId === '' && givenId) this.#contacts.set(keyOf(groupId, givenId), contact);
  }

  changed({ groupId, reason }: GroupEvent): void {
    for (const memberId of removedMembers(reason)) {
      const contact = this.#contacts.get(keyOf(groupId, memberId));
      if (contact !== undefined) contact.removedMs = this.#broker().clock.now();
    }
    if ('memberId' in reason) delete this.#contacts.get(keyOf(groupId, reason.memberId))?.removedMs;
  }

  /** @param open the ids of the open connections */
  list(open: ReadonlySet<number>): Owned<GroupWait>[] {
    const nowMs = this.#broker().clock.now();
    return [...Map.groupBy(this.#contacts.values(), ({ group }) => group)].flatMap(([group, contacts]) => {
      const members = contacts.filter(({ removedMs }) => removedMs === undefined);
      const present = new Set(members.map(({ client }) => client));
      const disconnected = members.find(({ connection, lastMs, sessionMs }) => {
        return !open.has(connection) && nowMs - lastMs >= LASTING_MS && nowMs - lastMs < sessionMs;
      });
      const waitOf = ({ client, isJoining, lastMs, removedMs }: Contact): GroupWait | undefined => {
        if (removedMs !== undefined) {
          const forMs = nowMs - removedMs;
          return forMs < LASTING_MS || present.has(client) ? undefined : { kind: 'out of the group', group, forMs };
        }
        if (disconnected !== undefined) {
          const { clientId, sessionMs } = disconnected;
          return { kind: 'disconnected member', group, clientId, sessionMs, forMs: nowMs - disconnected.lastMs };
        }
        const forMs = nowMs - lastMs;
        return isJoining && forMs >= LONG_REBALANCE_MS ? { kind: 'rebalance', group, forMs } : undefined;
      };
      return contacts.flatMap((contact) => {
        const fact = open.has(contact.connection) ? waitOf(contact) : undefined;
        return fact === undefined ? [] : { client: contact.client, fact };
      });
    });
  }
}

const keyOf = (group: string, member: string | number): string => JSON.stringify([group, member]);
