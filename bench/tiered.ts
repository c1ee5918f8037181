/**
 * Measures tiered storage: a replay from MinIO beside the AWS SDK's plain download of the same objects, also with a delay for each
 * request; a replay from a folder beside Apache Kafka with Aiven's plug-in; the broker's memory; and the latency of a producer with
 * and without uploads. Needs the disk space of both tiers in the folder for temporary files. Prints a table.
 *
 *   node bench/tiered.ts [--remote-gb 20] [--local-gb 1] [--segment-mb 256] [--delay-ms 50] [--seconds 60]
 *     [--produce-mb 20] [--only s3|folder|latency] [--rounds 2] [--store-apart]
 *
 * With --store-apart, MinIO takes neither the broker's disk nor its processor, as on another machine. Its data must fit into memory.
 */
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { parseArgs } from 'node:util';
import { Broker, type BrokerKind } from '../compat-tests/support/brokers.ts';
import { Program } from '../compat-tests/support/program.ts';
import { pluginOnFolder, prepareFolder } from '../compat-tests/durability/tiered/aiven-plugin.ts';
import { BUCKET, Minio } from '../compat-tests/durability/tiered/minio.ts';
import { QUICK, TieredTopic, TOPIC } from '../test/support/tiered-topic.ts';
import { createTopic } from '../test/support/requests.ts';
import { residentMiB, type Figures } from './load/measure.ts';
import { fill, produceSteadily, replay, untilCopied } from './tiered/workloads.ts';

const { values } = parseArgs({
  options: {
    'remote-gb': { type: 'string', default: '20' },
    'local-gb': { type: 'string', default: '1' },
    'segment-mb': { type: 'string', default: '256' },
    'delay-ms': { type: 'string', default: '50' },
    seconds: { type: 'string', default: '60' },
    'produce-mb': { type: 'string', default: '20' },
    only: { type: 'string', default: 's3,folder,latency' },
    rounds: { type: 'string', default: '2' },
    'store-apart': { type: 'boolean', default: false },
  },
});
const sizes = {
  remoteBytes: Number(values['remote-gb']) * 1e9,
  localBytes: Math.round(Number(values['local-gb']) * 1e9),
  segmentBytes: Math.round(Number(values['segment-mb']) * 1e6),
};

/** More frequent tasks would raise the latency without uploads. */
const EACH_SECOND = { 'remote.log.manager.task.interval.ms': '1000', 'log.retention.check.interval.ms': '1000' };

const row = (...cells: readonly string[]): void => console.log(`| ${cells.join(' | ')} |`);

function compare(what: string, unit: string, own: number, other: number, otherName: string): void {
  const text = (value: number): string => `${value.toFixed(value < 100 ? 2 : 0)} ${unit}`;
  row(what, text(own), `${text(other)} (${otherName})`, (own / other).toFixed(2));
}

const memory = (what: string, { pid }: Broker): void =>
  row(`peak memory, ${what}`, `${residentMiB(pid).peak.toFixed(0)} MiB`, '', '');

const cpu = (what: string, figures: Figures): void =>
  row(`processor time of the broker, ${what}`, `${figures['broker cpu s/GB']?.toFixed(2)} s/GB`, '', '');

/** Downloads the segments one after another, each with one request. Returns MB/s. */
async function plainDownload(minio: Minio, keys: readonly string[]): Promise<number> {
  const client = new minio.sdk.S3Client({ forcePathStyle: true, responseChecksumValidation: 'WHEN_REQUIRED' });
  const startMs = performance.now();
  let bytes = 0;
  for (const Key of keys) {
    const { Body } = await client.send(new minio.sdk.GetObjectCommand({ Bucket: BUCKET, Key }));
    await finished((Body as Readable).on('data', (piece: Buffer) => (bytes += piece.length)));
  }
  client.destroy();
  return bytes / 1000 / (performance.now() - startMs);
}

async function fromS3(minio: Minio): Promise<void> {
  const broker = await Broker.start('ottla', { ...QUICK, 'ottla.remote.storage': `s3://${BUCKET}/replay` });
  const topic = await new TieredTopic(broker.port).create(sizes.segmentBytes, sizes.localBytes);
  const end = await fill(broker, topic, sizes);
  memory('producing at full speed with uploads', broker);
  const keys = (await minio.keys(`replay/${TOPIC}`)).filter(
    (key) => Number(/\/(\d{20})-.*\.log$/.exec(key)?.[1]) < end,
  );
  const measure = async (what: string): Promise<void> => {
    const plain = await plainDownload(minio, keys);
    const figures = await replay(broker, end);
    compare(what, 'MB/s', figures['MB/s'], plain, 'plain download');
    cpu(what, figures);
    memory(`after the ${what}`, broker);
  };
  await measure('replay from MinIO');

  const direct = process.env['AWS_ENDPOINT_URL'];
  const args = [join(import.meta.dirname, 'tiered/delay.ts'), String(minio.port), values['delay-ms']];
  let delay: Program | undefined;
  process.env['AWS_ENDPOINT_URL'] = await new Promise<string>((printed) => {
    delay = new Program('delay', { command: process.execPath, args }, printed);
    delay.start();
  });
  await broker.restart();
  await topic.untilReady();
  await measure(`replay with ${values['delay-ms']} ms for each request`);
  await broker.dispose();
  await delay?.kill();
  process.env['AWS_ENDPOINT_URL'] = direct;
}

/**
 * The same broker gets the same load for a local topic and for a tiered one, in turn. It also gets the local load while a second broker
 * uploads as much: that shows what the store and the copying take from a machine, whichever process does it.
 */
async function latency(minio: Minio): Promise<void> {
  const start = async (prefix: string): Promise<{ broker: Broker; topic: TieredTopic }> => {
    const broker = await Broker.start('ottla', {
      ...QUICK,
      ...EACH_SECOND,
      'ottla.remote.storage': `s3://${BUCKET}/${prefix}`,
    });
    return { broker, topic: await new TieredTopic(broker.port).create(sizes.segmentBytes) };
  };
  const [own, other] = [await start('latency'), await start('other')];
  // This topic keeps its segments: deleting one right after its roll would wait for its sync, and flatter the ratio.
  await own.topic.withWire((wire) => createTopic(wire, 'local', 1, { 'segment.bytes': String(sizes.segmentBytes) }));
  const p99 = async (broker: Broker, name: string, seconds = Number(values.seconds)): Promise<number> =>
    (await produceSteadily(broker, name, Number(values['produce-mb']) * 1e6, seconds))['p99 ms'];
  await Promise.all([p99(own.broker, 'local', 5), p99(other.broker, TOPIC, 5)]);
  for (let round = 1; round <= Number(values.rounds); round++) {
    const without = await p99(own.broker, 'local');
    const what = `p99 of a producer at ${values['produce-mb']} MB/s, round ${round}`;
    compare(`${what}, with uploads`, 'ms', await p99(own.broker, TOPIC), without, 'without uploads');
    await untilCopied(own.topic, sizes.segmentBytes);
    const [beside] = await Promise.all([p99(own.broker, 'local'), p99(other.broker, TOPIC)]);
    compare(`${what}, with uploads of another broker`, 'ms', beside, without, 'without uploads');
    await untilCopied(other.topic, sizes.segmentBytes);
  }
  if ((await minio.keys(`latency/${TOPIC}`)).length === 0) throw new Error('no segment was closed: raise --seconds');
  await Promise.all([own.broker.dispose(), other.broker.dispose()]);
}

async function fromFolder(kind: BrokerKind): Promise<Figures> {
  // Without a cache, the plug-in reads a whole chunk for each fetch.
  const cache = {
    'rsm.config.fetch.chunk.cache.class': 'io.aiven.kafka.tieredstorage.fetch.cache.MemoryChunkCache',
    'rsm.config.fetch.chunk.cache.size': String(128 * 2 ** 20),
    'rsm.config.fetch.chunk.cache.prefetch.max.size': String(16 * 2 ** 20),
  };
  const configs = { ...QUICK, ...(await pluginOnFolder()), ...(kind === 'apache' && cache) };
  const broker = await Broker.start(kind, configs, false, prepareFolder);
  const topic = await new TieredTopic(broker.port).create(sizes.segmentBytes, sizes.localBytes);
  const end = await fill(broker, topic, sizes);
  await replay(broker, end / 10);
  const figures = await replay(broker, end);
  if (kind === 'ottla') memory('with a folder', broker);
  await broker.dispose();
  return figures;
}

row('', 'Ottla', 'compared with', 'ratio');
row('---', '--:', '--:', '--:');
for (const [name, measure] of Object.entries({ s3: fromS3, latency })) {
  if (!values.only.includes(name)) continue;
  const minio = await Minio.start(values['store-apart']);
  await measure(minio);
  await minio.stop();
}
if (values.only.includes('folder')) {
  const [own, other] = [await fromFolder('ottla'), await fromFolder('apache')];
  compare('replay from a folder', 'MB/s', own['MB/s'], other['MB/s'], 'Apache Kafka 4.3');
  cpu('replay from a folder', own);
}
