/** The effect `event` of a fault: a change of the cluster or of a group, just before a request is handled. */
import { messageOf, Sequence, systemClock, within } from '../../base/index.ts';
import { electLeaders, reassign } from '../../client/index.ts';
import { partitionFor } from '../../coordinator/index.ts';
import { GROUPS_TOPIC, TRANSACTIONS_TOPIC } from '../../server/index.ts';
import { LeaveGroup } from '../../wire/messages/index.ts';
import { spreadMetadata } from '../../operations/target/index.ts';
import type { FaultEffect } from '../api/index.ts';
import type { Nodes } from '../nodes/nodes.ts';
import { missingReplicas } from '../nodes/replication.ts';
import type { Exchange } from '../../observing/index.ts';
import type { TopicPartition } from './partitions.ts';

type FaultEvent = NonNullable<FaultEffect['event']>;

/** The longest time that an event holds up its request, ms. The test may have paused the controller. */
const TIMEOUT_MS = 3_000;

/** What a client gets if no other broker can take over, as if the partition had moved away and back. */
const ERRORS: Readonly<Partial<Record<FaultEvent, string>>> = {
  leaderMoves: 'NOT_LEADER_OR_FOLLOWER',
  coordinatorMoves: 'NOT_COORDINATOR',
};

/** The fields by which a request names its coordinator and its member. */
interface Coordinated {
  readonly groupId?: string;
  readonly memberId?: string;
  readonly transactionalId?: string | null;
  readonly v3AndBelowTransactionalId?: string;
}

/** The group to whose coordinator a request goes. AddOffsetsToTxn names a group too, but goes to the coordinator of its transaction. */
export const groupOf = ({ api, body }: Exchange): string | undefined =>
  api.name === 'AddOffsetsToTxn' ? undefined : (body as Coordinated | undefined)?.groupId;

export class Events {
  readonly #nodes: () => Nodes;
  /** A move changes the order of replicas for a moment, so moves must not overlap. */
  readonly #moves = new Sequence();

  constructor(nodes: () => Nodes) {
    this.#nodes = nodes;
  }

  /** Resolves to the error for the request if the event did not happen. Never rejects. */
  async cause(
    event: FaultEvent,
    exchange: Exchange,
    partitions: readonly TopicPartition[],
  ): Promise<string | undefined> {
    const happening = this.#happen(event, exchange, partitions).catch((error: unknown) => {
      this.#nodes().settings.logger.debug(`the event ${event} of a fault failed: ${messageOf(error)}`);
      return false;
    });
    return (await within(systemClock, TIMEOUT_MS, happening, false)) ? undefined : ERRORS[event];
  }

  /** Resolves when no leader is moving. */
  idle(): Promise<void> {
    return this.#moves.idle();
  }

  async #happen(event: FaultEvent, exchange: Exchange, partitions: readonly TopicPartition[]): Promise<boolean> {
    const nodes = this.#nodes();
    const groupId = groupOf(exchange);
    const { memberId = '', transactionalId, v3AndBelowTransactionalId } = (exchange.body ?? {}) as Coordinated;
    if (event === 'leaderMoves') return this.#moves.run(() => moveLeaders(nodes, partitions));
    if (event === 'coordinatorMoves') {
      const topic = groupId === undefined ? TRANSACTIONS_TOPIC : GROUPS_TOPIC;
      const key = groupId ?? transactionalId ?? v3AndBelowTransactionalId;
      const count = nodes.image().topics.byName(topic)?.partitions.length;
      if (key === undefined || count === undefined) return false;
      return this.#moves.run(() => moveLeaders(nodes, [{ topic, partition: partitionFor(key, count) }]));
    }
    if (groupId === undefined || memberId === '') return false;
    const members = [{ memberId, reason: 'a fault of the test lets it expire' }];
    await nodes.client.toCoordinator('group', groupId, LeaveGroup, { groupId, members });
    return true;
  }
}

/** Makes the next replica of each partition its leader, and keeps the preferred one. Returns whether any has moved. */
async function moveLeaders(nodes: Nodes, partitions: readonly TopicPartition[]): Promise<boolean> {
  const { topics } = nodes.image();
  const movable = partitions.flatMap(({ topic, partition }) => {
    const state = partition === undefined ? undefined : topics.partition(topic, partition);
    if (state === undefined || state.replicas.length < 2) return [];
    return { topic, partition: state.index, replicas: state.replicas, leader: state.leader };
  });
  // A cluster with failures is left to the test that has caused them.
  if (movable.length === 0 || missingReplicas(nodes) !== undefined) return false;
  const rotated = movable.map(({ replicas, leader, ...at }) => {
    const next = replicas.indexOf(leader) + 1;
    return { ...at, replicas: [...replicas.slice(next), ...replicas.slice(0, next)] };
  });
  await reassign(nodes.client, rotated);
  const elections = await electLeaders(nodes.client, 'preferred', movable).finally(() =>
    reassign(nodes.client, movable),
  );
  await spreadMetadata(nodes);
  return elections.some(({ error }) => error === undefined);
}
