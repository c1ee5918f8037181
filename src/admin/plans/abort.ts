/** The plan that aborts an open transaction. */
import { counted } from '../../base/index.ts';
import { partitionFor } from '../../coordinator/index.ts';
import {
  abortTransaction,
  allTransactions,
  byPartition,
  canBeHidden,
  COORDINATOR_TOPICS,
  describeProducers,
  describeTopics,
  fetchRanges,
  isKafkaError,
  listAvailableGroups,
  listOffsets,
  offsetsInTransactions,
  partitionName,
  type Client,
  type TopicPartition,
  type TransactionDescription,
} from '../../client/index.ts';
import { batchesOf } from '../../wire/records/index.ts';
import { groupLags } from '../lag/lag.ts';
import type { Change, Preview } from './change.ts';

/** A partition without a leader delays the result by about this time, ms. */
const OFFSETS_MS = 1_000;
const MAX_NAMED = 10;

interface Block extends TopicPartition {
  /** The first offset of the transaction; -1 if it is unknown. */
  readonly offset: number;
  /** The offsets from there on, which can have records of other producers too. */
  readonly records: number | null;
  /** Changes only when the producer of the transaction writes. */
  readonly sequence: number | undefined;
}

/** Returns a function that tells what one of the transactions holds back in each of its partitions. */
export async function blocksOf(
  client: Client,
  transactions: readonly TransactionDescription[],
): Promise<(transaction: TransactionDescription) => Block[]> {
  const partitions = new Map(
    transactions.flatMap((each) => each.partitions).map((each) => [partitionName(each), each]),
  );
  const ends = (): Promise<(TopicPartition & { readonly offset: number })[]> =>
    listOffsets(client, [...partitions.values()], 'latest', { timeoutMs: OFFSETS_MS }).then((all) =>
      all.filter(({ error }) => error === undefined),
    );
  const producersOf = byPartition(await describeProducers(client, await ends()));
  // After the sequences, so that the ends cover all records that those stand for.
  const endOf = byPartition(await ends());
  return ({ partitions, producerId }) =>
    partitions.map((each) => {
      const producer = producersOf(each)?.producers.find((known) => known.producerId === producerId);
      const offset = producer?.currentTxnStartOffset ?? -1;
      const end = endOf(each)?.offset;
      const records = offset < 0 || end === undefined ? null : Math.max(0, end - offset);
      return { ...each, offset, records, sequence: producer?.lastSequence };
    });
}

/** Counts the records of the transaction by their sequence numbers. Undefined where its first batch cannot be read. */
async function ownRecords(client: Client, blocks: readonly Block[]): Promise<(number | undefined)[]> {
  const lane = client.lane();
  const counts: (number | undefined)[] = [];
  try {
    for (const { topic, partition, offset, sequence } of blocks) {
      const first = offset < 0 ? [] : [{ topic, partition, offset, end: offset + 1 }];
      const [records] = await client.toLeaders(
        first,
        async (send, share) =>
          (await fetchRanges(send, share, { maxWaitMs: 0, partitionMaxBytes: 1 }, lane)).parts.map(
            (part) => part.records,
          ),
        { timeoutMs: OFFSETS_MS },
      );
      const [batch] = !records || isKafkaError(records) ? [] : batchesOf(records);
      const isKnown = batch?.baseOffset === offset && sequence !== undefined && sequence >= batch.baseSequence;
      counts.push(isKnown ? sequence - batch.baseSequence + 1 : undefined);
    }
  } finally {
    lane.close();
  }
  return counts;
}

const isOfOffsets = ({ topic }: TopicPartition): boolean => topic === COORDINATOR_TOPICS.group;

/** A sentence for each group whose offsets it holds. Brokers tell only the partitions of the offsets topic, which groups share. */
async function heldGroups(client: Client, { transactionalId, partitions }: TransactionDescription): Promise<string[]> {
  const own = partitions.filter(isOfOffsets).map(({ partition }) => partition);
  if (own.length === 0) return [];
  const [topics, { groups }, { transactions }] = await Promise.all([
    describeTopics(client),
    listAvailableGroups(client),
    allTransactions(client, 'open'),
  ]);
  const count = topics.find(({ name }) => name === COORDINATOR_TOPICS.group)?.partitions.length ?? 1;
  const others = transactions
    .filter((each) => each.transactionalId !== transactionalId)
    .flatMap((each) => each.partitions);
  const candidates = groups.map(({ groupId }) => groupId).filter((id) => own.includes(partitionFor(id, count)));
  const sentences: string[] = [];
  for (const group of await groupLags(client, candidates)) {
    // Before its first commit, a group without members shows no partitions.
    const asked = group.partitions.length > 0 ? group.partitions : topics.flatMap((each) => each.partitions);
    if ((await offsetsInTransactions(client, group, asked)).length === 0) continue;
    const isShared = others.some((each) => isOfOffsets(each) && each.partition === partitionFor(group.groupId, count));
    sentences.push(
      `${isShared ? 'It or another open transaction' : 'It'} holds offsets of the group ${group.groupId}. An abort discards them, so the group reads those records again.`,
    );
  }
  return sentences.length > 0
    ? sentences
    : ['It can hold offsets of a group that was not found. An abort discards them.'];
}

export interface AbortPreview extends Preview {
  readonly transaction: TransactionDescription;
  /** Changes when its producer writes. */
  readonly written: string;
  /** Whether the plan includes the records that arrive until the abort. */
  readonly isWritten: boolean;
}

/** @param startTimeMs that of the transaction that the user has seen */
export async function planAbort(
  client: Client,
  { id, startTimeMs }: { readonly id: string; readonly startTimeMs?: number | undefined },
  earlier?: AbortPreview,
): Promise<Change<AbortPreview>> {
  const seen = { startTimeMs: earlier?.transaction.startTimeMs ?? startTimeMs };
  const transaction = await abortTransaction(client, id, { ...seen, validateOnly: true });
  const blocks = (await blocksOf(client, [transaction]))(transaction).filter((each) => !isOfOffsets(each));
  const held = await heldGroups(client, transaction);
  const written = blocks.map((each) => `${partitionName(each)} ${each.sequence}`).join();
  const hasGrown = earlier !== undefined && written !== earlier.written;
  // A transaction with a running producer has more records at each confirmation.
  const isWritten = earlier?.isWritten === true || hasGrown;
  const counts = await ownRecords(client, blocks);
  const total = counts.reduce<number>((sum, own, at) => sum + (own ?? blocks[at]?.records ?? NaN), 0);
  const limit = counts.includes(undefined) ? 'up to ' : '';
  const records = Number.isNaN(total) ? 'an unknown number of records' : `${limit}${counted(total, 'record')}`;
  const places = blocks.length > MAX_NAMED ? counted(blocks.length, 'partition') : blocks.map(partitionName).join(', ');
  const effects = [
    `This aborts ${blocks.length === 0 ? 'no records' : `${records} in ${places}`}${isWritten ? ', and all that its producer writes until then' : ''}.`,
    ...held,
    ...((await canBeHidden(client, 'Topic')) ? ['It can also have records and offsets that no ACL lets you see.'] : []),
  ];
  return {
    shown: { effects, losesRecords: true, transaction, written, isWritten },
    basis: held,
    outdatesEarlier: hasGrown && !earlier.isWritten,
    run: () => abortTransaction(client, id, { startTimeMs: transaction.startTimeMs }).then(() => `Aborted ${id}.`),
  };
}
