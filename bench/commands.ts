/**
 * Measures the commands beside Apache Kafka's tools, a script on confluent-kafka for Python, and kcat: whole processes, in turn, with
 * the same broker. Prints a table of median times. Needs Java 25, Maven, Python 3 and a build.
 *
 *   node bench/commands.ts [--broker ottla|apache] [--records 1000,300000] [--topics 10,1000] [--rounds 3] [--smoke]
 */
import { equal } from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { Broker, reference, repository } from '../compat-tests/support/brokers.ts';
import { hideExtraCertificates } from '../compat-tests/support/extra-certificates.ts';
import { confluentRegistryPython, kcat } from '../compat-tests/support/toolchain.ts';
import { startBroker } from '../src/test-kit/index.ts';
import { systemClock } from '../src/base/index.ts';
import { allSucceeded, Client, createTopics, networkTransport, parseBootstrapServers } from '../src/client/index.ts';
import { connectTcp } from '../src/adapters/network/index.ts';

const { values } = parseArgs({
  options: {
    broker: { type: 'string', default: 'ottla' },
    records: { type: 'string', default: '1000,300000' },
    topics: { type: 'string', default: '10,1000' },
    rounds: { type: 'string', default: '3' },
    smoke: { type: 'boolean', default: false },
  },
});
hideExtraCertificates();
const numbers = (text: string): number[] => text.split(',').map(Number);
const [recordCounts, topicCounts, rounds] = values.smoke
  ? [[1_000], [20], 1]
  : [numbers(values.records), numbers(values.topics), Number(values.rounds)];

const AVRO = {
  type: 'record',
  name: 'Reading',
  fields: Object.entries({
    device: 'string',
    sequence: 'long',
    isCalibrated: 'boolean',
    battery: ['null', 'int'],
    samples: { type: 'array', items: 'double' },
    place: { type: 'record', name: 'Place', fields: ['site', 'room'].map((name) => ({ name, type: 'string' })) },
  }).map(([name, type]) => ({ name, type })),
};
const PROTOBUF = `syntax = "proto3";
message Reading { string device = 1; int64 sequence = 2; bool isCalibrated = 3; optional int32 battery = 4; repeated double samples = 5; Place place = 6; }
message Place { string site = 1; string room = 2; }`;

const reading = (n: number): string =>
  JSON.stringify({
    device: `sensor-${n % 313}`,
    sequence: 5_000_000_000 + n,
    isCalibrated: n % 2 === 0,
    battery: n % 5 === 0 ? null : n % 100,
    samples: [n % 40, 0.5, 21.25],
    place: { site: 'Zürich', room: `lab ${n % 17}` },
  });

/** Node cannot read the resource usage of a child process. */
const MEASURE = `
import os, subprocess, sys, time
start = time.monotonic()
child = subprocess.Popen(sys.argv[3:], stdin=open(sys.argv[1]), stdout=open(sys.argv[2], 'w'))
_, status, used = os.wait4(child.pid, 0)
assert status == 0, sys.argv[3:]
print(time.monotonic() - start, used.ru_utime + used.ru_stime, used.ru_maxrss / (2**20 if sys.platform == 'darwin' else 2**10))`;

interface Figures {
  readonly seconds: number;
  readonly cpuSeconds: number;
  readonly mib: number;
}

/** Returns the command line for a round. */
type Line = (round: number) => readonly string[];
type Tool = 'ottla' | 'apache' | 'script' | 'kcat';

const folder = mkdtempSync(join(tmpdir(), 'ottla-bench-'));
const [input, output] = [join(folder, 'input'), join(folder, 'output')];
const broker = await Broker.start(values.broker === 'apache' ? 'apache' : 'ottla', {
  'group.initial.rebalance.delay.ms': '0',
});
const [avroFile, descriptorFile] = [join(folder, 'reading.avsc'), join(folder, 'reading.pb')];
const [python, kcatProgram] = [await confluentRegistryPython(), await kcat()];
const registry = await startBroker({
  schemas: { avro: { schema: AVRO }, protobuf: { schema: PROTOBUF, schemaType: 'PROTOBUF' } },
});
const registryUrl = registry.schemaRegistryUrl ?? '';
const client = new Client({
  transport: networkTransport(parseBootstrapServers(broker.address), connectTcp),
  clock: systemClock,
});

const ottla = (...args: string[]): string[] => [process.execPath, join(repository, 'dist/cli/main.js'), ...args];
const apache = (tool: string, ...args: string[]): string[] => [
  reference,
  'tool',
  `org.apache.kafka.tools.${tool}`,
  ...args,
];

async function measure(line: readonly string[]): Promise<Figures> {
  const { stdout } = await promisify(execFile)('python3', [
    '-c',
    MEASURE,
    input,
    output,
    ...line,
    line[0] === reference ? '--bootstrap-server' : '-b',
    broker.address,
  ]);
  const [seconds = 0, cpuSeconds = 0, mib = 0] = stdout.split(' ').map(Number);
  return { seconds, cpuSeconds, mib };
}

const median = (runs: readonly Figures[]): Figures | undefined =>
  runs.toSorted((one, other) => one.seconds - other.seconds)[runs.length >> 1];

async function row(task: string, tools: Partial<Record<Tool, Line>>, check = (): void => {}): Promise<void> {
  const runs: Record<Tool, Figures[]> = { ottla: [], apache: [], script: [], kcat: [] };
  for (let round = 0; round < rounds; round++)
    for (const [tool, line] of Object.entries(tools)) {
      runs[tool as Tool].push(await measure(line(round)));
      check();
    }
  const all = Object.values(runs).map(median);
  const [own = NaN, ofApache = Infinity, ofScript = Infinity, ofKcat = Infinity] = all.map((each) => each?.seconds);
  const cells = all.map((each) =>
    each ? `${each.seconds.toFixed(2)} (CPU ${each.cpuSeconds.toFixed(2)}, ${each.mib.toFixed(0)} MiB)` : '',
  );
  const ratios = [Math.min(ofApache, ofScript), ofKcat].map((peer) =>
    peer === Infinity ? '' : (own / peer).toFixed(2),
  );
  console.log(`| ${[task, ...cells, ...ratios].join(' | ')} |`);
}

const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, at) => from + at);
const create = async (names: readonly string[]): Promise<unknown> =>
  allSucceeded(
    await createTopics(
      client,
      names.map((name) => ({ name, partitions: 1 })),
    ),
  );
const hasLines = (count: number) => (): void => equal(readFileSync(output, 'latin1').split('\n').length - 1, count);

async function topicRows(count: number): Promise<void> {
  const file = (round: number): string => {
    const path = join(folder, 'topics.json');
    writeFileSync(path, JSON.stringify({ topics: range(0, count).map((n) => `listed-${count}-${round}-${n}`) }));
    return path;
  };
  await row(`apply ${count} topics`, { ottla: (round) => ottla('apply', file(round), '--execute') });
  const check = (): void => equal(readFileSync(output, 'utf8').split(`listed-${count}-`).length - 1, count * rounds);
  await row(
    `list ${count * rounds} topics`,
    { ottla: () => ottla('topics'), apache: () => apache('TopicCommand', '--list') },
    check,
  );
}

async function recordRows(count: number): Promise<void> {
  writeFileSync(
    input,
    range(0, count)
      .map((n) => `${reading(n)}\n`)
      .join(''),
  );
  const topic = (kind: string, round = 0): string => `${kind}-${count}-${round}`;
  const kinds = ['ottla', 'apache', 'script', 'kcat', 'json', 'avro', 'script-avro', 'protobuf', 'script-protobuf'];
  await create(range(0, rounds).flatMap((round) => kinds.map((kind) => topic(kind, round))));
  const script = (task: string, name: string, ...schema: string[]): string[] => [
    python,
    join(import.meta.dirname, 'stock-script.py'),
    task,
    name,
    `${count}`,
    registryUrl,
    ...schema,
  ];
  await row(`produce ${count} lines`, {
    ottla: (round) => ottla('produce', topic('ottla', round)),
    apache: (round) => apache('ConsoleProducer', '--topic', topic('apache', round)),
    script: (round) => script('produce', topic('script', round)),
    kcat: (round) => [kcatProgram, '-P', '-t', topic('kcat', round)],
  });
  const filled = topic('apache');
  await row(
    'consume them',
    {
      ottla: () => ottla('consume', filled),
      apache: () =>
        apache('consumer.ConsoleConsumer', '--topic', filled, '--from-beginning', '--max-messages', `${count}`),
      script: () => script('consume', filled),
      kcat: () => [kcatProgram, '-C', '-t', filled, '-q', '-c', `${count}`],
    },
    hasLines(count),
  );
  await row(
    'consume them as JSON',
    {
      kcat: () => [kcatProgram, '-C', '-t', filled, '-q', '-J', '-c', `${count}`],
      ottla: () => ottla('consume', filled, '--json'),
    },
    hasLines(count),
  );
  renameSync(output, `${output}.json`);
  await row('produce that JSON', {
    ottla: (round) => ottla('produce', topic('json', round), `${output}.json`, '--json'),
  });
  const encoding =
    (kind: string): Line =>
    (round) =>
      ottla('produce', topic(kind, round), '--value-schema', kind, '--schema-registry', registryUrl);
  const decoding =
    (kind: string): Line =>
    () =>
      ottla('consume', topic(kind), '--schema-registry', registryUrl);
  for (const [name, kind, file] of [
    ['Avro', 'avro', avroFile],
    ['Protobuf', 'protobuf', descriptorFile],
  ] as const) {
    await row(`produce ${name}`, {
      ottla: encoding(kind),
      script: (round) => script('produce', topic(`script-${kind}`, round), file),
    });
    // Each tool reads what the other has written.
    await row(
      `consume ${name}`,
      { ottla: decoding(`script-${kind}`), script: () => script('consume', topic(kind), file) },
      hasLines(count),
    );
  }
}

try {
  writeFileSync(avroFile, JSON.stringify(AVRO));
  const descriptor = await fetch(`${registryUrl}/subjects/protobuf/versions/1/schema?format=serialized`);
  writeFileSync(descriptorFile, await descriptor.text(), 'base64');
  console.log(
    "| seconds | `ottla` | Apache Kafka's tool | script | kcat | to the faster of tool and script | to kcat |",
  );
  console.log(`| --- |${' --: |'.repeat(6)}`);
  for (const count of recordCounts) await recordRows(count);
  for (const count of topicCounts) await topicRows(count);
} finally {
  client.close();
  await Promise.all([broker.dispose(), registry.stop()]);
  rmSync(folder, { recursive: true });
}
