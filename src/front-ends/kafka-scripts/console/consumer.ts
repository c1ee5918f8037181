/** kafka-console-consumer (Kafka's ConsoleConsumer). */
import { Consumer, consumerOptions, type ConsumedRecord } from '../../../client/index.ts';
import { NO_ZOOKEEPER } from '../connecting.ts';
import { failureIn } from '../failures.ts';
import { scriptWithFlags } from '../script.ts';
import { consumerProperties, flags, selectionIn, type ConsoleOptions } from './consumer-flags.ts';
import { RecordPrinter } from './record-printer.ts';

export const kafkaConsoleConsumer = scriptWithFlags({
  purpose: 'Prints the records of topics.',
  flags,
  aliases: { whitelist: 'include' },
  refused: { ...NO_ZOOKEEPER, blacklist: 'use --include' },
  async run(options: ConsoleOptions, session) {
    const selection = selectionIn(options);
    const properties = consumerProperties(options, session);
    const printer = new RecordPrinter(options, session, options.has('skip-message-on-error') ? 'skipped' : undefined);
    const client = await session.client(properties, { clientId: 'console-consumer' });
    const warn = ({ message }: { readonly message: string }): void => session.warn(`WARN ${message}`);
    const consumer = new Consumer(client, {
      ...consumerOptions(properties),
      ...selection,
      random: session.random,
      onUnavailable: warn,
      onIncident: warn,
    });
    try {
      await printer.printFrom(consumer, (records) => consumer.processed(records.at(-1) as ConsumedRecord));
    } finally {
      const failure = await failureIn(consumer.close());
      if (failure !== undefined) warn(failure);
      printer.finish();
    }
  },
});
