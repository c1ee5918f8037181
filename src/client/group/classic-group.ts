import { decodeCompatible, encodeVersioned } from '../../wire/index.ts';
import {
  ConsumerProtocolAssignment,
  ConsumerProtocolSubscription,
  type JoinGroupResponse,
} from '../../wire/messages/index.ts';
import type { Membership } from '../admin/group-offsets.ts';
import { assignedIn } from '../admin/groups.ts';
import { describeTopics, type TopicDescription } from '../admin/topics.ts';
import type { Client } from '../client.ts';
import { byTopic, partitionName } from '../partitions.ts';
import type { Assign, AssignmentSource } from './assignment-source.ts';
import { assignPartitions, ASSIGNORS, type Subscriber } from './assignors.ts';
import { ClassicMember, type Assignment, type MemberOptions } from './classic-member.ts';

const HEARTBEAT_MS = 1_000;
/** kafkajs cannot read null. */
const userData = Buffer.alloc(0);

/** Gets partitions by the classic protocol, and gives up all of them in each rebalance (ConsumerCoordinator). */
export class ClassicGroup implements AssignmentSource {
  readonly #client: Client;
  readonly #member: ClassicMember;
  readonly #heartbeatMs: number;
  /** The names and ids of the topics with which the member has joined; undefined if it must join. */
  #subscription: string | undefined;
  /** In the leader: the numbers of partitions that it has assigned. */
  #counts: ReadonlyMap<string, number> = new Map();

  constructor(client: Client, options: MemberOptions, heartbeatMs = HEARTBEAT_MS) {
    this.#client = client;
    this.#member = new ClassicMember(client, options);
    this.#heartbeatMs = heartbeatMs;
  }

  get membership(): Membership {
    return this.#member.membership;
  }

  async step(described: readonly TopicDescription[], assign: Assign): Promise<number> {
    const topics = described.map(({ name }) => name);
    // A topic that is created again needs a new assignment, also if it has the same number of partitions.
    const subscription = described.map(({ name, id }) => `${name} ${id}`).join();
    const isCurrent =
      this.#subscription === subscription && (await this.#member.heartbeat()) && !(await this.#haveCountsChanged());
    if (isCurrent) return this.#heartbeatMs;
    this.#subscription = undefined;
    this.#counts = new Map();
    await assign([], 'rebalancing');
    const metadata = encodeVersioned(ConsumerProtocolSubscription, 0, { topics, userData });
    const assignment = await this.#member.join({
      type: 'consumer',
      protocols: ASSIGNORS.map((name) => ({ name, metadata })),
      assign: (assignor, members) => this.#lead(assignor, members),
    });
    // The id of a topic that was missing is unknown. The next step finds it, and joins again.
    const ids = new Map(described.flatMap(({ name, id, error }) => (error === undefined ? [[name, id]] : [])));
    const known = assignedIn(assignment).filter(({ topic }) => ids.has(topic));
    await assign(known.map((each) => ({ ...each, topicId: ids.get(each.topic) })));
    this.#subscription = subscription;
    return this.#heartbeatMs;
  }

  leave(): Promise<void> {
    return this.#member.leave();
  }

  async #countsOf(topics: readonly string[]): Promise<Map<string, number>> {
    const described = topics.length === 0 ? [] : await describeTopics(this.#client, topics);
    return new Map(described.map(({ name, partitions }) => [name, partitions.length]));
  }

  async #haveCountsChanged(): Promise<boolean> {
    const counts = await this.#countsOf([...this.#counts.keys()]);
    return [...counts].some(([topic, count]) => this.#counts.get(topic) !== count);
  }

  async #lead(assignor: string, members: JoinGroupResponse['members']): Promise<Assignment[]> {
    const subscribers = members.map(({ memberId, metadata }): Subscriber => {
      const { topics = [], ownedPartitions = [] } = decodeCompatible(ConsumerProtocolSubscription, metadata) ?? {};
      const owned = ownedPartitions.flatMap(({ topic, partitions }) =>
        partitions.map((partition) => partitionName({ topic, partition })),
      );
      return { memberId, topics: new Set(topics), owned };
    });
    this.#counts = await this.#countsOf(subscribers.flatMap(({ topics }) => [...topics]));
    return [...assignPartitions(assignor, subscribers, this.#counts)].map(([memberId, assigned]) => {
      const assignedPartitions = byTopic(assigned, ({ partition }) => partition).map(({ name, partitions }) => ({
        topic: name,
        partitions,
      }));
      return { memberId, assignment: encodeVersioned(ConsumerProtocolAssignment, 0, { assignedPartitions, userData }) };
    });
  }
}
