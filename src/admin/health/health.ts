import { counted } from '../../base/index.ts';
import { ErrorCode, isRetriable } from '../../wire/index.ts';
import { DescribeLogDirs, ListGroups, ListTransactions } from '../../wire/messages/index.ts';
import {
  allSucceeded,
  asValue,
  canBeHidden,
  describeConfigs,
  describeQuorum,
  errorIn,
  isKafkaError,
  KafkaError,
  listOffsets,
  partitionName,
  type Client,
  type Isolation,
  type Lane,
  type PartitionDescription,
  type QuorumDescription,
} from '../../client/index.ts';
import { replicaErrors, strayFoldersIn, type StrayFolder } from './damage.ts';
import { hangingTransactions } from '../transactions/hanging-transactions.ts';
import { readLayout, type BrokerLoad } from './layout.ts';
import { waitingPartitions } from './recovery.ts';
import { laggingVoterIds } from './voter-note.ts';

/** A node that needs longer for a small request counts as not answering, ms. */
const ANSWER_MS = 5_000;
/** A new leader needs a moment to learn how far the voters are, and a restarted voter to catch up, ms. */
const VOTER_WAIT_MS = 3_000;
/** The version of ListGroups with KIP-518. */
const FIRST_WITH_STATES = 4;
export const NO_CONTROLLER = 'no controller answers';
/** Errors that a healthy cluster returns: to a user without the rights, before Kafka 3.0, and for a topic that was just deleted. */
const SKIPS_TRANSACTIONS: ReadonlySet<number> = new Set([
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
  ErrorCode.UNSUPPORTED_VERSION,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
]);
/** The worst first. */
const PARTITION_PROBLEMS = ['without a leader', 'below min.insync.replicas', 'under-replicated'] as const;

type Replicas = Pick<PartitionDescription, 'topic' | 'partition' | 'leader' | 'replicas' | 'isr'>;

export interface TroubledPartition extends Replicas {
  readonly problem: (typeof PARTITION_PROBLEMS)[number];
}

interface Findings {
  readonly problems: readonly string[];
  /** The checks that the cluster refused. */
  readonly unchecked: readonly string[];
}

export interface Health extends Findings {
  /** Whether all needed checks ran, and none found a problem. */
  readonly isHealthy: boolean;
  /** Checks that could not run, and that `isHealthy` does not need, because few monitoring users have their rights. */
  readonly skipped: readonly string[];
  readonly clusterId: string;
  readonly controller: number | null;
  readonly brokers: readonly BrokerLoad[];
  /** The ids of the brokers that the metadata lists as running, and that do not answer. */
  readonly silentBrokers: readonly number[];
  readonly partitionCount: number;
  /** Only those with a problem: the worst first, and for each problem the internal topics last. */
  readonly partitions: readonly TroubledPartition[];
  /** They use disk space, but are no problem. */
  readonly strayFolders: readonly StrayFolder[];
}

export const isUnderReplicated = ({ replicas, isr }: Replicas): boolean => isr.length < replicas.length;

/** @param lane for the request to the controller, because a broker answers nothing else on a connection while it waits for it */
export async function examineHealth(client: Client, lane: Lane): Promise<Health> {
  const { clusterId, brokers, partitions: all } = await readLayout(client);
  const [partitions, { controller, ...ofController }, ofBrokers] = await Promise.all([
    troubled(client, all),
    // A broker that is down already decides the result, and can be a voter.
    examineController(client, lane, brokers.every(({ isUp }) => isUp) ? VOTER_WAIT_MS : 0),
    Promise.all(brokers.map((broker) => examineBroker(client, broker, all))),
  ]);
  const ofNodes: Findings[] = [ofController, ...ofBrokers];
  const isFineSoFar = (): boolean =>
    partitions.length === 0 && ofNodes.every((node) => node.problems.length + node.unchecked.length === 0);
  // Other problems would explain a coordinator that does not answer.
  if (isFineSoFar()) ofNodes.push(...(await Promise.all(brokers.map((broker) => examineCoordinators(client, broker)))));
  const skipped: string[] = [];
  const ofTransactions = isFineSoFar() ? await examineTransactions(client, all).catch(asValue) : found();
  if (!isKafkaError(ofTransactions)) ofNodes.push(ofTransactions);
  else if (SKIPS_TRANSACTIONS.has(ofTransactions.code)) skipped.push(`open transactions: ${ofTransactions.message}`);
  else ofNodes.push(found(`the check of open transactions has failed: ${ofTransactions.message}`));
  const problems = [
    ...ofNodes.flatMap((node) => node.problems),
    ...PARTITION_PROBLEMS.flatMap((problem) => {
      const count = partitions.filter((each) => each.problem === problem).length;
      return count === 0 ? [] : [`${counted(count, 'partition')} ${problem}`];
    }),
    ...waitForBrokers(brokers, all),
  ];
  const unchecked = ofNodes.flatMap((node) => node.unchecked);
  const isHealthy = problems.length + unchecked.length === 0;
  const silentBrokers = brokers.filter((_, at) => ofBrokers[at]?.isSilent === true).map(({ id }) => id);
  return {
    isHealthy,
    problems,
    unchecked,
    skipped,
    clusterId,
    controller,
    brokers,
    silentBrokers,
    strayFolders: ofBrokers.flatMap((broker) => broker.strayFolders ?? []),
    partitionCount: all.length,
    partitions,
  };
}

function waitForBrokers(brokers: readonly BrokerLoad[], partitions: readonly PartitionDescription[]): string[] {
  const waiting = waitingPartitions({ brokers, partitions }).filter(({ down }) => down.length > 0);
  const ids = [...new Set(waiting.flatMap(({ down }) => down))].sort((one, other) => one - other);
  if (waiting.length === 0) return [];
  return [
    `broker ${ids.join(', ')} may have records of ${counted(waiting.length, 'partition')} that the running replicas lack: start it, or go on ` +
      'without those records by an unclean election of the longest running logs, with `ottla cluster recover --execute`',
  ];
}

const found = (...problems: string[]): Findings => ({ problems, unchecked: [] });
const refused = (check: string, { message }: Error): Findings => ({
  problems: [],
  unchecked: [`${check}: ${message}`],
});

async function examineController(
  client: Client,
  lane: Lane,
  voterWaitMs: number,
): Promise<Findings & Pick<Health, 'controller'>> {
  const describe = () => describeQuorum(client, { timeoutMs: ANSWER_MS, lane }).catch(asValue);
  let quorum = await describe();
  const deadline = client.deadline(voterWaitMs);
  while (!isKafkaError(quorum) && laggingVoters(quorum).length > 0 && (await deadline.backOff()))
    quorum = await describe();
  if (!isKafkaError(quorum)) {
    // Ottla's controller warns of its store in the message of a response without an error.
    const warnings = quorum.errorMessage ? [quorum.errorMessage] : [];
    return { ...found(...laggingVoters(quorum), ...warnings), controller: quorum.leaderId };
  }
  // A cluster with ZooKeeper has no quorum.
  if (quorum.code === ErrorCode.UNSUPPORTED_VERSION) return { ...found(), controller: null };
  const findings = isRetriable(quorum.code) ? found(NO_CONTROLLER) : refused('the controller', quorum);
  return { ...findings, controller: null };
}

const laggingVoters = (quorum: QuorumDescription): string[] =>
  laggingVoterIds(quorum).map((id) => `controller ${id} does not follow the active controller`);

/** Asks the broker itself, because the metadata lists a dead broker until its session expires. */
async function examineBroker(
  client: Client,
  { id, isUp }: BrokerLoad,
  partitions: readonly Replicas[],
): Promise<Findings & { readonly isSilent?: true; readonly strayFolders?: readonly StrayFolder[] }> {
  if (!isUp) return found(`broker ${id} is down`);
  const answer = await client.toBroker(id, DescribeLogDirs, { topics: [] }, { timeoutMs: ANSWER_MS }).catch(asValue);
  if (isKafkaError(answer))
    return answer.code === ErrorCode.UNSUPPORTED_VERSION
      ? found()
      : { ...found(`broker ${id} does not answer: ${answer.message}`), isSilent: true };
  const refusal = errorIn(answer);
  if (refusal !== undefined) return refused(`the log directories of broker ${id}`, refusal);
  const failed = answer.results.filter(({ errorCode }) => errorCode !== ErrorCode.NONE);
  if (failed.length > 0)
    return found(...failed.map(({ logDir }) => `the log directory ${logDir} of broker ${id} has failed`));
  const hosted = partitions.filter(({ replicas }) => replicas.includes(id));
  return { ...(await examineLogs(client, id, hosted)), strayFolders: strayFoldersIn(id, answer) };
}

/** The metadata show neither a leader whose log cannot be opened, nor damage that a read has found. */
async function examineLogs(client: Client, id: number, hosted: readonly Replicas[]): Promise<Findings> {
  const results = await replicaErrors(client, id, hosted, ANSWER_MS).catch(asValue);
  if (isKafkaError(results)) return found(`broker ${id} does not answer: ${results.message}`);
  const problemWith = (code: number, problem: string): string[] => {
    const [first, ...others] = hosted.filter((_, at) => results[at] === code);
    const more = others.length > 0 ? ` and ${counted(others.length, 'other partition')}` : '';
    return first === undefined
      ? []
      : [`broker ${id} ${problem} ${partitionName(first)}${more}: run \`ottla cluster damage\``];
  };
  return found(
    ...problemWith(ErrorCode.KAFKA_STORAGE_ERROR, 'cannot read'),
    ...problemWith(ErrorCode.CORRUPT_MESSAGE, 'has found damage or a loss in'),
  );
}

/** A list fails if a coordinator cannot load its log. The filter keeps the response empty. */
async function examineCoordinators(client: Client, { id }: BrokerLoad): Promise<Findings> {
  const options = { timeoutMs: ANSWER_MS };
  const groups = (version: number) => ({ statesFilter: version >= FIRST_WITH_STATES ? ['Dead'] : [] });
  const answers = await Promise.all([
    client.toBroker(id, ListGroups, groups, options).then(errorIn, asValue),
    client
      .toBroker(id, ListTransactions, { stateFilters: ['Dead'], producerIdFilters: [] }, options)
      .then(errorIn, asValue),
  ]);
  const error = answers.find((each) => each !== undefined && isRetriable(each.code));
  return error === undefined ? found() : found(`a coordinator of broker ${id} does not answer: ${error.message}`);
}

/** Asks for producers only where the last stable offset lags, because that needs Read on the topic. Rejects with KafkaError. */
async function examineTransactions(client: Client, all: readonly Replicas[]): Promise<Findings> {
  const ends = async (isolation: Isolation) =>
    allSucceeded(await listOffsets(client, all, 'latest', { isolation, timeoutMs: ANSWER_MS }));
  const highWatermarks = await ends('read_uncommitted');
  const unstable = (await ends('read_committed')).filter(
    ({ offset }, at) => offset < (highWatermarks[at]?.offset ?? 0),
  );
  const [first, ...others] = await hangingTransactions(client, unstable, -Infinity);
  if (first === undefined) return found();
  if (await canBeHidden(client, 'TransactionalId'))
    throw new KafkaError(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
  const more = others.length > 0 ? ` (${others.length + 1} transactions hang)` : '';
  return found(
    `a hanging transaction stops read_committed consumers at offset ${first.currentTxnStartOffset} of ${partitionName(first)}${more}`,
  );
}

async function troubled(client: Client, all: readonly PartitionDescription[]): Promise<TroubledPartition[]> {
  const partitions = all.filter((each) => each.leader < 0 || isUnderReplicated(each));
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
  const rank = ({ problem, topic }: TroubledPartition): number =>
    2 * PARTITION_PROBLEMS.indexOf(problem) + Number(topic.startsWith('_'));
  return partitions
    .map(({ topic, partition, leader, replicas, isr }) => {
      const withLeader = isr.length < (minima.get(topic) ?? 1) ? belowMinimum : underReplicated;
      return { topic, partition, leader, replicas, isr, problem: leader < 0 ? offline : withLeader };
    })
    .sort((one, other) => rank(one) - rank(other));
}
