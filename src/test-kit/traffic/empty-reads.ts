import type { Logger } from '../../base/index.ts';
import { topicNameProblem, type MetadataImage } from '../../metadata/index.ts';
import { SCHEMAS_TOPIC } from '../../schemas/registry/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { EndTxn, InitProducerId, WriteTxnMarkers } from '../../wire/messages/index.ts';
import { partitionsIn } from '../faults/partitions.ts';
import { warn } from '../../input/index.ts';
import type { HiddenRecords } from '../nodes/earlier-transactions.ts';
import { nameDoubt, type Exchange, type NameDoubt } from '../../observing/index.ts';
import { uncheckedReads } from './unchecked-reads.ts';

/** Clients can name any number of topics and producers. */
const MAX_NAMED = 100_000;
/** Each is compared with all topics. */
const MAX_MISSING = 1_000;

/**
 * The reads that may have found nothing because of a mistake in the test. A right test can read `order` beside `orders`, or repeat a read
 * until its records are there, so the verdict comes at the end of the test.
 */
export class EmptyReads {
  readonly #image: () => MetadataImage | undefined;
  readonly #logger: Logger;
  /** Topics that have existed or that a client has asked for, and that are therefore not misspelt. */
  readonly #known = new Set<string>();
  /** Since the last clear or restore: the topics that clients have written, and those that clients or the test have read. */
  readonly #written = new Set<string>();
  readonly #read = new Set<string>();
  /** Since the last clear or restore: the producers whose transactions a client has ended. Their markers may not be written yet. */
  readonly #endedProducers = new Set<number>();
  /** Each error has the stack of its read. */
  readonly #missing = new Map<string, Error>();
  readonly #byMatch = new Map<string, Error>();
  readonly #hidden = new Map<string, HiddenRecords & { readonly error: Error }>();
  /** The missing topics whose reads have overlooked records before a clear or restore. */
  readonly #overlooking = new Map<string, Error>();
  /** The first read of an earlier test whose match had another encoding, or whose records were hidden. */
  #mismatch: Error | undefined;
  #checks: Set<() => void> | undefined;

  constructor(image: () => MetadataImage | undefined, logger: Logger) {
    this.#image = image;
    this.#logger = logger;
  }

  requested(exchange: Exchange): void {
    const { name } = exchange.api;
    if (name === 'DeleteTopics') this.#noteTopics();
    else if (name === 'Produce') this.#addTopics(exchange, this.#written);
    else if (name === 'Fetch' || name === 'ShareFetch') this.#addTopics(exchange, this.#read);
    else if (name === 'Metadata' || name === 'CreateTopics') this.#addTopics(exchange, this.#known);
  }

  answered(exchange: Exchange, reply: unknown): void {
    for (const id of endedProducers(exchange, reply))
      if (this.#endedProducers.size < MAX_NAMED) this.#endedProducers.add(id);
  }

  /** The reason to doubt that the test means this topic. */
  #doubtOf(topic: string): NameDoubt | undefined {
    if (this.#isKnown(topic)) return undefined;
    const problem = topicNameProblem(topic);
    if (problem !== undefined) return { text: `The topic cannot exist: ${problem}`, meant: 'never' };
    const names = [...(this.#image()?.topics ?? [])].map(({ name }) => name).filter((name) => name !== SCHEMAS_TOPIC);
    return nameDoubt('topic', topic, names);
  }

  /** Call it after the test has looked for records. Throws if the topic is certainly misspelt. */
  noteRead(topic: string): void {
    this.#read.add(topic);
    this.noteUse(topic, `a read of ${topic} found nothing`);
  }

  /**
   * Call it when the test relies on the name of a topic. Throws if that is certainly misspelt.
   * @param what begins the message at the end of the test
   */
  noteUse(topic: string, what: string): void {
    if (this.#isKnown(topic)) return;
    const doubt = this.checkName(topic);
    if (this.#missing.has(topic)) return;
    if (doubt !== undefined) warn(this.#logger, doubt.text);
    // The similar topic can be created later.
    if (this.#missing.size < MAX_MISSING) this.#missing.set(topic, new Error(what));
    this.#checks = uncheckedReads().add(this.check);
  }

  /** Throws if the topic is certainly misspelt. Returns a lesser doubt. */
  checkName(topic: string): NameDoubt | undefined {
    const doubt = this.#doubtOf(topic);
    if (doubt?.meant === 'never') throw new Error(doubt.text);
    return doubt;
  }

  /** @param read names the topic and the match */
  noteMatch(read: string, doubt: string | undefined): void {
    this.#byMatch.delete(read);
    if (doubt === undefined) return;
    this.#byMatch.set(read, new Error(`a read of ${read} found nothing. ${doubt}`));
    warn(this.#logger, doubt);
    this.#checks = uncheckedReads().add(this.check);
  }

  /** Call it after a read whose result may lack these records. A test that ends their transactions has meant to hide them. */
  noteHidden(topic: string, hidden: HiddenRecords): void {
    const error = new Error(`a read of ${topic} could not see all records, because ${hidden.text}`);
    this.#hidden.set(topic, { ...hidden, error });
    this.#checks = uncheckedReads().add(this.check);
  }

  /** Call it before records and topics disappear, because the reads of the next test excuse nothing. */
  endTest(): void {
    this.#judge();
    this.#written.clear();
    this.#read.clear();
    this.#endedProducers.clear();
  }

  /** Returns the first doubt that still holds, and forgets all. */
  takeMistake(): Error | undefined {
    this.#judge();
    const ofTopic = [...this.#overlooking].find(([topic]) => !this.#known.has(topic))?.[1];
    const ofMatch = this.#mismatch;
    this.#overlooking.clear();
    this.#mismatch = undefined;
    this.#checks?.delete(this.check);
    return ofTopic ?? ofMatch;
  }

  readonly check = (): void => {
    const mistake = this.takeMistake();
    if (mistake !== undefined) throw mistake;
  };

  #isKnown(topic: string): boolean {
    const topics = this.#image()?.topics;
    return topics === undefined || this.#known.has(topic) || topics.byName(topic) !== undefined;
  }

  #judge(): void {
    this.#noteTopics();
    for (const [topic, error] of this.#missing) {
      const { meant, similar = '', text } = this.#doubtOf(topic) ?? {};
      const isUnread = !this.#read.has(similar) && (meant === 'rarely' || this.#written.has(similar));
      if (meant !== 'never' && !isUnread) continue;
      const message = `${error.message}${meant === 'never' ? '' : `, and nobody has read the records of ${similar}`}. ${text}`;
      const stack = error.stack?.replace(error.message, () => message);
      this.#overlooking.set(topic, Object.assign(error, { message, stack }));
    }
    this.#missing.clear();
    const hidden = [...this.#hidden.values()].find(({ producerIds }) =>
      producerIds().some((id) => !this.#endedProducers.has(id)),
    );
    this.#mismatch ??= [...this.#byMatch.values()][0] ?? hidden?.error;
    this.#hidden.clear();
    this.#byMatch.clear();
  }

  #noteTopics(): void {
    for (const { name } of this.#image()?.topics ?? []) this.#known.add(name);
  }

  #addTopics({ body }: Exchange, topics: Set<string>): void {
    if (topics.size >= MAX_NAMED) return;
    for (const { topic } of partitionsIn(body, (id) => this.#image()?.topics.byId(id)?.name)) topics.add(topic);
  }
}

/** The producers whose transactions a request has ended: by a commit or abort, by a successor, or with the markers of an admin client. */
function endedProducers(exchange: Exchange, reply: unknown): number[] {
  const { errorCode = ErrorCode.NONE, producerId = -1 } = (reply ?? {}) as { errorCode?: number; producerId?: number };
  if (errorCode !== ErrorCode.NONE) return [];
  if (exchange.bodyOf(InitProducerId.request)?.transactionalId) return [producerId];
  const end = exchange.bodyOf(EndTxn.request);
  const ends = end === undefined ? (exchange.bodyOf(WriteTxnMarkers.request)?.markers ?? []) : [end];
  return ends.map((each) => each.producerId);
}
