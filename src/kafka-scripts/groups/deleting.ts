import {
  asValue,
  compareNames,
  deleteGroups,
  deleteOffsets,
  describeTopics,
  isKafkaError,
  type Client,
  type KafkaError,
} from '../../client/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { exceptionText, messageOf } from '../java/exceptions.ts';
import { inNameOrder, inPartitionOrder } from '../java/order.ts';
import { table } from '../java/table.ts';
import type { Session } from '../session.ts';
import { topicsIn, type GroupOptions } from './flags.ts';
import { selectedGroups } from './listing.ts';

/** `kafka-consumer-groups --delete` */
export async function deleteSelectedGroups(client: Client, options: GroupOptions, session: Session): Promise<void> {
  const results = await deleteGroups(client, inNameOrder(await selectedGroups(client, options), String));
  const deleted = results.flatMap(({ groupId, error }) => (error ? [] : `'${groupId}'`)).join(', ');
  const failures = results.flatMap(({ groupId, error }) =>
    error ? `* Group '${groupId}' could not be deleted due to: ${exceptionText(error)}` : [],
  );
  if (failures.length === 0) return session.print(`Deletion of requested consumer groups (${deleted}) was successful.`);
  session.printAll(['\nError: Deletion of some consumer groups failed:', ...failures]);
  if (deleted !== '') session.print(`\nThese consumer groups were deleted successfully: ${deleted}`);
}

/** `kafka-consumer-groups --delete-offsets` */
export async function deleteSelectedOffsets(client: Client, options: GroupOptions, session: Session): Promise<void> {
  const groupId = options.required('group');
  const named = topicsIn(options);
  const topics = await describeTopics(client, named.topics);
  const partitions = inPartitionOrder([...named.partitions, ...topics.flatMap((topic) => topic.partitions)]);
  const answer = await deleteOffsets(client, groupId, partitions).catch(asValue);
  const results = isKafkaError(answer) ? partitions.map((each) => ({ ...each, error: answer })) : answer;
  const failure = isKafkaError(answer) ? answer : answer.find(({ error }) => error)?.error;
  session.print(
    failure ? `\nError: ${summaryOf(failure)}` : `Request succeeded for deleting offsets from group ${groupId}.`,
  );
  const missing = topics.filter(({ error }) => error).map(({ name, error }) => ({ topic: name, partition: -1, error }));
  const rows = [...results, ...missing].sort((one, other) =>
    compareNames(one.topic + one.partition, other.topic + other.partition),
  );
  const lines = table(rows, [
    ['TOPIC', { atLeast: 15 }, ({ topic }) => topic],
    ['PARTITION', 10, ({ partition }) => (partition < 0 ? undefined : partition)],
    ['STATUS', 15, ({ error }) => (error ? `Error: ${exceptionText(error)}` : 'Successful')],
  ]);
  session.printAll(['', ...lines]);
}

const PARTITION_ERRORS: readonly number[] = [
  ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
];

const summaryOf = (error: KafkaError): string =>
  PARTITION_ERRORS.includes(error.code)
    ? 'Encountered some partition-level error, see the follow-up details.'
    : messageOf(error);
