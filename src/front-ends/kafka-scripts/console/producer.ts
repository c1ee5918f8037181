/** kafka-console-producer (Kafka's ConsoleProducer). */
import { addAbortSignal } from 'node:stream';
import { asValue, isKafkaError, Producer, producerOptions } from '../../../client/index.ts';
import { readLines } from '../../../schemas/readable-records/index.ts';
import type { Properties } from '../../../config/index.ts';
import { BROKER_FLAGS, withServers } from '../connecting.ts';
import { misuse } from '../failures.ts';
import { exceptionText } from '../java/exceptions.ts';
import { spellingOf } from '../options/deprecation.ts';
import type { OptionsOf } from '../options/options.ts';
import { scriptWithFlags } from '../script.ts';
import type { Session } from '../session.ts';
import { LineReader, READER_PROPERTIES } from './line-reader.ts';

const flags = {
  ...BROKER_FLAGS,
  'topic <name>': 'required',
  'reader-property <name=value>': READER_PROPERTIES.join(', '),
  'reader-config <file>': 'reader properties',
  'line-reader <class>': 'only LineMessageReader',
  'command-property <name=value>': 'a client property; repeatable',
  sync: 'sends one record at a time, and exits with 1 at the first failure',
  'compression-codec [codec]': 'none, gzip (without a value), snappy, lz4 or zstd',
  'request-required-acks <acks>': 'sets acks',
  'timeout <ms>': 'sets linger.ms',
  'batch-size <bytes>': 'sets batch.size',
  'request-timeout-ms <ms>': 'sets request.timeout.ms',
  'max-block-ms <ms>': 'sets max.block.ms',
  'max-memory-bytes <bytes>': 'sets buffer.memory',
  'message-send-max-retries <count>': 'has no effect: delivery.timeout.ms limits the retries',
  'retry-backoff-ms <ms>': 'has no effect',
  'metadata-expiry-ms <ms>': 'has no effect',
  'socket-buffer-size <bytes>': 'has no effect',
  'property <name=value>': 'older spelling of --reader-property',
  'producer-property <name=value>': 'older spelling of --command-property',
  'producer.config <file>': 'older spelling of --command-config',
  'max-partition-memory-bytes <bytes>': 'older spelling of --batch-size',
} as const;

type Options = OptionsOf<typeof flags>;

const PROPERTY_FLAGS = [
  ['request-required-acks', 'acks'],
  ['timeout', 'linger.ms'],
  ['batch-size', 'batch.size'],
  ['max-partition-memory-bytes', 'batch.size'],
  ['request-timeout-ms', 'request.timeout.ms'],
  ['max-block-ms', 'max.block.ms'],
  ['max-memory-bytes', 'buffer.memory'],
] as const;

/** These tune Java's client and do not change the records, so a script that has them still runs. */
const WITHOUT_EFFECT = [
  'message-send-max-retries',
  'retry-backoff-ms',
  'metadata-expiry-ms',
  'socket-buffer-size',
] as const;

const NOTICE = ['Warning:', 'is'] as const;

export const kafkaConsoleProducer = scriptWithFlags({
  purpose: 'Sends each line of stdin as a record.',
  flags,
  aliases: { 'broker-list': 'bootstrap-server' },
  async run(options: Options, session) {
    const topic = options.required('topic');
    const properties = producerProperties(options, session);
    const reader = new LineReader(topic, readerProperties(options, session));
    if (options.has('max-partition-memory-bytes'))
      session.print(
        'Warning: --max-partition-memory-bytes is deprecated and will be removed in Apache Kafka 5.0. Use --batch-size instead.',
      );
    // Without --sync, the original reports a failed record, continues, and exits with 0.
    const report: Report = (error, line) =>
      session.warn(`ERROR Error when sending message to topic ${topic} from line ${line}: ${exceptionText(error)}`);
    const onFailed = options.has('sync') ? undefined : report;
    const client = await session.client(properties, { clientId: 'console-producer' });
    const producer = new Producer(client, {
      ...producerOptions(properties),
      onFailed,
      onIncident: ({ message }) => session.warn(`WARN ${message}`),
    });
    try {
      await sendLines(inputOf(session), reader, producer, onFailed);
    } finally {
      await producer.flush();
      await producer.confirm();
    }
  },
});

type Report = (error: Error, line: number) => void;

function producerProperties(options: Options, session: Session): Properties {
  const given = options.pairs(spellingOf(options, session, ['producer-property', 'command-property'], NOTICE));
  const file = options.value(spellingOf(options, session, ['producer.config', 'command-config'], NOTICE));
  for (const [flag, name] of PROPERTY_FLAGS) if (options.has(flag)) given.set(name, options.required(flag));
  if (options.has('compression-codec')) given.set('compression.type', options.value('compression-codec') || 'gzip');
  for (const flag of WITHOUT_EFFECT)
    if (options.integer(flag, 64) !== undefined) session.warn(`WARN --${flag} has no effect`);
  const all = session.clientProperties(file, given);
  // The original fails too, because it starts no transaction.
  if (all.get('transactional.id')) misuse('transactional.id is not supported');
  return withServers(all, options.required('bootstrap-server'));
}

function readerProperties(options: Options, session: Session): Properties {
  const name = options.value('line-reader');
  if (name !== undefined && !/^(org\.apache\.)?kafka\.tools\.(ConsoleProducer\$)?LineMessageReader$/.test(name))
    misuse(`--line-reader ${name} is not supported: Ottla cannot load Java classes`);
  const given = options.pairs(spellingOf(options, session, ['property', 'reader-property'], NOTICE));
  const properties = new Map([...session.properties(options.value('reader-config')), ...given]);
  for (const key of properties.keys())
    if (!READER_PROPERTIES.includes(key)) session.warn(`WARN The reader property ${key} has no effect`);
  return properties;
}

/** The lines of stdin, until its end or a signal. A line that a signal cuts off is not returned. */
async function* inputOf(session: Session): AsyncGenerator<readonly Buffer[]> {
  const { stdin, stdout } = session.terminal;
  const prompt = (): unknown => stdin.isTTY && stdout.isTTY && session.write('>');
  const stopping = new AbortController();
  session.onSignal(() => stopping.abort());
  try {
    prompt();
    for await (const lines of readLines(addAbortSignal(stopping.signal, stdin))) {
      yield lines;
      prompt();
    }
  } catch (error) {
    if (!stopping.signal.aborted) throw error;
  }
}

/** @param onFailed undefined to wait for each record, and to throw its error */
async function sendLines(
  input: AsyncIterable<readonly Buffer[]>,
  reader: LineReader,
  producer: Producer,
  onFailed: Report | undefined,
): Promise<void> {
  let opened: number | Error | undefined;
  for await (const lines of input) {
    // Only a record creates a missing topic; an empty input does not.
    if (typeof opened !== 'number') opened = await producer.open(reader.topic).catch(asValue);
    const failure = isKafkaError(opened) ? opened : undefined;
    if (failure !== undefined && onFailed === undefined) throw failure;
    for (const line of lines) {
      const record = reader.read(line);
      if (failure !== undefined) onFailed?.(failure, reader.lineNumber);
      else if (!producer.write(record, reader.lineNumber)) await producer.drained();
      if (onFailed === undefined) await producer.flush();
    }
  }
}
