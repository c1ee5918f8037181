import { Command } from 'commander';
import { isoTime } from '../../base/index.ts';
import {
  allTransactions,
  describeProducers,
  describeTransaction,
  partitionsOf,
  type TransactionDescription,
} from '../../client/index.ts';
import { planAbort } from '../../admin/index.ts';
import type { Row } from '../../base/index.ts';
import { defaultCommand, PREVIEW, type Define } from '../session/action.ts';
import type { Session } from '../session/session.ts';
import { emptyListNote } from './empty-list.ts';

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

async function list(session: Session, { open = false }: { readonly open?: boolean }): Promise<void> {
  const { transactions, errors } = await allTransactions(await session.client(), open ? 'open' : 'any');
  for (const { message } of errors) session.output.fail(message);
  const ifEmpty =
    errors.length > 0
      ? 'No transaction was found.'
      : await emptyListNote(
          session,
          transactions,
          'TransactionalId',
          `There are no ${open ? 'open ' : ''}transactions.`,
        );
  await session.output.list(transactions, rowOf, ifEmpty);
}

async function describe(session: Session, id: string): Promise<void> {
  const client = await session.client();
  const transaction = await describeTransaction(client, id);
  const partitions = (await describeProducers(client, transaction.partitions)).map(
    ({ topic, partition, producers, error }) => {
      if (error !== undefined) session.output.fail(`the blocked offset is unknown: ${error.message}`);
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
  const all = await describeProducers(client, await partitionsOf(client, [topic]));
  const partitions = session.output.succeeded(all);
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
    partitions.length < all.length ? 'No producer was found.' : `${topic} has no idempotent producers.`,
  );
}

async function abort(
  session: Session,
  id: string,
  { execute: executed = false }: { readonly execute?: boolean },
): Promise<void> {
  const { shown, run } = await planAbort(await session.client(), { id });
  const { transaction, effects } = shown;
  if (executed) await run();
  await session.output.result(
    { executed, transaction, effects },
    [rowOf(transaction)],
    effects.join('\n'),
    executed ? 'Aborted the transaction and fenced its producer.' : PREVIEW,
  );
}
