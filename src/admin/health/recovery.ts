/** Leaders for partitions that wait for a broker which is down. A plain unclean election takes the first replica, not the longest log. */
import { ELECTABLE_PATH, ErrorCode } from '../../wire/index.ts';
import {
  asValue,
  byPartition,
  describeTopics,
  electLeaders,
  isKafkaError,
  KafkaError,
  listOffsetsFrom,
  listReassignments,
  moveReplicas,
  partitionName,
  reassign,
  type Client,
  type Outcome,
  type PartitionDescription,
  type TopicPartition,
} from '../../client/index.ts';
import { readLayout, type Layout } from './layout.ts';

/** The metadata of two brokers differ for a moment. */
const OTHER_EPOCH: ReadonlySet<number | undefined> = new Set([
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  ErrorCode.FENCED_LEADER_EPOCH,
]);

interface WaitingPartition extends PartitionDescription {
  /** The brokers of its replicas that are down. */
  readonly down: readonly number[];
}

export interface Recovery extends Pick<WaitingPartition, 'topic' | 'partition' | 'replicas' | 'down'>, Outcome {
  /** The running replica with the most complete log, and its end; -1 with an error. */
  readonly leader: number;
  readonly endOffset: number;
}

/** The partitions without a leader that have a running replica, and one whose broker is down or withholds it. */
export function waitingPartitions({ brokers, partitions }: Pick<Layout, 'brokers' | 'partitions'>): WaitingPartition[] {
  const running = new Set(brokers.flatMap(({ id, isUp }) => (isUp ? id : [])));
  return partitions
    .filter(({ leader }) => leader < 0)
    .map((each) => ({ ...each, down: each.replicas.filter((id) => !running.has(id)) }))
    .filter(({ down, replicas }) => down.length < replicas.length && replicas.length > 1)
    .filter(({ down, offlineReplicas }) => down.length + offlineReplicas.length > 0);
}

/** Compares the logs of the running replicas of each waiting partition. */
export async function planRecovery(client: Client): Promise<Recovery[]> {
  const deadline = client.deadline();
  let plan = await compareLogs(client);
  while (plan.some(({ error }) => OTHER_EPOCH.has(error?.code)) && (await deadline.backOff()))
    plan = await compareLogs(client);
  return plan;
}

async function compareLogs(client: Client): Promise<Recovery[]> {
  const layout = await readLayout(client);
  const waiting = waitingPartitions(layout);
  const stateOf = byPartition(waiting);
  // A broker that still knows a leader would tell that leader's epoch instead of the one of its last record.
  const leaderEpochOf = (each: TopicPartition): number | undefined => stateOf(each)?.leaderEpoch;
  const endsOn = async (id: number) => {
    const hosted = waiting.filter(({ replicas, down }) => replicas.includes(id) && !down.includes(id));
    const query = { timeoutMs: client.requestTimeoutMs, ofAnyReplica: true, leaderEpochOf } as const;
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
      if (isKafkaError(end))
        return refused(end.code, `broker ${id} does not tell the end of its log; run \`ottla cluster damage\``);
      if (end === undefined) continue;
      // Ottla tells the first lost offset in the timestamp.
      const intactEnd = end.timestamp < 0 ? end.offset : Math.min(end.timestamp, end.offset);
      logs.push({ ...end, id, intactEnd, isOffline: each.offlineReplicas.includes(id) });
    }
    // Ottla tells the epoch of the last record, Apache Kafka the current one.
    const hasEpochs = logs.every(({ leaderEpoch }) => leaderEpoch < each.leaderEpoch);
    const [best] = logs.sort(
      (one, other) =>
        (hasEpochs ? other.leaderEpoch - one.leaderEpoch : 0) ||
        other.offset - one.offset ||
        other.intactEnd - one.intactEnd ||
        Number(one.isOffline) - Number(other.isOffline) ||
        replicas.indexOf(one.id) - replicas.indexOf(other.id),
    );
    if (best === undefined) return refused(ErrorCode.REPLICA_NOT_AVAILABLE, 'no replica runs');
    return { topic, partition, replicas, down, leader: best.id, endOffset: best.offset, error: undefined };
  });
}

/** Elects the chosen replicas. Returns the plan with the errors of its steps. */
export async function executeRecovery(client: Client, plan: readonly Recovery[]): Promise<Recovery[]> {
  const stateNow = async (): Promise<(each: TopicPartition) => PartitionDescription | undefined> =>
    byPartition((await describeTopics(client)).flatMap(({ partitions }) => partitions));
  let stateOf = await stateNow();
  const isWithheld = (each: Recovery): boolean =>
    stateOf(each)?.leader === -1 && stateOf(each)?.offlineReplicas.includes(each.leader) === true;
  const released = withErrors(plan, await release(client, withoutError(plan).filter(isWithheld)));
  // An election would take a shorter log until the controller knows of the release.
  const deadline = client.deadline();
  while (withoutError(released).some(isWithheld) && (await deadline.backOff())) stateOf = await stateNow();
  // The controller elects a released last leader by itself, and brokers may have elected another replica meanwhile.
  const leaderOf = (each: Recovery): number => stateOf(each)?.leader ?? -1;
  const result = released.map((each) => {
    if (each.error !== undefined || leaderOf(each) === each.leader) return each;
    if (leaderOf(each) >= 0)
      return failed(each, ErrorCode.ELECTION_NOT_NEEDED, `broker ${leaderOf(each)} leads it already`);
    if (!isWithheld(each)) return each;
    return failed(each, ErrorCode.REQUEST_TIMED_OUT, `the log of broker ${each.leader} is still offline`);
  });
  const leaderless = withoutError(result).filter((each) => leaderOf(each) < 0);
  return withErrors(result, await elect(client, leaderless));
}

const failed = (each: Recovery, code: number, why: string): Recovery => ({
  ...each,
  error: new KafkaError(code, partitionName(each), why),
});

/** Asks the brokers to stop withholding the chosen replicas from elections. */
async function release(client: Client, plan: readonly Recovery[]): Promise<Recovery[]> {
  const results = await moveReplicas(
    client,
    plan.map((each) => ({ ...each, nodeId: each.leader, path: ELECTABLE_PATH })),
  );
  return withErrors(plan, results).map((each) => {
    const code = each.error?.code;
    if (code === ErrorCode.LOG_DIR_NOT_FOUND)
      return failed(
        each,
        code,
        `broker ${each.leader} withholds the longest log, and needs a newer Ottla to release it`,
      );
    const why = `broker ${each.leader} has lost its first records, which its followers would delete too: stop it, and run this command again`;
    return code === ErrorCode.INELIGIBLE_REPLICA ? failed(each, code, why) : each;
  });
}

/** Puts each chosen replica first for the time of an unclean election. */
async function elect(client: Client, plan: readonly Recovery[]): Promise<Recovery[]> {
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
