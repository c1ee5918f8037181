import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Tally } from '../../support/tally.ts';
import type { Clients, Counts } from './clients.ts';
import { compareReplicas, type End, type Holder } from './replicas.ts';

/** How long clients may make no progress after a failure: the session timeout of 6 s, elections, and retries on a busy machine. */
const FAILOVER_MS = 45_000;
/** The same limit for the first records, which wait for internal topics and the first rebalance. */
export const FIRST_MS = 120_000;

/** Waits until more than 50 further records have been acknowledged, copied and read. */
export async function untilProgress(clients: Clients, why: string, limitMs = FAILOVER_MS): Promise<void> {
  const before = clients.counts;
  const started = Date.now();
  const hasProgress = ({ acknowledged, copied, read }: Counts): boolean =>
    acknowledged > before.acknowledged + 50 && copied > before.copied + 50 && read > before.read + 50;
  while (!hasProgress(clients.counts)) {
    assert.ok(
      Date.now() < started + limitMs,
      `clients do not continue ${why}: ${JSON.stringify({ before, now: clients.counts })}`,
    );
    await sleep(50);
  }
}

/** Ends the clients and the brokers. Checks that no record is lost, duplicated or out of order, and that replicas are equal. */
export async function verify(
  tally: Tally,
  cluster: { readonly brokers: readonly Holder[]; stopBrokers(): Promise<void> },
  clients: Clients,
): Promise<void> {
  await tally.check('all clients finish', async () => void (await clients.run('finish')), 400_000);
  for (const result of await clients.run('verify')) {
    const [, word, what = '', why = ''] = /^(ok|FAIL) ([^:]*)(?:: (.*))?$/.exec(result) ?? [];
    if (word === 'ok') tally.ok(what);
    else tally.fail(what, why);
  }
  const ends = (await clients.run('ends')).map((line): End => {
    const [, topic = '', partition, offset] = line.split(' ');
    return { topic, partition: Number(partition), offset: Number(offset) };
  });
  clients.kill();
  await tally.check('the brokers stop', () => cluster.stopBrokers(), 100_000);
  for (const topic of new Set(ends.filter((end) => end.offset > 0).map((end) => end.topic))) {
    await tally.check(`all replicas of ${topic} are equal`, () => {
      // A replica without records may have no folder yet.
      const ofTopic = ends.filter((end) => end.topic === topic && end.offset > 0);
      const replicas = ofTopic.reduce((sum, end) => sum + compareReplicas(cluster.brokers, end), 0);
      assert.ok(replicas > 0 && replicas >= 2 * ofTopic.length, `${replicas} replicas of ${ofTopic.length} partitions`);
    });
  }
}
