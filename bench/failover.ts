/**
 * Compares three combined nodes of Ottla, each with its own etcd, with three of Apache Kafka. All timeouts have their defaults. The
 * clusters run one after the other. Prints medians, and ends with code 1 if a ratio is above its limit.
 *
 *   node bench/failover.ts [--rounds 5]
 *
 * Needs Java 25, Maven and Go, and `npm run build` before. `ETCD` names another etcd than that of the image.
 */
import { dirname, delimiter } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import type { BrokerKind } from '../compat-tests/support/brokers.ts';
import { etcdOfImage } from '../compat-tests/support/toolchain.ts';
import { CombinedNodes } from './cluster/combined-nodes.ts';
import { median } from './slope.ts';

const IDLE_MS = 15_000;
const TOPICS = { warmUp: 50, measured: 50 } as const;
/** Accidents fall at a random time between two heartbeats. */
const HEARTBEAT_MS = 2_000;

const ACCIDENTS = [
  { name: 'kill -9 of a broker', isController: false, isKill: true, limit: 1 / 5 },
  { name: "kill -9 of the controller's node", isController: true, isKill: true, limit: 1 / 2 },
  { name: 'a frozen broker', isController: false, isKill: false, limit: 1 },
  { name: "the controller's node frozen", isController: true, isKill: false, limit: 1 },
] as const;

const { values: options } = parseArgs({ options: { rounds: { type: 'string', default: '5' } } });
const figures = new Map<string, { readonly limit: number } & Record<BrokerKind, number[]>>();
process.env['PATH'] = [dirname(process.env['ETCD'] ?? (await etcdOfImage())), process.env['PATH']].join(delimiter);

for (const kind of ['ottla', 'apache'] as const) await measure(kind);
console.log('| metric | Apache Kafka | Ottla | ratio | limit |\n| --- | --: | --: | --: | --: |');
for (const [name, { limit, ...values }] of figures) {
  const [apache, ottla] = [median(values.apache), median(values.ottla)];
  console.log(`| ${[name, ...[apache, ottla, ottla / apache, limit].map((each) => each.toFixed(2))].join(' | ')} |`);
  if (!(ottla / apache <= limit)) process.exitCode = 1;
}
process.exit();

async function measure(kind: BrokerKind): Promise<void> {
  const note = (name: string, limit: number, value: number): void => {
    if (!figures.has(name)) figures.set(name, { limit, apache: [], ottla: [] });
    figures.get(name)?.[kind].push(value);
    console.error(`# ${kind}: ${name}: ${value.toFixed(2)}`);
  };
  const cluster = await CombinedNodes.start(kind);
  try {
    await sleep(IDLE_MS);
    note('MiB of an idle node with its children', 1 / 3, median(await cluster.residentMiB()));
    for (let round = 0; round < Number(options.rounds); round++)
      for (const { name, isController, isKill, limit } of ACCIDENTS)
        note(`s to the next write after ${name}`, limit, await secondsAfterAccident(cluster, isController, isKill));
    const times: number[] = [];
    for (let count = 0; count < TOPICS.warmUp + TOPICS.measured; count++) {
      const startMs = performance.now();
      await cluster.create(cluster.nodes[count % cluster.nodes.length]);
      times.push(performance.now() - startMs);
    }
    note('ms to create a topic', 1, median(times.slice(TOPICS.warmUp)));
  } finally {
    await cluster.dispose();
  }
}

async function secondsAfterAccident(cluster: CombinedNodes, isController: boolean, isKill: boolean): Promise<number> {
  const victim = await cluster.find(isController);
  const topic = await cluster.create(victim);
  await cluster.untilInSync(topic);
  await cluster.untilAcknowledged(topic);
  await sleep(HEARTBEAT_MS * (1 + Math.random()));
  const startMs = performance.now();
  if (isKill) await victim.kill();
  else victim.suspend();
  await cluster.untilAcknowledged(topic, victim);
  const seconds = (performance.now() - startMs) / 1000;
  if (isKill) await victim.start();
  else victim.resume();
  await cluster.untilInSync(topic, victim);
  return seconds;
}
