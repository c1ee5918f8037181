import { counted } from '../../base/index.ts';
import {
  allSucceeded,
  createTopics,
  describeTopics,
  isMissingTopic,
  offsetsAt,
  Producer,
  readRanges,
  topicRights,
  type Client,
  type OffsetRange,
} from '../../client/index.ts';
import { clusterTime } from '../counting/cluster-time.ts';
import { deadLetterOf } from '../dead-letters/headers.ts';
import { bytesOf, SIZE_LIMIT, sizeLimitOf } from '../dead-letters/record-size.ts';
import { invalid } from './change.ts';

/** Apache Kafka's default of `max.message.bytes`. */
const DEFAULT_LIMIT_BYTES = 1_048_588;
/** Room above the largest record, for a new topic. */
const ADDED_BYTES = 4 * 1024;

interface Copy {
  readonly effect: string;
  readonly obstacle: string | undefined;
  /** Resolves to a sentence once all copies are acknowledged. */
  readonly run: () => Promise<string>;
}

/** Plans the copy of the committed records of a range to a dead-letter topic; undefined if all its records are aborted. */
export async function planCopy(
  client: Client,
  group: string,
  range: OffsetRange,
  to: string,
): Promise<Copy | undefined> {
  if (to === range.topic) throw invalid('the dead-letter topic must be another topic');
  const [target] = await describeTopics(client, [to]);
  const isNew = isMissingTopic(target?.error?.code);
  const [stableEnd = 0] = await offsetsAt(client, [range], 'latest', 'read_committed');
  const reason = `Skipped for the group ${group}`;
  const incidents: string[] = [];
  const onIncident = ({ message }: { readonly message: string }): void => void incidents.push(message);
  const read = () =>
    readRanges(client, [{ ...range, end: Math.max(range.offset, Math.min(range.end, stableEnd)) }], {
      isolation: 'read_committed',
      onIncident,
    });
  let count = 0;
  let largest = 0;
  for await (const records of read()) {
    count += records.length;
    largest = records.reduce((most, record) => Math.max(most, bytesOf(deadLetterOf(record, to, reason))), largest);
  }
  if (count === 0 && stableEnd >= range.end) return undefined;
  const limit = isNew ? Infinity : await sizeLimitOf(client, to);
  const configs = largest + ADDED_BYTES > DEFAULT_LIMIT_BYTES ? { [SIZE_LIMIT]: String(largest + ADDED_BYTES) } : {};
  const obstacle =
    stableEnd < range.end
      ? 'An open transaction hides the records from a copy. End it first.'
      : !isNew && !(await topicRights(client, to))('Write')
        ? `No ACL lets you write to ${to}. Choose another topic, or make no copy.`
        : largest > limit
          ? `A record has ${largest} bytes, and ${to} takes ${limit}. Raise its ${SIZE_LIMIT}, or choose another topic.`
          : undefined;
  return {
    effect: `First, ${counted(count, 'record')} will be copied to ${to}${isNew ? ', which will be created' : ''}.`,
    obstacle,
    async run() {
      if (isNew) allSucceeded(await createTopics(client, [{ name: to, configs }]));
      const producer = new Producer(client, { onIncident });
      const timestampMs = await clusterTime(client);
      for await (const records of read())
        await producer.send(records.map((each) => ({ ...deadLetterOf(each, to, reason), timestampMs })));
      await producer.confirm();
      if (incidents[0] !== undefined || producer.delivered !== count)
        throw new Error(
          `nothing was skipped, because the copy can be incomplete: ${incidents[0] ?? 'records were deleted meanwhile'}`,
        );
      return `Copied ${counted(count, 'record')} to ${to}.`;
    },
  };
}
