import { counted } from '../../../../base/index.ts';
import {
  allSucceeded,
  createTopics,
  describeConfigs,
  describeTopics,
  isMissingTopic,
  Producer,
  readRanges,
  offsetsAt,
  type OffsetRange,
} from '../../../../client/index.ts';
import { deadLetterOf, sizeOf } from '../../../readable-records/index.ts';
import { unprotected } from '../internal-topics.ts';
import { leftOut, Refusal } from '../refusal.ts';
import type { Session } from '../session.ts';

const LIMIT = 'max.message.bytes';
/** Apache Kafka's default of that config. */
const DEFAULT_LIMIT_BYTES = 1_048_588;
/** For the headers of a dead letter, and for its batch. */
const ADDED_BYTES = 4 * 1024;

interface Copy {
  readonly effect: string;
  readonly obstacle: string | undefined;
  /** Resolves to a sentence once all copies are acknowledged. */
  readonly run: () => Promise<string>;
}

/** Plans the copy of the committed records of a range to a dead-letter topic. */
export async function planCopy(
  { actionClient: client }: Session,
  group: string,
  range: OffsetRange,
  to: string,
): Promise<Copy> {
  if (to === range.topic) throw new Refusal('invalid', 'the dead-letter topic must be another topic');
  const [target] = await describeTopics(client, [await unprotected(client, to)]);
  const isNew = isMissingTopic(target?.error?.code);
  const [stableEnd = 0] = await offsetsAt(client, [range], 'latest', 'read_committed');
  const incidents: string[] = [];
  const onIncident = ({ message }: { readonly message: string }): void => void incidents.push(message);
  const read = () =>
    readRanges(client, [{ ...range, end: Math.max(range.offset, Math.min(range.end, stableEnd)) }], {
      isolation: 'read_committed',
      onIncident,
    });
  let [count, largest] = [0, 0];
  for await (const records of read()) {
    count += records.length;
    largest = records.reduce((most, record) => Math.max(most, sizeOf(record)), largest);
  }
  const described = isNew
    ? []
    : await describeConfigs(client, [{ type: 'topic', name: to }], { names: [LIMIT] }).catch(leftOut);
  const limit = Number(described?.[0]?.configs[0]?.value ?? Infinity);
  const configs = largest + ADDED_BYTES > DEFAULT_LIMIT_BYTES ? { [LIMIT]: String(largest + ADDED_BYTES) } : {};
  const obstacle =
    stableEnd < range.end
      ? 'An open transaction hides the records from a copy. End it first.'
      : largest > limit
        ? `A record has ${largest} bytes, and ${to} takes ${limit}. Raise its ${LIMIT}, or choose another topic.`
        : undefined;
  return {
    effect: `First, ${counted(count, 'record')} will be copied to ${to}${isNew ? ', which will be created' : ''}.`,
    obstacle,
    async run() {
      if (isNew) allSucceeded(await createTopics(client, [{ name: to, configs }]));
      const producer = new Producer(client, { onIncident });
      for await (const records of read())
        await producer.send(records.map((each) => deadLetterOf(each, to, `Skipped for the group ${group}`)));
      await producer.confirm();
      if (incidents[0] !== undefined || producer.delivered !== count)
        throw new Refusal(
          'failed',
          `nothing was skipped, because the copy can be incomplete: ${incidents[0] ?? 'records were deleted meanwhile'}`,
        );
      return `Copied ${counted(count, 'record')} to ${to}.`;
    },
  };
}
