import { setTimeout as sleep } from 'node:timers/promises';
import type { Broker } from '../../compat-tests/support/brokers.ts';
import { residentMiB } from '../load/measure.ts';
import type { MeasuredBroker } from '../measured-broker.ts';
import type { Results } from '../stock-clients.ts';
import type { Measured } from './noise.ts';
import type { Pass, Workload } from './workloads.ts';

export interface System {
  readonly name: string;
  /** A `MeasuredBroker` reports the delay of its event loop instead of the workload's results. */
  readonly start: () => Promise<Broker | MeasuredBroker>;
}

type Add = (workload: string, results: Results) => void;

const IDLE_AFTER_MS = 2000;

/** Runs the workloads on each system in turn. A workload that fails has no value in that round. */
export async function measureRounds(
  systems: readonly System[],
  workloads: readonly Workload[],
  passes: readonly Pass[],
  rounds: number,
): Promise<Measured[]> {
  const rows = new Map<string, Measured & { readonly values: Record<string, number[]> }>();
  for (let round = 0; round < rounds; round++)
    // Every second round runs in reverse order, so that a broker does not always follow the same other one.
    for (const system of round % 2 === 0 ? systems : [...systems].reverse()) {
      await measureSystem(system, workloads, passes, (workload, results) => {
        for (const [metric, value] of Object.entries(results)) {
          const row = rows.get(`${workload} ${metric}`) ?? { workload, metric, values: {} };
          rows.set(`${workload} ${metric}`, row);
          (row.values[system.name] ??= []).push(Number(value.toPrecision(4)));
        }
      });
      console.error(`# round ${round + 1}/${rounds}: ${system.name} done`);
    }
  return [...rows.values()];
}

async function measureSystem(
  system: System,
  workloads: readonly Workload[],
  passes: readonly Pass[],
  add: Add,
): Promise<void> {
  const started = await system.start();
  const broker = 'usageDuring' in started ? started.broker : started;
  const measure = async ({ run }: Workload, pass: Pass): Promise<Results> => {
    if (!('usageDuring' in started)) return run(broker, pass);
    const { loop } = await started.usageDuring(() => run(broker, pass));
    return { 'loop delay p99 ms': loop.p99, 'loop delay p99.9 ms': loop.p999, 'loop delay max ms': loop.max };
  };
  try {
    add('start', { 'ms to first answer': broker.startMs });
    await sleep(IDLE_AFTER_MS);
    add('idle', { 'RSS MiB': residentMiB(broker.pid).now });
    for (const pass of passes)
      for (const workload of workloads.filter((each) => each.passes.includes(pass)))
        await measure(workload, pass).then(
          (results) => add(`${pass}: ${workload.name}`, results),
          (error: unknown) => {
            console.error(`# ${system.name}: ${workload.name}: ${String(error).slice(-600)}`);
            process.exitCode = 1;
          },
        );
    add('all workloads', { 'peak RSS MiB': residentMiB(broker.pid).peak });
  } finally {
    await broker.dispose();
  }
}
