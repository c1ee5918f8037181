/**
 * Compares the rate and the CPU time of Ottla with those of Apache Kafka, under clients that need little CPU time themselves. The systems
 * take short turns at each workload, after rounds of warm-up. Needs Go, Java, Maven, kcat and openssl, and `npm run build` before.
 *
 *   node bench/lean.ts [--wide] [--only PATTERN] [--rounds 5] [--warm-up 3] [--checkout FOLDER] [--without-apache]
 *
 * --wide            other clients, codecs, TLS, many partitions, share groups and three brokers, in place of the main workloads
 * --checkout        also measures the build in that folder, on the workloads of one broker without TLS
 * --without-apache  for comparisons of builds; the ratios are then to Ottla
 */
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import type { BrokerKind } from '../compat-tests/support/brokers.ts';
import { hideExtraCertificates } from '../compat-tests/support/extra-certificates.ts';
import { withRange } from './compare/tables.ts';
import { measureWorkload, type Cost, type Costs } from './lean/steps.ts';
import { startBroker, startCheckout, startCluster, startFloor, type System } from './lean/systems.ts';
import { MAIN, WARM_UP, WIDE, type Workload } from './lean/workloads.ts';
import { median } from './slope.ts';

hideExtraCertificates();
const { values: options } = parseArgs({
  options: {
    wide: { type: 'boolean', default: false },
    only: { type: 'string', default: '' },
    rounds: { type: 'string', default: '5' },
    'warm-up': { type: 'string', default: '3' },
    checkout: { type: 'string', multiple: true, default: [] },
    'without-apache': { type: 'boolean', default: false },
  },
});
const kinds: readonly BrokerKind[] = options['without-apache'] ? ['ottla'] : ['apache', 'ottla'];
const chosen = (options.wide ? WIDE : MAIN).filter(({ name }) => new RegExp(options.only).test(name));
const has = (wanted: Workload['setting']): boolean => chosen.some(({ setting }) => setting === wanted);
const rounded = (_: string, value: unknown): unknown => (typeof value === 'number' ? +value.toPrecision(3) : value);

console.log('| workload | system | per second | ratio | CPU µs | user | kernel | ratio |');
console.log('| --- | --- | --: | --: | --: | --: | --: | --: |');
const ofOneBroker = chosen.filter(({ setting }) => setting !== 'three brokers');
if (ofOneBroker.length > 0) await onOneBroker(ofOneBroker);
if (has('three brokers')) {
  const clusters = await Promise.all(kinds.map(startCluster));
  for (const workload of chosen) if (workload.setting === 'three brokers') await compare(clusters, workload);
  for (const cluster of clusters) await cluster.dispose();
}
process.exit();

async function onOneBroker(workloads: readonly Workload[]): Promise<void> {
  const keys = mkdtempDisposableSync(join(tmpdir(), 'ottla-bench-keys-'));
  process.once('exit', () => keys.remove());
  const brokers = await Promise.all(kinds.map((kind) => startBroker(kind, has('secure') ? keys.path : undefined)));
  const builds = await Promise.all(options.checkout.map((folder) => startCheckout(resolve(folder))));
  const floor = await startFloor();
  await warmUp([...brokers, ...builds]);
  for (const workload of workloads) {
    const { setting } = workload;
    await compare(
      [...brokers, ...(setting === 'secure' ? [] : builds), ...(setting === 'floor' ? [floor] : [])],
      workload,
    );
  }
  for (const system of [...brokers, ...builds, floor]) await system.dispose();
}

async function warmUp(systems: readonly System[]): Promise<void> {
  for (const round of [0, 1]) await measureWorkload(systems, WARM_UP, round);
}

async function compare(systems: readonly System[], workload: Workload): Promise<void> {
  const rows = new Map<string, Map<string, Cost[]>>();
  const warmUps = Number(options['warm-up']);
  let last: Costs | undefined;
  for (let round = 0; round < warmUps + Number(options.rounds); round++) {
    // Every second round has the reverse order, so that a system does not always follow the same other one.
    last = await measureWorkload(round % 2 === 0 ? systems : systems.toReversed(), workload, round, last);
    for (const [step, bySystem] of last)
      for (const [{ name }, cost] of bySystem) {
        const costs = rows.getOrInsert(step, new Map()).getOrInsert(name, []);
        console.error(`# round ${round + 1}: ${step}, ${name}: ${JSON.stringify(cost, rounded)}`);
        if (round >= warmUps) costs.push(cost);
      }
  }
  for (const [step, bySystem] of rows) print(step, bySystem);
}

/** A ratio compares a system with the first one in the same round. */
function print(step: string, bySystem: ReadonlyMap<string, readonly Cost[]>): void {
  const [reference = []] = bySystem.values();
  const rate = ({ elapsed }: Cost): number => 1e6 / elapsed;
  const cpu = ({ user, kernel }: Cost): number => user + kernel;
  for (const [system, costs] of bySystem) {
    const middle = (of: (cost: Cost) => number): string => withRange([median(costs.map(of))]);
    const ratio = (of: (cost: Cost) => number): string =>
      costs === reference ? '' : withRange(costs.map((cost, round) => of(cost) / of(reference[round] as Cost)));
    const parts = [middle(({ user }) => user), middle(({ kernel }) => kernel)];
    console.log(
      `| ${[step, system, middle(rate), ratio(rate), withRange(costs.map(cpu)), ...parts, ratio(cpu)].join(' | ')} |`,
    );
  }
}
