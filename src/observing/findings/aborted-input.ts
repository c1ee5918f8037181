/**
 * `skipped-records` after an abort: a transaction with results and offsets is aborted, nobody fetches its input again, and the same
 * producer commits a higher offset. An application may repeat a transaction from memory, so the results must be missing too.
 */
import { ErrorCode, type Input } from '../../wire/index.ts';
import {
  EndTxn,
  Fetch,
  InitProducerId,
  Produce,
  TxnOffsetCommit,
  type FetchRequest,
  type ProduceRequest,
  type TxnOffsetCommitRequest,
} from '../../wire/messages/index.ts';
import type { Exchange } from '../traffic/exchange.ts';
import type { RecentMap } from '../../server/index.ts';
import type { Outcome } from '../traffic/outcome.ts';
import type { Check, CheckContext } from './check.ts';
import type { SeenRequest } from '../traffic/clients.ts';
import { FIXES } from './fixes.ts';
import { partitionsProduced } from '../traffic/produced.ts';
import { contentOf, mapRecords, storedOf } from './record-contents.ts';
import { dataBatches, placeKey, placeName, type Place } from '../traffic/stored-records.ts';

interface At extends Place {
  readonly offset: number;
}

interface Position extends At {
  readonly groupId: string;
}

interface Aborted extends Position {
  readonly result: At;
  readonly abort: SeenRequest;
}

interface Producer {
  /** The first record of the open transaction. */
  result: At | undefined;
  /** The offsets of the open transaction, and of aborted ones, whose input was not fetched again. */
  positions: Position[];
  aborted: Aborted[];
}

const isSame = (one: Position, other: Position): boolean =>
  one.groupId === other.groupId && placeKey(one) === placeKey(other);

export class AbortedInput implements Check {
  readonly apis = [InitProducerId, Produce, TxnOffsetCommit, EndTxn, Fetch];
  readonly #context: CheckContext;
  /** Only those with an open transaction, or with aborted input. */
  readonly #producers: RecentMap<Producer>;

  constructor(context: CheckContext) {
    this.#context = context;
    this.#producers = context.mapFor('skipped-records');
  }

  requested(exchange: Exchange, request: SeenRequest): Outcome | undefined {
    if (this.#producers.size > 0) this.#fetches(exchange.bodyOf(Fetch.request)?.topics ?? [], request);
    const id = (exchange.body as { transactionalId?: string | null } | undefined)?.transactionalId;
    if (!id) return undefined;
    const producer = this.#producers.ensure(id, () => ({ result: undefined, positions: [], aborted: [] }));
    const produce = exchange.bodyOf(Produce.request);
    if (produce !== undefined) return { answered: (result) => (producer.result ??= this.#firstOf(produce, result)) };
    const commit = exchange.bodyOf(TxnOffsetCommit.request);
    if (commit !== undefined) return void this.#offers(producer, commit);
    const isCommit = exchange.bodyOf(EndTxn.request)?.committed ?? false;
    return {
      answered: (result) => {
        const { errorCode = ErrorCode.NONE } = result as Input<typeof EndTxn.response>;
        if (errorCode !== ErrorCode.NONE) return;
        this.#ends(id, producer, isCommit, request);
        if (producer.aborted.length === 0) this.#producers.delete(id);
      },
    };
  }

  clear(): void {
    this.#producers.clear();
  }

  #firstOf(body: ProduceRequest, result: unknown): At | undefined {
    for (const { topic, partition, entryIn } of partitionsProduced(body, this.#context.stored)) {
      const offset = entryIn(result)?.baseOffset ?? -1;
      if (topic !== undefined && offset >= 0) return { topic, partition, offset };
    }
    return undefined;
  }

  #offers(producer: Producer, { groupId, topics }: TxnOffsetCommitRequest): void {
    for (const named of topics) {
      const topic = this.#context.stored.topicOf(named);
      if (topic === undefined) continue;
      for (const { partitionIndex: partition, committedOffset: offset } of named.partitions) {
        const position = { groupId, topic, partition, offset };
        producer.positions = [...producer.positions.filter((each) => !isSame(each, position)), position];
      }
    }
  }

  #fetches(topics: FetchRequest['topics'], { client }: SeenRequest): void {
    for (const named of topics) {
      const topicId = this.#context.stored.topicOf(named)?.id;
      const staysUnread = ({ groupId, topic, partition, offset }: Position): boolean => {
        const isBefore = named.partitions.some((each) => each.partition === partition && each.fetchOffset < offset);
        if (topic.id !== topicId || !isBefore) return true;
        const clientIds = this.#context.account.members.clientIdsOf(groupId);
        return clientIds.size > 0 && !clientIds.has(client.id);
      };
      for (const producer of this.#producers.values()) {
        producer.positions = producer.positions.filter(staysUnread);
        producer.aborted = producer.aborted.filter(staysUnread);
      }
    }
  }

  /** InitProducerId aborts too. */
  #ends(transactionalId: string, producer: Producer, isCommit: boolean, request: SeenRequest): void {
    const { result, positions, aborted } = producer;
    producer.result = undefined;
    producer.positions = [];
    if (!isCommit) {
      const added = positions.filter((position) => !aborted.some((each) => isSame(each, position)));
      if (result !== undefined) aborted.push(...added.map((position) => ({ ...position, result, abort: request })));
      return;
    }
    producer.aborted = aborted.filter((each) => !positions.some((position) => isSame(each, position)));
    const commitOf = (each: Aborted): number =>
      positions.find((position) => isSame(each, position))?.offset ?? Infinity;
    // The same offset again is a repetition from memory, or skips the input on purpose.
    if (aborted.some((each) => commitOf(each) <= each.offset)) return void (producer.aborted = []);
    const passed = aborted.find((each) => commitOf(each) < Infinity);
    if (passed === undefined || !this.#isMissing(passed.result)) return;
    const { groupId, topic, partition, offset } = passed;
    this.#context.report.add({
      kind: 'skipped-records',
      severity: 'error',
      client: request.client,
      message:
        `A transaction with the results of ${placeName(passed)} before offset ${offset} was aborted. The group ` +
        `${JSON.stringify(groupId)} did not fetch that input again, and committed offset ${commitOf(passed)}. The result at offset ` +
        `${passed.result.offset} of ${placeName(passed.result)} was not written again.`,
      fix: FIXES.goBack,
      topic: topic.name,
      group: groupId,
      transactionalId,
      offsets: [offset - 1, commitOf(passed)].map((each) => ({ partition, offset: each })),
      requests: [passed.abort, request],
    });
  }

  #isMissing(result: At): boolean {
    const { stored } = this.#context;
    const log = stored.readableLogOf(result);
    const [batch] = log === undefined ? [] : dataBatches(log, result.offset, result.offset + 1);
    return batch !== undefined && storedOf(stored, result, new Set(mapRecords(batch, contentOf)))?.size === 0;
  }
}
