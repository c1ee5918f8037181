/** `refused-write`. The errors come from the broker's watch, which does not pass on those of a fault. */
import type { Note, RecentMap } from '../../server/index.ts';
import { ErrorCode, errorName, type Input } from '../../wire/index.ts';
import { Metadata } from '../../wire/messages/index.ts';
import { REQUEST_BYTES, type Client, type Link, type SeenRequest } from '../traffic/clients.ts';
import type { Exchange } from '../traffic/exchange.ts';
import { MEMBER_APIS, subscribedIn } from '../traffic/member-requests.ts';
import type { Outcome } from '../traffic/outcome.ts';
import type { Check, CheckContext } from './check.ts';
import { FIXES, type Fix } from './fixes.ts';
import type { Observed, Report } from './report.ts';

/** The requests without which a producer cannot write. */
const OF_PRODUCERS: ReadonlySet<string> = new Set(['Produce', 'InitProducerId', 'AddPartitionsToTxn']);

/** No retry helps after these. A fenced producer is left out, because a rebalance causes that. */
const FINAL: ReadonlyMap<number, Fix> = new Map<number, Fix>([
  [ErrorCode.MESSAGE_TOO_LARGE, FIXES.size],
  [ErrorCode.RECORD_LIST_TOO_LARGE, FIXES.size],
  [ErrorCode.INVALID_RECORD, FIXES.record],
  [ErrorCode.INVALID_TIMESTAMP, FIXES.timestamp],
  [ErrorCode.INVALID_TOPIC_EXCEPTION, FIXES.missingTopic],
  [ErrorCode.INVALID_REQUIRED_ACKS, FIXES.producerConfig],
  [ErrorCode.INVALID_TRANSACTION_TIMEOUT, FIXES.producerConfig],
  [ErrorCode.UNSUPPORTED_COMPRESSION_TYPE, FIXES.producerConfig],
  [ErrorCode.TOPIC_AUTHORIZATION_FAILED, FIXES.acl],
  [ErrorCode.CLUSTER_AUTHORIZATION_FAILED, FIXES.acl],
  [ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, FIXES.acl],
]);

/** A topic that a client has asked for by name. A producer that does not get it never sends its records. */
interface AskedTopic {
  /** False once the client has got the topic, or has subscribed to it. */
  readonly mayBeForWriting: boolean;
  refusal?: { readonly note: Note; readonly request: SeenRequest; readonly count: number };
}

const keyOf = (client: Client, topic: string | null | undefined): string => `${topic} ${client.id}`;

export class RefusedWrites implements Check {
  readonly apis = [Metadata, ...MEMBER_APIS];
  readonly #context: CheckContext;
  readonly #asked: RecentMap<AskedTopic>;
  readonly #linksWithTopics = new WeakSet<Link>();

  constructor(context: CheckContext) {
    this.#context = context;
    this.#asked = context.budget.map(({ mayBeForWriting }) => ({ bytes: mayBeForWriting ? REQUEST_BYTES : 0 }));
  }

  requested(exchange: Exchange, { client, link }: SeenRequest): Outcome | undefined {
    const dismiss = (topic: string | null | undefined): void =>
      void this.#asked.set(keyOf(client, topic), { mayBeForWriting: false });
    subscribedIn(exchange, () => undefined).forEach(dismiss);
    const { topics, allowAutoTopicCreation = false } = exchange.bodyOf(Metadata.request) ?? {};
    if (!topics?.length) return undefined;
    // Admin clients and the consumers of librdkafka ask for no creation. Nor does franz-go, but it names its subscription first.
    const isFranzGo = client.library === 'franz-go';
    const mayBeForWriting = isFranzGo
      ? this.#linksWithTopics.has(link)
      : allowAutoTopicCreation && !(client.library === 'java' && client.id.startsWith('consumer-'));
    if (isFranzGo) this.#linksWithTopics.add(link);
    for (const { name } of isFranzGo || mayBeForWriting ? topics : [])
      this.#asked.ensure(keyOf(client, name), () => ({ mayBeForWriting }));
    return {
      answered(result) {
        for (const { name, errorCode } of (result as Input<typeof Metadata.response>).topics ?? [])
          if (!errorCode) dismiss(name);
      },
    };
  }

  refused(note: Note, request: SeenRequest): void {
    const { api, client } = request;
    const { errorCode, topic, batch } = note;
    if (api === 'Metadata' && (FINAL.has(errorCode) || errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)) {
      const asked = this.#asked.get(keyOf(client, topic));
      if (asked?.mayBeForWriting) asked.refusal = { note, request, count: (asked.refusal?.count ?? 0) + 1 };
    }
    const isOfProducer = OF_PRODUCERS.has(api) || errorCode === ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
    // Java's producer splits such a batch, and sends its parts.
    const isSplit = errorCode === ErrorCode.MESSAGE_TOO_LARGE && (batch?.records ?? 1) > 1 && client.library === 'java';
    if (!isOfProducer || !FINAL.has(errorCode) || isSplit) return;
    const what = topic === undefined ? `${api}, without which the producer cannot write,` : `a write to ${topic}`;
    this.#context.report.add(findingOf(note, request, 'error', `The broker refused ${what}`));
  }

  standing(report: Report): void {
    for (const { note, request, count } of this.#asked.values().flatMap(({ refusal }) => refusal ?? [])) {
      // Producers ask again for a missing topic. A consumer of kafkajs and the admin client of franz-go do not.
      const isMissed = count > 1 && this.#context.stored.anyTopicOf(note) === undefined;
      const text = `Records for ${note.topic} may be lost, because the broker refused the topic`;
      if (isMissed || FINAL.has(note.errorCode)) report.add(findingOf(note, request, 'warning', text));
    }
  }

  clear(): void {
    for (const asked of this.#asked.values()) delete asked.refusal;
  }
}

function findingOf(note: Note, request: SeenRequest, severity: Observed['severity'], text: string): Observed {
  const { errorCode, rule, topic, transactionalId } = note;
  return {
    kind: 'refused-write',
    severity,
    client: request.client,
    message: `${text} with ${errorName(errorCode)}${rule === undefined ? '' : `: ${rule.replace(/\.$/, '')}`}.`,
    fix: FINAL.get(errorCode) ?? FIXES.missingTopic,
    ...(topic !== undefined && { topic }),
    ...(transactionalId !== undefined && { transactionalId }),
    requests: [request],
  };
}
