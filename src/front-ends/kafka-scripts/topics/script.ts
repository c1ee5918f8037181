/** kafka-topics (Kafka's TopicCommand). */
import {
  allSucceeded,
  confirmedTopicIds,
  createPartitions,
  createTopics,
  deleteTopics,
  type Client,
} from '../../../client/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import { connect, NO_ZOOKEEPER } from '../connecting.ts';
import { fail, failureIn } from '../failures.ts';
import { exceptionText, messageOf } from '../java/exceptions.ts';
import { parseInteger, split } from '../java/text.ts';
import { scriptWithFlags } from '../script.ts';
import type { Session } from '../session.ts';
import { describe } from './describing.ts';
import { checkedAction, flags, type Action, type TopicOptions } from './flags.ts';
import { existingTopics, matchingTopics } from './selection.ts';

const COLLISION_WARNING =
  "WARNING: Due to limitations in metric names, topics with a period ('.') or underscore ('_') could collide. To avoid issues it is best to use either, but not both.";

const actions: Record<Action, (client: Client, options: TopicOptions, session: Session) => Promise<void>> = {
  create,
  describe,
  async list(client, options, session) {
    session.print((await matchingTopics(client, options)).map(({ name }) => name).join('\n'));
  },
  async alter(client, options) {
    const count = options.integer('partitions') ?? options.missing('partitions');
    const all = assignmentsIn(options);
    const topics = await existingTopics(client, options);
    const ids = await confirmedTopicIds(
      client,
      topics.map(({ name }) => name),
    );
    const changes = topics.map(({ name, partitions }) => ({
      name,
      topicId: ids.get(name),
      count,
      assignments: all?.slice(partitions.length),
    }));
    allSucceeded(await createPartitions(client, changes));
  },
  async delete(client, options) {
    const topics = await existingTopics(client, options);
    const names = topics.map(({ name }) => name);
    allSucceeded(await deleteTopics(client, names, topics));
  },
};

export const kafkaTopics = scriptWithFlags({
  purpose: 'Lists, describes, creates, extends and deletes topics.',
  flags,
  refused: { ...NO_ZOOKEEPER, 'disable-rack-aware': 'use --replica-assignment' },
  async run(options: TopicOptions, session) {
    const action = checkedAction(options);
    if (options.has('delete-config')) session.warn('--delete-config has no effect: use kafka-configs --alter');
    const client = await connect(options, session);
    const failure = await failureIn(actions[action](client, options, session));
    if (failure === undefined) return 0;
    session.print(`Error while executing topic command : ${messageOf(failure)}`);
    session.warn(exceptionText(failure));
    return 1;
  },
});

async function create(client: Client, options: TopicOptions, session: Session): Promise<void> {
  const name = options.required('topic');
  const [partitions, replicationFactor] = [options.integer('partitions'), options.integer('replication-factor')];
  const assignments = assignmentsIn(options);
  const configs = Object.fromEntries(options.values('config').map(parseConfig));
  if (/[._]/.test(name)) session.print(COLLISION_WARNING);
  if (replicationFactor !== undefined && (replicationFactor < 1 || replicationFactor > 32_767))
    fail('The replication factor must be between 1 and 32767 inclusive');
  if (partitions !== undefined && partitions < 1) fail('The partitions must be greater than 0');
  const results = await createTopics(client, [{ name, partitions, replicationFactor, assignments, configs }]);
  if (results[0]?.error?.code === ErrorCode.TOPIC_ALREADY_EXISTS && options.has('if-not-exists')) return;
  allSucceeded(results);
  session.print(`Created topic ${name}.`);
}

function parseConfig(text: string): [string, string] {
  const [name = '', value, ...more] = split(text.trim(), '=');
  if (value === undefined || more.length > 0) fail(`--config ${text} is not of the form name=value`);
  return [name.trim(), value.trim()];
}

function assignmentsIn(options: TopicOptions): number[][] | undefined {
  const text = options.value('replica-assignment') ?? '';
  if (text === '') return undefined;
  const all = split(text, ',').map((replicas) =>
    split(replicas, ':').map(
      (id) => parseInteger(id.trim()) ?? fail(`"${id}" in --replica-assignment is not a broker id`),
    ),
  );
  for (const [partition, ids] of all.entries()) {
    if (new Set(ids).size < ids.length) fail(`--replica-assignment names a broker twice for partition ${partition}`);
    if (ids.length !== all[0]?.length)
      fail(`--replica-assignment gives the partitions 0 and ${partition} different numbers of replicas`);
  }
  return all;
}
