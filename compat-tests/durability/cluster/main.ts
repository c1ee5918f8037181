/**
 * A cluster of three brokers and a controller, each of them Ottla or Apache Kafka. Java clients produce, copy records in transactions and
 * consume in groups, while brokers are killed, suspended, shut down and restarted, leaders are elected and partitions reassigned. No
 * acknowledged record may be lost, duplicated or out of order, and all replicas must be equal.
 */
import { rmSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { BrokerKind } from '../../support/brokers.ts';
import { Tally } from '../../support/tally.ts';
import { FIRST_MS, untilProgress, verify } from './checks.ts';
import { Clients } from './clients.ts';
import { Cluster, type ClusterNode } from './cluster.ts';
import { freezeLeaders } from './frozen-leader.ts';

const BROKERS = 3;
const SUSPENDED_MS = 9_000;

const tally = new Tally('cluster');

type Disturbance = readonly [what: string, run: (broker: ClusterNode, clients: Clients) => Promise<void>];

const DISTURBANCES: readonly Disturbance[] = [
  [
    'is killed and restarted',
    async (broker, clients) => {
      await broker.kill();
      await untilProgress(clients, 'without it');
      await broker.start();
    },
  ],
  [
    'is suspended for longer than its session',
    async (broker, clients) => {
      broker.suspend();
      await sleep(SUSPENDED_MS);
      await untilProgress(clients, 'without it');
      broker.resume();
    },
  ],
  [
    'is shut down and restarted',
    async (broker, clients) => {
      await broker.stop();
      await untilProgress(clients, 'without it');
      await broker.start();
    },
  ],
];

async function disturb(cluster: Cluster, clients: Clients, round: number): Promise<void> {
  for (const [i, [what, run]] of DISTURBANCES.entries()) {
    const broker = cluster.brokers[(i + round) % BROKERS] as ClusterNode;
    await tally.check(`${broker.name} ${what}`, async () => {
      await run(broker, clients);
      await clients.run('settle');
    });
  }
  await tally.check('the preferred leaders are elected', async () => {
    await clients.run('elect');
    await untilProgress(clients, 'after the election');
  });
  await wipeLastLeader(cluster, clients);
  await tally.check('partitions are reassigned', async () => {
    await clients.run('reassign');
    await untilProgress(clients, 'after the reassignment');
  });
}

/** Replaces each broker by Ottla with the same id and folder, one after another, and then by Apache Kafka. */
async function exchange(cluster: Cluster, clients: Clients): Promise<void> {
  for (const to of ['ottla', 'apache'] as const)
    for (const broker of cluster.brokers)
      await tally.check(`${broker.name} is replaced by ${to}`, async () => {
        await broker.stop();
        await broker.start(to);
        await clients.run('settle');
        await clients.run('elect');
        await untilProgress(clients, 'after the exchange');
      });
}

/** After a crash of all brokers the controller's only candidate is the last leader, which returns with an empty disk. */
async function wipeLastLeader(cluster: Cluster, clients: Clients): Promise<void> {
  const [last, ...others] = cluster.brokers;
  if (last?.kind !== 'ottla') return;
  await tally.check(
    `all brokers are killed, and ${last.name} returns with an empty disk`,
    async () => {
      // With min.insync.replicas=1, the last leader would acknowledge copies that are only on the disk that is then replaced.
      await clients.run('require-both-copies');
      await clients.run('settle');
      // After a restart Apache Kafka knows only the last batch of a producer, so it would write earlier unacknowledged ones again.
      // Its coordinator also skips the marker of a partition without a leader (KAFKA-20734), so the next one would decide there.
      const hasJavaBroker = others.some(({ kind }) => kind === 'apache');
      if (hasJavaBroker) await clients.run('pause');
      await Promise.all(others.map((broker) => broker.kill()));
      if (hasJavaBroker) await clients.run('resume');
      await sleep(SUSPENDED_MS);
      await last.kill();
      rmSync(last.dataFolder, { recursive: true });
      await Promise.all(cluster.brokers.map((broker) => broker.start()));
      await untilProgress(clients, 'after the outage', FIRST_MS);
      await clients.run('settle');
      await clients.run('require-one-copy');
    },
    300_000,
  );
}

const { values: options } = parseArgs({
  options: {
    ottla: { type: 'string', default: '0' },
    controller: { type: 'string', default: 'apache' },
    exchange: { type: 'boolean', default: false },
    freeze: { type: 'boolean', default: false },
    strict: { type: 'boolean', default: false },
    older: { type: 'boolean', default: false },
    rounds: { type: 'string', default: process.env['OTTLA_CLUSTER_ROUNDS'] ?? '1' },
  },
});
const ottlaCount = Number(options.ottla);
if (
  !(ottlaCount >= 0 && ottlaCount <= BROKERS) ||
  (options.controller !== 'ottla' && options.controller !== 'apache')
) {
  console.error(
    'usage: cluster/run [--ottla 0..3] [--controller ottla|apache] [--exchange | --freeze] [--strict] [--older] [--rounds N]',
  );
  process.exit(2);
}
const brokers = Array.from({ length: BROKERS }, (_, i): BrokerKind => (i < ottlaCount ? 'ottla' : 'apache'));
let cluster: Cluster | undefined;
const started = Date.now();
try {
  cluster = await Cluster.start({
    brokers,
    controller: options.controller,
    hasOlderBroker: options.older,
    configs: options.strict ? ['ottla.strict=true'] : [],
  });
  console.log(`   brokers ${brokers.join(', ')}, controller ${options.controller}: started in ${seconds()} s`);
  const clients = await Clients.start(cluster.addresses);
  const rounds = Number(options.rounds);
  if (options.freeze) await freezeLeaders(tally, cluster, clients, rounds);
  else {
    await clients.run('create');
    await untilProgress(clients, 'at the start', FIRST_MS);
    if (options.exchange) await exchange(cluster, clients);
    else for (let round = 0; round < rounds; round++) await disturb(cluster, clients, round);
  }
  await verify(tally, cluster, clients);
  console.log(`   ${JSON.stringify(clients.counts)} in ${seconds()} s`);
} catch (error) {
  tally.fail(`brokers ${brokers.join(', ')}, controller ${options.controller}`, error);
} finally {
  await cluster?.dispose();
}
tally.close();
if (process.exitCode === 1)
  for (const { name, lastOutput } of cluster?.nodes ?? []) console.log(`   ${name}: ${lastOutput.slice(-8000)}`);
process.exit();

function seconds(): string {
  return ((Date.now() - started) / 1000).toFixed(0);
}
