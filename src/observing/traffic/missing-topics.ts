import { ErrorCode, type Input } from '../../wire/index.ts';
import { Metadata } from '../../wire/messages/index.ts';
import { BoundedMap } from './bounded-map.ts';
import type { SeenRequest } from './clients.ts';
import type { Exchange } from './exchange.ts';
import type { Outcome } from './outcome.ts';
import type { StoredRecords } from './stored-records.ts';

/** They serve only for the text of an error. */
const MAX_TOPICS = 1_000;

export interface MissingTopic {
  readonly name: string;
  readonly clientId: string;
  count: number;
}

/** The topics for which clients have asked in vain. */
export class MissingTopics {
  readonly #stored: StoredRecords;
  readonly #asked = new BoundedMap<string, MissingTopic>(MAX_TOPICS, () => {});

  constructor(stored: StoredRecords) {
    this.#stored = stored;
  }

  /** Those that no client has found since. */
  all(): MissingTopic[] {
    return [...this.#asked.values()];
  }

  requested(exchange: Exchange, { client }: SeenRequest): Outcome | undefined {
    const topics = exchange.bodyOf(Metadata.request)?.topics;
    if (!topics?.some((named) => this.#asked.has(named.name ?? '') || this.#stored.anyTopicOf(named) === undefined))
      return undefined;
    return {
      answered: (result) => {
        for (const { name, errorCode } of (result as Input<typeof Metadata.response>).topics ?? []) {
          if (!name) continue;
          if (errorCode !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) this.#asked.delete(name);
          else this.#asked.ensure(name, () => ({ name, clientId: client.id, count: 0 })).count++;
        }
      },
    };
  }

  clear(): void {
    this.#asked.clear();
  }
}
