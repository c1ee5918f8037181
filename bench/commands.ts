/**
 * Measures `ottla topics`, `produce` and `consume` beside Apache Kafka's tools: whole processes, in turn, with the same broker.
 * Prints a table of median times and peak memory. Needs Java 17, Maven, Python 3 and a build.
 *
 *   node --import tsx bench/commands.ts [--broker ottla|apache] [--lines 1000000] [--topics 10000] [--rounds 3] [--smoke]
 */
import { equal } from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { appendFileSync, mkdtempSync, readFileSync, renameSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { Broker, reference, repository } from '../compat-tests/brokers.ts';
import { systemClock } from '../src/base/index.ts';
import { allSucceeded, Client, createTopics, networkTransport, parseBootstrapServers } from '../src/client/index.ts';
import { connectTcp } from '../src/adapters/network/index.ts';

const { values } = parseArgs({
  options: {
    broker: { type: 'string', default: 'ottla' },
    lines: { type: 'string', default: '1000000' },
    topics: { type: 'string', default: '10000' },
    rounds: { type: 'string', default: '3' },
    smoke: { type: 'boolean', default: false },
  },
});
const [lines, topics, rounds] = values.smoke
  ? [1_000, 20, 1]
  : [Number(values.lines), Number(values.topics), Number(values.rounds)];

const LINE_BYTES = 100;
/** The larger input, which shows that memory does not grow with it. */
const TIMES = 10;

/** Node cannot read the resource usage of a child process. */
const MEASURE = `
import resource, subprocess, sys, time
start = time.monotonic()
subprocess.run(sys.argv[3:], stdin=open(sys.argv[1]), stdout=open(sys.argv[2], 'w'), check=True)
used = resource.getrusage(resource.RUSAGE_CHILDREN)
print(time.monotonic() - start, used.ru_utime + used.ru_stime, used.ru_maxrss / (2**20 if sys.platform == 'darwin' else 2**10))`;

interface Figures {
  readonly seconds: number;
  readonly cpuSeconds: number;
  readonly mib: number;
}

/** Returns the command line for a round. */
type Line = (round: number) => readonly string[];

const folder = mkdtempSync(join(tmpdir(), 'ottla-bench-'));
const [input, output] = [join(folder, 'input'), join(folder, 'output')];
const broker = await Broker.start(values.broker === 'apache' ? 'apache' : 'ottla', {
  'group.initial.rebalance.delay.ms': '0',
});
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
    '--bootstrap-server',
    broker.address,
  ]);
  const [seconds = 0, cpuSeconds = 0, mib = 0] = stdout.split(' ').map(Number);
  return { seconds, cpuSeconds, mib };
}

function summary(runs: readonly Figures[]): Figures | undefined {
  const median = runs.toSorted((one, other) => one.seconds - other.seconds)[runs.length >> 1];
  return median && { ...median, mib: Math.max(...runs.map(({ mib }) => mib)) };
}

/** Without a tool to compare with, there is one round. */
async function row(task: string, tools: readonly Line[], check = (): void => {}): Promise<void> {
  const runs = tools.map((): Figures[] => []);
  for (let round = 0; round < (tools.length > 1 ? rounds : 1); round++)
    for (const [at, line] of tools.entries()) {
      runs[at]?.push(await measure(line(round)));
      check();
    }
  const [own, theirs] = runs.map(summary);
  const cell = (each?: Figures): string =>
    each ? `${each.seconds.toFixed(2)} s (CPU ${each.cpuSeconds.toFixed(2)} s), ${each.mib.toFixed(0)} MiB` : '';
  console.log(
    `| ${task} | ${cell(own)} | ${cell(theirs)} | ${own && theirs ? (own.seconds / theirs.seconds).toFixed(2) : ''} |`,
  );
}

const range = (from: number, to: number): number[] => Array.from({ length: to - from }, (_, at) => from + at);
const create = async (names: readonly string[]): Promise<unknown> =>
  allSucceeded(
    await createTopics(
      client,
      names.map((name) => ({ name })),
    ),
  );
const hasLines = (count: number) => (): void => equal(statSync(output).size, count * LINE_BYTES);

async function listing(existing: number, count: number): Promise<void> {
  for (let from = existing; from < count; from += 500)
    await create(range(from, Math.min(from + 500, count)).map((n) => `listed-${n}`));
  const check = (): void => equal(readFileSync(output, 'utf8').match(/^listed-/gm)?.length, count);
  await row(`list ${count} topics`, [() => ottla('topics'), () => apache('TopicCommand', '--list')], check);
}

try {
  for (let from = 0; from < lines; from += 10_000)
    appendFileSync(
      input,
      range(from, Math.min(from + 10_000, lines))
        .map((n) => `${String(n).padEnd(LINE_BYTES - 1, ' line')}\n`)
        .join(''),
    );
  console.log("| task | `ottla` | Apache Kafka's tool | ratio of times |\n| --- | --- | --- | --: |");
  await listing(0, 10);
  await create(['large', 'copy', ...range(0, rounds).flatMap((round) => [`ottla-${round}`, `apache-${round}`])]);
  await row(`produce ${lines} lines of ${LINE_BYTES} bytes`, [
    (round) => ottla('produce', `ottla-${round}`),
    (round) => apache('ConsoleProducer', '--topic', `apache-${round}`),
  ]);
  // Each tool reads what the other has written.
  await row(
    'consume them',
    [
      (round) => ottla('consume', `apache-${round}`),
      (round) =>
        apache(
          'consumer.ConsoleConsumer',
          '--topic',
          `ottla-${round}`,
          '--from-beginning',
          '--max-messages',
          `${lines}`,
        ),
    ],
    hasLines(lines),
  );
  await row('consume them with `--json`', [() => ottla('consume', 'ottla-0', '--json')]);
  renameSync(output, `${output}.json`);
  await row('produce that with `--json`', [() => ottla('produce', 'copy', `${output}.json`, '--json')]);
  await row(`produce ${TIMES * lines} lines`, [() => ottla('produce', 'large', ...range(0, TIMES).map(() => input))]);
  await row('consume them', [() => ottla('consume', 'large')], hasLines(TIMES * lines));
  await listing(10, topics);
} finally {
  client.close();
  await broker.dispose();
  rmSync(folder, { recursive: true });
}
