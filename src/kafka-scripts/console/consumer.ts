/** kafka-console-consumer (Kafka's ConsoleConsumer). */
import { isError } from '../../base/index.ts';
import {
  asValue,
  Consumer,
  consumerOptions,
  isKafkaError,
  KafkaError,
  type ConsumedRecord,
} from '../../client/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { NO_ZOOKEEPER } from '../connecting.ts';
import { failureIn, ScriptError } from '../failures.ts';
import { exceptionText } from '../java/exceptions.ts';
import { scriptWithFlags } from '../script.ts';
import type { Session } from '../session.ts';
import { consumerProperties, flags, formatterIn, selectionIn, type ConsoleOptions } from './consumer-flags.ts';
import type { Formatter } from './formatter.ts';

export const kafkaConsoleConsumer = scriptWithFlags({
  purpose: 'Prints the records of topics.',
  flags,
  aliases: { whitelist: 'include' },
  refused: { ...NO_ZOOKEEPER, blacklist: 'use --include' },
  async run(options: ConsoleOptions, session) {
    const selection = selectionIn(options);
    const properties = consumerProperties(options, session);
    const printer = new RecordPrinter(options, session);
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
      await printer.printFrom(consumer);
    } finally {
      const failure = await failureIn(consumer.close());
      if (failure !== undefined) warn(failure);
      session.warn(`Processed a total of ${printer.count} messages`);
      if (options.has('enable-systest-events')) session.print('shutdown_complete');
    }
  },
});

class RecordPrinter {
  count = 0;
  readonly #session: Session;
  readonly #formatter: Formatter;
  readonly #limit: number;
  readonly #timeoutMs: number;
  readonly #skipsErrors: boolean;

  constructor(options: ConsoleOptions, session: Session) {
    const [limit = -1, timeoutMs = -1] = [options.integer('max-messages'), options.integer('timeout-ms', 64)];
    this.#session = session;
    this.#formatter = formatterIn(options, session);
    this.#limit = limit === -1 ? Infinity : limit;
    this.#timeoutMs = timeoutMs < 0 ? Infinity : timeoutMs;
    this.#skipsErrors = options.has('skip-message-on-error');
  }

  /** Rejects only with an error of the formatter: after a timeout or an error of the broker, the original exits with 0. */
  async printFrom(consumer: Consumer): Promise<void> {
    let isStopped = false;
    this.#session.onSignal(() => {
      isStopped = true;
      consumer.interrupt();
    });
    while (this.count < this.#limit) {
      const polled = await consumer.poll(this.#timeoutMs).catch(asValue);
      if (isStopped) return;
      if (isKafkaError(polled)) return this.#reportEnd(polled);
      if (polled.length === 0)
        return this.#reportEnd(
          new KafkaError(ErrorCode.REQUEST_TIMED_OUT, undefined, `no record for ${this.#timeoutMs} ms`),
        );
      const { text, count, failure } = this.#format(polled.slice(0, this.#limit - this.count));
      if (!(await this.#session.write(text)))
        return this.#session.warn('Unable to write to standard out, closing consumer.');
      this.count += count;
      consumer.processed(polled[count - 1] as ConsumedRecord);
      if (failure !== undefined) throw failure;
    }
  }

  #reportEnd(error: Error): void {
    this.#session.warn(`ERROR Error processing message, terminating consumer process:\n${exceptionText(error)}`);
  }

  /** Formats the records up to the first failure, whose record counts too. */
  #format(records: readonly ConsumedRecord[]): { text: Buffer; count: number; failure?: Error } {
    const pieces: Buffer[] = [];
    let count = 0;
    for (const record of records) {
      count++;
      try {
        this.#formatter(record, pieces);
      } catch (error) {
        if (!isError<ScriptError>(error, 'ScriptError')) throw error;
        const failure = new ScriptError(
          `${record.topic}-${record.partition}, offset ${record.offset}: ${error.message}`,
          error.exception,
        );
        if (!this.#skipsErrors) return { text: Buffer.concat(pieces), count, failure };
        this.#session.warn(`ERROR A record is skipped: ${exceptionText(failure)}`);
      }
    }
    return { text: Buffer.concat(pieces), count };
  }
}
