import { Command } from 'commander';
import { isoTime } from '../../base/index.ts';
import {
  describeProducers,
  describeTransactions,
  fenceProducer,
  isKafkaError,
  listTransactions,
  partitionsOf,
  type TransactionDescription,
} from '../../client/index.ts';
import type { Row } from '../output/table.ts';
import { defaultCommand, PREVIEW, type Define } from '../session/action.ts';
import type { Session } from '../session/session.ts';

const OPEN_STATES = ['Ongoing', 'PrepareCommit', 'PrepareAbort'];

export function transactionsCommand(define: Define): Command {
  const transactions = new Command('transactions').description('show transactions and what they block, abort one');
  define(defaultCommand(transactions, 'list'), list)
    .description('list the transactional ids')
    .option('--open', 'only those with an open transaction');
  define(transactions.command('describe <id>'), describe).description(
    'show a transaction, and from which offsets it blocks read_committed consumers',
  );
  define(transactions.command('producers <topic>'), producers).description(
    'list the producers that the partitions of a topic know',
  );
  define(transactions.command('abort <id>'), abort)
    .description('preview or abort an open transaction; this fences its producer')
    .option('--execute', 'abort it');
  return transactions;
}

const timeText = (ms: number): string | null => (ms < 0 ? null : isoTime(ms));

const rowOf = (each: TransactionDescription): Row => ({
  id: each.transactionalId,
  state: each.state,
  producer: each.producerId,
  epoch: each.producerEpoch,
  started: timeText(each.startTimeMs),
  'timeout-ms': each.timeoutMs,
  partitions: each.partitions.length,
});

async function described(session: Session, ids: readonly string[]): Promise<TransactionDescription[]> {
  return (await describeTransactions(await session.client(), ids)).map((each) => {
    if (isKafkaError(each)) throw each;
    return each;
  });
}

async function list(session: Session, { open = false }: { readonly open?: boolean }): Promise<void> {
  const ids = await listTransactions(await session.client(), open ? OPEN_STATES : []);
  await session.output.list(await described(session, ids), rowOf, `There are no ${open ? 'open ' : ''}transactions.`);
}

async function describe(session: Session, id: string): Promise<void> {
  const [transaction] = (await described(session, [id])) as [TransactionDescription];
  const partitions = (await describeProducers(await session.client(), transaction.partitions)).map(
    ({ topic, partition, producers }) => {
      const offset =
        producers.find(({ producerId }) => producerId === transaction.producerId)?.currentTxnStartOffset ?? -1;
      return { topic, partition, blockedFrom: offset < 0 ? null : offset };
    },
  );
  await session.output.result(
    { ...transaction, partitions },
    [rowOf(transaction)],
    partitions.map(({ blockedFrom, ...each }) => ({ ...each, 'blocked-from': blockedFrom })),
  );
}

async function producers(session: Session, topic: string): Promise<void> {
  const client = await session.client();
  const partitions = session.output.succeeded(await describeProducers(client, await partitionsOf(client, [topic])));
  await session.output.list(
    partitions.flatMap(({ partition, producers }) => producers.map((producer) => ({ partition, ...producer }))),
    (each) => ({
      partition: each.partition,
      producer: each.producerId,
      epoch: each.producerEpoch,
      sequence: each.lastSequence,
      'last-record': timeText(each.lastTimestamp),
      'blocked-from': each.currentTxnStartOffset < 0 ? null : each.currentTxnStartOffset,
    }),
    `${topic} has no idempotent producers.`,
  );
}

async function abort(
  session: Session,
  id: string,
  { execute: executed = false }: { readonly execute?: boolean },
): Promise<void> {
  const [transaction] = (await described(session, [id])) as [TransactionDescription];
  if (transaction.state !== 'Ongoing')
    throw new Error(`${id} has no open transaction: its state is ${transaction.state}`);
  if (executed) await fenceProducer(await session.client(), transaction);
  await session.output.result(
    { executed, transaction },
    [rowOf(transaction)],
    executed ? 'Aborted the transaction and fenced its producer.' : PREVIEW,
  );
}
