import { describeTopics, KafkaError, type Client, type TopicDescription } from '../../../client/index.ts';
import { StripedPlacement } from '../../../metadata/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import { activeBrokers } from '../cluster/active-brokers.ts';
import { fail } from '../failures.ts';
import { listOf, object, text } from '../../../input/index.ts';
import { distinct, readVersionedJson } from '../java/json-file.ts';
import { parseInteger, split } from '../java/text.ts';
import type { Session } from '../session.ts';
import { assignmentJson, currentJson } from './assignment.ts';
import type { ReassignOptions } from './flags.ts';

/** Rejects if a topic is missing. */
export async function existingTopics(client: Client, names: readonly string[]): Promise<TopicDescription[]> {
  const topics = await describeTopics(client, names);
  for (const { name, error } of topics)
    if (error?.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
      throw new KafkaError(error.code, undefined, `Topic ${name} not found.`);
    else if (error !== undefined) throw error;
  return topics;
}

/** `kafka-reassign-partitions --generate` */
export async function generate(client: Client, options: ReassignOptions, session: Session): Promise<void> {
  const ids = split(options.required('broker-list'), ',').map(
    (id) => parseInteger(id) ?? fail(`"${id}" in --broker-list is not a broker id`),
  );
  distinct(ids, Number, '--broker-list');
  const path = options.required('topics-to-move-json-file');
  const json = readVersionedJson(session, path, object({}, { topics: listOf(object({ topic: text })) }));
  const names = (json.topics ?? []).map(({ topic }) => topic);
  const topics = await existingTopics(client, distinct(names, String, path));
  const brokers = (await activeBrokers(client))
    .filter(({ nodeId }) => ids.includes(nodeId))
    .map(({ nodeId, rack }) => ({ id: nodeId, rack: options.has('disable-rack-aware') ? null : rack, fenced: false }));
  for (const id of ids.filter((each) => !brokers.some((broker) => broker.id === each)))
    session.warn(`WARN: Broker ${id} is not active, and gets no replicas.`);
  if (new Set(brokers.map(({ rack }) => rack === null)).size > 1)
    fail('Not all brokers have rack information. Add --disable-rack-aware to ignore the racks.');
  const proposed = topics.flatMap(({ name, partitions }) => {
    const factor = partitions[0]?.replicas.length ?? 0;
    if (factor > brokers.length)
      fail(`The topic ${name} has the replication factor ${factor}, but --broker-list has fewer active brokers`);
    const placement = new StripedPlacement(brokers, session.random);
    return partitions.map((each) => ({ ...each, replicas: placement.next(factor) }));
  });
  session.printAll([
    'Current partition replica assignment',
    await currentJson(
      client,
      topics.flatMap(({ partitions }) => partitions),
    ),
    '',
    'Proposed partition reassignment configuration',
    assignmentJson(proposed),
  ]);
}
