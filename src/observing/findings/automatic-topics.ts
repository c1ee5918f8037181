/** `accidental-topic`. */
import type { Topic } from '../../metadata/index.ts';
import { CreateTopics, ShareFetch } from '../../wire/messages/index.ts';
import { misspellingsIn } from '../traffic/wrong-topic.ts';
import type { Exchange } from '../traffic/exchange.ts';
import type { Check, CheckContext } from './check.ts';
import type { SeenRequest } from '../traffic/clients.ts';
import { FIXES } from './fixes.ts';
import type { Report } from './report.ts';

/** Each keeps the request that has created it. */
const MAX_TOPICS = 1_000;

export class AutomaticTopics implements Check {
  readonly apis = [CreateTopics, ShareFetch];
  readonly #context: CheckContext;
  readonly #readTopicIds: () => ReadonlySet<string>;
  /** The request that has created each topic, by topic id. */
  readonly #created = new Map<string, SeenRequest>();
  #hasOverflowed = false;
  /** The topics that share consumers have fetched. */
  readonly #sharedIds = new Set<string>();

  /** @param readTopicIds the topics that a client or the test has read */
  constructor(context: CheckContext, readTopicIds: () => ReadonlySet<string>) {
    this.#context = context;
    this.#readTopicIds = readTopicIds;
  }

  requested(exchange: Exchange): undefined {
    const { stored } = this.#context;
    // A client that tries to create a topic intends its name.
    for (const { name } of exchange.bodyOf(CreateTopics.request)?.topics ?? [])
      this.#created.delete(stored.topicOf({ name })?.id ?? '');
    for (const { topicId } of exchange.bodyOf(ShareFetch.request)?.topics ?? [])
      if (stored.topicOf({ topicId }) !== undefined) this.#sharedIds.add(topicId);
  }

  createdAutomatically(name: string, request: SeenRequest): void {
    const topic = this.#context.stored.topicOf({ name });
    if (this.#created.size >= MAX_TOPICS) this.#hasOverflowed = true;
    else if (topic !== undefined) this.#created.getOrInsert(topic.id, request);
  }

  standing(report: Report): void {
    if (this.#hasOverflowed)
      report.blind('accidental-topic', `only ${MAX_TOPICS} automatically created topics are kept`);
    this.#check(report, () => true);
  }

  beforeDeletion(topicIds: ReadonlySet<string>): void {
    this.#check(this.#context.report, ({ topic }) => topicIds.has(topic.id));
  }

  /** Reports the pairs of similar topics in which one is selected. */
  #check(report: Report, isSelected: (use: Use) => boolean): void {
    if (this.#created.size === 0) return;
    const { stored } = this.#context;
    const readIds = this.#readTopicIds();
    const useOf = (topic: Topic): Use => {
      const ends = topic.partitions.map(({ index }) => stored.logOf({ topic, partition: index })?.logEndOffset);
      const isWritten =
        ends.some((end) => end !== undefined && end > 0) || (ends.includes(undefined) ? undefined : false);
      return { topic, isRead: readIds.has(topic.id) || this.#sharedIds.has(topic.id), isWritten };
    };
    const uses = stored.topics().map(useOf);
    const misspellingsOf = misspellingsIn(uses.map(({ topic }) => topic.name));
    const reported = new Set<Use>();
    for (const use of uses) {
      const { topic, isRead, isWritten } = use;
      const request = this.#created.get(topic.id);
      if (request === undefined || isRead === isWritten) continue;
      const other = misspellingsOf(topic.name)
        .map((at) => uses[at] as Use)
        .find((each) => each !== use && completes(each, use));
      if (other === undefined || reported.has(other) || !(isSelected(use) || isSelected(other))) continue;
      if (isWritten === undefined) {
        report.blind('accidental-topic', `${topic.name} could not be read`);
        continue;
      }
      reported.add(use);
      report.add({
        kind: 'accidental-topic',
        severity: 'warning',
        client: request.client,
        message:
          `The name ${topic.name} may be a mistake for ${other.topic.name}: the topic was created automatically, and is ` +
          (isRead ? 'read, but never written.' : 'written, but never read.'),
        fix: FIXES.topicName,
        topic: topic.name,
        requests: [request],
      });
    }
  }

  clear(): void {
    for (const topicId of this.#created.keys())
      if (this.#context.stored.topicOf({ topicId }) === undefined) this.#created.delete(topicId);
    this.#hasOverflowed &&= this.#created.size > 0;
  }
}

interface Use {
  readonly topic: Topic;
  readonly isRead: boolean;
  /** Undefined if a partition has no leader. */
  readonly isWritten: boolean | undefined;
}

/**
 * Whether a topic could be the one that the client meant: it has the records that a reader misses, or its readers wait for the records of a
 * writer.
 */
const completes = (other: Use, { isRead }: Use): boolean =>
  isRead ? other.isWritten === true : other.isRead || other.isWritten === false;
