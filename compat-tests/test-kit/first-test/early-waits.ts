/** Situations in which a wait could end before the application has done its work. */
import { deepStrictEqual, ok } from 'node:assert';
import { fileURLToPath } from 'node:url';
import { silentLogger } from '../../../src/base/index.ts';
import type * as testing from '../../../src/test-kit/index.ts';
import { javaCommand, Program } from '../../support/program.ts';
import * as toolchain from '../../support/toolchain.ts';

const ORDERS = 20;
const file = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

/** Sarama's default is `acks=1`, so it learns of each record before the followers have it. */
export async function readsAcknowledged(startCluster: typeof testing.startCluster): Promise<void> {
  const command = await toolchain.compiledGo(file('go'), 'orders');
  const cluster = await startCluster({ brokers: 3, topics: ['orders'], logger: silentLogger });
  const counts: Promise<number>[] = [];
  const program = new Program('orders', { command, args: [cluster.bootstrapServers, `${ORDERS}`] }, () =>
    counts.push(cluster.records('orders').then(({ length }) => length)),
  );
  program.start();
  try {
    await cluster.waitForRecords('orders', {}, { count: ORDERS, timeout: '60 s' });
    ok(counts.length > 0, 'Sarama has reported its records');
    deepStrictEqual(
      (await Promise.all(counts)).filter((count, at) => count <= at),
      [],
    );
  } finally {
    await program.kill();
    await cluster.stop();
  }
}

export async function waitsForSlowJava(startBroker: typeof testing.startBroker, protocol: string): Promise<void> {
  const classPath = await toolchain.compiledJava([file('SlowBilling.java')]);
  const broker = await startBroker({ topics: ['orders'], logger: silentLogger });
  const handled: string[] = [];
  const command = javaCommand(classPath, 'SlowBilling', [broker.bootstrapServers, protocol]);
  const program = new Program('billing', command, (line) => handled.push(line));
  program.start();
  try {
    await broker.waitForGroup('billing', { timeout: '60 s' });
    await broker.produce('orders', 'tea');
    await broker.waitForZeroLag('billing', { timeout: '30 s' });
    deepStrictEqual(handled, ['tea']);
  } finally {
    await program.kill();
    await broker.stop();
  }
}
