/**
 * Compares three Ottla brokers with three Apache Kafka brokers, each with a controller of the same kind. The clusters run one after the
 * other. Prints medians.
 *
 *   node bench/cluster.ts [produce] [latency] [fail-over] [catch-up] [partitions] [--rounds 3] [--records 1000000] [--topics 1000]
 *
 * Runs all parts by default. Needs Java 25 and Maven, and `npm run build` before.
 */
import { parseArgs } from 'node:util';
import type { BrokerKind } from '../compat-tests/support/brokers.ts';
import { MeasuredCluster } from './cluster/measured-cluster.ts';
import { catchUp, failOver, latency, manyPartitions, produce } from './cluster/workloads.ts';
import { median } from './slope.ts';
import type { Results } from './stock-clients.ts';

const { values: options, positionals: chosen } = parseArgs({
  allowPositionals: true,
  options: {
    rounds: { type: 'string', default: '3' },
    records: { type: 'string', default: '1000000' },
    topics: { type: 'string', default: '1000' },
  },
});
const WORKLOADS: Readonly<Record<string, (cluster: MeasuredCluster) => Promise<Results>>> = {
  produce: (cluster) => produce(cluster, Number(options.records)),
  latency,
  'fail-over': failOver,
  'catch-up': (cluster) => catchUp(cluster, Number(options.records)),
  partitions: (cluster) => manyPartitions(cluster, Number(options.topics)),
};
const KINDS = ['apache', 'ottla'] as const;
const figures = new Map<string, Readonly<Record<BrokerKind, number[]>>>();

for (let round = 0; round < Number(options.rounds); round++)
  for (const kind of round % 2 === 0 ? KINDS : [...KINDS].reverse()) await measure(kind);
console.log('| workload | metric | Apache Kafka | Ottla | ratio |\n| --- | --- | --: | --: | --: |');
for (const [name, values] of figures) {
  const [apache, ottla] = [median(values.apache), median(values.ottla)];
  console.log(`| ${name} | ${apache.toFixed(2)} | ${ottla.toFixed(2)} | ${(ottla / apache).toFixed(2)} |`);
}
process.exit();

async function measure(kind: BrokerKind): Promise<void> {
  const cluster = await MeasuredCluster.start(kind);
  try {
    for (const [workload, run] of Object.entries(WORKLOADS)) {
      if (chosen.length > 0 && !chosen.includes(workload)) continue;
      for (const [metric, value] of Object.entries(await run(cluster))) {
        const name = `${workload} | ${metric}`;
        if (!figures.has(name)) figures.set(name, { apache: [], ottla: [] });
        figures.get(name)?.[kind].push(value);
        console.error(`# ${kind}: ${workload}: ${metric}: ${value.toFixed(2)}`);
      }
    }
  } finally {
    await cluster.processes.dispose();
  }
}
