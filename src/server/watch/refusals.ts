import type { Refusal, Subject } from '../../admin/index.ts';
import { ErrorCode, errorName, isRetriable } from '../../wire/index.ts';
import type { MemoryBudget, RecentMap } from './memory-budget.ts';
import { topicOf, type Note, type Owned, type NamedTopic, type WatchedBroker } from './watched-broker.ts';

const MAX_RULE_LENGTH = 300;
/** Limit of the errors that are read from one response, because its client waits meanwhile. */
const MAX_ERRORS = 1_000;
/** A temporary error is shown when it has repeated for this time, ms. */
const LASTING_MS = 3_000;

/** Steps of the protocols, and answers to the question whether something exists. */
const ROUTINE: ReadonlySet<number> = new Set([
  ErrorCode.NONE,
  ErrorCode.MEMBER_ID_REQUIRED,
  ErrorCode.REBALANCE_IN_PROGRESS,
  ErrorCode.DUPLICATE_SEQUENCE_NUMBER,
  ErrorCode.TOPIC_ALREADY_EXISTS,
  ErrorCode.GROUP_ID_NOT_FOUND,
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.SECURITY_DISABLED,
]);

/** Not retriable, but clients go on by themselves after a rebalance or a change of leaders. */
const TEMPORARY: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_MEMBER_ID,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.FENCED_MEMBER_EPOCH,
  ErrorCode.STALE_MEMBER_EPOCH,
  ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER,
  ErrorCode.UNKNOWN_PRODUCER_ID,
  ErrorCode.UNKNOWN_SUBSCRIPTION_ID,
]);

/** The fields of requests that name a subject, or break a rule. */
export interface RefusedRequest {
  readonly groupId?: string;
  readonly transactionalId?: string | null;
  readonly sessionTimeoutMs?: number;
  readonly transactionTimeoutMs?: number;
  readonly protocols?: readonly { readonly name: string }[];
}

/** For the errors whose responses have no message. */
function ruleOf(errorCode: number, request: RefusedRequest, broker: WatchedBroker): string | undefined {
  const config = broker.config();
  const setting = (name: Parameters<typeof config.get>[0]): string => `${name} is ${String(config.get(name))}`;
  switch (errorCode) {
    case ErrorCode.INVALID_SESSION_TIMEOUT:
      return `${setting('group.min.session.timeout.ms')}, ${setting('group.max.session.timeout.ms')}, and the client asks for ${request.sessionTimeoutMs}`;
    case ErrorCode.INVALID_TRANSACTION_TIMEOUT:
      return `${setting('transaction.max.timeout.ms')}, and the client asks for ${request.transactionTimeoutMs}`;
    case ErrorCode.INCONSISTENT_GROUP_PROTOCOL:
      return (
        request.protocols &&
        `the members must share an assignor, and the client offers ${request.protocols.map(({ name }) => name).join(', ')}`
      );
    case ErrorCode.GROUP_MAX_SIZE_REACHED:
      return setting('group.max.size');
    case ErrorCode.OFFSET_METADATA_TOO_LARGE:
      return setting('offset.metadata.max.bytes');
    case ErrorCode.OFFSET_OUT_OF_RANGE:
      return 'the log does not have the offset that the client asks for';
    case ErrorCode.UNSTABLE_OFFSET_COMMIT:
      return 'an open transaction holds an offset of the group';
    case ErrorCode.FENCED_INSTANCE_ID:
      return 'another member has the same group.instance.id';
    case ErrorCode.PRODUCER_FENCED:
    case ErrorCode.INVALID_PRODUCER_EPOCH:
      return 'a later producer has the same transactional id, or the transaction has timed out';
    default:
      return undefined;
  }
}

type Part = NamedTopic & { readonly groupId?: string; readonly errorCode?: number; readonly errorMessage?: string };

function* errorsIn(part: Part, outer: Subject, broker: WatchedBroker): Generator<Note> {
  const topic = part.name || part.topic || topicOf(broker, part)?.name || outer.topic;
  const subject = { ...outer, topic, group: part.groupId ?? outer.group };
  if (part.errorCode) yield { ...subject, errorCode: part.errorCode, rule: part.errorMessage || undefined };
  for (const list of Object.values(part))
    for (const inner of Array.isArray(list) ? (list as Part[]) : [])
      if (typeof inner === 'object') yield* errorsIn(inner, subject, broker);
}

/**
 * The errors of a response, one for each error code and subject.
 * @param reply undefined if the request gets no response
 * @param noted what handlers and guards have noted
 */
export function causesIn(
  request: RefusedRequest,
  reply: object | undefined,
  noted: readonly Note[],
  broker: WatchedBroker,
): Note[] {
  const subject = { group: request.groupId || undefined, transactionalId: request.transactionalId || undefined };
  const notes = Map.groupBy(noted, ({ errorCode, topic }) => `${errorCode} ${topic}`);
  const causes = new Map<string, Note>();
  for (const error of (reply === undefined ? noted.values() : errorsIn(reply, subject, broker)).take(MAX_ERRORS)) {
    const { errorCode, topic } = error;
    const [note] = notes.get(`${errorCode} ${topic}`) ?? notes.get(`${errorCode} undefined`) ?? [];
    const rule = note?.rule ?? error.rule ?? ruleOf(errorCode, request, broker);
    // A denied group or transactional id is the error of all topics of the request.
    const cause = { ...error, ...note, topic: note === undefined ? topic : note.topic, rule };
    if (!ROUTINE.has(errorCode)) causes.set(`${errorCode} ${cause.topic} ${cause.group}`, cause);
  }
  return [...causes.values()];
}

interface Kept extends Owned<Refusal> {
  readonly errorCode: number;
}

/** When a request of this kind has last succeeded for the client. */
type LastSuccess = (client: string, refusal: Refusal) => number;

/** What the broker has refused, without the errors of an ordinary start or rebalance. */
export class Refusals {
  readonly #kept: RecentMap<Kept>;
  readonly #lastSuccessMs: LastSuccess;

  constructor(budget: MemoryBudget, lastSuccessMs: LastSuccess) {
    this.#kept = budget.map(({ fact }) => ({ ...fact, bytes: 2 * MAX_RULE_LENGTH }));
    this.#lastSuccessMs = lastSuccessMs;
  }

  /** @param cause has the error code NONE if the broker closes the connection without a response */
  add(client: string, api: string | undefined, cause: Note, nowMs: number): void {
    const { errorCode, topic, group, transactionalId } = cause;
    const key = client + JSON.stringify([api, errorCode, topic, group, transactionalId]);
    const kept = this.#kept.get(key);
    const earlier = kept === undefined || this.#isOver(kept) ? undefined : kept.fact;
    const fact = {
      api,
      error: errorCode === ErrorCode.NONE ? 'CONNECTION_CLOSED' : errorName(errorCode),
      topic,
      group,
      transactionalId,
      // A slice would keep the whole text in memory.
      rule: cause.rule === undefined ? earlier?.rule : Buffer.from(cause.rule.slice(0, MAX_RULE_LENGTH)).toString(),
      count: (earlier?.count ?? 0) + 1,
      firstMs: earlier?.firstMs ?? nowMs,
      lastMs: nowMs,
    };
    this.#kept.set(key, { client, errorCode, fact });
  }

  /** Forgets that clients have asked for a topic before it was created. */
  settle(broker: WatchedBroker): void {
    for (const [key, kept] of this.#kept.entries())
      if (isMissingTopic(kept) && topicOf(broker, kept.fact) !== undefined) this.#kept.delete(key);
  }

  list(nowMs: number): Owned<Refusal>[] {
    return this.#kept.values().filter((kept) => {
      const { api, firstMs, lastMs } = kept.fact;
      // A write counts even if the client has not repeated it.
      const hasLasted = (api === 'Produce' ? nowMs : lastMs) - firstMs >= LASTING_MS;
      return !isTemporary(kept) || (hasLasted && !this.#isOver(kept));
    });
  }

  #isOver(kept: Kept): boolean {
    return isTemporary(kept) && this.#lastSuccessMs(kept.client, kept.fact) >= kept.fact.lastMs;
  }
}

const isMissingTopic = ({ errorCode, fact }: Kept): boolean =>
  errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION && fact.api !== 'Produce';

const isTemporary = (kept: Kept): boolean =>
  (isRetriable(kept.errorCode) || TEMPORARY.has(kept.errorCode)) && !isMissingTopic(kept);
