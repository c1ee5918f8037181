import {
  allSucceeded,
  Consumer,
  consumerOptions,
  describeTopics,
  offsetsAt,
  readRanges,
  type Client,
  type ConsumedRecord,
  type ConsumerOptions,
  type OffsetRange,
  type Position,
  type TopicPartition,
} from '../../client/index.ts';
import type { Properties } from '../../config/index.ts';
import {
  isDecodeError,
  lastRecords,
  LF,
  Schemas,
  selection,
  type Filters,
  type Select,
  type ShownRecord,
} from '../../readable-records/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { counted } from '../output/text.ts';
import { pointInTime, UsageError } from '../session/arguments.ts';
import { REGISTRY_URL } from '../session/connection.ts';
import type { Session } from '../session/session.ts';
import { jsonFormat, templateFormat, type Format } from './record-formats.ts';

export interface ConsumeOptions extends Filters {
  readonly follow?: boolean;
  readonly last?: number;
  readonly from?: string;
  readonly offset?: number;
  readonly until?: string;
  readonly max?: number;
  readonly idle?: number;
  readonly partition?: readonly number[];
  readonly group?: string;
  readonly uncommitted?: boolean;
  readonly json?: boolean;
  readonly long?: boolean;
  readonly format?: string;
  readonly raw?: boolean;
}

const LONG_FORMAT = '%d  %t-%p@%o  %k  [%h]  %v\n';
/** A warning of one kind appears at most once in this time, ms. */
const WARNING_MS = 60_000;

type Reading = Omit<ConsumerOptions, 'topics' | 'random'> & { readonly start: Position };

/** One run of `ottla consume`. */
export class Consuming {
  readonly #session: Session;
  readonly #client: Client;
  readonly #options: ConsumeOptions;
  readonly #reading: Reading;
  readonly #format: Format;
  readonly #selection: Select;
  readonly #warnedAt = new Map<string, number>();
  #showsProgress = true;
  #read = 0;
  #printed = 0;

  constructor(session: Session, client: Client, properties: Properties, options: ConsumeOptions) {
    this.#session = session;
    this.#client = client;
    this.#options = options;
    this.#reading = readingOf(options, properties, client.clock.now());
    const { json, long, format = long === true ? LONG_FORMAT : '%v\n', raw, group } = options;
    this.#format = json === true ? jsonFormat : templateFormat(format, session.terminal.stdout.isTTY === true);
    const schemas = new Schemas(
      () => session.registry(),
      (error) => {
        if (isDecodeError(error)) this.#warn('bytes', `Some records are printed as bytes: ${error.message}`);
        else if (properties.has(REGISTRY_URL))
          throw new Error(`${error.message}\n--raw prints records without the registry`);
        else
          this.#warn(
            'registry',
            `Records with schemas are printed as bytes: ${error.message}. Use --schema-registry or --raw.`,
          );
      },
    );
    this.#selection = selection(options, raw === true ? undefined : schemas);
    if (group === undefined && properties.has('group.id'))
      session.output.note('The property group.id is not used; --group joins a group.');
  }

  async run(topics: readonly string[]): Promise<void> {
    const { last } = this.#options;
    const partitions = await this.#partitionsOf(topics);
    const stop = this.#session.stopSignal();
    const start = last === undefined ? this.#reading.start : await this.#printLast(partitions, last, stop);
    if (last === undefined || this.#follows) await this.#printFrom(topics, start, stop);
    if (!this.#follows) this.#session.reportInterruption();
    if (this.#printed > 0 || this.#follows || this.#session.terminal.stderr.isTTY !== true) return;
    this.#warn(
      'end',
      this.#read > 0 ? 'No record passes the filters.' : 'There are no records to read. --follow waits for new ones.',
    );
  }

  get #follows(): boolean {
    return this.#reading.end === undefined;
  }

  get #left(): number {
    return (this.#options.max ?? Infinity) - this.#printed;
  }

  async #partitionsOf(names: readonly string[]): Promise<TopicPartition[]> {
    const topics = await describeTopics(this.#client, names);
    const awaited = topics.filter(({ error }) => this.#follows && error?.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    for (const { name } of awaited) this.#session.output.note(`Waiting for topic ${name}, which does not exist yet.`);
    return allSucceeded(topics.filter((each) => !awaited.includes(each))).flatMap(({ name: topic, partitions }) =>
      [...new Set(this.#options.partition ?? partitions.keys())].map((partition) => ({ topic, partition })),
    );
  }

  /** Resolves to the position after the printed records. */
  async #printLast(partitions: readonly TopicPartition[], count: number, stop: AbortSignal): Promise<Position> {
    const { start, end = 'latest', isolation } = this.#reading;
    const starts = await offsetsAt(this.#client, partitions, start, isolation);
    const ends = await offsetsAt(this.#client, partitions, end, isolation);
    const ranges = partitions.map((each, at) => ({ ...each, offset: starts[at] ?? 0, end: ends[at] ?? 0 }));
    const read = (some: readonly OffsetRange[]) => readRanges(this.#client, some, this.#reading);
    for await (const outputs of lastRecords({ read, select: this.#select, stop }, ranges, count, (record) =>
      this.#format([record]),
    )) {
      const wanted = outputs.slice(0, this.#left);
      if (!(await this.#print(Buffer.concat(wanted), wanted.length)) || this.#left === 0) break;
    }
    return { offsets: ranges.map((range) => ({ ...range, offset: range.end })) };
  }

  async #printFrom(topics: readonly string[], start: Position, stop: AbortSignal): Promise<void> {
    const { idle = Infinity, group, from } = this.#options;
    const needsCommit = group !== undefined && from === undefined && this.#reading.offsetReset === 'none';
    const onUnavailable = this.#follows
      ? ({ message }: Error) => this.#warn('broker', `Still trying: ${message}`)
      : undefined;
    const consumer = new Consumer(this.#client, {
      ...this.#reading,
      topics,
      start: needsCommit ? undefined : start,
      onUnavailable,
      random: this.#session.environment.random,
    });
    stop.addEventListener('abort', () => consumer.interrupt());
    try {
      // The time that a group needs to assign partitions is not idle time.
      await consumer.assigned();
      while (this.#left > 0 && !stop.aborted && !consumer.isAtEnd) {
        const records = await consumer.poll(idle);
        const last = records.at(-1);
        if (last === undefined) break;
        const shown = (await this.#select(records)).slice(0, this.#left);
        if (shown.length > 0 && !(await this.#print(this.#format(shown), shown.length))) break;
        consumer.processed(this.#left === 0 ? (shown.at(-1) ?? last) : last);
      }
    } finally {
      await consumer.close();
    }
  }

  readonly #select = (records: readonly ConsumedRecord[]): Promise<readonly ShownRecord[]> => {
    this.#read += records.length;
    if (this.#showsProgress) this.#session.progress.show(`${counted(this.#read, 'record')} read`);
    return this.#selection(records);
  };

  /** Resolves to false if stdout is closed. */
  #print(output: Buffer, count: number): Promise<boolean> {
    const { stdout } = this.#session.terminal;
    // Progress erases the current line, in which a record or the program behind a pipe may have printed.
    if (!isFile(stdout)) {
      this.#session.progress.clear();
      this.#showsProgress = stdout.isTTY === true && output.at(-1) === LF;
    }
    this.#printed += count;
    return this.#session.output.write(output);
  }

  #warn(kind: string, text: string): void {
    const now = this.#client.clock.elapsed();
    if (now < (this.#warnedAt.get(kind) ?? -Infinity) + WARNING_MS) return;
    this.#warnedAt.set(kind, now);
    this.#session.progress.clear();
    this.#session.output.note(text);
  }
}

/** Node's stdout is a socket for pipes and terminals, and another stream for files. */
const isFile = (stdout: Session['terminal']['stdout']): boolean => !('setNoDelay' in stdout);

/** Throws UsageError and ClientPropertiesError. */
function readingOf(options: ConsumeOptions, properties: Properties, nowMs: number): Reading {
  const { from, until, offset, group, follow, idle, uncommitted, partition: partitions } = options;
  if (group === '') throw new UsageError('--group is empty');
  const configured = consumerOptions(new Map([...properties, ['group.id', group ?? '']]));
  const positionOf = (text: string): Position => {
    if (/^(earliest|beginning|start)$/i.test(text)) return 'earliest';
    return /^(latest|end|now)$/i.test(text) ? 'latest' : { timestampMs: pointInTime(text, nowMs) };
  };
  const start =
    offset === undefined
      ? positionOf(from ?? (configured.offsetReset === 'latest' ? 'latest' : 'earliest'))
      : { offset };
  const follows =
    follow === true || idle !== undefined || (from !== undefined && start === 'latest' && until === undefined);
  const isolation = uncommitted === true ? 'read_uncommitted' : (configured.isolation ?? 'read_committed');
  return { ...configured, partitions, isolation, start, end: follows ? undefined : positionOf(until ?? 'latest') };
}
