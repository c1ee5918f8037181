/** `unsafe-acks` and `connection-churn`. */
import type { RecentMap } from '../../server/index.ts';
import { Produce } from '../../wire/messages/index.ts';
import type { Exchange } from '../traffic/exchange.ts';
import type { Check, CheckContext } from './check.ts';
import { REQUEST_BYTES, type Link, type SeenRequest } from '../traffic/clients.ts';
import { FIXES } from './fixes.ts';

/** More than a suite is likely to reach with one producer in each test. */
const CHURN = { connections: 20, withinMs: 10_000 } as const;

interface Write {
  readonly request: SeenRequest;
  readonly topic: string;
}

export class Producers implements Check {
  readonly apis = [Produce];
  readonly #context: CheckContext;
  /** Counted here, because a report for each request would slow producers down. */
  readonly #unsafe: RecentMap<Write & { readonly acks: number; count: number; atMs: number }>;
  /** Null for a connection with several Produce requests. */
  readonly #onlyWrites = new WeakMap<Link, Write | null>();
  /** The only requests of the last connections, by client and topic. */
  readonly #shortLived: RecentMap<SeenRequest[]>;

  constructor(context: CheckContext) {
    this.#context = context;
    this.#unsafe = context.mapFor('unsafe-acks', ({ topic }) => topic);
    this.#shortLived = context.budget.map(({ length }) => ({ bytes: length * REQUEST_BYTES }));
  }

  requested(exchange: Exchange, request: SeenRequest): undefined {
    const { acks = -1, topicData = [] } = exchange.bodyOf(Produce.request) ?? {};
    const [first] = topicData;
    if (first === undefined) return;
    const { link, client } = request;
    const write = (named = first): Write => ({
      request,
      topic: named.name || (this.#context.stored.topicOf(named)?.name ?? ''),
    });
    const before = this.#onlyWrites.get(link);
    if (before !== null) this.#onlyWrites.set(link, before === undefined ? write() : null);
    if (acks !== 0 && acks !== 1) return;
    for (const named of topicData) {
      const key = `${named.name || named.topicId} ${client.id}`;
      const unsafe = this.#unsafe.ensure(key, () => ({ ...write(named), acks, count: 0, atMs: 0 }));
      unsafe.count++;
      unsafe.atMs = request.atMs;
    }
  }

  closed(link: Link): void {
    const write = this.#onlyWrites.get(link);
    if (!write || !link.isLeft) return;
    const { request, topic } = write;
    // Java numbers the ids of its producers.
    const key = `${topic} ${request.client.id.replace(/-\d+$/, '')}`;
    const recent = (this.#shortLived.get(key) ?? []).filter(
      ({ arrivedMs }) => Math.abs(request.arrivedMs - arrivedMs) < CHURN.withinMs,
    );
    const [first = request] = recent;
    if (recent.push(request) < CHURN.connections) return void this.#shortLived.set(key, recent);
    this.#shortLived.delete(key);
    this.#context.report.add({
      kind: 'connection-churn',
      severity: 'warning',
      client: first.client,
      message:
        `The application may create a producer for each record: within ${CHURN.withinMs / 1000} s, ${CHURN.connections} ` +
        `connections each wrote to ${topic} once and were closed. Each costs handshakes and metadata, and nothing is batched.`,
      fix: FIXES.oneProducer,
      topic,
      requests: [first, request],
    });
  }

  inspect(): void {
    for (const { request, topic, acks, count, atMs } of this.#unsafe.values()) {
      const risk =
        acks === 0 ? 'It does not learn of lost records' : 'Acknowledged records are lost if the leader fails';
      this.#context.report.add({
        kind: 'unsafe-acks',
        severity: 'warning',
        client: request.client,
        message: `The client writes to ${topic} with acks=${acks}. ${risk}.`,
        fix: FIXES.acks,
        count,
        atMs,
        topic,
        requests: [request],
      });
    }
    this.#unsafe.clear();
  }

  clear(): void {
    this.#unsafe.clear();
    this.#shortLived.clear();
  }
}
