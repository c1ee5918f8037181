/** The account of the traffic, as the hunt gets it. */
import { expect, test } from '@jest/globals';
import { silentLogger } from '../../../src/base/index.ts';
import type { Account, Commit } from '../../../src/observing/index.ts';
import { startHunted } from '../../../src/test-kit/index.ts';
import { Clients, disconnectAll, send } from '../../support/kafkajs-clients.ts';

test('the offsets of a transaction count as committed at its commit, and never after an abort', async () => {
  const commits: Commit[] = [];
  let account: Account | undefined;
  const running = await startHunted(
    { topics: [{ name: 'orders', partitions: 2 }, 'bills'], schemaRegistryPort: 0, logger: { ...silentLogger } },
    [],
    {
      decide: () => false,
      replyOf: (_, reply) => reply,
      onChange: () => undefined,
      checkOf: (context) => ((account = context.account), { committed: (commit) => void commits.push(commit) }),
    },
  );
  const offsets = (): number[] => commits.map(({ offset }) => offset);
  const addresses = running.brokers.flatMap((each) => each.addresses.map(({ port }) => `127.0.0.1:${port}`));
  const connect = () => new Clients({ addresses }).producer({ transactionalId: 'billing' });
  let producer = await connect();
  async function begin(partition: number, offset: number) {
    const transaction = await producer.transaction();
    await send(transaction, 'bills', 'tea');
    const topics = [{ topic: 'orders', partitions: [{ partition, offset: String(offset) }] }];
    await transaction.sendOffsets({ consumerGroupId: 'kitchen', topics });
    return transaction;
  }
  try {
    const first = await begin(0, 1);
    expect(offsets()).toEqual([]);
    await first.commit();
    await (await begin(0, 2)).abort();
    await (await begin(1, 3)).commit();
    // A new producer with the same id aborts the open transaction.
    await begin(0, 4);
    producer = await connect();
    await (await begin(1, 5)).commit();
    expect(offsets()).toEqual([1, 3, 5]);
    expect(commits.map((commit) => account?.offsets.committedAt(commit).get('kitchen'))).toEqual([1, 5, 5]);
  } finally {
    await disconnectAll();
    await running.close();
  }
}, 60_000);
