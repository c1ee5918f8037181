/** kafka-run-class, for the main classes of the scripts. */
import { fail, misuse } from './failures.ts';
import type { Script } from './script.ts';

const TOOLS = 'org.apache.kafka.tools';

/** The class of each script, and the packages that had it in earlier releases. */
const CLASSES: Readonly<Record<string, readonly [present: string, ...formerPackages: string[]]>> = {
  acls: [`${TOOLS}.AclCommand`, 'kafka.admin'],
  'broker-api-versions': [`${TOOLS}.BrokerApiVersionsCommand`, 'kafka.admin'],
  cluster: [`${TOOLS}.ClusterTool`, 'kafka.tools'],
  configs: [`${TOOLS}.ConfigCommand`, 'kafka.admin'],
  'console-consumer': [`${TOOLS}.consumer.ConsoleConsumer`, 'kafka.tools'],
  'console-producer': [`${TOOLS}.ConsoleProducer`, 'kafka.tools'],
  'console-share-consumer': [`${TOOLS}.consumer.ConsoleShareConsumer`],
  'consumer-groups': [`${TOOLS}.consumer.group.ConsumerGroupCommand`, 'kafka.admin'],
  'consumer-perf-test': [`${TOOLS}.ConsumerPerformance`, 'kafka.tools'],
  'delete-records': [`${TOOLS}.DeleteRecordsCommand`, 'kafka.admin'],
  'dump-log': [`${TOOLS}.DumpLogSegments`, 'kafka.tools'],
  features: [`${TOOLS}.FeatureCommand`, 'kafka.admin'],
  'get-offsets': [`${TOOLS}.GetOffsetShell`, 'kafka.tools'],
  groups: [`${TOOLS}.GroupsCommand`],
  'leader-election': [`${TOOLS}.LeaderElectionCommand`, 'kafka.admin'],
  'log-dirs': [`${TOOLS}.LogDirsCommand`, 'kafka.admin'],
  'metadata-quorum': [`${TOOLS}.MetadataQuorumCommand`, 'kafka.admin'],
  'producer-perf-test': [`${TOOLS}.ProducerPerformance`],
  'reassign-partitions': [`${TOOLS}.reassign.ReassignPartitionsCommand`, 'kafka.admin'],
  'server-start': ['kafka.Kafka'],
  'share-groups': [`${TOOLS}.consumer.group.ShareGroupCommand`],
  storage: ['kafka.tools.StorageTool'],
  'streams-application-reset': [`${TOOLS}.StreamsResetter`, 'kafka.tools'],
  'streams-groups': [`${TOOLS}.streams.StreamsGroupCommand`],
  topics: [`${TOOLS}.TopicCommand`, 'kafka.admin'],
  transactions: [`${TOOLS}.TransactionsCommand`],
};

const USAGE = 'usage: kafka-run-class [-daemon] [-name servicename] [-loggc] classname [opts]';

function scriptOfClass(name: string): string | undefined {
  const found = Object.entries(CLASSES).find(([, [present, ...formerPackages]]) => {
    const simpleName = present.slice(present.lastIndexOf('.'));
    return name === present || formerPackages.some((each) => name === each + simpleName);
  });
  return found && `kafka-${found[0]}`;
}

/** @param scriptNamed finds another script */
export const kafkaRunClass =
  (scriptNamed: (name: string) => Script | undefined): Script =>
  (_, args, session) => {
    let at = 0;
    // -name and -loggc are about the log files of the JVM.
    while (['-daemon', '-name', '-loggc'].includes(args[at] ?? '')) at += args[at] === '-name' ? 2 : 1;
    const [className = '--help', ...rest] = args.slice(at);
    if (className === '--help')
      misuse(
        `${USAGE}\nThe classes: ${Object.values(CLASSES)
          .map(([name]) => name)
          .join(', ')}`,
      );
    if (className.startsWith('-')) misuse(`${className} is not a recognized option: there is no JVM\n${USAGE}`);
    const name = scriptOfClass(className) ?? '';
    const script =
      scriptNamed(name) ??
      fail(`Error: Could not find or load main class ${className}. Ottla has only those of its scripts.`);
    const isDaemon = args.slice(0, at).includes('-daemon');
    if (isDaemon && name !== 'kafka-server-start')
      misuse('-daemon works only for kafka.Kafka; start the command with & instead');
    return script(name, isDaemon ? ['-daemon', ...rest] : rest, session);
  };
