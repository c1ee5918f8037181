import {
  asValue,
  describeConfigs,
  describeQuorum,
  isKafkaError,
  type Client,
  type PartitionDescription,
} from '../../client/index.ts';
import { ErrorCode, isRetriable } from '../../wire/index.ts';
import { DescribeLogDirs } from '../../wire/messages/index.ts';
import { counted } from '../output/text.ts';
import type { Session } from '../session/session.ts';
import { readLayout, type BrokerLoad } from './layout.ts';

/** A node that needs longer for a small request counts as not answering, ms. */
const ANSWER_MS = 5_000;
const SHOWN_PARTITIONS = 20;
const PARTITION_PROBLEMS = ['without a leader', 'below min.insync.replicas', 'under-replicated'] as const;

type TroubledPartition = Pick<PartitionDescription, 'topic' | 'partition' | 'replicas' | 'isr'> & {
  readonly problem: string;
};

interface Health {
  readonly isHealthy: boolean;
  readonly problems: readonly string[];
  readonly clusterId: string;
  readonly controller: number | null;
  readonly brokers: readonly BrokerLoad[];
  readonly partitionCount: number;
  /** Only those with a problem. */
  readonly partitions: readonly TroubledPartition[];
}

export async function health(session: Session, { wait = false }: { readonly wait?: boolean }): Promise<void> {
  const client = await session.client();
  const deadline = client.deadline(wait ? undefined : 0);
  let found = await examine(client).catch(asValue);
  while ((isKafkaError(found) ? isRetriable(found.code) : !found.isHealthy) && (await deadline.backOff())) {
    session.progress.show(
      `Waiting: ${isKafkaError(found) ? 'no broker answers' : counted(found.problems.length, 'problem')}`,
    );
    found = await examine(client).catch(asValue);
  }
  if (isKafkaError(found)) throw found;
  session.progress.clear();
  if (!found.isHealthy) session.terminal.exitCode = 1;
  const hidden = found.partitions.length - SHOWN_PARTITIONS;
  await session.output.result(
    found,
    { Cluster: found.clusterId, Controller: found.controller, Partitions: found.partitionCount },
    found.brokers.map(({ id, isUp, ...broker }) => ({ broker: id, state: isUp ? 'up' : 'down', ...broker })),
    found.partitions.slice(0, SHOWN_PARTITIONS),
    hidden > 0 ? `--json lists ${hidden} more.` : '',
    found.isHealthy ? 'The cluster is healthy.' : ['The cluster is not healthy:', ...found.problems].join('\n- '),
  );
}

async function examine(client: Client): Promise<Health> {
  const { clusterId, brokers, partitions: all } = await readLayout(client);
  const [partitions, ofBrokers] = await Promise.all([
    troubled(client, all),
    Promise.all(brokers.map((broker) => problemsOf(client, broker))),
  ]);
  // Last, because a broker answers nothing else on a connection while it waits for the controller.
  const quorum = await describeQuorum(client, { timeoutMs: ANSWER_MS }).catch(asValue);
  const problems = [
    // Other errors come from a cluster with ZooKeeper, or from missing rights.
    ...(isKafkaError(quorum) && isRetriable(quorum.code) ? ['no controller answers'] : []),
    ...ofBrokers.flat(),
    ...PARTITION_PROBLEMS.flatMap((problem) => {
      const count = partitions.filter((each) => each.problem === problem).length;
      return count === 0 ? [] : [`${counted(count, 'partition')} ${problem}`];
    }),
  ];
  const controller = isKafkaError(quorum) ? null : quorum.leaderId;
  return {
    isHealthy: problems.length === 0,
    problems,
    clusterId,
    controller,
    brokers,
    partitionCount: all.length,
    partitions,
  };
}

/** Asks the broker itself, because the metadata lists a dead broker until its session expires. */
async function problemsOf(client: Client, { id, isUp }: BrokerLoad): Promise<string[]> {
  if (!isUp) return [`broker ${id} is down`];
  const answer = await client.toBroker(id, DescribeLogDirs, { topics: [] }, { timeoutMs: ANSWER_MS }).catch(asValue);
  if (isKafkaError(answer))
    return answer.code === ErrorCode.UNSUPPORTED_VERSION ? [] : [`broker ${id} does not answer: ${answer.message}`];
  return answer.results
    .filter(({ errorCode }) => errorCode !== ErrorCode.NONE)
    .map(({ logDir }) => `the log directory ${logDir} of broker ${id} has failed`);
}

async function troubled(client: Client, all: readonly PartitionDescription[]): Promise<TroubledPartition[]> {
  const partitions = all.filter(({ leader, replicas, isr }) => leader < 0 || isr.length < replicas.length);
  const topics = [...new Set(partitions.map(({ topic }) => topic))];
  const described = await describeConfigs(
    client,
    topics.map((name) => ({ type: 'topic', name })),
  );
  const minima = new Map(
    described.map(({ name, configs }) => [
      name,
      Number(configs.find((config) => config.name === 'min.insync.replicas')?.value ?? 1),
    ]),
  );
  const [offline, belowMinimum, underReplicated] = PARTITION_PROBLEMS;
  return partitions.map(({ topic, partition, leader, replicas, isr }) => {
    const withLeader = isr.length < (minima.get(topic) ?? 1) ? belowMinimum : underReplicated;
    return { topic, partition, replicas, isr, problem: leader < 0 ? offline : withLeader };
  });
}
