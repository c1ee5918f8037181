import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Broker } from '../../compat-tests/brokers.ts';
import { killAtExit } from '../../compat-tests/children.ts';
import { until } from '../../test/kit/until.ts';
import { runLoad } from '../load/run.ts';
import { createTopic } from '../load/topic.ts';
import { startWords, type Figures, type Workload } from './workload.ts';

const WATCHER = fileURLToPath(new URL('watch-turns.cjs', import.meta.url));
const PARTITIONS = 4;
const SECONDS = 15;
/** Segments roll and expire throughout the run. */
const CONFIGS = [
  `log.segment.bytes=${64 * 2 ** 20}`,
  `log.retention.bytes=${256 * 2 ** 20}`,
  'log.retention.check.interval.ms=1000',
  'log.segment.delete.delay.ms=1000',
];
const FLAGS = ['--no-metrics', '--no-schema-registry', '--config', ...CONFIGS];

interface Longest {
  readonly turnMs: number;
  readonly callMs: number;
  readonly call: string;
}

/** What watch-turns.cjs has seen in a process since the last call. */
async function takeLongest(pid: number, file: string): Promise<Longest> {
  await until(() => existsSync(file), 'the start of the watcher');
  writeFileSync(file, '');
  process.kill(pid, 'SIGUSR2');
  await until(() => readFileSync(file, 'utf8') !== '', 'the figures of the watcher');
  return JSON.parse(readFileSync(file, 'utf8')) as Longest;
}

async function measure(checkout: string): Promise<Figures> {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-waits-'));
  const brokerFile = join(folder, 'broker');
  const probeFile = join(folder, 'probe');
  const probe = spawn(process.execPath, [WATCHER], { env: { TURNS_FILE: probeFile } });
  killAtExit(probe);
  const node = ['env', `TURNS_FILE=${brokerFile}`, process.execPath, '--require', WATCHER];
  const broker = await Broker.startOther([...node, ...startWords(checkout), ...FLAGS]);
  await createTopic({ host: '127.0.0.1', port: broker.port }, 'load', PARTITIONS);
  await sleep(2000);
  const take = (): Promise<[Longest, Longest]> =>
    Promise.all([takeLongest(broker.pid, brokerFile), takeLongest(probe.pid ?? NaN, probeFile)]);
  await take();
  const flags = ['--port', broker.port, '--partitions', PARTITIONS, '--connections', 2, '--seconds', SECONDS];
  const load = await runLoad(['produce', ...flags]);
  const [ofBroker, ofProbe] = await take();
  probe.kill();
  await broker.dispose();
  rmSync(folder, { recursive: true });
  console.error(`The longest synchronous file call of ${checkout} was ${ofBroker.call}.`);
  return {
    'MB/s': load['MB/s'],
    'slowest request, ms': load['max ms'],
    'longest turn, ms': ofBroker.turnMs,
    'longest synchronous file call, ms': ofBroker.callMs,
    'longest pause of an idle process, ms': ofProbe.turnMs,
  };
}

export const stalls: Workload = {
  title: 'sustained writing with retention',
  rounds: 3,
  prepare: (checkout) => Promise.resolve({ measure: () => measure(checkout) }),
};
