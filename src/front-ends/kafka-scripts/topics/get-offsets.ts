/** kafka-get-offsets (Kafka's GetOffsetShell). */
import {
  compareNames,
  describeTopics,
  listOffsets,
  partitionName,
  type TopicPartition,
} from '../../../client/index.ts';
import { BROKER_FLAGS, connect } from '../connecting.ts';
import { fail, failureIn } from '../failures.ts';
import { exceptionText } from '../java/exceptions.ts';
import { parseInteger, split } from '../java/text.ts';
import type { OptionsOf } from '../options/options.ts';
import { scriptWithFlags } from '../script.ts';
import type { Session } from '../session.ts';
import { includeList } from './topic-filter.ts';

/** The names of the timestamps -1, -2 and so on. */
const TIMES = ['latest', 'earliest', 'max-timestamp', 'earliest-local', 'latest-tiered', 'earliest-pending-upload'];

const flags = {
  ...BROKER_FLAGS,
  'topic <pattern>': 'a regular expression; by default all topics',
  'partitions <0,1,…>': 'by default all partitions',
  'topic-partitions <rules>': 'such as a:0,b:2-5,c.*:3-; a range excludes its end',
  'time <time>': `ms since the epoch, or ${TIMES.join(', ')}`,
  'exclude-internal-topics': 'leaves out internal topics',
} as const;

type Options = OptionsOf<typeof flags>;
type Filter = (partition: TopicPartition) => boolean;

export const kafkaGetOffsets = scriptWithFlags({
  purpose: 'Prints topic:partition:offset for the end, the start or a time of each partition.',
  flags,
  aliases: { 'broker-list': 'bootstrap-server' },
  async run(options, session) {
    const failure = await failureIn(printOffsets(options, session));
    if (failure !== undefined) fail(`Error occurred: ${exceptionText(failure)}`);
  },
});

async function printOffsets(options: Options, session: Session): Promise<void> {
  const [isWanted, time] = [filterIn(options), parseTimestamp(options.value('time') ?? 'latest')];
  const client = await connect(options, session, { clientId: 'GetOffsetShell' });
  const partitions = (await describeTopics(client))
    .filter(({ isInternal }) => !isInternal || !options.has('exclude-internal-topics'))
    .flatMap((topic) => topic.partitions.filter(isWanted))
    .sort((one, other) => compareNames(partitionName(one), partitionName(other)));
  if (partitions.length === 0) fail('Could not match any topic-partitions with the specified filters');
  for (const { topic, partition, offset, error } of await listOffsets(client, partitions, time)) {
    if (error !== undefined)
      session.warn(
        `Skip getting offsets for topic-partition ${topic}-${partition} due to error: ${exceptionText(error)}`,
      );
    else if (offset !== -1) session.print(`${topic}:${partition}:${offset}`);
  }
}

const parseTimestamp = (text: string): number =>
  TIMES.includes(text)
    ? -1 - TIMES.indexOf(text)
    : (parseInteger(text, 64) ?? fail(`--time ${text}: expected ${flags['time <time>']}`));

function filterIn(options: Options): Filter {
  options.excludes('topic-partitions', 'topic', 'partitions');
  if (options.has('topic-partitions')) {
    const rules = split(options.required('topic-partitions'), ',').map(parseRule);
    return (partition) => rules.some((rule) => rule(partition));
  }
  const matches = includeList(options.value('topic'));
  const list = options.value('partitions') ?? '';
  if (list === '') return ({ topic }) => matches(topic);
  const ids = new Set(
    split(list, ',').map((id) => parseInteger(id) ?? fail(`--partitions ${list}: expected numbers such as 0,1`)),
  );
  return ({ topic, partition }) => ids.has(partition) && matches(topic);
}

function parseRule(rule: string): Filter {
  const [, pattern, only, from, to] =
    /^([^:]+)?(?::(?:(\d+)?|(\d+)?-(\d+)?))?$/.exec(rule) ??
    fail(`--topic-partitions ${rule}: expected rules ${flags['topic-partitions <rules>']}`);
  const matches = includeList(pattern);
  const [start, end] =
    only === undefined ? [Number(from ?? 0), Number(to ?? Infinity)] : [Number(only), Number(only) + 1];
  return ({ topic, partition }) => partition >= start && partition < end && matches(topic);
}
