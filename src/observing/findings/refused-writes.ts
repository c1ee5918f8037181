/** `refused-write`. The errors come from the broker's watch, which does not pass on those of a fault. */
import type { Note, RecentMap } from '../../server/index.ts';
import { ErrorCode, errorName, type Input } from '../../wire/index.ts';
import { InitProducerId, Metadata } from '../../wire/messages/index.ts';
import { REQUEST_BYTES, type Client, type SeenRequest } from '../traffic/clients.ts';
import type { Exchange } from '../traffic/exchange.ts';
import { MEMBER_APIS, subscribedIn } from '../traffic/member-requests.ts';
import type { Outcome } from '../traffic/outcome.ts';
import type { Check, CheckContext } from './check.ts';
import { FIXES } from './fixes.ts';
import type { Observed, Report } from './report.ts';

/** The requests without which a producer cannot write. */
const OF_PRODUCERS: ReadonlySet<string> = new Set(['Produce', 'InitProducerId', 'AddPartitionsToTxn']);

/** No retry helps after these. A fenced producer is left out, because a rebalance causes that. */
const FINAL: ReadonlySet<number> = new Set([
  ErrorCode.MESSAGE_TOO_LARGE,
  ErrorCode.RECORD_LIST_TOO_LARGE,
  ErrorCode.INVALID_RECORD,
  ErrorCode.INVALID_TIMESTAMP,
  ErrorCode.INVALID_TOPIC_EXCEPTION,
  ErrorCode.INVALID_REQUIRED_ACKS,
  ErrorCode.INVALID_TRANSACTION_TIMEOUT,
  ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
  ErrorCode.TOPIC_AUTHORIZATION_FAILED,
  ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
  ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
]);

/** A topic that a client has asked for by name. A producer that does not get it never sends its records. */
interface AskedTopic {
  /** The last refusal. Undefined once the client has got the topic, or has subscribed to it. */
  readonly refused?: { readonly cause: Note; readonly request: SeenRequest; readonly count: number };
}

const keyOf = (client: Client, topic: string | null | undefined): string => `${topic} ${client.id}`;

export class RefusedWrites implements Check {
  readonly apis = [Metadata, InitProducerId, ...MEMBER_APIS];
  readonly #context: CheckContext;
  readonly #asked: RecentMap<AskedTopic>;
  readonly #producers = new WeakSet<Client>();
  /** The clients that ask for the creation of topics. */
  readonly #creators = new WeakSet<Client>();

  constructor(context: CheckContext) {
    this.#context = context;
    this.#asked = context.budget.map(({ refused }) => ({ bytes: refused === undefined ? 0 : REQUEST_BYTES }));
  }

  requested(exchange: Exchange, { client }: SeenRequest): Outcome | undefined {
    if (exchange.api.apiKey === InitProducerId.request.apiKey) this.#producers.add(client);
    for (const topic of subscribedIn(exchange, () => undefined)) this.#asked.set(keyOf(client, topic), {});
    const { topics, allowAutoTopicCreation } = exchange.bodyOf(Metadata.request) ?? {};
    if (!topics?.length) return undefined;
    if (allowAutoTopicCreation === true) this.#creators.add(client);
    return {
      answered: (result) => {
        for (const { name, errorCode } of (result as Input<typeof Metadata.response>).topics ?? [])
          if (!errorCode) this.#asked.set(keyOf(client, name), {});
      },
    };
  }

  refused(cause: Note, request: SeenRequest): void {
    const { api, client } = request;
    const { errorCode, topic, batch } = cause;
    if (api === 'Metadata' && (FINAL.has(errorCode) || errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)) {
      const known = this.#asked.get(keyOf(client, topic));
      const refused = { cause, request, count: (known?.refused?.count ?? 0) + 1 };
      if (known === undefined || known.refused !== undefined) this.#asked.set(keyOf(client, topic), { refused });
    }
    const isOfProducer = OF_PRODUCERS.has(api) || errorCode === ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    // Java's producer splits such a batch, and sends its parts.
    const isSplit = errorCode === ErrorCode.MESSAGE_TOO_LARGE && (batch?.records ?? 1) > 1 && client.library === 'java';
    if (!isOfProducer || !FINAL.has(errorCode) || isSplit) return;
    const what = topic === undefined ? `${api}, without which the producer cannot write,` : `a write to ${topic}`;
    this.#context.report.add(findingOf(cause, request, 'error', `The broker refused ${what}`));
  }

  standing(report: Report): void {
    for (const { cause, request, count } of this.#asked.values().flatMap(({ refused }) => refused ?? [])) {
      const exists = this.#context.stored.anyTopicOf(cause) !== undefined;
      if ((exists && !FINAL.has(cause.errorCode)) || !this.#mayWrite(request.client, count)) continue;
      const text = `Records for ${cause.topic} may be lost, because the broker refused the topic`;
      report.add(findingOf(cause, request, 'warning', text));
    }
  }

  clear(): void {
    for (const [key, { refused }] of this.#asked.entries()) if (refused !== undefined) this.#asked.delete(key);
  }

  /** A Metadata request does not say what the topic is for. Admin clients and the consumers of librdkafka ask for no creation. */
  #mayWrite(client: Client, requests: number): boolean {
    // franz-go never asks for a creation by default, and its admin client asks only once.
    if (client.library === 'franz-go') return this.#producers.has(client) && requests > 1;
    return this.#creators.has(client) && (client.library !== 'java' || !client.id.startsWith('consumer-'));
  }
}

function findingOf(cause: Note, request: SeenRequest, severity: Observed['severity'], text: string): Observed {
  const { errorCode, rule, topic, transactionalId } = cause;
  return {
    kind: 'refused-write',
    severity,
    client: request.client,
    message: `${text} with ${errorName(errorCode)}${rule === undefined ? '' : `: ${rule.replace(/\.$/, '')}`}.`,
    fix: FIXES.refusal,
    ...(topic !== undefined && { topic }),
    ...(transactionalId !== undefined && { transactionalId }),
    requests: [request],
  };
}
