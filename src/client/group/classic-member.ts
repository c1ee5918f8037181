import { ErrorCode } from '../../wire/index.ts';
import { Heartbeat, JoinGroup, LeaveGroup, SyncGroup, type JoinGroupResponse } from '../../wire/messages/index.ts';
import type { Membership } from '../admin/group-offsets.ts';
import type { Client } from '../client.ts';
import { checked, type WithErrorCode } from '../kafka-error.ts';
import type { Lane } from '../lane.ts';

export interface MemberOptions {
  readonly groupId: string;
  /** Makes the member static: it keeps its assignment over a restart (KIP-345). */
  readonly instanceId?: string | undefined;
  readonly sessionTimeoutMs?: number | undefined;
  readonly rebalanceTimeoutMs?: number | undefined;
}

/** Defaults of Java's consumer, ms. */
export const REBALANCE_TIMEOUT_MS = 300_000;
const SESSION_TIMEOUT_MS = 45_000;
/** Enough to find a coordinator that has moved, and too short to delay a shutdown. */
export const LEAVE_MS = 100;

export interface Assignment {
  readonly memberId: string;
  readonly assignment: Buffer;
}

/** What the members of a classic group exchange. */
export interface EmbeddedProtocol {
  readonly type: string;
  /** In the order of preference. */
  readonly protocols: readonly { readonly name: string; readonly metadata: Buffer }[];
  /** Runs in the leader of the group. */
  assign(protocol: string, members: JoinGroupResponse['members']): Promise<readonly Assignment[]>;
}

const MUST_REJOIN: ReadonlySet<number> = new Set([
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.MEMBER_ID_REQUIRED,
]);

/** The requests of a member of a classic group (AbstractCoordinator). The caller decides when to send them. */
export class ClassicMember {
  readonly #client: Client;
  readonly #options: MemberOptions;
  readonly #lane: Lane;
  #memberId = '';
  #generationId = -1;

  constructor(client: Client, options: MemberOptions) {
    this.#client = client;
    this.#options = options;
    this.#lane = client.lane();
  }

  get membership(): Membership {
    const { memberId, generationId, groupInstanceId } = this.#identity;
    return { memberId, generationIdOrMemberEpoch: generationId, groupInstanceId };
  }

  /** Resolves to the assignment of this member. Rejects with KafkaError. */
  async join(protocol: EmbeddedProtocol): Promise<Buffer> {
    const { groupId, sessionTimeoutMs = SESSION_TIMEOUT_MS, rebalanceTimeoutMs = REBALANCE_TIMEOUT_MS } = this.#options;
    const { type: protocolType, protocols } = protocol;
    const held = { lane: this.#lane, waitMs: rebalanceTimeoutMs };
    for (;;) {
      const join = { ...this.#identity, sessionTimeoutMs, rebalanceTimeoutMs, protocolType, protocols };
      const joined = await this.#client.toCoordinator('group', groupId, JoinGroup, join, held);
      this.#memberId = joined.memberId || this.#memberId;
      if (!this.#isAccepted(joined)) continue;
      this.#generationId = joined.generationId;
      const { protocolName, leader, skipAssignment, members } = joined;
      const assignments =
        leader === this.#memberId && !skipAssignment ? await protocol.assign(protocolName ?? '', members) : [];
      const sync = { ...this.#identity, protocolType, protocolName, assignments };
      const synced = await this.#client.toCoordinator('group', groupId, SyncGroup, sync, held);
      if (this.#isAccepted(synced)) return synced.assignment;
    }
  }

  /** Resolves to false if the member must join again. Rejects with KafkaError, at the latest after half of a session. */
  async heartbeat(): Promise<boolean> {
    const { groupId, sessionTimeoutMs = SESSION_TIMEOUT_MS } = this.#options;
    const options = { lane: this.#lane, timeoutMs: sessionTimeoutMs / 2 };
    return this.#isAccepted(await this.#client.toCoordinator('group', groupId, Heartbeat, this.#identity, options));
  }

  /** Rejects a join in progress. If the request fails, the coordinator removes the member when its session expires. */
  async leave(): Promise<void> {
    this.#lane.close();
    const { groupId, memberId, groupInstanceId } = this.#identity;
    if (memberId === '' || groupInstanceId !== null) return;
    await this.#client
      .toCoordinator(
        'group',
        groupId,
        LeaveGroup,
        (version) => (version < 3 ? { groupId, memberId } : { groupId, members: [{ memberId }] }),
        { timeoutMs: LEAVE_MS },
      )
      .catch(() => undefined);
  }

  get #identity() {
    const { groupId, instanceId = null } = this.#options;
    return { groupId, memberId: this.#memberId, generationId: this.#generationId, groupInstanceId: instanceId };
  }

  #isAccepted(response: WithErrorCode): boolean {
    if (response.errorCode === ErrorCode.UNKNOWN_MEMBER_ID) this.#memberId = '';
    if (MUST_REJOIN.has(response.errorCode)) return false;
    checked(response, `group ${this.#options.groupId}`);
    return true;
  }
}
