/** kafka-streams-application-reset (Kafka's StreamsResetter). */
import {
  allSucceeded,
  byPartition,
  deleteTopics,
  describeTopics,
  partitionName,
  removeMembers,
  type Client,
  type GroupDescription,
  type TopicDescription,
  type TopicPartition,
} from '../../../client/index.ts';
import {
  groupToReset,
  planOffsetReset,
  resetObstacle,
  resetOffsets,
  type PlannedOffset,
  type ResetStrategy,
} from '../../../admin/index.ts';
import { checkDefaultCluster, DEFAULT_BROKER, ownCluster, ProjectError } from '../../../project/index.ts';
import { BROKER_FLAGS, NO_ZOOKEEPER, withServers } from '../connecting.ts';
import { fail } from '../failures.ts';
import { pickFlags, type flags as consumerFlags } from '../groups/flags.ts';
import { parseCsv } from '../groups/offsets-csv.ts';
import { strategyOfFlag } from '../groups/resetting.ts';
import { inNameOrder, inPartitionOrder } from '../java/order.ts';
import { spellingOf } from '../options/deprecation.ts';
import type { OptionsOf } from '../options/options.ts';
import { scriptWithFlags } from '../script.ts';
import type { Session } from '../session.ts';
import { hasInternalName } from './internal-topics.ts';

const STRATEGIES = ['to-earliest', 'to-latest', 'to-offset', 'shift-by', 'to-datetime', 'by-duration'] as const;

const flags = {
  ...BROKER_FLAGS,
  'application-id <id>': 'required',
  'input-topics <topic,…>': 'resets their offsets, by default to the start',
  'intermediate-topics <topic,…>': 'resets their offsets to the end; deprecated',
  'internal-topics <topic,…>':
    'deletes only these; by default all with the name of an internal topic of the application',
  ...pickFlags(...STRATEGIES),
  'from-file <file>': 'resets to lines of topic,partition,offset',
  force: 'removes the members of the group first',
  'dry-run': 'only prints the changes',
  'config-file <file>': 'older spelling of --command-config',
} as const;

type ResetOptions = OptionsOf<typeof flags & typeof consumerFlags>;

const topicList = (options: ResetOptions, kind: 'input' | 'intermediate' | 'internal'): string[] =>
  options.values(`${kind}-topics`).flatMap((list) => list.split(',').filter((name) => name !== ''));

/** `List.toString` */
const listText = (names: readonly string[]): string => `[${names.join(', ')}]`;

/** The only script with a default address. */
async function unnamedCluster(
  session: Session,
  connect: (servers: string) => Promise<Client>,
  isChange: boolean,
): Promise<Client> {
  const flag = '--bootstrap-server';
  const { env } = session.terminal;
  try {
    const own = await ownCluster(session.terminal.cwd(), env, flag);
    const client = await connect(own?.service.bootstrapServers || DEFAULT_BROKER);
    const clusterId = async (): Promise<string | undefined> => (await client.metadata([])).clusterId ?? undefined;
    const note =
      own === undefined && (await checkDefaultCluster({ addresses: DEFAULT_BROKER, isChange, flag, clusterId }, env));
    if (note) session.warn(note);
    return client;
  } catch (error) {
    if (error instanceof ProjectError) fail(error.message);
    throw error;
  }
}

export const kafkaStreamsApplicationReset = scriptWithFlags({
  purpose:
    'Resets the offsets of a stopped Kafka Streams application and deletes its internal topics. Its local state stays.',
  flags,
  aliases: { 'bootstrap-servers': 'bootstrap-server' },
  refused: NO_ZOOKEEPER,
  async run(options: ResetOptions, session) {
    const id = options.required('application-id');
    const strategy = await strategyIn(options, session);
    const file = options.value(spellingOf(options, session, ['config-file', 'command-config'], ['Option', 'has been']));
    const connect = (servers: string): Promise<Client> =>
      session.client(withServers(session.clientProperties(file), servers));
    const servers = options.value('bootstrap-server');
    const client = await (servers === undefined
      ? unnamedCluster(session, connect, !options.has('dry-run'))
      : connect(servers));
    const group = await stoppedGroup(client, id, options, session);
    const topics = inNameOrder(await describeTopics(client), ({ name }) => name).filter(
      ({ isInternal }) => !isInternal,
    );
    if (options.has('dry-run'))
      session.print('----Dry run displays the actions which will be performed when running Streams Reset Tool----');
    const isComplete = await resetTopics({ client, group, strategy, topics }, options, session);
    const others = [...topicList(options, 'input'), ...topicList(options, 'intermediate')];
    const inferred = topics
      .map(({ name }) => name)
      .filter((name) => hasInternalName(name, id) && !others.includes(name));
    const named = topicList(options, 'internal');
    const wrong = named.find((name) => !inferred.includes(name));
    if (wrong !== undefined)
      fail(`${wrong} is not an internal topic of ${id}. --dry-run without --internal-topics lists them.`);
    const doomed = named.length > 0 ? named : inferred;
    session.print(`Deleting ${named.length > 0 ? 'specified' : 'inferred'} internal topics ${listText(doomed)}`);
    if (!options.has('dry-run')) allSucceeded(await deleteTopics(client, doomed, topics));
    session.print('Done.');
    return isComplete ? 0 : 1;
  },
});

async function strategyIn(options: ResetOptions, session: Session): Promise<ResetStrategy> {
  const flag = options.atMostOne(...STRATEGIES, 'from-file') ?? 'to-earliest';
  if (flag !== 'from-file') return strategyOfFlag(flag, options, session.clock.now());
  const path = options.required(flag);
  return { to: 'offsets', offsets: parseCsv(await session.lines(path), path, '') };
}

async function stoppedGroup(
  client: Client,
  id: string,
  options: ResetOptions,
  session: Session,
): Promise<GroupDescription> {
  const group = await groupToReset(client, id);
  const obstacle = resetObstacle(group);
  if (obstacle === undefined) return group;
  if (!options.has('force')) fail(`ERROR: ${obstacle.detail}, or remove them with --force`);
  session.print(`Force deleting all active members in the group: ${id}`);
  if (!options.has('dry-run')) await removeMembers(client, group);
  return { ...group, members: [] };
}

interface Reset {
  readonly client: Client;
  readonly group: GroupDescription;
  readonly strategy: ResetStrategy;
  readonly topics: readonly TopicDescription[];
}

/** Resolves to false if a topic is missing. */
async function resetTopics(reset: Reset, options: ResetOptions, session: Session): Promise<boolean> {
  const { client, group, topics } = reset;
  const inputs = topicList(options, 'input');
  const intermediates = topicList(options, 'intermediate');
  if (options.has('intermediate-topics'))
    session.print('WARN: `--intermediate-topics` is deprecated and will be removed in a future release');
  if (inputs.length + intermediates.length === 0)
    session.print('No input or intermediate topics specified. Skipping seek.');
  if (inputs.length > 0) session.print(`Reset-offsets for input topics ${listText(inputs)}`);
  if (intermediates.length > 0) session.print(`Seek-to-end for intermediate topics ${listText(intermediates)}`);
  const reportMissing = (kind: string, names: readonly string[], label: string): number => {
    const lines = names.filter((name) => !topics.some((topic) => topic.name === name)).map((name) => label + name);
    if (lines.length > 0) session.printAll([`Following ${kind} topics are not found, skipping them`, ...lines]);
    return lines.length;
  };
  const missing = reportMissing('input', inputs, 'Topic: ') + reportMissing('intermediate', intermediates, 'Topic:');
  const partitionsOf = (names: readonly string[]): TopicPartition[] =>
    inPartitionOrder(
      topics
        .filter(({ name }) => names.includes(name))
        .flatMap(({ id: topicId, partitions }) => partitions.map((each) => ({ ...each, topicId }))),
    );
  const plan = await planInputs(reset, partitionsOf(inputs), session);
  const skipped = partitionsOf(intermediates.filter((name) => !inputs.includes(name)));
  if (skipped.length > 0)
    session.printAll([
      `Following intermediate topics offsets will be reset to end (for consumer group ${group.groupId})`,
      ...skipped.map(({ topic }) => `Topic: ${topic}`),
    ]);
  if (plan.length + skipped.length === 0) return missing === 0;
  const ends = await planOffsetReset(client, group, { to: 'latest' }, skipped);
  if (!options.has('dry-run')) allSucceeded(await resetOffsets(client, group, [...plan, ...ends]));
  session.print('Done.');
  return missing === 0;
}

async function planInputs(
  { client, group, strategy }: Reset,
  partitions: readonly TopicPartition[],
  session: Session,
): Promise<PlannedOffset[]> {
  if (partitions.length === 0) return [];
  session.print(`Following input topics offsets will be reset to (for consumer group ${group.groupId})`);
  const planOf = (each: ResetStrategy): Promise<PlannedOffset[]> => planOffsetReset(client, group, each, partitions);
  if (strategy.to === 'offsets') {
    const givenOf = byPartition(strategy.offsets);
    const omitted = partitions.find((each) => givenOf(each) === undefined);
    if (omitted !== undefined) fail(`The file has no offset of ${partitionName(omitted)}`);
  }
  // The original shifts the position of a consumer, which is the end without a committed offset.
  const shifted = async (by: number): Promise<ResetStrategy> => ({
    to: 'offsets',
    offsets: (await planOf({ to: 'current' })).map((each) => ({ ...each, offset: each.offset + by })),
  });
  const plan = await planOf(strategy.to === 'shift' ? await shifted(strategy.by) : strategy);
  session.printAll(plan.flatMap((each) => noticeOf(each, strategy) ?? []));
  session.printAll(
    plan.map(({ topic, partition, offset }) => `Topic: ${topic} Partition: ${partition} Offset: ${offset}`),
  );
  return plan;
}

function noticeOf(
  { topic, partition, requested, start, end }: PlannedOffset,
  { to }: ResetStrategy,
): string | undefined {
  if (requested === undefined)
    return `Partition ${partition} from topic ${topic} is empty, without a committed record. Falling back to latest known offset.`;
  if (to === 'earliest' || to === 'latest' || to === 'time') return undefined;
  if (requested >= end) return `New offset (${requested}) is higher than latest offset. Value will be set to ${end}`;
  if (requested <= start)
    return `New offset (${requested}) is lower than earliest offset. Value will be set to ${start}`;
  return undefined;
}
