/**
 * `fails-on-kafka`. Apache Kafka answers the request that creates a topic with UNKNOWN_TOPIC_OR_PARTITION, and Ottla with the topic. Most
 * clients ask again. These are the calls that were seen to fail on Apache Kafka 4.4.
 */
import { ApiVersions, JoinGroup, Metadata, Produce } from '../../wire/messages/index.ts';
import type { RecentMap } from '../../server/index.ts';
import { KAFKA_GO, type Link, type SeenRequest } from '../traffic/clients.ts';
import type { Exchange } from '../traffic/exchange.ts';
import { subscribedIn } from '../traffic/member-requests.ts';
import type { Check, CheckContext } from './check.ts';
import { FIXES } from './fixes.ts';
import { Report, type Observed } from './report.ts';

const FAILURES = {
  subscribe: 'subscribe() of kafkajs throws UNKNOWN_TOPIC_OR_PARTITION',
  send: 'send() of kafkajs throws UNKNOWN_TOPIC_OR_PARTITION unless it may retry',
  reader: 'a Reader of kafka-go gets no partition of it, and keeps waiting',
  writer: 'WriteMessages of kafka-go returns UnknownTopicOrPartition',
} as const;

/** A topic that kafkajs has created. A producer of kafkajs retries, and a consumer does not; their requests for it are equal. */
interface Created {
  readonly request: SeenRequest;
  /** Whether another connection has asked for it before the first write, as a producer does after a consumer. */
  hasOtherAsker: boolean;
  isWritten: boolean;
}

export class UnknownTopics implements Check {
  readonly apis = [ApiVersions, JoinGroup, Metadata, Produce];
  /** The first sends of kafkajs. No request shows whether its producer has retries. */
  readonly doubts = new Report();
  readonly #context: CheckContext;
  readonly #ofKafkaGo = new WeakMap<Link, 'connected' | 'joined'>();
  /** By topic name, until the client's requests show whether it is a producer or a consumer. */
  readonly #created: RecentMap<Created>;

  constructor(context: CheckContext) {
    this.#context = context;
    this.#created = context.mapFor('fails-on-kafka');
  }

  requested(exchange: Exchange, request: SeenRequest): undefined {
    const { api, version, link } = request;
    if (api === 'ApiVersions' && version === KAFKA_GO.apiVersions) this.#ofKafkaGo.set(link, 'connected');
    if (api === 'JoinGroup' && version <= KAFKA_GO.maxJoinGroup && this.#ofKafkaGo.has(link))
      this.#ofKafkaGo.set(link, 'joined');
    if (this.#created.size > 0) this.#uses(exchange, request);
  }

  createdAutomatically(name: string, request: SeenRequest, isReported: boolean): void {
    const call = isReported ? this.#callOf(request) : undefined;
    if (call === 'subscribe') this.#created.ensure(name, () => ({ request, hasOtherAsker: false, isWritten: false }));
    else if (call !== undefined) this.#context.report.add(findingOf(name, call, request));
  }

  /** A producer would have written. */
  standing(report: Report): void {
    for (const [topic, { request, isWritten }] of this.#created.entries())
      if (!isWritten) report.add(findingOf(topic, 'subscribe', request));
  }

  clear(): void {
    this.#created.clear();
    this.doubts.clear();
  }

  #callOf({ client, link, version }: SeenRequest): keyof typeof FAILURES | undefined {
    if (client.library === 'kafkajs') return 'subscribe';
    const state = this.#ofKafkaGo.get(link);
    if (state === 'joined' && version === KAFKA_GO.readerMetadata) return 'reader';
    return state === 'connected' && version === KAFKA_GO.writerMetadata && client.software === ''
      ? 'writer'
      : undefined;
  }

  #uses(exchange: Exchange, { client, link }: SeenRequest): void {
    const metadata = exchange.bodyOf(Metadata.request);
    if (client.library === 'kafkajs' && metadata?.allowAutoTopicCreation === true)
      for (const created of (metadata.topics ?? []).flatMap(({ name }) => this.#created.get(name ?? '') ?? []))
        created.hasOtherAsker ||= created.request.link !== link;
    for (const { name } of exchange.bodyOf(Produce.request)?.topicData ?? []) {
      const created = this.#created.get(name);
      if (created?.request.client !== client) continue;
      if (created.hasOtherAsker) created.isWritten = true;
      else {
        this.#created.delete(name);
        this.doubts.add(findingOf(name, 'send', created.request));
      }
    }
    for (const topic of subscribedIn(exchange, () => undefined)) {
      const created = this.#created.get(topic);
      if (created?.request.client !== client) continue;
      this.#created.delete(topic);
      this.#context.report.add(findingOf(topic, 'subscribe', created.request));
    }
  }
}

const findingOf = (topic: string, call: keyof typeof FAILURES, request: SeenRequest): Observed => ({
  kind: 'fails-on-kafka',
  severity: 'warning',
  client: request.client,
  message:
    `This passes here, and ${call === 'send' ? 'can fail' : 'fails'} on Apache Kafka with KRaft: the client's request has created the topic ${topic}. Apache Kafka ` +
    `reports such a topic as unknown at first, and ${FAILURES[call]}.`,
  fix: FIXES.createTopic,
  topic,
  requests: [request],
});
