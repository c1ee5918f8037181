import type { MemoryBudget, RecentMap } from '../../server/index.ts';
import { ErrorCode, type Input } from '../../wire/index.ts';
import { Metadata } from '../../wire/messages/index.ts';
import type { SeenRequest } from './clients.ts';
import type { Exchange } from './exchange.ts';
import type { Outcome } from './outcome.ts';
import type { StoredRecords } from './stored-records.ts';

export interface MissingTopic {
  readonly name: string;
  readonly clientId: string;
  count: number;
}

export interface TopicListener {
  /**
   * The Metadata request of a client has created this topic.
   * @param isReported whether the response has it without an error
   */
  createdAutomatically(name: string, request: SeenRequest, isReported: boolean): void;
}

/** The topics that did not exist when a client asked for them. */
export class MissingTopics {
  readonly #stored: StoredRecords;
  readonly #listener: TopicListener;
  readonly #asked: RecentMap<MissingTopic>;

  constructor(stored: StoredRecords, budget: MemoryBudget, listener: TopicListener) {
    this.#asked = budget.map(({ clientId }) => ({ bytes: 2 * clientId.length }));
    this.#listener = listener;
    this.#stored = stored;
  }

  /** Those that no client has found since. */
  all(): MissingTopic[] {
    return this.#asked.values();
  }

  requested(exchange: Exchange, request: SeenRequest): Outcome | undefined {
    const { topics, allowAutoTopicCreation } = exchange.bodyOf(Metadata.request) ?? {};
    const names = (topics ?? []).flatMap(({ name }) => name ?? []);
    const isMissing = (name: string): boolean => this.#stored.anyTopicOf({ name }) === undefined;
    if (!names.some((name) => this.#asked.get(name) !== undefined || isMissing(name))) return undefined;
    let creatable: ReadonlySet<string> = new Set();
    return {
      handled: () => {
        if (allowAutoTopicCreation === true && this.#stored.hasMetadata) creatable = new Set(names.filter(isMissing));
      },
      answered: (result) => {
        for (const { name, errorCode = ErrorCode.NONE } of (result as Input<typeof Metadata.response>).topics ?? []) {
          if (!name) continue;
          if (errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) this.#asked.delete(name);
          else this.#asked.ensure(name, () => ({ name, clientId: request.client.id, count: 0 })).count++;
          const isReported = errorCode === ErrorCode.NONE;
          if (creatable.has(name) && (isReported || !isMissing(name)))
            this.#listener.createdAutomatically(name, request, isReported);
        }
      },
    };
  }

  clear(): void {
    this.#asked.clear();
  }
}
