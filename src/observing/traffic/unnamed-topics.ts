import { systemClock } from '../../base/index.ts';
import type { MemoryBudget, RecentMap } from '../../server/index.ts';
import { Metadata } from '../../wire/messages/index.ts';
import { NAME_BYTES, REQUEST_BYTES, type SeenRequest } from './clients.ts';
import type { Exchange } from './exchange.ts';
import type { Member } from './group-members.ts';
import type { StoredRecords } from './stored-records.ts';

/** franz-go joins again as soon as it has found a topic of its subscription. After this time, it has wanted the topic for writing, ms. */
const REJOIN_MS = 2_000;

/** A topic that franz-go has asked for in vain. */
interface AskedTopic {
  readonly topic: string;
  /** All topics of that request: those that the client reads, and those that it writes. */
  readonly names: ReadonlySet<string>;
  readonly request: SeenRequest;
  foundMs?: number;
}

/** An earlier consumer with the same client id may have had other topics. */
const isOfMember = (request: SeenRequest, { last }: Member): boolean =>
  !request.link.context.isClosed || request.arrivedMs >= last.link.openedMs;

const keyOf = (clientId: string, topics: readonly string[]): string => `${topics.toSorted().join()} ${clientId}`;

/**
 * With the classic protocol, librdkafka and franz-go join with only those of their topics that exist. Their Metadata request shows the
 * others, because it names the whole subscription. Unlike its producers, the consumers of librdkafka do not ask for the creation of topics.
 */
export class UnnamedTopics {
  readonly #stored: StoredRecords;
  readonly #missing: RecentMap<{ readonly topics: string[]; readonly request: SeenRequest }>;
  readonly #asked: RecentMap<AskedTopic>;

  constructor(stored: StoredRecords, budget: MemoryBudget) {
    this.#missing = budget.map(({ topics }) => ({ bytes: REQUEST_BYTES + NAME_BYTES * topics.length }));
    this.#asked = budget.map(({ names }) => ({ bytes: REQUEST_BYTES + NAME_BYTES * names.size }));
    this.#stored = stored;
  }

  /** The topics to which a member subscribes, besides those that it has named. */
  of(member: Member, named: readonly string[]): readonly string[] {
    const { client } = member.last;
    if (client.library === 'franz-go')
      return this.#asked
        .values()
        .filter(({ request, names }) => request.client.id === client.id && named.every((name) => names.has(name)))
        .filter(
          ({ request, foundMs = Infinity }) =>
            isOfMember(request, member) && systemClock.elapsed() < foundMs + REJOIN_MS,
        )
        .map(({ topic }) => topic);
    const { topics = [], request } = this.#missing.get(keyOf(client.id, named)) ?? {};
    return request !== undefined && isOfMember(request, member) ? topics : [];
  }

  note(exchange: Exchange, request: SeenRequest): void {
    if (request.client.library === 'franz-go') return this.#noteOfFranzGo(exchange, request);
    const body = request.client.library === 'librdkafka' ? exchange.bodyOf(Metadata.request) : undefined;
    if (body?.allowAutoTopicCreation !== false) return;
    const names = (body.topics ?? []).flatMap(({ name }) => name || []);
    const topics = names.filter((name) => this.#stored.anyTopicOf({ name }) === undefined);
    const existing = names.filter((name) => !topics.includes(name));
    if (topics.length > 0) this.#missing.set(keyOf(request.client.id, existing), { topics, request });
  }

  #noteOfFranzGo(exchange: Exchange, request: SeenRequest): void {
    const names = new Set(exchange.bodyOf(Metadata.request)?.topics?.flatMap(({ name }) => name || []));
    for (const topic of names) {
      const key = keyOf(request.client.id, [topic]);
      const asked = this.#asked.get(key);
      if (this.#stored.anyTopicOf({ name: topic }) === undefined) this.#asked.set(key, { topic, names, request });
      else if (asked !== undefined) asked.foundMs ??= request.arrivedMs;
    }
  }
}
