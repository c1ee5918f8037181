/** kafka-log-dirs (Kafka's LogDirsCommand). */
import { describeLogDirs, partitionName, type LogDirDescription } from '../../../client/index.ts';
import { activeBrokers } from '../cluster/active-brokers.ts';
import { BROKER_FLAGS, connect } from '../connecting.ts';
import { fail } from '../failures.ts';
import { exceptionClass } from '../java/exceptions.ts';
import { inNameOrder, inNumberOrder, inPartitionOrder } from '../java/order.ts';
import { parseInteger } from '../java/text.ts';
import type { OptionsOf } from '../options/options.ts';
import { scriptWithFlags } from '../script.ts';

const flags = {
  ...BROKER_FLAGS,
  describe: 'prints the log directories with their replicas as JSON; required',
  'topic-list <topic,…>': 'by default all topics',
  'broker-list <id,…>': 'by default all brokers',
} as const;

export const kafkaLogDirs = scriptWithFlags({
  purpose: 'Shows the log directories of brokers, and the size of each replica.',
  flags,
  async run(options: OptionsOf<typeof flags>, session) {
    if (!options.has('describe')) options.missing('describe');
    const listIn = (flag: 'topic-list' | 'broker-list'): string[] =>
      (options.value(flag) ?? '').split(',').filter((each) => each !== '');
    const named = listIn('broker-list').map((id) => parseInteger(id) ?? fail(`"${id}" is not a broker id`));
    const topics = new Set(listIn('topic-list'));
    const client = await connect(options, session, { clientId: 'log-dirs-tool' });
    const active = (await activeBrokers(client)).map(({ nodeId }) => nodeId);
    const unknown = named.filter((id) => !active.includes(id));
    if (unknown.length > 0)
      fail(
        `ERROR: The given brokers do not exist from --broker-list: ${unknown.join()}. Current existent brokers: ${active.join()}`,
      );
    const ids = inNumberOrder(named.length > 0 ? named : active);
    session.print('Querying brokers for log directories information');
    const directories = await describeLogDirs(client, undefined, ids);
    session.print(`Received log directory information from brokers ${ids.join()}`);
    const brokers = ids.map((broker) => ({
      broker,
      logDirs: inNameOrder(
        directories.filter(({ nodeId }) => nodeId === broker),
        ({ path }) => path,
      ).map((directory) => directoryJson(directory, topics)),
    }));
    session.print(JSON.stringify({ brokers, version: 1 }));
  },
});

const directoryJson = ({ path, replicas, error }: LogDirDescription, topics: ReadonlySet<string>): object => ({
  partitions: inPartitionOrder(replicas.filter(({ topic }) => topics.size === 0 || topics.has(topic))).map((each) => ({
    partition: partitionName(each),
    size: each.bytes,
    offsetLag: each.offsetLag,
    isFuture: each.isFuture,
  })),
  error: error === undefined ? null : exceptionClass(error.code),
  logDir: path,
});
