/** kafka-console-share-consumer (Kafka's ConsoleShareConsumer). */
import { consumerOptions, numberIn, ShareConsumer } from '../../../client/index.ts';
import type { Properties } from '../../../config/index.ts';
import { BROKER_FLAGS, withServers } from '../connecting.ts';
import { misuse } from '../failures.ts';
import type { OptionsOf } from '../options/options.ts';
import { scriptWithFlags } from '../script.ts';
import type { Session } from '../session.ts';
import { givenProperties } from './consumer-flags.ts';
import { PRINTING_FLAGS, RecordPrinter } from './record-printer.ts';

const flags = {
  ...BROKER_FLAGS,
  'topic <name>': 'the topic to read',
  'group <id>': 'the share group; by default console-share-consumer',
  ...PRINTING_FLAGS,
  release: 'releases each record, so that it is delivered again',
  reject: 'rejects each record',
  'reject-message-on-error': 'rejects a record that a deserializer refuses, and continues',
  'command-property <name=value>': 'a client property; repeatable',
  'consumer-property <name=value>': 'older spelling of --command-property',
  'consumer-config <file>': 'older spelling of --command-config',
} as const;

type Options = OptionsOf<typeof flags>;

const DEFAULT_NAME = 'console-share-consumer';
const MAX_RECORDS = 'max.poll.records';

export const kafkaConsoleShareConsumer = scriptWithFlags({
  purpose: 'Prints the records of a topic as a member of a share group.',
  flags,
  async run(options: Options, session) {
    const topic = options.required('topic');
    const type = options.atMostOne('reject', 'release') ?? 'accept';
    const properties = propertiesIn(options, session);
    const rejectsErrors = options.has('reject-message-on-error');
    const printer = new RecordPrinter(options, session, rejectsErrors ? 'rejected' : undefined);
    const others = new Map([...properties].filter(([name]) => name !== MAX_RECORDS));
    const client = await session.client(others, { clientId: DEFAULT_NAME });
    const warn = ({ message }: { readonly message: string }): void => session.warn(`WARN ${message}`);
    const consumer = new ShareConsumer(client, {
      ...consumerOptions(properties),
      topics: [topic],
      groupId: properties.get('group.id') ?? DEFAULT_NAME,
      maxRecords: numberIn(properties, MAX_RECORDS),
      random: session.random,
      onUnavailable: warn,
      onIncident: warn,
    });
    try {
      await printer.printFrom(consumer, (records, refused) => {
        for (const record of records)
          if (!refused.has(record)) record.acknowledge(type);
          else if (rejectsErrors) record.acknowledge('reject');
      });
    } finally {
      await consumer.close();
      printer.finish();
    }
  },
});

function propertiesIn(options: Options, session: Session): Properties {
  const servers = options.required('bootstrap-server');
  const { given, groupId = DEFAULT_NAME } = givenProperties(options, session, 'consumer-config');
  const properties = new Map([['allow.auto.create.topics', 'true'], ...given, ['group.id', groupId]]);
  if (properties.has('auto.offset.reset'))
    misuse(
      'auto.offset.reset cannot be set when using a share group: set share.auto.offset.reset of the group with kafka-configs',
    );
  return withServers(properties, servers);
}
