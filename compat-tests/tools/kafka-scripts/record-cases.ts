/** The performance tests, the share consumer, and the formatters of the internal topics. */
import { cases, type Case } from './case.ts';

const TOOLS = 'org.apache.kafka.tools.consumer';
const PRINTS = '--formatter-property print.delivery=true --formatter-property print.offset=true';
/** The digits after the point are compared, because programs parse these lines. */
const RATES = /\d+(?=\.\d+ (records|MB|ms))|(?<=\.)\d{6}(?= records)|(?<=\.)\d\d(?= (MB|ms))|\d+(?= ms [\d.]+th)/g;
const TIMES_AND_RATES =
  /\d{4}-\d\d-\d\d \d\d:\d\d:\d\d:\d{3}|\d+\.\d{4}(?=, \d+, \d+\.)|\d+\.\d{4}, \d+, \d+, \d+\.\d{4}, \d+\.\d{4}$/gm;

const producer: Case[] = [
  ...cases('topics --create --partitions 1 --topic', 'perf~\nsized~'),
  ...cases(
    'producer-perf-test --topic perf~ --reporting-interval 600000 --num-records',
    `
    5 --throughput -1 --payload-monotonic --key-distribution range --record-key-range 2
    3 --throughput 100 --payload-file FOLDER/file~ --payload-delimiter ; --producer-props acks=1 linger.ms=0
    4 --throughput 1e3 --payload-monotonic --warmup-records 1 --transactional-id perf~ --command-property acks=all`,
    { file: 'same;same;', ignored: RATES },
  ),
  ...cases(
    'producer-perf-test --topic sized~',
    '--reporting-interval 600000 --num-records 300 --throughput -1 --record-size 1000',
    {
      ignored: RATES,
    },
  ),
  ...cases(
    'console-consumer --topic perf~ --from-beginning',
    '--max-messages 12 --isolation-level read_committed --formatter-property print.key=true --formatter-property print.offset=true',
  ),
  ...cases(
    'producer-perf-test --topic perf~ --throughput -1',
    `
    --num-records 0 --record-size 1
    --num-records 1
    --num-records 1 --record-size 1 --payload-monotonic
    --num-records 1 --record-size 1 --warmup-records 1
    --num-records 1 --record-size 1 --key-distribution range
    --num-records 1 --record-size 1 --record-key-range 2`,
    { ignored: /^[^]*$/g },
  ),
];

const consumer: Case[] = [
  ...cases(
    'consumer-perf-test --topic sized~',
    `
    --num-records 300 --timeout 30000
    --messages 300 --timeout 30000 --hide-header --date-format 'at'.yyyy --group perf~ --fetch-size 100000
    --num-records 300 --timeout 30000 --show-detailed-stats --reporting-interval 600000
    --num-records 1 --from-latest --timeout 500`,
    { ignored: TIMES_AND_RATES },
  ),
  ...cases('consumer-groups', '--describe --group perf~'),
  ...cases('consumer-perf-test', '--topic sized~\n--topic sized~ --include s.* --num-records 1'),
];

const shareConsumer: Case[] = [
  ...cases('configs --alter --add-config share.auto.offset.reset=earliest --group', 'take~\nfail~'),
  ...cases(
    `console-share-consumer --topic perf~ --group take~ ${PRINTS}`,
    `
    --max-messages 2 --release
    --max-messages 3 --reject
    --max-messages 9 --consumer-property client.id=taker`,
    { says: 'Processed a total of' },
  ),
  ...cases('console-share-consumer --topic perf~ --group take~', '--timeout-ms 1000', { says: 'TimeoutException' }),
  ...cases(
    'console-share-consumer --topic perf~ --group fail~ --value-deserializer org.apache.kafka.common.serialization.IntegerDeserializer',
    '--max-messages 7 --reject-message-on-error\n--max-messages 5',
  ),
  ...cases(
    'console-share-consumer',
    '--group take~\n--topic perf~ --reject --release\n--topic perf~ --group a --command-property group.id=b',
  ),
];

const formatters = (topic: string, names: readonly string[], end = '--timeout-ms 1500'): Case[] =>
  names.flatMap((name) =>
    cases(
      `console-consumer --topic ${topic} --offset 0 ${end} --formatter ${TOOLS}.${name}MessageFormatter`,
      '--partition 0\n--partition 1',
    ),
  );

export const recordCases: Case[] = [
  ...producer,
  ...consumer,
  ...shareConsumer,
  // Running consumers keep committing.
  ...formatters('__consumer_offsets', ['Offsets'], '--max-messages 40 --timeout-ms 1500'),
  ...formatters('__consumer_offsets', ['GroupMetadata', 'ShareGroup']),
  ...formatters('__transaction_state', ['TransactionLog']),
  ...formatters('__share_group_state', ['group.share.ShareGroupState']),
];
