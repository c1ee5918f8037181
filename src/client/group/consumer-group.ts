import { ErrorCode } from '../../wire/index.ts';
import { ConsumerGroupHeartbeat } from '../../wire/messages/index.ts';
import type { Membership } from '../admin/group-offsets.ts';
import type { TopicDescription } from '../admin/topics.ts';
import type { Client } from '../client.ts';
import { checked } from '../kafka-error.ts';
import type { Lane } from '../lane.ts';
import type { Assign, AssignmentSource } from './assignment-source.ts';
import { LEAVE_MS, REBALANCE_TIMEOUT_MS, type MemberOptions } from './classic-member.ts';

type Partitions = readonly { readonly topicId: string; readonly partitions: readonly number[] }[];

export interface ConsumerGroupOptions extends MemberOptions {
  /** By default the first of the broker's `group.consumer.assignors`. */
  readonly serverAssignor?: string | undefined;
}

const EPOCH = { join: 0, leave: -1, leaveStatic: -2 } as const;
/** The time between heartbeats while an assignment is expected, ms. */
const WAITING_MS = 200;

/** Gets partitions from the coordinator, by the consumer protocol (KIP-848). Each heartbeat has the whole state of the member. */
export class ConsumerGroup implements AssignmentSource {
  readonly #client: Client;
  readonly #options: ConsumerGroupOptions;
  readonly #lane: Lane;
  #memberId: string;
  #epoch: number = EPOCH.join;
  #owned: Partitions = [];
  #target: Partitions | undefined;
  /** On the monotonic clock. */
  #joinedAt = 0;

  constructor(client: Client, options: ConsumerGroupOptions, memberId: string) {
    this.#client = client;
    this.#options = options;
    this.#lane = client.lane();
    this.#memberId = memberId;
  }

  get membership(): Membership {
    return {
      memberId: this.#memberId,
      generationIdOrMemberEpoch: this.#epoch,
      groupInstanceId: this.#options.instanceId ?? null,
    };
  }

  async step(topics: readonly TopicDescription[], assign: Assign): Promise<number> {
    const { groupId, instanceId, rebalanceTimeoutMs = REBALANCE_TIMEOUT_MS } = this.#options;
    const body = {
      groupId,
      instanceId,
      rebalanceTimeoutMs,
      memberId: this.#memberId,
      memberEpoch: this.#epoch,
      subscribedTopicNames: topics.map(({ name }) => name),
      serverAssignor: this.#options.serverAssignor,
      topicPartitions: this.#owned,
    };
    const response = await this.#client.toCoordinator('group', groupId, ConsumerGroupHeartbeat, body, {
      lane: this.#lane,
    });
    if (response.errorCode === ErrorCode.UNKNOWN_MEMBER_ID || response.errorCode === ErrorCode.FENCED_MEMBER_EPOCH) {
      await assign([], 'rebalancing');
      [this.#epoch, this.#owned, this.#target] = [EPOCH.join, [], undefined];
      return 0;
    }
    const { memberId, memberEpoch, assignment, heartbeatIntervalMs } = checked(response, `group ${groupId}`);
    if (this.#epoch === EPOCH.join) this.#joinedAt = this.#client.clock.elapsed();
    this.#memberId = memberId ?? this.#memberId;
    this.#epoch = memberEpoch;
    this.#target = assignment?.topicPartitions ?? this.#target;
    return this.#reconcile(topics, assign, heartbeatIntervalMs);
  }

  async #reconcile(topics: readonly TopicDescription[], assign: Assign, intervalMs: number): Promise<number> {
    const target = this.#target ?? [];
    const names = new Map(topics.map(({ id, name }) => [id, name]));
    // The first assignment is empty until the coordinator has computed one, and other members have given up partitions.
    const isEarly =
      target.length === 0 && this.#owned.length === 0 && this.#client.clock.elapsed() < this.#joinedAt + 2 * intervalMs;
    if (isEarly || !target.every(({ topicId }) => names.has(topicId))) return WAITING_MS;
    await assign(
      target.flatMap(({ topicId, partitions }) =>
        partitions.map((partition) => ({ topic: names.get(topicId) ?? '', topicId, partition })),
      ),
    );
    const isAcknowledged = JSON.stringify(target) === JSON.stringify(this.#owned);
    this.#owned = target;
    return isAcknowledged ? intervalMs : 0;
  }

  async leave(): Promise<void> {
    this.#lane.close();
    const { groupId, instanceId } = this.#options;
    const memberEpoch = instanceId === undefined ? EPOCH.leave : EPOCH.leaveStatic;
    const body = { groupId, instanceId, memberId: this.#memberId, memberEpoch };
    // If the request fails, the coordinator removes the member when its session expires.
    await this.#client
      .toCoordinator('group', groupId, ConsumerGroupHeartbeat, body, { timeoutMs: LEAVE_MS })
      .catch(() => undefined);
  }
}
