/** Leaders for partitions that wait for a broker which is down. A plain unclean election takes the first replica, not the longest log. */
import { ErrorCode } from '../../wire/index.ts';
import type { Client } from '../client.ts';
import { asValue, isKafkaError, KafkaError, type Outcome } from '../kafka-error.ts';
import { byPartition, partitionName, type TopicPartition } from '../partitions.ts';
import { readLayout, type Layout } from './layout.ts';
import { listOffsetsFrom } from './log-offsets.ts';
import { electLeaders, listReassignments, reassign } from './reassignments.ts';
import type { PartitionDescription } from './topics.ts';

interface WaitingPartition extends PartitionDescription {
  /** The brokers of its replicas that are down. */
  readonly down: readonly number[];
}

export interface Recovery extends Pick<WaitingPartition, 'topic' | 'partition' | 'replicas' | 'down'>, Outcome {
  /** The running replica with the most complete log, and its end; -1 with an error. */
  readonly leader: number;
  readonly endOffset: number;
}

/** The partitions without a leader that have replicas both on running brokers and on others. */
export function waitingPartitions({ brokers, partitions }: Pick<Layout, 'brokers' | 'partitions'>): WaitingPartition[] {
  const running = new Set(brokers.flatMap(({ id, isUp }) => (isUp ? id : [])));
  return partitions
    .filter(({ leader }) => leader < 0)
    .map((each) => ({ ...each, down: each.replicas.filter((id) => !running.has(id)) }))
    .filter(({ down, replicas }) => down.length > 0 && down.length < replicas.length);
}

/** Compares the logs of the running replicas of each waiting partition. */
export async function planRecovery(client: Client): Promise<Recovery[]> {
  const layout = await readLayout(client);
  const waiting = waitingPartitions(layout);
  const endsOn = async (id: number) => {
    const hosted = waiting.filter(({ replicas, down }) => replicas.includes(id) && !down.includes(id));
    const query = { timeoutMs: client.requestTimeoutMs, ofAnyReplica: true } as const;
    const ends =
      hosted.length === 0
        ? []
        : await listOffsetsFrom((api, body) => client.toBroker(id, api, body), hosted, 'latest', query).catch(asValue);
    return { id, ends: new Map(hosted.map((each, at) => [each, isKafkaError(ends) ? ends : ends[at]])) };
  };
  const answers = await Promise.all(layout.brokers.map(({ id }) => endsOn(id)));
  return waiting.map((each) => {
    const { topic, partition, replicas, down } = each;
    const refused = (code: number, why: string): Recovery => {
      const error = new KafkaError(code, partitionName(each), why);
      return { topic, partition, replicas, down, leader: -1, endOffset: -1, error };
    };
    const logs = [];
    for (const { id, ends } of answers) {
      const end = ends.get(each);
      if (isKafkaError(end)) return refused(end.code, `broker ${id} does not tell the end of its log`);
      if (end !== undefined) logs.push({ ...end, id, isOffline: each.offlineReplicas.includes(id) });
    }
    // Ottla tells the epoch of the last record, Apache Kafka the current one.
    const hasEpochs = logs.every(({ leaderEpoch }) => leaderEpoch < each.leaderEpoch);
    const [best] = logs.sort(
      (one, other) =>
        (hasEpochs ? other.leaderEpoch - one.leaderEpoch : 0) ||
        other.offset - one.offset ||
        Number(one.isOffline) - Number(other.isOffline) ||
        replicas.indexOf(one.id) - replicas.indexOf(other.id),
    );
    if (best?.isOffline === false)
      return { topic, partition, replicas, down, leader: best.id, endOffset: best.offset, error: undefined };
    const why = `the longest log is offline on broker ${best?.id}, as in the first minute after a power loss; try again, or run \`ottla cluster damage\``;
    return refused(ErrorCode.REPLICA_NOT_AVAILABLE, why);
  });
}

/** Puts each chosen replica first for the time of an unclean election. Returns the plan with the errors of these steps. */
export async function executeRecovery(client: Client, plan: readonly Recovery[]): Promise<Recovery[]> {
  const moveOf = byPartition(await listReassignments(client));
  // A request with the target of a reassignment in progress continues that reassignment.
  const targetOf = (each: Recovery): number[] => each.replicas.filter((id) => !moveOf(each)?.removing.includes(id));
  const reorder = async (all: readonly Recovery[], first: (each: Recovery) => number[]) => {
    const targets = all.map((each) => ({ ...each, replicas: [...new Set([...first(each), ...targetOf(each)])] }));
    return targets.length === 0 ? [] : await reassign(client, targets);
  };
  const notFirst = withoutError(plan).filter(({ leader, replicas }) => leader !== replicas[0]);
  let result = withErrors(plan, await reorder(notFirst, ({ leader }) => [leader]));
  const chosen = withoutError(result);
  const elections = chosen.length === 0 ? [] : await electLeaders(client, 'unclean', chosen).catch(asValue);
  const reordered = chosen.filter(({ leader, replicas }) => leader !== replicas[0]);
  result = withErrors(result, await reorder(reordered, () => []));
  if (isKafkaError(elections)) throw elections;
  return withErrors(result, elections);
}

const withoutError = (plan: readonly Recovery[]): Recovery[] => plan.filter(({ error }) => error === undefined);

function withErrors(plan: readonly Recovery[], outcomes: readonly (TopicPartition & Outcome)[]): Recovery[] {
  const outcomeOf = byPartition(outcomes);
  return plan.map((each) => ({ ...each, error: each.error ?? outcomeOf(each)?.error }));
}
