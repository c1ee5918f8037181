/** What kafka-console-consumer and kafka-console-share-consumer have in common: the formatter, and when they end. */
import { asValue, isKafkaError, KafkaError, type ConsumedRecord } from '../../../client/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import { misuse, ScriptError } from '../failures.ts';
import { exceptionText } from '../java/exceptions.ts';
import { spellingOf } from '../options/deprecation.ts';
import type { OptionsOf } from '../options/options.ts';
import type { Session } from '../session.ts';
import { COORDINATOR_FORMATTERS } from './coordinator-formatters.ts';
import { defaultFormatter, FORMATTER_PROPERTIES, type Formatter } from './formatter.ts';

export const PRINTING_FLAGS = {
  'max-messages <count>': 'ends after this number of records',
  'timeout-ms <ms>': 'ends after this time without a record',
  'formatter <class>': "one of Apache Kafka's, such as org.apache.kafka.tools.consumer.OffsetsMessageFormatter",
  'formatter-property <name=value>': FORMATTER_PROPERTIES.join(', '),
  'formatter-config <file>': 'formatter properties',
  'key-deserializer <class>': 'such as org.apache.kafka.common.serialization.LongDeserializer',
  'value-deserializer <class>': 'likewise for values',
  'enable-systest-events': 'prints shutdown_complete at the end',
  'property <name=value>': 'older spelling of --formatter-property',
} as const;

type Options = OptionsOf<typeof PRINTING_FLAGS>;

interface RecordSource<R> {
  poll(maxWaitMs: number): Promise<R[]>;
  interrupt(): void;
}

export class RecordPrinter {
  readonly #options: Options;
  readonly #session: Session;
  readonly #formatter: Formatter;
  readonly #limit: number;
  readonly #timeoutMs: number;
  readonly #onError: 'skipped' | 'rejected' | undefined;
  #count = 0;

  /** @param onError what happens to a record that the formatter refuses; undefined ends the script */
  constructor(options: Options, session: Session, onError: 'skipped' | 'rejected' | undefined) {
    const limit = options.integer('max-messages') ?? -1;
    const timeoutMs = options.integer('timeout-ms', 64) ?? -1;
    this.#options = options;
    this.#session = session;
    this.#formatter = formatterIn(options, session);
    this.#limit = limit === -1 ? Infinity : limit;
    this.#timeoutMs = timeoutMs < 0 ? Infinity : timeoutMs;
    this.#onError = onError;
  }

  /**
   * Rejects only with an error of the formatter: after a timeout or an error of the broker, the originals exit with 0.
   * @param printed gets the records that stdout has taken, including those that the formatter has refused
   */
  async printFrom<R extends ConsumedRecord>(
    source: RecordSource<R>,
    printed: (records: readonly R[], refused: ReadonlySet<R>) => void,
  ): Promise<void> {
    let isStopped = false;
    this.#session.onSignal(() => {
      isStopped = true;
      source.interrupt();
    });
    while (this.#count < this.#limit) {
      const polled = await source.poll(this.#timeoutMs).catch(asValue);
      if (isStopped) return;
      if (isKafkaError(polled)) return this.#reportEnd(polled);
      if (polled.length === 0)
        return this.#reportEnd(
          new KafkaError(ErrorCode.REQUEST_TIMED_OUT, undefined, `no record for ${this.#timeoutMs} ms`),
        );
      const refused = new Set<R>();
      const { text, count, failure } = this.#format(polled.slice(0, this.#limit - this.#count), refused);
      if (!(await this.#session.write(text)))
        return this.#session.warn('Unable to write to standard out, closing consumer.');
      this.#count += count;
      printed(polled.slice(0, count), refused);
      if (failure !== undefined) throw failure;
    }
  }

  finish(): void {
    this.#session.warn(`Processed a total of ${this.#count} messages`);
    if (this.#options.has('enable-systest-events')) this.#session.print('shutdown_complete');
  }

  #reportEnd(error: Error): void {
    this.#session.warn(`ERROR Error processing message, terminating consumer process:\n${exceptionText(error)}`);
  }

  /** Formats the records up to the first failure, whose record counts too. */
  #format<R extends ConsumedRecord>(
    records: readonly R[],
    refused: Set<R>,
  ): { text: Buffer; count: number; failure?: Error } {
    const pieces: Buffer[] = [];
    let count = 0;
    for (const record of records) {
      count++;
      try {
        this.#formatter(record, pieces);
      } catch (error) {
        if (!(error instanceof ScriptError)) throw error;
        refused.add(record);
        const failure = new ScriptError(
          `${record.topic}-${record.partition}, offset ${record.offset}: ${error.message}`,
          error.exception,
        );
        if (this.#onError === undefined) return { text: Buffer.concat(pieces), count, failure };
        this.#session.warn(`ERROR A record is ${this.#onError}: ${exceptionText(failure)}`);
      }
    }
    return { text: Buffer.concat(pieces), count };
  }
}

function formatterIn(options: Options, session: Session): Formatter {
  const name = options.value('formatter') ?? 'kafka.tools.DefaultMessageFormatter';
  const [, kind] =
    /^(?:org\.apache\.kafka\.tools\.consumer|kafka\.tools)\.(Default|NoOp)MessageFormatter$/.exec(name) ?? [];
  const other = kind === 'NoOp' ? () => {} : COORDINATOR_FORMATTERS.get(name);
  if (kind === undefined && other === undefined)
    misuse(
      `--formatter ${name} is not supported, only Apache Kafka's DefaultMessageFormatter, NoOpMessageFormatter and those of the internal topics`,
    );
  const properties = new Map([
    ...session.properties(options.value('formatter-config')),
    ...(['key', 'value'] as const).flatMap((part) =>
      options.values(`${part}-deserializer`).map((each) => [`${part}.deserializer`, each] as const),
    ),
    ...options.pairs(spellingOf(options, session, ['property', 'formatter-property'])),
  ]);
  for (const key of properties.keys())
    if (!FORMATTER_PROPERTIES.includes(key)) session.warn(`WARN The formatter property ${key} has no effect`);
  return other ?? defaultFormatter(properties);
}
