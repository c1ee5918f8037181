/** `open-transaction`. */
import { systemClock } from '../../base/index.ts';
import { ErrorCode, type Input } from '../../wire/index.ts';
import {
  AddOffsetsToTxn,
  AddPartitionsToTxn,
  EndTxn,
  InitProducerId,
  Produce,
  TxnOffsetCommit,
  type ProduceRequest,
} from '../../wire/messages/index.ts';
import type { Exchange } from '../traffic/exchange.ts';
import type { RecentMap } from '../../server/index.ts';
import type { Outcome } from '../traffic/outcome.ts';
import type { Check, CheckContext } from './check.ts';
import type { Link, SeenRequest } from '../traffic/clients.ts';
import { FIXES } from './fixes.ts';
import { partitionsProduced } from '../traffic/produced.ts';
import type { Observed, Report } from './report.ts';
import { placeName, type Place } from '../traffic/stored-records.ts';

/** A transaction with records, until the coordinator gets a request to end it. */
interface Transaction extends Place {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly firstOffset: number;
  readonly request: SeenRequest;
  readonly timeoutMs: number;
}

interface Producer {
  readonly timeoutMs: number;
  /** The last connection to each broker, by node id. */
  readonly links: Map<number, Link>;
  open: Transaction | undefined;
}

export class Transactions implements Check {
  readonly apis = [InitProducerId, AddPartitionsToTxn, AddOffsetsToTxn, TxnOffsetCommit, EndTxn, Produce];
  readonly #context: CheckContext;
  readonly #now: () => number;
  readonly #producers: RecentMap<Producer>;
  /** The topics with transactional records, by id. */
  readonly #topicIds = new Set<string>();

  /** @param now the broker's time */
  constructor(context: CheckContext, now: () => number) {
    this.#context = context;
    this.#now = now;
    this.#producers = context.mapFor('open-transaction');
  }

  hasRecords({ topic }: Place): boolean {
    return this.#topicIds.has(topic.id);
  }

  requested(exchange: Exchange, request: SeenRequest): Outcome | undefined {
    const body = exchange.body as { transactionalId?: string | null; v3AndBelowTransactionalId?: string } | undefined;
    const id = body?.transactionalId || body?.v3AndBelowTransactionalId;
    if (!id) return undefined;
    const producer = this.#producers.get(id);
    const init = exchange.bodyOf(InitProducerId.request);
    const end = exchange.bodyOf(EndTxn.request);
    // A transaction stays open if a fault refuses the request that would end it.
    const handled = (): void => {
      if (producer === undefined) return;
      this.#reportIfProven(producer);
      producer.open = undefined;
    };
    if (init === undefined) producer?.links.set(request.link.nodeId, request.link);
    else
      return {
        handled,
        answered: (result) => {
          const { errorCode = ErrorCode.NONE } = result as Input<typeof InitProducerId.response>;
          const links = new Map([[request.link.nodeId, request.link]]);
          if (errorCode === ErrorCode.NONE)
            this.#producers.set(id, { timeoutMs: init.transactionTimeoutMs, links, open: undefined });
        },
      };
    if (end !== undefined) return { handled };
    const produce = exchange.bodyOf(Produce.request);
    return produce && { answered: (result) => this.#written(id, produce, result, request) };
  }

  inspect(): void {
    for (const producer of this.#producers.values()) this.#reportIfProven(producer);
  }

  standing(report: Report): void {
    this.#checkOpen(report, (open) => !this.#context.stored.isDeleted(open));
  }

  beforeDeletion(topicIds: ReadonlySet<string>): void {
    this.#checkOpen(this.#context.report, ({ topic }) => topicIds.has(topic.id));
  }

  #checkOpen(report: Report, isSelected: (open: Transaction) => boolean): void {
    for (const producer of this.#producers.values()) {
      const { open, links } = producer;
      if (open === undefined || !isSelected(open)) continue;
      if (this.#hasTimedOut(open)) report.add(timedOut(open, false));
      if ([...links.values()].some(({ context }) => !context.isClosed)) continue;
      const isOpen = this.#isOpen(open);
      if (isOpen === undefined) report.blind('open-transaction', `${open.topic.name} could not be read`);
      if (isOpen !== true) continue;
      if (!hasLeft(producer)) {
        const id = JSON.stringify(open.transactionalId);
        report.blind(
          'open-transaction',
          `a transaction of ${id} is open, and a failure has closed the connections of its producer`,
        );
        continue;
      }
      const what =
        `may be abandoned: it is open, and its producer has closed its connections. Consumers with read_committed stop at ` +
        `offset ${open.firstOffset} of ${placeName(open)} for up to ${open.timeoutMs} ms`;
      report.add(findingOf(open, 'warning', what));
    }
  }

  clear(): void {
    for (const producer of this.#producers.values())
      if (producer.open !== undefined && this.#hasTimedOut(producer.open)) producer.open = undefined;
  }

  /** A connected producer is late only if real time has passed, because it has not caused an advance of the clock or an outage. */
  #reportIfProven(producer: Producer): void {
    const { open, links } = producer;
    if (open === undefined || !this.#hasTimedOut(open)) return;
    const { client, arrivedMs } = open.request;
    const wasHindered = client.isDisturbedSince(arrivedMs) || [...links.values()].some(({ isBroken }) => isBroken);
    if (!hasLeft(producer) && (wasHindered || systemClock.elapsed() - arrivedMs < open.timeoutMs)) return;
    this.#context.report.add(timedOut(open, true));
    producer.open = undefined;
  }

  #written(transactionalId: string, body: ProduceRequest, result: unknown, request: SeenRequest): void {
    const { stored, report } = this.#context;
    const producer = this.#producers.get(transactionalId);
    for (const { topic, partition, batch, entryIn } of partitionsProduced(body, stored)) {
      if (topic === undefined) continue;
      this.#topicIds.add(topic.id);
      const firstOffset = entryIn(result)?.baseOffset ?? -1;
      if (producer?.open !== undefined || firstOffset < 0 || batch === undefined) continue;
      if (producer === undefined) {
        report.blind('open-transaction', `the start of the producer ${JSON.stringify(transactionalId)} was not seen`);
        continue;
      }
      const { producerId } = batch;
      const { timeoutMs } = producer;
      const open = { topic, partition, transactionalId, producerId, firstOffset, request, timeoutMs };
      // The response to a retry can come after the end of its transaction.
      if (this.#isOpen(open) === true) producer.open = open;
    }
  }

  /** Undefined if the partition has no leader. */
  #isOpen(open: Transaction): boolean | undefined {
    const log = this.#context.stored.logOf(open);
    return log && log.producerChecks.entry(open.producerId)?.currentTransactionFirstOffset === open.firstOffset;
  }

  /** The timeout counts from the first request of the transaction, which can be before its first record. */
  #hasTimedOut(open: Transaction): boolean {
    return this.#now() - open.request.atMs >= open.timeoutMs / 2 && this.#isOpen(open) === false;
  }
}

const hasLeft = ({ links }: Producer): boolean => [...links.values()].every(({ isLeft }) => isLeft);

function timedOut(open: Transaction, isProven: boolean): Observed {
  const what =
    `${isProven ? 'was not ended by its producer' : 'may be abandoned'}: the broker aborted it after its timeout of ${open.timeoutMs} ms. ` +
    `Until then, consumers with read_committed stopped at offset ${open.firstOffset} of ${placeName(open)}`;
  return findingOf(open, isProven ? 'error' : 'warning', what);
}

function findingOf(open: Transaction, severity: Observed['severity'], what: string): Observed {
  const { transactionalId, topic, partition, firstOffset, request } = open;
  return {
    kind: 'open-transaction',
    severity,
    client: request.client,
    message: `A transaction of ${JSON.stringify(transactionalId)} ${what}.`,
    fix: FIXES.endTransaction,
    topic: topic.name,
    transactionalId,
    offsets: [{ partition, offset: firstOffset }],
    requests: [request],
  };
}
