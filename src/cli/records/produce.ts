import { resolve } from 'node:path';
import { Command, Option } from 'commander';
import { describeConfigs, describeTopics, Producer, producerOptions, type Client } from '../../client/index.ts';
import { ENCODINGS, formOf, jsonIn } from '../../schemas/readable-records/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { COMPRESSION_TYPES, type CompressionType } from '../../wire/records/index.ts';
import { counted } from '../output/text.ts';
import type { Define } from '../session/action.ts';
import { assignment, oneOf, repeated, UsageError, wholeNumber } from '../session/arguments.ts';
import type { Session } from '../session/session.ts';
import { Input } from './input.ts';
import { RecordChecks, type CheckOptions } from './record-checks.ts';
import { unescaped } from './record-formats.ts';
import { framingOf, recordParser, type ParseRecord, type ParserOptions } from './record-parser.ts';
import { importOptions, schemaFileOptions } from './schema-files.ts';

interface ProduceOptions extends ParserOptions, CheckOptions {
  readonly compression?: CompressionType;
}

/** The number of lines in which a forgotten `--json` is looked for, so that large inputs are not parsed. */
const JUDGED_LINES = 1_000;

const NOT_LINES = ['json', 'jsonValues', 'whole'];

export function produceCommand(define: Define): Command {
  const command = new Command('produce')
    .description('send records: by default each line of stdin as one value')
    .argument('<topic>')
    .argument('[file...]', 'default: stdin')
    .option('--json', 'read records as `consume --json` prints them: {"key": …, "value": …, "headers": …}')
    .addOption(new Option('--json-values', 'send each JSON value, or each element of a list').conflicts('json'))
    .addOption(
      new Option('--whole', 'send each file unchanged as one value').conflicts(['json', 'jsonValues', 'encoding']),
    )
    .option('--encoding <name>', `${ENCODINGS.join(', ')} (default: UTF-8 or UTF-16)`, oneOf(ENCODINGS))
    .option('-k, --key <text>', 'the key of all records')
    .addOption(
      new Option('-K, --key-separator <text>', 'each line is a key, this text and a value')
        .argParser(unescaped)
        .conflicts(['key', ...NOT_LINES]),
    )
    .addOption(new Option('--null <text>', 'a key or value with this text is null').conflicts(NOT_LINES))
    .option('-H, --header <name=value>', 'a header of all records; can be repeated', repeated(assignment))
    .option('-p, --partition <number>', 'the partition of all records (default: chosen by the key)', wholeNumber(0))
    .addOption(new Option('--repartition', 'ignore "partition" in the records of --json').conflicts('partition'))
    .option('-z, --compression <type>', COMPRESSION_TYPES.join(', '), oneOf(COMPRESSION_TYPES))
    .option(
      '--value-schema [subject]',
      'encode JSON by a registered schema: SUBJECT, SUBJECT:VERSION or ID (default TOPIC-value)',
    )
    .option('--key-schema [subject]', 'likewise for keys (default TOPIC-key)')
    .option('--value-message <name>', 'the Protobuf message (default: the first)')
    .option('--key-message <name>', 'likewise for keys')
    .option('--without-schema', 'do not check that keys and values use the schema of the topic')
    .option('--allow-expired', 'send records whose timestamps are beyond the retention of the topic');
  for (const option of schemaFileOptions('encode'))
    command.addOption(option.conflicts(option.attributeName().replace('File', '')));
  for (const option of importOptions()) command.addOption(option);
  return define(command, produce);
}

async function produce(
  session: Session,
  topic: string,
  files: readonly string[],
  options: ProduceOptions,
): Promise<void> {
  checkUsage(session, files, options);
  const client = await session.client();
  const configured = producerOptions(await session.properties());
  const producer = new Producer(client, {
    ...configured,
    compression: options.compression ?? configured.compression,
    onIncident: session.report,
  });
  const parse = await recordParser(session, topic, options);
  const isNew = await isCreatedOnUse(client, topic);
  const partitions = await producer.open(topic);
  if (isNew) session.output.note(`Created topic ${topic} with ${counted(partitions, 'partition')}.`);
  if ((options.partition ?? 0) >= partitions)
    throw new Error(
      `${topic} has no partition ${options.partition}: it has ${counted(partitions, 'partition')}, from 0`,
    );
  const checks = new RecordChecks(session, topic, options);
  const run = { session, producer, parse, checks, partitions, options, stop: session.stopSignal() };
  try {
    for (const path of files.length === 0 ? ['-'] : files) if (!run.stop.aborted) await sendFile(run, path);
  } finally {
    await producer.confirm();
  }
  session.progress.clear();
  session.reportInterruption();
  await session.output.result(
    { topic, records: producer.delivered },
    `Sent ${counted(producer.delivered, 'record')} to ${topic}.`,
  );
}

function checkUsage({ environment, terminal }: Session, files: readonly string[], options: ProduceOptions): void {
  const { keySeparator, keySchemaFile, keySchema = keySchemaFile, key, json } = options;
  if (keySeparator === '') throw new UsageError('--key-separator is empty');
  if (keySchema !== undefined && (key ?? keySeparator ?? json) === undefined)
    throw new UsageError('--key-schema needs --key, --key-separator or --json');
  for (const path of files.filter((each) => each !== '-')) {
    const info = environment.fs.info(resolve(terminal.cwd(), path));
    if (info === undefined)
      throw new UsageError(`the file ${path} does not exist; to send a text, use: echo TEXT | ottla produce TOPIC`);
    if (info.isDirectory) throw new UsageError(`${path} is a folder`);
  }
}

/** False if the topic exists. Rejects if the broker creates no topics, where a producer would wait until its timeout. */
async function isCreatedOnUse(client: Client, topic: string): Promise<boolean> {
  const error = (await describeTopics(client, [topic]))[0]?.error;
  if (error?.code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) return false;
  const { brokers } = await client.metadata([]);
  const [broker] = await describeConfigs(client, [{ type: 'broker', name: `${brokers[0]?.nodeId}` }]).catch(() => []);
  if (broker?.configs.some(({ name, value }) => name === 'auto.create.topics.enable' && value === 'false')) throw error;
  return true;
}

interface Run {
  readonly session: Session;
  readonly producer: Producer;
  readonly parse: ParseRecord;
  readonly checks: RecordChecks;
  readonly partitions: number;
  readonly options: ProduceOptions;
  readonly stop: AbortSignal;
}

/** Resolves when all records are acknowledged. After a bad line it sends those before it, and rejects. */
async function sendFile(run: Run, path: string): Promise<void> {
  const { producer } = run;
  const unread = await writeRecords(run, path);
  await producer.flush().catch(() => undefined);
  const failure = producer.failure ?? unread;
  if (failure === undefined) return;
  const { error, tag: line } = failure;
  const sent = `${counted(producer.delivered, 'record')} ${producer.delivered === 1 ? 'was' : 'were'} sent`;
  const others = failure !== unread && run.partitions > 1 ? ', to other partitions possibly also from later lines' : '';
  error.message = `${path === '-' ? '' : `${path}, `}line ${line}: ${error.message}\n${sent}${others}`;
  throw error;
}

/** Resolves to the first error with its line. */
async function writeRecords(
  { session, producer, parse, checks, partitions, options, stop }: Run,
  path: string,
): Promise<Producer['failure']> {
  const isTyped = path === '-' && session.terminal.stdin.isTTY === true;
  if (isTyped) session.output.note('Type one record in each line, and end with Ctrl-D.');
  const input = new Input(session, path, stop);
  let line: number | undefined;
  let toJudge = (options.json ?? options.whole) === true ? 0 : JUDGED_LINES;
  const { key, keySeparator, header, valueSchema, valueSchemaFile } = options;
  const isJsonLines = /\.(jsonl|ndjson)$/i.test(path) && framingOf(options) === 'lines' && keySeparator === undefined;
  const isPlain =
    !isJsonLines && (key ?? keySeparator ?? header ?? valueSchema ?? valueSchemaFile ?? options.null) === undefined;
  try {
    for await (const items of input.items(framingOf(options), options.encoding)) {
      for (const item of items) {
        line = item.line;
        if (toJudge-- > 0 && item.bytes.includes('"') && formOf(item.bytes) === 'record') {
          toJudge = 0;
          session.output.note(
            `Warning: line ${line} looks like a record, but is sent as one value. --json reads its key, value and headers.`,
          );
        }
        const parsed = parse(item, partitions);
        const record = 'then' in parsed ? await parsed : parsed;
        if (isJsonLines && record.value !== null && valueSchema === undefined) checkJsonLine(item.bytes);
        const checking = checks.check(record);
        if (checking !== undefined) await checking;
        if (!producer.write(record, line)) await producer.drained();
        else if (isPlain && toJudge <= 0 && input.further !== undefined && checks.isFree)
          producer.writeValues(record, input.further);
      }
      line = undefined;
      if (isTyped) await producer.flush();
      else session.progress.show(`${counted(producer.delivered, 'record')} sent`);
    }
  } catch (error) {
    if (!((error as Error).name === 'AbortError')) return { error: error as Error, tag: line ?? input.line };
  }
  if (input.blankLines > 0 && !isTyped) {
    session.progress.clear();
    const place = path === '-' ? '' : ` of ${path}`;
    session.output.note(`Skipped ${counted(input.blankLines, 'blank line')}${place}. --encoding binary sends them.`);
  }
  return undefined;
}

function checkJsonLine(line: Buffer): void {
  try {
    jsonIn(line);
  } catch (cause) {
    throw new Error(`${(cause as Error).message}. To send any lines, name the file .txt`, { cause });
  }
}
