import {
  asValue,
  compareNames,
  deleteOffsets,
  describeTopics,
  isKafkaError,
  type Client,
  type KafkaError,
} from '../../../client/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import { exceptionText, messageOf } from '../java/exceptions.ts';
import { inNameOrder, inPartitionOrder } from '../java/order.ts';
import { table } from '../java/table.ts';
import type { Session } from '../session.ts';
import { topicsIn, type GroupOptions, type NamedTopics } from './flags.ts';
import { selectedGroups } from './listing.ts';
import { deleteChecked, printDeletions } from './one-type.ts';

/** `kafka-consumer-groups --delete` */
export async function deleteSelectedGroups(client: Client, options: GroupOptions, session: Session): Promise<void> {
  const ids = inNameOrder(await selectedGroups(client, options, session), String);
  const unchecked = ids.map((groupId) => ({ groupId, failure: undefined }));
  printDeletions('consumer', await deleteChecked(client, unchecked), session);
}

/** `kafka-consumer-groups --delete-offsets` */
export const deleteSelectedOffsets = (client: Client, options: GroupOptions, session: Session): Promise<void> =>
  deleteOffsetsOf(client, options.required('group'), topicsIn(options.values('topic')), session);

export async function deleteOffsetsOf(
  client: Client,
  groupId: string,
  named: NamedTopics,
  session: Session,
): Promise<void> {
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
