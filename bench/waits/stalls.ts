import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Broker } from '../../compat-tests/support/brokers.ts';
import { pluginOnFolder, prepareFolder } from '../../compat-tests/durability/tiered/aiven-plugin.ts';
import { createTopic } from '../../test/support/requests.ts';
import { QUICK, TieredTopic, TOPIC } from '../../test/support/tiered-topic.ts';
import { runLoad } from '../load/run.ts';
import { startProbe, takeLongest, watchedNode, type Longest } from './turns.ts';
import { APACHE, startWords, type Figures, type Workload } from './workload.ts';

const MIB = 2 ** 20;
const PARTITIONS = 4;
/** Enough for the operating system to start writing back. */
const WARM_UP_SECONDS = 8;
const SECONDS = 15;
/** Segments roll, expire, and are compacted and uploaded throughout the run. */
const CONFIGS = {
  ...QUICK,
  'log.segment.bytes': String(64 * MIB),
  'log.retention.check.interval.ms': '1000',
  'log.segment.delete.delay.ms': '1000',
  'log.cleaner.backoff.ms': '1000',
  'message.max.bytes': String(16 * MIB),
};

type Flags = readonly (string | number)[];

async function start(checkout: string, turnsFile: string): Promise<Broker> {
  const configs = { ...CONFIGS, ...(await pluginOnFolder()) };
  if (checkout === APACHE) return Broker.start('apache', configs, false, prepareFolder);
  const flags = [
    '--no-metrics',
    '--no-schema-registry',
    '--config',
    ...Object.entries(configs).map((each) => each.join('=')),
  ];
  return Broker.startOther([...watchedNode(turnsFile), ...startWords(checkout), ...flags]);
}

async function measure(checkout: string, loads: readonly Flags[]): Promise<Figures> {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-waits-'));
  const brokerFile = join(folder, 'broker');
  const broker = await start(checkout, brokerFile);
  const idle = startProbe(join(folder, 'idle'));
  const appender = startProbe(join(folder, 'appender'), join(folder, 'appended'));
  const tiered = await new TieredTopic(broker.port).create(64 * MIB, 128 * MIB);
  await tiered.withWire(async (wire) => {
    await createTopic(wire, 'load', PARTITIONS, { 'retention.bytes': String(256 * MIB) });
    await createTopic(wire, 'compacted', 1, { 'cleanup.policy': 'compact' });
  });
  const take = (): Promise<[Longest, Longest, Longest | undefined]> =>
    Promise.all([idle.take(), appender.take(), checkout === APACHE ? undefined : takeLongest(broker.pid, brokerFile)]);
  const common = ['produce', '--port', broker.port, '--warm-up', WARM_UP_SECONDS, '--seconds', SECONDS];
  const running = Promise.all(loads.map((flags) => runLoad([...common, ...flags])));
  await sleep(WARM_UP_SECONDS * 1000);
  await take();
  const results = await running;
  const [ofIdle, ofAppender, ofBroker] = await take();
  idle.stop();
  appender.stop();
  await broker.kill();
  await broker.dispose();
  rmSync(folder, { recursive: true });
  if (ofBroker) console.error(`The longest synchronous file call of ${checkout} was ${ofBroker.call}.`);
  return {
    'MB/s': results.reduce((sum, each) => sum + each['MB/s'], 0),
    'slowest request, ms': Math.max(...results.map((each) => each['max ms'])),
    'longest turn, ms': ofBroker?.turnMs ?? NaN,
    'the same without waits for a processor, ms': ofBroker?.ownTurnMs ?? NaN,
    'longest synchronous file call, ms': ofBroker?.callMs ?? NaN,
    'longest pause of an idle process, ms': ofIdle.turnMs,
    'longest pause of a process that only appends, ms': ofAppender.turnMs,
  };
}

const writing = (title: string, ...loads: readonly Flags[]): Workload => ({
  title,
  rounds: 3,
  runsOnApache: true,
  prepare: (checkout) => Promise.resolve({ measure: () => measure(checkout, loads) }),
});

const MIXED: readonly Flags[] = [
  ['--partitions', PARTITIONS, '--connections', 2],
  ['--topic', 'compacted', '--keys', '--in-flight', 2],
  ['--topic', TOPIC, '--in-flight', 2],
];

export const stalls = writing('writing at full speed, with retention, compaction and uploads', ...MIXED);

/** Below what Apache Kafka takes on two cores, so that both brokers get the same load. */
export const steady = writing('the same at 30 MB/s', ...MIXED.map((flags) => [...flags, '--mb-per-second', 10]));

export const largeRecords = writing('sustained writing of records of 8 MiB', [
  ...['--partitions', PARTITIONS, '--connections', 4],
  ...['--record-bytes', 8 * MIB, '--records-per-batch', 1],
]);
