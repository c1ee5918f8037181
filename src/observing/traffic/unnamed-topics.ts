import { Metadata } from '../../wire/messages/index.ts';
import { BoundedMap } from './bounded-map.ts';
import type { SeenRequest } from './clients.ts';
import type { Exchange } from './exchange.ts';
import type { Member } from './group-members.ts';
import type { StoredRecords } from './stored-records.ts';

const MAX_SUBSCRIPTIONS = 10_000;

const keyOf = (clientId: string, topics: readonly string[]): string => `${topics.toSorted().join()} ${clientId}`;

/**
 * With the classic protocol, librdkafka joins with only those of its topics that exist. Its Metadata request shows the others, because it
 * names the whole subscription. Unlike its producers, its consumers do not ask for the creation of topics.
 */
export class UnnamedTopics {
  readonly #stored: StoredRecords;
  readonly #missing = new BoundedMap<string, { readonly topics: string[]; readonly request: SeenRequest }>(
    MAX_SUBSCRIPTIONS,
    () => {},
  );

  constructor(stored: StoredRecords) {
    this.#stored = stored;
  }

  /** The topics to which a member subscribes, besides those that it has named. */
  of({ last }: Member, named: readonly string[]): readonly string[] {
    const { topics = [], request } = this.#missing.get(keyOf(last.client.id, named)) ?? {};
    // An earlier consumer with the same client id may have had other topics.
    const isCurrent =
      request !== undefined && (!request.link.context.isClosed || request.arrivedMs >= last.link.openedMs);
    return isCurrent ? topics : [];
  }

  note(exchange: Exchange, request: SeenRequest): void {
    const body = request.client.library === 'librdkafka' ? exchange.bodyOf(Metadata.request) : undefined;
    if (body?.allowAutoTopicCreation !== false) return;
    const names = (body.topics ?? []).flatMap(({ name }) => name || []);
    const topics = names.filter((name) => this.#stored.anyTopicOf({ name }) === undefined);
    const existing = names.filter((name) => !topics.includes(name));
    if (topics.length > 0) this.#missing.set(keyOf(request.client.id, existing), { topics, request });
  }
}
