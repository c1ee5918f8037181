import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { repository, type Broker } from '../../compat-tests/support/brokers.ts';
import { batchOf, createTopic, produceTo } from '../../test/support/requests.ts';
import { WireClient } from '../../test/support/wire-client.ts';
import { createAll, PARTITIONS_PER_TOPIC, writeToAll } from '../scale/partitions.ts';
import { cpuMs, startCommand, type Figures, type Workload } from './workload.ts';

const run = promisify(execFile);

/** A function that does what each test file does. */
const FIRST_BROKER = `async () => {
  const [startMs, before] = [performance.now(), process.cpuUsage()];
  const broker = await require('ottla/testing').startBroker();
  const [ms, { user, system }] = [performance.now() - startMs, process.cpuUsage(before)];
  require('node:fs').writeFileSync('figures.json', JSON.stringify({ ms, 'CPU ms': (user + system) / 1000 }));
  await broker.stop();
}`;

/** Runs a test file in a project that has the package in its node_modules, as an installation without caches. */
function inProject(title: string, rounds: number, file: string, args: readonly string[]): Workload {
  return {
    title,
    rounds,
    async prepare(checkout) {
      const cwd = mkdtempSync(join(tmpdir(), 'ottla-waits-'));
      const installed = join(cwd, 'node_modules/ottla');
      for (const path of ['package.json', 'dist/testing', 'dist/chunks'])
        cpSync(join(checkout, path), join(installed, path), {
          recursive: true,
          filter: (name) => !name.endsWith('.cache'),
        });
      symlinkSync(join(checkout, 'node_modules'), join(installed, 'node_modules'));
      writeFileSync(join(cwd, 'package.json'), '{}');
      writeFileSync(join(cwd, 'first.test.js'), file);
      const measure = async (): Promise<Figures> => {
        await run(process.execPath, args, { cwd });
        return JSON.parse(readFileSync(join(cwd, 'figures.json'), 'utf8')) as Figures;
      };
      const { 'CPU ms': first = NaN } = await measure();
      return {
        measure: async () => ({ ...(await measure()), 'CPU ms, once after the installation': first }),
        dispose: () => rmSync(cwd, { recursive: true }),
      };
    },
  };
}

export const firstBrokerInNode = inProject('load `ottla/testing`, start a broker', 11, `(${FIRST_BROKER})()`, [
  'first.test.js',
]);

export const firstBrokerInJest = inProject('the same in Jest', 5, `test('a broker starts', ${FIRST_BROKER}, 60000)`, [
  join(repository, 'node_modules/jest/bin/jest.js'),
]);

const FREE_PORTS = ['--metrics-port', '0', '--schema-registry-port', '0', '--console-port', '0'];

async function restart(broker: Broker): Promise<Figures> {
  await broker.up();
  const figures = { ms: broker.startMs, 'CPU ms': cpuMs(broker.pid), 'resident MiB': broker.residentMiB };
  await broker.down();
  return figures;
}

export const commandStart: Workload = {
  title: '`ottla start` on a new folder, until the first response',
  rounds: 11,
  async prepare(checkout) {
    const broker = await startCommand(checkout, ...FREE_PORTS);
    await broker.down();
    return {
      measure() {
        rmSync(broker.dataFolder, { recursive: true });
        return restart(broker);
      },
      dispose: () => broker.dispose(),
    };
  },
};

export const manyPartitions: Workload = {
  title: 'start with 10,000 partitions, a record in each',
  rounds: 3,
  async prepare(checkout) {
    const broker = await startCommand(checkout, ...FREE_PORTS);
    const target = { host: '127.0.0.1', port: broker.port };
    const topics = Array.from({ length: 10_000 / PARTITIONS_PER_TOPIC }, (_, i) => `scale-${i}`);
    await createAll(target, topics);
    await writeToAll(target, topics);
    if ((await broker.down()) !== 0) throw new Error('the broker did not stop cleanly');
    return { measure: () => restart(broker), dispose: () => broker.dispose() };
  },
};

export const crashRecovery: Workload = {
  title: 'start after a crash, with 500,000 unsynced batches',
  rounds: 3,
  async prepare(checkout) {
    const broker = await startCommand(checkout, ...FREE_PORTS);
    const wire = await WireClient.connect(broker.port);
    await createTopic(wire, 'load', 1);
    const batch = batchOf(['x'.repeat(100)]);
    for (let sent = 0; sent < 500_000; sent += 200) {
      const results = await Promise.all(Array.from({ length: 200 }, () => produceTo(wire, 'load', batch)));
      if (results.some(({ errorCode }) => errorCode !== 0)) throw new Error('the broker refused a batch');
    }
    wire.close();
    return {
      async measure() {
        await broker.kill();
        await broker.up();
        return { ms: broker.startMs };
      },
      dispose: () => broker.dispose(),
    };
  },
};
