/** Notes which client has written which offsets, and later passes those records to the checks of keys and encodings. */
import { inSlices, messageOf, Sequence, systemClock } from '../../base/index.ts';
import type { Topic } from '../../metadata/index.ts';
import type { Input } from '../../wire/index.ts';
import { CreatePartitions, Metadata, Produce, type ProduceRequest } from '../../wire/messages/index.ts';
import type { Exchange } from '../traffic/exchange.ts';
import type { Outcome } from '../traffic/outcome.ts';
import type { Check, CheckContext } from './check.ts';
import type { SeenRequest } from '../traffic/clients.ts';
import type { Encodings } from './encodings.ts';
import { hasKeyedPartitions, Keys } from './keys.ts';
import { partitionsProduced } from '../traffic/produced.ts';
import type { Report } from './report.ts';
import { dataBatches } from '../traffic/stored-records.ts';
import type { Layout, WrittenRange } from './written-range.ts';

/** With this many ranges, the records are checked in the background. Twice as many are not kept. */
const MANY_RANGES = 100_000;

interface WrittenTopic {
  layout: Layout;
  hasKeys: boolean;
  /** The last unchecked range of each partition. */
  readonly last: (WrittenRange | undefined)[];
}

export class Writes implements Check {
  readonly apis = [Produce, Metadata, CreatePartitions];
  readonly #context: CheckContext;
  readonly #keys: Keys;
  readonly #encodings: Encodings;
  readonly #topics = new Map<string, WrittenTopic>();
  readonly #unchecked = new Set<WrittenRange>();
  readonly #scans = new Sequence();

  constructor(context: CheckContext, encodings: Encodings) {
    this.#context = context;
    this.#keys = new Keys(context.report);
    this.#encodings = encodings;
  }

  requested(exchange: Exchange, request: SeenRequest): Outcome | undefined {
    if (exchange.api.apiKey === Metadata.request.apiKey) return { answered: (result) => this.#described(result) };
    const growth = exchange.bodyOf(CreatePartitions.request);
    if (growth !== undefined) return { answered: () => this.#grown(growth.topics) };
    const body = exchange.bodyOf(Produce.request);
    if (body === undefined) return undefined;
    if (body.acks === 0) return { handled: () => this.#written(body, request, undefined) };
    return { answered: (result) => this.#written(body, request, result) };
  }

  /** Checks the records in slices. Those without a readable log stay for the next time. */
  scan(): Promise<void> {
    return this.#scans.run(async () => {
      const steps = this.#steps([...this.#unchecked]);
      let isOver = false;
      const encodings = this.#encodings;
      const untilDue = function* (): Generator<void, void, undefined> {
        while (!encodings.isDue && !(isOver = steps.next().done === true)) yield;
      };
      do {
        await inSlices(systemClock, untilDue());
        await encodings.check();
      } while (!isOver);
    });
  }

  /** Checks the records of these topics at once, because a request is about to delete them. */
  scanNow(topicIds: ReadonlySet<string>): void {
    const steps = this.#steps([...this.#unchecked].filter(({ topic }) => topicIds.has(topic.id)));
    while (steps.next().done !== true);
  }

  standing(report: Report): void {
    const { stored } = this.#context;
    for (const range of this.#unchecked)
      if (stored.readableLogOf(range) === undefined) this.#blind(report, range, 'could not be read');
  }

  clear(): void {
    this.#unchecked.clear();
    for (const [topicId, { last }] of this.#topics) {
      last.length = 0;
      if (this.#context.stored.topicOf({ topicId }) === undefined) this.#topics.delete(topicId);
    }
    this.#keys.clear();
    this.#encodings.clear();
  }

  /** Notes the numbers of partitions that clients learn. */
  #described(result: unknown): void {
    for (const named of (result as Input<typeof Metadata.response>).topics ?? []) {
      const topic = this.#context.stored.topicOf(named);
      const partitions = named.partitions?.length ?? 0;
      if (topic !== undefined && partitions > 0) this.#topicOf(topic, partitions);
    }
  }

  #grown(topics: readonly { readonly name: string }[]): void {
    for (const topic of topics.flatMap((named) => this.#context.stored.topicOf(named) ?? []))
      this.#topicOf(topic, topic.partitions.length);
  }

  #topicOf({ id, name }: Topic, partitions: number): WrittenTopic {
    const known = this.#topics.get(id);
    if (known?.layout.partitions === partitions) return known;
    const layout = { partitions, sinceMs: known === undefined ? -Infinity : systemClock.elapsed() };
    const topic = { layout, hasKeys: hasKeyedPartitions(name, partitions), last: known?.last ?? [] };
    this.#topics.set(id, topic);
    return topic;
  }

  /** @param result undefined before the append of a request that gets no response */
  #written(body: ProduceRequest, request: SeenRequest, result: unknown): void {
    const { stored } = this.#context;
    const { schemasEnd } = this.#encodings;
    for (const { topic, partition, batch, entryIn } of partitionsProduced(body, stored)) {
      if (topic === undefined) continue;
      const written = this.#topicOf(topic, topic.partitions.length);
      const layout = written.hasKeys && request.client.sinceMs > written.layout.sinceMs ? written.layout : undefined;
      if (layout === undefined && !this.#encodings.hasRegistry) continue;
      const { baseOffset, logStartOffset = 0 } = entryIn(result) ?? {};
      const from = result === undefined ? stored.logOf({ topic, partition })?.logEndOffset : baseOffset;
      // The retry of an idempotent producer gets the offsets of the original, which may be deleted.
      if (from === undefined || from < Math.max(logStartOffset, 0) || batch === undefined) continue;
      const to = from + batch.recordCount;
      const last = written.last[partition];
      const follows =
        last?.request.link === request.link &&
        last.layout === layout &&
        last.schemasEnd === schemasEnd &&
        from >= last.from;
      if (follows && from <= last.to) last.to = Math.max(last.to, to);
      else this.#add(written, { topic, partition, from, to, request, layout, schemasEnd });
    }
  }

  #add(written: WrittenTopic, range: WrittenRange): void {
    if (this.#unchecked.size >= 2 * MANY_RANGES)
      return this.#blind(this.#context.report, range, 'was written faster than it could be checked');
    this.#unchecked.add((written.last[range.partition] = range));
    if (this.#unchecked.size === MANY_RANGES) void this.scan();
  }

  /** One step for each batch. A range records its progress, so that a second scan can take over. */
  *#steps(ranges: readonly WrittenRange[]): Generator<void, void, undefined> {
    const { stored, report } = this.#context;
    for (const range of ranges) {
      const log = stored.readableLogOf(range);
      const isNeeded = range.layout !== undefined || this.#encodings.isUsed;
      if (!this.#unchecked.has(range) || (isNeeded && log === undefined && !stored.isDeleted(range))) continue;
      const { last = [] } = this.#topics.get(range.topic.id) ?? {};
      if (last[range.partition] === range) last[range.partition] = undefined;
      if (log === undefined || range.from < Math.max(log.logStartOffset, log.localStartOffset))
        this.#blind(report, range, 'lost records before they were checked');
      try {
        for (const batch of isNeeded && log ? dataBatches(log, range.from, range.to) : []) {
          if (range.layout !== undefined) this.#keys.check(range, range.layout, batch);
          if (this.#encodings.isUsed) this.#encodings.hold(range, batch);
          range.from = batch.nextOffset;
          yield;
          if (!this.#unchecked.has(range) || stored.readableLogOf(range) !== log) break;
        }
        if (log !== undefined && stored.readableLogOf(range) !== log) continue;
      } catch (error) {
        this.#blind(report, range, `could not be read: ${messageOf(error)}`);
      }
      this.#unchecked.delete(range);
    }
  }

  #blind(report: Report, { topic, layout }: WrittenRange, what: string): void {
    if (layout !== undefined) report.blind('key-in-several-partitions', `${topic.name} ${what}`);
    if (this.#encodings.isUsed) report.blind('wrong-encoding', `${topic.name} ${what}`);
  }
}
