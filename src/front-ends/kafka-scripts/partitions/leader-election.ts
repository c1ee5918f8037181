/** kafka-leader-election (Kafka's LeaderElectionCommand). */
import { asValue, electLeaders, isKafkaError, partitionName, type TopicPartition } from '../../../client/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import { BROKER_FLAGS, connect, NO_ZOOKEEPER } from '../connecting.ts';
import { fail, misuse } from '../failures.ts';
import { exceptionText } from '../java/exceptions.ts';
import { listOf, object } from '../../../input/index.ts';
import { distinctPartitions, PARTITION, readJson } from '../java/json-file.ts';
import { inPartitionOrder } from '../java/order.ts';
import { spellingOf } from '../options/deprecation.ts';
import type { OptionsOf } from '../options/options.ts';
import { scriptWithFlags } from '../script.ts';
import type { Session } from '../session.ts';

const flags = {
  ...BROKER_FLAGS,
  'election-type <type>': 'preferred, or unclean for partitions without a leader, which can lose records; required',
  'topic <name>': 'with --partition',
  'partition <number>': 'with --topic',
  'all-topic-partitions': 'every partition that needs this election',
  'path-to-json-file <file>': 'such as {"partitions":[{"topic":"orders","partition":0}]}',
  'admin.config <file>': 'older spelling of --command-config',
} as const;

const REFUSALS: Readonly<Record<number, string>> = {
  [ErrorCode.REQUEST_TIMED_OUT]: 'Timeout waiting for election results',
  [ErrorCode.NETWORK_EXCEPTION]: 'Timeout waiting for election results',
  [ErrorCode.CLUSTER_AUTHORIZATION_FAILED]: 'Not authorized to perform leader election',
};

export const kafkaLeaderElection = scriptWithFlags({
  purpose: 'Elects the leaders of partitions.',
  flags,
  refused: NO_ZOOKEEPER,
  async run(options: OptionsOf<typeof flags>, session) {
    const type = options.required('election-type').toLowerCase();
    if (type !== 'preferred' && type !== 'unclean') misuse(`--election-type ${type}: expected preferred or unclean`);
    const partitions = partitionsIn(options, session);
    const file = options.value(
      spellingOf(options, session, ['admin.config', 'command-config'], ['Option', 'has been']),
    );
    const client = await connect(options, session, { timeoutMs: 30_000 }, file);
    const answer = await electLeaders(client, type, partitions).catch(asValue);
    if (isKafkaError(answer)) {
      session.printAll([REFUSALS[answer.code] ?? []].flat());
      throw answer;
    }
    const results = inPartitionOrder(answer);
    const election = `leader election (${type.toUpperCase()})`;
    const printPartitions = (start: string, code: number | undefined): void => {
      const names = results.filter(({ error }) => error?.code === code).map(partitionName);
      if (names.length > 0) session.print(`${start} for partitions ${names.join(', ')}`);
    };
    printPartitions(`Successfully completed ${election}`, undefined);
    printPartitions('Valid replica already elected', ErrorCode.ELECTION_NOT_NEEDED);
    const failures = results.flatMap(({ error, ...each }) =>
      error === undefined || error.code === ErrorCode.ELECTION_NOT_NEEDED
        ? []
        : `Error completing ${election} for partition: ${partitionName(each)}: ${exceptionText(error)}`,
    );
    session.printAll(failures);
    if (failures.length > 0) fail(`${failures.length} replica(s) could not be elected`);
  },
});

/** Null for all. */
function partitionsIn(options: OptionsOf<typeof flags>, session: Session): readonly TopicPartition[] | null {
  const flag = options.exactlyOne('topic', 'all-topic-partitions', 'path-to-json-file');
  options.needs('partition', 'topic');
  if (flag === 'all-topic-partitions') return null;
  const value = options.required(flag);
  if (flag === 'topic')
    return [{ topic: value, partition: options.integer('partition') ?? options.missing('partition') }];
  const { partitions } = readJson(session, value, object({ partitions: listOf(object(PARTITION)) }));
  return distinctPartitions(
    partitions.map(({ topic, partition }) => ({ topic, partition })),
    value,
  );
}
