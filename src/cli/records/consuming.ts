import { listed } from '../../base/index.ts';
import {
  allSucceeded,
  asValue,
  byPartition,
  Consumer,
  describeNewestTopics,
  describeTopics,
  offsetsAt,
  offsetsText,
  partitionName,
  readRanges,
  ReadSamples,
  Replacements,
  startOffsetsAt,
  type Client,
  type ConsumedRecord,
  type OffsetRange,
  type Position,
  type TopicPartition,
} from '../../client/index.ts';
import type { Properties } from '../../config/index.ts';
import {
  csvOf,
  isDecodeError,
  lastRecords,
  LF,
  MAX_FURTHER_READS,
  Schemas,
  selection,
  UNREAD_FIELDS,
  type FileDecoders,
  type Select,
  type ShownRecord,
} from '../../schemas/readable-records/index.ts';
import type { BareSerde } from '../../schemas/serde/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { counted } from '../output/text.ts';
import { REGISTRY_URL } from '../session/connection.ts';
import type { Session } from '../session/session.ts';
import { readingOf, type ConsumeOptions, type Reading } from './reading.ts';
import type { SchemaFiles } from './schema-files.ts';
import { csvFormat, jsonFormat, templateFormat, type Format } from './record-formats.ts';

const LONG_FORMAT = '%d  %t-%p@%o  %k  [%h]  %v\n';
/** A warning of one kind appears at most once in this time, ms. */
const WARNING_MS = 60_000;

/** With --idle, the time between two checks whether the consumer has reached the end, ms. */
const IDLE_CHECK_MS = 250;

const SLICE_RECORDS = 200;

type Partition = TopicPartition & { readonly topicId: string };

const MAX_NAMED = 10;

/** One run of `ottla consume`. */
export class Consuming {
  readonly #session: Session;
  readonly #client: Client;
  readonly #options: ConsumeOptions;
  readonly #reading: Reading;
  readonly #format: Format;
  /** The line before the first record. */
  readonly #head: string | undefined;
  readonly #selection: Select;
  readonly #samples: ReadSamples;
  readonly #warnedAt = new Map<string, number>();
  readonly #replacements = new Replacements();
  #furtherReads = 0;
  #showsProgress = true;
  #hasUnreadFields = false;
  #read = 0;
  #printed = 0;

  constructor(session: Session, client: Client, properties: Properties, options: ConsumeOptions, files: SchemaFiles) {
    this.#session = session;
    this.#client = client;
    this.#options = options;
    this.#samples = new ReadSamples(client);
    const reading = readingOf(options, properties, client.clock.now(), session.output);
    // The next run of a group gets the replacements.
    const needsAllKeys = reading.end !== undefined && options.group === undefined;
    this.#reading = {
      ...reading,
      onIncident: session.report,
      onGap: needsAllKeys ? this.#replacements.onGap : undefined,
    };
    const { json, long, format = long === true ? LONG_FORMAT : '%v\n', raw, group } = options;
    const isTerminal = session.terminal.stdout.isTTY === true;
    const csv = (options.csv ?? options.columns) === undefined ? undefined : csvOf(options.columns ?? []);
    this.#head = csv?.head;
    this.#format = csv
      ? csvFormat(csv.line, isTerminal)
      : json === true
        ? jsonFormat
        : templateFormat(format, isTerminal);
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
    const decoderOf = (serde: BareSerde | undefined): FileDecoders['key'] =>
      serde &&
      ((bytes) => {
        try {
          return bytes === null ? undefined : serde.decode(bytes);
        } catch (error) {
          return void this.#warn('bytes', `Some records are printed as bytes: ${(error as Error).message}`);
        }
      });
    this.#selection = selection(options, raw === true ? undefined : schemas, this.#reportUnreadFields, {
      key: decoderOf(files.key),
      value: decoderOf(files.value),
    });
    if (group === undefined && properties.has('group.id'))
      session.output.note('The property group.id is not used; --group joins a group.');
  }

  async run(topics: readonly string[]): Promise<void> {
    const { last } = this.#options;
    const partitions = await this.#partitionsOf(topics);
    const stop = this.#session.stopSignal();
    if (this.#head !== undefined) await this.#print(Buffer.from(this.#head), 0);
    if (!this.#follows) await this.#noteOpenTransactions(partitions);
    if (!this.#follows || last !== undefined) await this.#checkOffset(partitions);
    const start = last === undefined ? this.#reading.start : await this.#printLast(partitions, last, stop);
    if (last === undefined || this.#follows) await this.#printFrom(partitions, topics, start, stop);
    if (!this.#follows) this.#session.reportInterruption();
    // --idle has ended the command. A topic can have been deleted meanwhile.
    else if (this.#left > 0 && !stop.aborted)
      await this.#noteOpenTransactions(partitions).catch((error: unknown) =>
        this.#session.output.note(`It is unknown whether an open transaction hides records: ${asValue(error).message}`),
      );
    // A signal is the usual end of --follow, which then has the exit code 0.
    if (this.#follows || !stop.aborted) await this.#confirmSamples();
    // A topic that never came into being is not an empty one.
    const awaited = topics.filter((name) => !partitions.some(({ topic }) => topic === name));
    if (awaited.length > 0 && this.#left > 0 && !stop.aborted)
      allSucceeded(await describeTopics(this.#client, awaited));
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

  async #partitionsOf(names: readonly string[]): Promise<Partition[]> {
    const topics = await describeNewestTopics(this.#client, names);
    const awaited = topics.filter(({ error }) => this.#follows && error?.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    for (const { name } of awaited) this.#session.output.note(`Waiting for topic ${name}, which does not exist yet.`);
    return allSucceeded(topics.filter((each) => !awaited.includes(each))).flatMap(
      ({ name: topic, id: topicId, partitions }) =>
        [...new Set(this.#options.partition ?? partitions.keys())].map((partition) => ({ topic, topicId, partition })),
    );
  }

  /** Committed records can lie behind the first record of an open transaction, where no consumer sees them yet. */
  async #noteOpenTransactions(partitions: readonly TopicPartition[]): Promise<void> {
    if (this.#reading.isolation !== 'read_committed') return;
    const ends = await offsetsAt(this.#client, partitions, this.#reading.end ?? 'latest', 'read_uncommitted');
    const stableEnds = await offsetsAt(this.#client, partitions, 'latest', 'read_committed');
    const hidden = partitions.flatMap((each, at) => {
      const [start = 0, end = 0] = [stableEnds[at], ends[at]];
      return start < end ? [`${partitionName(each)} at ${offsetsText(start, end)}`] : [];
    });
    if (hidden.length > 0)
      this.#session.output.note(
        `An open transaction hides the records of ${listed(hidden, MAX_NAMED)}. --uncommitted prints them.`,
      );
  }

  /** A range that starts after its end is never fetched, so no leader refuses its offset. */
  async #checkOffset(partitions: readonly TopicPartition[]): Promise<void> {
    const { offset = 0 } = this.#options;
    if (offset === 0) return;
    const ends = await offsetsAt(this.#client, partitions, 'latest', 'read_uncommitted');
    const shorter = partitions.flatMap((each, at) =>
      (ends[at] ?? 0) < offset ? [`${partitionName(each)} at ${ends[at]}`] : [],
    );
    if (shorter.length === 0) return;
    const message = `--offset ${offset} is after the end of ${listed(shorter, MAX_NAMED)}`;
    // Partitions differ in length, so the offset is wrong only if none has it.
    if (shorter.length === partitions.length) this.#session.output.fail(message);
    else this.#session.output.note(`${message}.`);
  }

  /** Resolves to the position after the printed records. */
  async #printLast(partitions: readonly Partition[], count: number, stop: AbortSignal): Promise<Position> {
    const { start, end = 'latest', isolation } = this.#reading;
    const logStarts = await offsetsAt(this.#client, partitions, 'earliest', isolation);
    const starts = start === 'earliest' ? logStarts : await startOffsetsAt(this.#client, partitions, start, isolation);
    const ends = await offsetsAt(this.#client, partitions, end, isolation);
    const ranges = partitions.map((each, at) => ({
      ...each,
      offset: Math.max(starts[at] ?? 0, logStarts[at] ?? 0),
      end: ends[at] ?? 0,
    }));
    const partitionOf = byPartition(partitions);
    const read = (parts: readonly OffsetRange[]) =>
      readRanges(
        this.#client,
        parts.map((each) => ({ ...each, topicId: partitionOf(each)?.topicId })),
        this.#reading,
      );
    for await (const outputs of lastRecords({ read, select: this.#select, stop }, ranges, count, (record) =>
      this.#format([record]),
    )) {
      const wanted = outputs.slice(0, this.#left);
      if (!(await this.#print(Buffer.concat(wanted), wanted.length)) || this.#left === 0) break;
    }
    if (this.#printed < count && this.#left > 0 && !stop.aborted)
      this.#reportUnread(this.#replacements.takeAfter(ranges));
    const { offset = 0 } = this.#options;
    const deleted = partitions.flatMap((each, at) => {
      const logStart = logStarts[at] ?? 0;
      return offset > 0 && offset < logStart ? [`${partitionName(each)} at ${offsetsText(offset, logStart)}`] : [];
    });
    if (deleted.length > 0 && this.#printed < count && this.#left > 0 && !stop.aborted)
      this.#session.output.fail(`the records of ${listed(deleted, MAX_NAMED)} were deleted before they were read`);
    // The start can lie behind an open transaction, and so after the end. --offset can also be after the end of a log.
    const isBehind = this.#follows && ranges.some((range) => range.offset > range.end);
    const limits = isBehind ? await offsetsAt(this.#client, partitions, 'latest', 'read_uncommitted') : ends;
    return {
      offsets: ranges.map((range, at) => ({
        ...range,
        offset: Math.max(range.end, Math.min(range.offset, limits[at] ?? 0)),
      })),
    };
  }

  /** Returns the ranges that remain to be read. By default the end stays, because the new records can be the command's own output. */
  readonly #continueAfter = (ranges: readonly OffsetRange[]): OffsetRange[] => {
    const rest = this.#replacements.takeAfter(ranges);
    if (this.#options.catchUp === true && this.#furtherReads++ < MAX_FURTHER_READS) return rest;
    this.#reportUnread(rest);
    return [];
  };

  #reportUnread(rest: readonly OffsetRange[]): void {
    if (rest.length === 0) return;
    const { catchUp = false, last, until } = this.#options;
    const names = listed(rest.map(partitionName), MAX_NAMED);
    const advice =
      (last ?? until) === undefined ? ' --catch-up prints those too, even if they come from this pipe.' : '';
    if (catchUp)
      this.#session.report({
        kind: 'lost',
        message: `keys may be missing in ${names}, because compaction replaces records faster than they are read`,
      });
    else
      this.#warn(
        'keys',
        `Keys may be missing in ${names}, if compaction has replaced their records by later ones.${advice}`,
      );
  }

  async #printFrom(
    partitions: readonly TopicPartition[],
    topics: readonly string[],
    start: Position,
    stop: AbortSignal,
  ): Promise<void> {
    const { group, from } = this.#options;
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
      while (this.#left > 0 && !stop.aborted && !this.#endsHere(consumer)) {
        const records = await this.#poll(consumer, stop);
        const last = records.at(-1);
        if (last === undefined && consumer.isAtEnd) continue;
        if (last === undefined) break;
        const { output, count, lastShown = last } = await this.#outputOf(records);
        if (count > 0 && !(await this.#print(output, count))) break;
        consumer.processed(this.#left === 0 ? lastShown : last);
        // If this check fails, the next one covers its records too.
        if (this.#samples.isDue) await this.#confirmSamples().catch(asValue);
      }
      if (group !== undefined && consumer.isAtEnd) this.#noteOtherMembers(partitions, consumer);
    } catch (error) {
      // The first error is the cause; that of the commit must not replace it.
      await consumer.close().catch(({ message }: Error) => this.#session.output.fail(message));
      throw error;
    }
    await consumer.close();
  }

  /** Works in slices, so that decoded values are garbage before a collection has to copy them. */
  async #outputOf(
    records: readonly ConsumedRecord[],
  ): Promise<{ output: Buffer; count: number; lastShown: ConsumedRecord | undefined }> {
    const pieces: Buffer[] = [];
    let count = 0;
    let lastShown: ConsumedRecord | undefined;
    for (let at = 0; at < records.length && count < this.#left; at += SLICE_RECORDS) {
      const shown = (await this.#select(records.slice(at, at + SLICE_RECORDS))).slice(0, this.#left - count);
      pieces.push(this.#format(shown));
      count += shown.length;
      lastShown = shown.at(-1) ?? lastShown;
    }
    return { output: Buffer.concat(pieces), count, lastShown };
  }

  #endsHere(consumer: Consumer): boolean {
    if (consumer.isAtEnd) consumer.readOn(this.#continueAfter);
    return consumer.isAtEnd;
  }

  async #confirmSamples(): Promise<void> {
    (await this.#samples.confirm()).forEach(this.#session.report);
  }

  /** Resolves to no records at the end. A slow or stopped broker does not make the topics idle. */
  async #poll(consumer: Consumer, stop: AbortSignal): Promise<ConsumedRecord[]> {
    const { idle = Infinity } = this.#options;
    let records = await consumer.poll(idle);
    if (idle === Infinity) return records;
    const deadline = this.#client.deadline();
    while (records.length === 0 && !stop.aborted) {
      const { positions } = consumer;
      // A former leader that is cut off from the controller gets no more records.
      await this.#client.newestMetadata(positions.map(({ topic }) => topic));
      const ends = await offsetsAt(this.#client, positions, 'latest', this.#reading.isolation);
      const behind = positions.filter(({ offset }, at) => offset < (ends[at] ?? 0));
      if (behind.length === 0) break;
      if (deadline.leftMs === 0)
        throw new Error(`the records of ${listed(behind.map(partitionName), MAX_NAMED)} did not arrive`);
      records = await consumer.poll(IDLE_CHECK_MS);
    }
    return records;
  }

  #noteOtherMembers(partitions: readonly TopicPartition[], { positions }: Consumer): void {
    const isOwn = byPartition(positions);
    const others = partitions.filter((each) => isOwn(each) === undefined).map(partitionName);
    if (others.length > 0) this.#session.output.note(`Other members of the group read ${listed(others, MAX_NAMED)}.`);
  }

  readonly #select = (records: readonly ConsumedRecord[]): Promise<readonly ShownRecord[]> => {
    this.#read += records.length;
    this.#samples.add(records);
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

  readonly #reportUnreadFields = (record: ShownRecord, misfit: string | undefined): void => {
    if (this.#hasUnreadFields) return;
    this.#hasUnreadFields = true;
    const first = `${partitionName(record)} at offset ${record.offset}`;
    this.#session.progress.clear();
    this.#session.output.fail(
      misfit === undefined
        ? `the fields of some records, such as ${first}, are unknown: ${UNREAD_FIELDS}`
        : `the filter cannot decide on some records, such as ${first}: ${misfit}`,
    );
  };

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
