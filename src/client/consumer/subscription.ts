import { isRetriable } from '../../wire/index.ts';
import { describeTopics, type TopicDescription } from '../admin/topics.ts';
import type { Client } from '../client.ts';

export interface SubscriptionOptions {
  /** Names, or a test for the names of all topics that are not internal. The consumer waits for missing topics. */
  readonly topics: readonly string[] | ((name: string) => boolean);
  /** Whether a test for names also gets the internal topics. */
  readonly includesInternal?: boolean | undefined;
  /** Whether the broker may create the named topics. */
  readonly createsTopics?: boolean | undefined;
  /** The time after which new topics and partitions are noticed, ms. */
  readonly metadataMaxAgeMs?: number | undefined;
}

const MAX_AGE_MS = 3_000;
/** Brokers learn of a new topic at different times, at most about this far apart, ms. */
const MISSING_MS = 2_000;

/** The current metadata of a consumer's topics. */
export class Subscription {
  readonly #client: Client;
  readonly #options: SubscriptionOptions;
  #topics: readonly TopicDescription[] = [];
  #expiresAt = -Infinity;

  constructor(client: Client, options: SubscriptionOptions) {
    this.#client = client;
    this.#options = options;
  }

  /** Makes the next call of `current` ask the cluster. */
  expire(): void {
    this.#expiresAt = Math.min(this.#expiresAt, 0);
  }

  /** Like `current`, but also rejects if a topic is missing. */
  async complete(): Promise<readonly TopicDescription[]> {
    for (const deadline = this.#client.deadline(MISSING_MS); ;) {
      const topics = await this.current();
      const error = topics.find((each) => each.error !== undefined)?.error;
      if (error === undefined) return topics;
      if (!(await deadline.backOff())) throw error;
    }
  }

  /** Rejects if a name is invalid or not authorized. */
  async current(): Promise<readonly TopicDescription[]> {
    const { topics, createsTopics = false, includesInternal = false, metadataMaxAgeMs = MAX_AGE_MS } = this.#options;
    const client = this.#client;
    if (client.clock.elapsed() < this.#expiresAt) return this.#topics;
    if (createsTopics && typeof topics !== 'function' && this.#expiresAt === -Infinity)
      await client.metadata(topics, { creates: true });
    this.#topics =
      typeof topics === 'function'
        ? (await describeTopics(client)).filter(
            ({ name, isInternal }) => (includesInternal || !isInternal) && topics(name),
          )
        : await describeTopics(client, topics);
    for (const { error } of this.#topics) if (error !== undefined && !isRetriable(error.code)) throw error;
    const isComplete = this.#topics.every(({ error }) => error === undefined);
    this.#expiresAt = isComplete ? client.clock.elapsed() + metadataMaxAgeMs : -Infinity;
    return this.#topics;
  }
}
