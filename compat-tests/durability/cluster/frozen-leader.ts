/**
 * Freezes leaders under Java's idempotent producer. It sends later batches to the new leader while stored ones wait at the frozen
 * leader, and repeats those only when that one wakes up.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from '../../../test/support/until.ts';
import type { Tally } from '../../support/tally.ts';
import type { Clients } from './clients.ts';
import type { Cluster, ClusterNode } from './cluster.ts';

/** Longer than the session of a broker, and shorter than the producer's `request.timeout.ms`. */
const FROZEN_MS = 16_000;
/** Time in which the producer fills its five requests, and the other follower copies them. */
const SLOW_FOLLOWER_MS = 1_000;

export async function freezeLeaders(tally: Tally, cluster: Cluster, clients: Clients, rounds: number): Promise<void> {
  const broker = (index: number): ClusterNode => cluster.brokers[index % cluster.brokers.length] as ClusterNode;
  await clients.run('create-producer');
  for (let round = 0; round < rounds; round++) {
    const leader = broker(round);
    // Without a slow follower, a freeze only sometimes meets batches that are replicated but not acknowledged.
    const slow = round % 2 === 0 ? broker(round + 1) : undefined;
    await tally.check(
      `${leader.name} freezes${slow === undefined ? '' : ` while it waits for ${slow.name}`}`,
      async () => {
        await untilAcknowledged(clients);
        slow?.suspend();
        await sleep(SLOW_FOLLOWER_MS);
        leader.suspend();
        slow?.resume();
        await sleep(FROZEN_MS);
        leader.resume();
        await clients.run('settle');
        await clients.run('elect');
        await untilAcknowledged(clients);
        console.log(`   ${clients.counts.overtaken} records were overtaken so far`);
      },
    );
  }
}

function untilAcknowledged(clients: Clients): Promise<void> {
  const before = clients.counts.acknowledged;
  return until(() => clients.counts.acknowledged > before + 500, 'the producer continues');
}
