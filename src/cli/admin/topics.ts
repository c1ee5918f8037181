import { Command } from 'commander';
import {
  allSucceeded,
  byPartition,
  createPartitions,
  createTopics,
  currentTopicId,
  describeConfigs,
  describeNewestTopics,
  describeTopics,
  listOffsets,
  partitionName,
  type KafkaError,
  type TopicDescription,
} from '../../client/index.ts';
import {
  describeTiers,
  emptyTopic,
  hasTiers,
  isRemoteUnknown,
  spareReplicaWarning,
  storedRecords,
  storedText,
  storedTotal,
} from '../../admin/index.ts';
import { configSource } from '../../config/index.ts';
import type { JavaPattern } from '../../adapters/regex/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { addReplicaCommands } from '../cluster/topic-replicas.ts';
import { counted } from '../output/text.ts';
import { defaultCommand, type Define } from '../session/action.ts';
import { assignment, listOf, repeated, UsageError, wholeNumber, type Assignment } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';
import { emptyListNote } from './empty-list.ts';
import { deleteCounted, deleteMatching, previewsLoss, topicPattern } from './topic-deletion.ts';
import { addSendBack } from './send-back.ts';

const NEEDED = 'delete the records; without this flag, the command only counts them and exits with 3';

export function topicsCommand(define: Define): Command {
  const topics = new Command('topics').description('list, describe, create, empty, move and delete topics');
  define(defaultCommand(topics, 'list'), list)
    .description('list the topics')
    .option('-a, --all', 'include internal topics');
  define(topics.command('describe <topic>'), describe).description('show partitions, offsets and changed configs');
  define(topics.command('create <name...>'), create)
    .description('create topics')
    .option('-p, --partitions <count>', "default: the broker's num.partitions", wholeNumber(1))
    .option(
      '-r, --replication-factor <count>',
      "default: the broker's default.replication.factor",
      wholeNumber(1, 32_767),
    )
    .option('-c, --config <name=value>', 'a config of the topic; can be repeated', repeated(assignment))
    .option('--if-not-exists', 'skip topics that exist');
  define(topics.command('grow <topic>'), grow)
    .description('add partitions; keys then map to other partitions')
    .requiredOption('-p, --partitions <count>', 'the number of partitions afterwards', wholeNumber(1));
  define(topics.command('empty <topic>'), empty)
    .description('delete the records, and keep the topic and its offsets')
    .option('-p, --partition <numbers>', 'only these partitions', listOf(wholeNumber(0)))
    .option('--before <offset>', 'only the records before this offset', wholeNumber(0, Number.MAX_SAFE_INTEGER))
    .option('--execute', NEEDED);
  define(topics.command('delete [topic...]'), remove)
    .description('delete topics with their records')
    .option('--if-exists', 'skip missing topics')
    .option('--match <regex>', 'select the topics whose whole name matches, instead of naming them', topicPattern)
    .option('--execute', `${NEEDED}; always needed with --match`);
  addSendBack(topics, define);
  addReplicaCommands(topics, define);
  return topics;
}

async function list(session: Session, { all = false }: { readonly all?: boolean }): Promise<void> {
  const topics = session.output
    .succeeded(await describeTopics(await session.client()))
    .filter(({ isInternal }) => all || !isInternal)
    .map(({ partitions, ...topic }) => ({
      ...topic,
      partitions: partitions.length,
      replicationFactor: partitions[0]?.replicas.length ?? 0,
    }));
  await session.output.list(
    topics,
    ({ name, partitions, replicationFactor }) => ({ name, partitions, replicas: replicationFactor }),
    await emptyListNote(session, topics, 'Topic', 'There are no topics. Create one with `ottla topics create NAME`.'),
  );
}

async function describe(session: Session, name: string): Promise<void> {
  const client = await session.client();
  const [topic] = allSucceeded(await describeTopics(client, [name])) as [TopicDescription];
  const online = topic.partitions.filter(({ leader }) => leader >= 0);
  for (const each of topic.partitions)
    if (each.leader < 0) session.output.fail(`the offsets of ${partitionName(each)} are unknown: it has no leader`);
  const offsets = async (at: 'earliest' | 'latest'): Promise<ReadonlyMap<number, number>> =>
    new Map(
      session.output
        .succeeded(await listOffsets(client, online, at))
        .map(({ partition, offset }) => [partition, offset]),
    );
  const [starts, ends, [described]] = await Promise.all([
    offsets('earliest'),
    offsets('latest'),
    describeConfigs(client, [{ type: 'topic', name }]),
  ]);
  if (described?.error !== undefined) session.output.fail(`the configs are not shown: ${described.error.message}`);
  const changed = described?.configs.filter((config) => config.configSource === configSource.topic) ?? [];
  const configs = Object.fromEntries(changed.map((config) => [config.name, config.value]));
  const tiers = hasTiers(described)
    ? new Map(session.output.succeeded(await describeTiers(client, online)).map((each) => [each.partition, each]))
    : undefined;
  const partitions = topic.partitions.map(({ partition, leader, replicas, isr }) => ({
    partition,
    leader: leader < 0 ? null : leader,
    replicas,
    isr,
    start: starts.get(partition) ?? null,
    end: ends.get(partition) ?? null,
    ...(tiers && {
      remoteEnd: tiers.get(partition)?.remoteEnd ?? null,
      localStart: tiers.get(partition)?.localStart ?? null,
    }),
  }));
  if ([...(tiers?.values() ?? [])].some(isTooOld))
    session.output.note('Brokers before Kafka 3.9 do not report remote offsets.');
  const remoteRange = (partition: number, start: number | null): string | null => {
    const found = tiers?.get(partition);
    if (found === undefined || start === null) return UNKNOWN;
    if (!isRemoteUnknown(found, start)) return offsetRange(start, found.remoteEnd);
    const reason = found.remoteError?.message ?? 'its leader lists no segment before its local ones';
    if (!isTooOld(found)) session.output.fail(`the remote offsets of ${partitionName(found)} are unknown: ${reason}`);
    return UNKNOWN;
  };
  await session.output.result(
    { name, id: topic.id, configs, partitions },
    { Topic: name, Id: topic.id, ...configs },
    partitions.map(({ remoteEnd: _, localStart, ...row }) => ({
      ...row,
      ...(tiers && {
        remote: remoteRange(row.partition, row.start),
        local: localStart === null || row.end === null ? UNKNOWN : offsetRange(localStart, row.end),
      }),
    })),
  );
}

const UNKNOWN = 'unknown';

const isTooOld = ({ remoteError }: { readonly remoteError: KafkaError | undefined }): boolean =>
  remoteError?.code === ErrorCode.UNSUPPORTED_VERSION;

const offsetRange = (from: number | null | undefined, end: number | null | undefined): string | null =>
  typeof from === 'number' && typeof end === 'number' && from < end ? `${from}-${end - 1}` : null;

interface CreateOptions {
  readonly partitions?: number;
  readonly replicationFactor?: number;
  readonly config?: readonly Assignment[];
  readonly ifNotExists?: boolean;
}

async function create(session: Session, names: readonly string[], options: CreateOptions): Promise<void> {
  const { partitions, replicationFactor, config = [], ifNotExists = false } = options;
  const topics = [...new Set(names)].map((name) => ({
    name,
    partitions,
    replicationFactor,
    configs: Object.fromEntries(config),
  }));
  const isNumber = (name: string): boolean => /^\d+$/.test(name);
  const [first = '', ...others] = names;
  const count = partitions === undefined && !isNumber(first) ? others.find(isNumber) : undefined;
  if (count !== undefined)
    throw new UsageError(
      `for ${count} partitions, write: ottla topics create ${first} --partitions ${count}; to create a topic named ${count}, name it first`,
    );
  const client = await session.client();
  const results = await createTopics(client, topics);
  const created = session.output.isJson ? undefined : results.find(({ error }) => error === undefined);
  const warning = created && (await spareReplicaWarning(client, created.name, created.replicationFactor));
  if (warning !== undefined) session.output.note(warning);
  await session.output.changes(
    results.filter(({ error }) => !ifNotExists || error?.code !== ErrorCode.TOPIC_ALREADY_EXISTS),
    ({ name, partitions }) => `Created ${name}${partitions > 0 ? ` with ${counted(partitions, 'partition')}` : ''}.`,
  );
}

async function grow(session: Session, name: string, { partitions }: { readonly partitions: number }): Promise<void> {
  const client = await session.client();
  const topicId = await currentTopicId(client, name);
  allSucceeded(await createPartitions(client, [{ name, topicId, count: partitions }]));
  await session.output.result({ name, partitions }, `${name} has ${partitions} partitions.`);
}

async function empty(
  session: Session,
  topic: string,
  options: { readonly partition?: readonly number[]; readonly before?: number; readonly execute?: boolean },
): Promise<void> {
  const { partition: partitions, before } = options;
  const client = await session.client();
  const [seen] = allSucceeded(await describeTopics(client, [topic])) as [TopicDescription];
  const chosen = seen.partitions.filter(({ partition }) => partitions?.includes(partition) !== false);
  const counts = await storedRecords(client, chosen, before);
  const storedOf = byPartition(counts);
  const rows = counts.map((each) => ({ topic, partition: each.partition, deleted: storedTotal([each]) }));
  if (options.execute !== true && (await previewsLoss(session, rows))) return;
  const results = await emptyTopic(client, topic, {
    partitions: partitions ?? chosen.map(({ partition }) => partition),
    before,
    topicId: seen.id,
  });
  await session.output.changes(
    results.map((each) => {
      const stored = storedOf(each);
      const total = stored && storedTotal([stored]);
      // Records can have arrived since the count.
      const later = before === undefined ? each.offset - (stored?.end ?? 0) : 0;
      return {
        ...each,
        deleted: total && later > 0 ? { ...total, records: total.records + later, isExact: false } : total,
      };
    }),
    (each) => `Deleted ${storedText(each.deleted)}. ${partitionName(each)} starts at offset ${each.offset}.`,
  );
}

interface DeleteOptions {
  readonly ifExists?: boolean;
  readonly match?: JavaPattern;
  readonly execute?: boolean;
}

async function remove(
  session: Session,
  names: readonly string[],
  { ifExists = false, match, execute = false }: DeleteOptions,
): Promise<void> {
  if ((match === undefined) === (names.length === 0)) throw new UsageError('name the topics, or give --match');
  if (match !== undefined) return deleteMatching(session, match, execute);
  const client = await session.client();
  // Controllers do not answer Metadata.
  const seen = client.reachesControllers ? [] : await describeNewestTopics(client, names);
  await deleteCounted(session, names, seen, { ifExists, execute });
}
