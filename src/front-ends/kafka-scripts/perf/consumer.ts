/** kafka-consumer-perf-test (Kafka's ConsumerPerformance). */
import { within } from '../../../base/index.ts';
import { Consumer, consumerOptions } from '../../../client/index.ts';
import type { Properties } from '../../../config/index.ts';
import { BROKER_FLAGS, NO_ZOOKEEPER, withServers } from '../connecting.ts';
import { fail } from '../failures.ts';
import { dateFormat } from '../java/date-format.ts';
import type { OptionsOf } from '../options/options.ts';
import { scriptWithFlags } from '../script.ts';
import type { Session } from '../session.ts';
import { patternFilter } from '../topics/topic-filter.ts';
import { MIB, printMetrics } from './metrics.ts';

const flags = {
  ...BROKER_FLAGS,
  'topic <name>': 'the topic to read',
  'include <pattern>': 'a regular expression for the topics, instead of --topic',
  'num-records <count>': 'ends after this number of records',
  'group <id>': 'by default a new group',
  'from-latest': 'without a committed offset, starts at the end',
  'timeout [ms]': 'ends after this time without a record; by default 10000',
  'fetch-size <bytes>': 'sets max.partition.fetch.bytes',
  'command-property <name=value>': 'a client property; repeatable',
  'show-detailed-stats': 'prints a line for each interval instead of the total',
  'reporting-interval <ms>': 'by default 5000',
  'date-format <pattern>': 'by default yyyy-MM-dd HH:mm:ss:SSS',
  'hide-header': 'leaves out the names of the columns',
  'print-metrics': 'prints the totals and rates as metrics too',
  'socket-buffer-size <bytes>': 'has no effect',
  'messages <count>': 'older spelling of --num-records',
  'consumer.config <file>': 'older spelling of --command-config',
} as const;

type Options = OptionsOf<typeof flags>;

const CLIENT_ID = 'perf-consumer-client';
const COLUMNS =
  'data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec, rebalance.time.ms, fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec';

/** The totals at a moment. */
interface Totals {
  timeMs: number;
  records: number;
  bytes: number;
  joinMs: number;
}

export const kafkaConsumerPerfTest = scriptWithFlags({
  purpose: 'Measures how fast a consumer reads.',
  flags,
  aliases: { 'broker-list': 'bootstrap-server' },
  refused: NO_ZOOKEEPER,
  async run(options: Options, session) {
    const servers = options.required('bootstrap-server');
    const isPattern = options.exactlyOne('topic', 'include') === 'include';
    const topics = isPattern ? patternFilter(options.required('include')) : [options.required('topic')];
    const count = options.integer(options.exactlyOne('messages', 'num-records'), 64) ?? 0;
    const properties = withServers(propertiesIn(options, session), servers);
    const isDetailed = options.has('show-detailed-stats');
    if (!options.has('hide-header'))
      session.print(`${isDetailed ? 'time, threadId' : 'start.time, end.time'}, ${COLUMNS}`);
    const timeText = dateFormat(options.value('date-format') ?? 'yyyy-MM-dd HH:mm:ss:SSS');
    const intervalMs = options.integer('reporting-interval', 64) ?? 5_000;
    if (intervalMs <= 0) fail('Reporting interval must be greater than 0.');
    const timeoutMs = options.integer('timeout', 64) ?? 10_000;
    const client = await session.client(properties, { clientId: CLIENT_ID });
    const warn = ({ message }: { readonly message: string }): void => session.warn(`WARN ${message}`);
    const start: Totals = { timeMs: session.clock.now(), records: 0, bytes: 0, joinMs: 0 };
    const consumer = new Consumer(client, {
      ...consumerOptions(properties),
      topics,
      random: session.random,
      onUnavailable: warn,
      onIncident: warn,
    });
    try {
      let reported = start;
      const end = await measure(consumer, session, start, { count, timeoutMs }, (totals) => {
        if (!isDetailed || totals.timeMs - reported.timeMs < intervalMs) return;
        session.print(`${timeText(totals.timeMs)}, 0, ${figures(reported, totals)}`);
        reported = { ...totals };
      });
      if (!isDetailed) session.print(`${timeText(start.timeMs)}, ${timeText(end.timeMs)}, ${figures(start, end)}`);
      const seconds = (end.timeMs - start.timeMs) / 1_000;
      if (options.has('print-metrics'))
        printMetrics(session, 'consumer-fetch-manager-metrics', properties.get('client.id') ?? CLIENT_ID, {
          'records-consumed-total': end.records,
          'records-consumed-rate': end.records / seconds,
        });
    } finally {
      await consumer.close().catch(warn);
    }
  },
});

function propertiesIn(options: Options, session: Session): Properties {
  const file = options.value(options.atMostOne('consumer.config', 'command-config') ?? 'command-config');
  if (options.has('messages')) session.print('Warning: --messages is deprecated. Use --num-records instead.');
  if (options.has('consumer.config'))
    session.print('Warning: --consumer.config is deprecated. Use --command-config instead.');
  if (options.integer('socket-buffer-size') !== undefined) session.warn('WARN --socket-buffer-size has no effect');
  return new Map([
    ['allow.auto.create.topics', 'true'],
    ['fetch.max.bytes', String(50 * MIB)],
    ...session.clientProperties(file, options.pairs('command-property')),
    ['group.id', options.value('group') ?? `perf-consumer-${session.random.below(100_000)}`],
    ['max.partition.fetch.bytes', String(options.integer('fetch-size') ?? MIB)],
    ['auto.offset.reset', options.has('from-latest') ? 'latest' : 'earliest'],
  ]);
}

async function measure(
  consumer: Consumer,
  session: Session,
  start: Totals,
  { count, timeoutMs }: { readonly count: number; readonly timeoutMs: number },
  onProgress: (totals: Totals) => void,
): Promise<Totals> {
  const { clock } = session;
  const totals = { ...start };
  const joining = consumer.assigned().then(() => (totals.joinMs = clock.now() - start.timeMs));
  // The first group of a cluster can take most of the timeout to form, so the wait for records starts afterwards.
  if ((await within(clock, timeoutMs, joining, undefined)) === undefined)
    session.warn(`WARN The group has assigned no partitions within ${timeoutMs} ms`);
  while (totals.records < count) {
    const records = await consumer.poll(timeoutMs);
    const last = records.at(-1);
    if (last === undefined) {
      session.print(
        `WARNING: Exiting before consuming the expected number of records: timeout (${timeoutMs} ms) exceeded. You can use the --timeout option to increase the timeout.`,
      );
      break;
    }
    totals.timeMs = clock.now();
    totals.records += records.length;
    for (const { key, value } of records) totals.bytes += (key?.length ?? 0) + (value?.length ?? 0);
    consumer.processed(last);
    onProgress(totals);
  }
  return { ...totals, timeMs: clock.now() };
}

/** The totals at `to`, and the rates since `from`. */
function figures(from: Totals, to: Totals): string {
  const elapsedMs = to.timeMs - from.timeMs;
  const joinMs = to.joinMs - from.joinMs;
  const fetchMs = elapsedMs - joinMs;
  const rate = (amount: number, ms: number): string => (ms > 0 ? (1_000 * amount) / ms : 0).toFixed(4);
  const megabytes = (to.bytes - from.bytes) / MIB;
  const records = to.records - from.records;
  return [
    (to.bytes / MIB).toFixed(4),
    rate(megabytes, elapsedMs),
    to.records,
    rate(records, elapsedMs),
    joinMs,
    fetchMs,
    rate(megabytes, fetchMs),
    rate(records, fetchMs),
  ].join(', ');
}
