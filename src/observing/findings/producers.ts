/** `unsafe-acks` and `connection-churn`. */
import { Produce } from '../../wire/messages/index.ts';
import type { Exchange } from '../traffic/exchange.ts';
import { BoundedMap } from '../traffic/bounded-map.ts';
import type { Check, CheckContext } from './check.ts';
import type { Link, SeenRequest } from '../traffic/clients.ts';
import { FIXES } from './fixes.ts';

/** More than a suite is likely to reach with one producer in each test. */
const CHURN = { connections: 20, withinMs: 10_000 } as const;
const MAX_WRITERS = 10_000;

interface Write {
  readonly request: SeenRequest;
  readonly topic: string;
}

export class Producers implements Check {
  readonly apis = [Produce];
  readonly #context: CheckContext;
  /** Counted here, because a report for each request would slow producers down. */
  readonly #unsafe: BoundedMap<string, Write & { readonly acks: number; count: number }>;
  /** Null for a connection with several Produce requests. */
  readonly #onlyWrites = new WeakMap<Link, Write | null>();
  /** The only requests of the last connections, by client and topic. */
  readonly #shortLived: BoundedMap<string, SeenRequest[]>;

  constructor(context: CheckContext) {
    const { report } = context;
    this.#context = context;
    this.#unsafe = new BoundedMap(MAX_WRITERS, (limit) =>
      report.blind('unsafe-acks', `only ${limit} pairs of client and topic are kept`),
    );
    this.#shortLived = new BoundedMap(MAX_WRITERS, (limit) =>
      report.blind('connection-churn', `only ${limit} pairs of client and topic are kept`),
    );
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
    for (const named of topicData)
      this.#unsafe.ensure(`${named.name || named.topicId} ${client.id}`, () => ({ ...write(named), acks, count: 0 }))
        .count++;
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
    for (const { request, topic, acks, count } of this.#unsafe.values()) {
      const risk =
        acks === 0 ? 'It does not learn of lost records' : 'Acknowledged records are lost if the leader fails';
      this.#context.report.add({
        kind: 'unsafe-acks',
        severity: 'warning',
        client: request.client,
        message: `The client writes to ${topic} with acks=${acks}. ${risk}.`,
        fix: FIXES.acks,
        count,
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
