/**
 * Ottla and Apache Kafka use a data folder in turn. Each starts with the data of the other and adds more. After each change clients
 * must see the same data as before, and Apache Kafka's dump tool must read every file that Ottla has written.
 */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { appendFileSync, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { Broker, reference, type BrokerKind } from '../../support/brokers.ts';
import { Tally } from '../../support/tally.ts';
import { compiledJava } from '../../support/toolchain.ts';
import { TOPICS_JAVA } from '../../support/topics.ts';

const run = promisify(execFile);
const tally = new Tally('interchange');

/** 128 + 15, also after a controlled shutdown. */
const JVM_EXIT_CODE_AFTER_SIGTERM = 143;

/** Makes Ottla write metadata snapshots early, so that Apache Kafka starts from one. */
const configs = { 'metadata.log.max.record.bytes.between.snapshots': '4096' };

/** The brokers that use a folder, in this order. */
interface Sequence {
  readonly kinds: readonly [BrokerKind, ...BrokerKind[]];
  /** Whether Apache Kafka formats the folder with `--standalone`, as in its quickstart. */
  readonly isStandalone?: boolean;
}

const SEQUENCES: readonly Sequence[] = process.argv.includes('--long')
  ? [
      { kinds: ['ottla', 'apache', 'ottla', 'apache'] },
      { kinds: ['apache', 'ottla', 'apache', 'ottla'] },
      { kinds: ['apache', 'ottla', 'apache', 'ottla'], isStandalone: true },
    ]
  : [{ kinds: ['ottla', 'apache'] }, { kinds: ['apache', 'ottla'], isStandalone: true }];

/** The data that clients saw at the start and at the end of a broker's turn. */
interface Turn {
  readonly atStart: readonly string[];
  readonly atEnd: readonly string[];
}

/** Runs Turn.java. */
async function runTurn(broker: Broker, number: number): Promise<Turn> {
  const classPath = await compiledJava([join(import.meta.dirname, 'Turn.java'), TOPICS_JAVA]);
  // The client logs to stdout, also errors that Turn.java retries.
  const options = ['-Xmx512m', '-XX:+UseSerialGC', '-Dlog4j2.level=OFF'];
  const args = [...options, '-cp', classPath, 'Turn', broker.address, String(number)];
  const { stdout } = await run('java', args, { maxBuffer: 1 << 28, timeout: 120_000 });
  const lines = stdout.trim().split('\n');
  const border = lines.indexOf('written');
  return { atStart: lines.slice(0, border), atEnd: lines.slice(border + 1) };
}

/** Fails with the first lines that differ. */
function assertSame(actual: readonly string[], expected: readonly string[]): void {
  const [actualLines, expectedLines] = [new Set(actual), new Set(expected)];
  const lost = expected.filter((line) => !actualLines.has(line));
  const added = actual.filter((line) => !expectedLines.has(line));
  assert.ok(
    lost.length + added.length === 0,
    `lost ${lost.length}: ${lost.slice(0, 4).join(' | ')}; added ${added.length}: ${added.slice(0, 4).join(' | ')}`,
  );
  assert.deepEqual(actual, expected);
}

/** Returns the files that the dump tool can read, by the option that it needs for them. */
function filesToDump(folder: string): Readonly<Record<string, readonly string[]>> {
  const filesByOption: Record<string, string[]> = {};
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
    const path = join(folder, name);
    const partition = basename(dirname(path));
    const isOfMetadata = partition === '__cluster_metadata-0';
    if (!/\.(log|index|timeindex|txnindex|snapshot|checkpoint)$/.test(name) || partition.endsWith('-delete')) continue;
    const decoder =
      isOfMetadata && /\.(log|checkpoint)$/.test(name)
        ? '--cluster-metadata-decoder'
        : partition.startsWith('__consumer_offsets-') && name.endsWith('.log')
          ? '--offsets-decoder'
          : partition.startsWith('__transaction_state-') && name.endsWith('.log')
            ? '--transaction-log-decoder'
            : /\.(index|timeindex)$/.test(name)
              ? '--index-sanity-check'
              : '--deep-iteration';
    (filesByOption[decoder] ??= []).push(path);
  }
  return filesByOption;
}

/** Matches error messages in the output of the dump tool. */
const ERROR = /isvalid: false|exception|mismatch|corrupt|could not|cannot|fail|invalid|not found|out of order/i;

async function dump(decoder: string, files: readonly string[]): Promise<void> {
  const tool = 'org.apache.kafka.tools.DumpLogSegments';
  const { stdout, stderr } = await run(reference, ['tool', tool, decoder, '--files', files.join(',')], {
    maxBuffer: 1 << 28,
  });
  const dumped = stdout.split('\n').filter((line) => line.startsWith('Dumping '));
  assert.equal(dumped.length, files.length, 'every file is dumped');
  const errors = `${stdout}\n${stderr}`.split('\n').filter((line) => ERROR.test(line) && !isPayload(line));
  assert.deepEqual(errors.slice(0, 3), []);
}

/** Whether the line contains a record's payload, which may contain any text. */
const isPayload = (line: string): boolean => /^\| offset: .*(payload|key): /.test(line);

// All run at the same time, because the clients are idle most of the time.
await Promise.all([...SEQUENCES.map(exchange), replaceAfterKill()]);
tally.close();

/** Starts the brokers of a sequence one after another with the same folder. */
async function exchange({ kinds, isStandalone = false }: Sequence): Promise<void> {
  const [first, ...others] = kinds;
  const broker = await Broker.start(first, configs, isStandalone);
  const at = (index: number): string => `${isStandalone ? 'standalone ' : ''}${kinds.slice(0, index + 1).join(' > ')}`;
  let previous: readonly string[] = [];
  try {
    for (const [index, kind] of [first, ...others].entries()) {
      const isUp = await tally.check(
        `${at(index)}: starts`,
        async () => {
          if (index > 0) await broker.upAs(kind);
        },
        100_000,
      );
      if (!isUp) break;
      const isRead = await tally.check(
        `${at(index)}: the data is unchanged, and more can be written`,
        async () => {
          const turn = await runTurn(broker, index + 1);
          if (index > 0) assertSame(turn.atStart, previous);
          const written = turn.atEnd.filter((line) => line.includes(`turn ${index + 1} `));
          assert.ok(written.length > 2000, `${written.length} lines for the data written in this turn`);
          previous = turn.atEnd;
        },
        150_000,
      );
      const exitCode = await broker.down();
      await tally.check(`${at(index)}: stops cleanly`, () => {
        assert.equal(exitCode, kind === 'ottla' ? 0 : JVM_EXIT_CODE_AFTER_SIGTERM);
      });
      if (kind === 'ottla') {
        for (const [decoder, files] of Object.entries(filesToDump(broker.dataFolder)))
          await tally.check(`${at(index)}: the dump tool reads ${files.length} files with ${decoder}`, () =>
            dump(decoder, files),
          );
      }
      if (!isRead) break;
    }
  } finally {
    await broker.dispose();
  }
}

/**
 * Kills Ottla, starts Apache Kafka with its folder, and then Ottla again. Zeros follow the last batch of the log, as after
 * a crash of release 0.1.0.
 */
async function replaceAfterKill(): Promise<void> {
  const records = 40_000;
  const broker = await Broker.start('ottla');
  const tool = async (name: string, ...args: string[]): Promise<string> =>
    (await run(reference, ['tool', `org.apache.kafka.tools.${name}`, '--bootstrap-server', broker.address, ...args]))
      .stdout;
  const endOffset = async (): Promise<number> =>
    Number((await tool('GetOffsetShell', '--topic', 'fast')).trim().split(':')[2]);
  try {
    await tally.check('ottla, killed: the file contains all acknowledged records', async () => {
      const load = ['--topic', 'fast', '--num-records', String(records), '--record-size', '1024'];
      await tool('ProducerPerformance', ...load, '--throughput', '-1', '--command-property', 'acks=all');
      await broker.kill();
      const path = join(broker.dataFolder, 'fast-0', `${'0'.repeat(20)}.log`);
      assert.ok(statSync(path).size > records * 1024);
      appendFileSync(path, Buffer.alloc(1024 * 1024));
    });
    for (const kind of ['apache', 'ottla'] as const) {
      await tally.check(
        `ottla, killed > ${kind}: the topic has exactly the acknowledged records`,
        async () => {
          await broker.upAs(kind);
          assert.equal(await endOffset(), records);
          const all = ['--topic', 'fast', '--num-records', String(records), '--hide-header'];
          assert.equal(Number((await tool('ConsumerPerformance', ...all)).split(',')[4]), records);
          await broker.kill();
        },
        100_000,
      );
    }
  } finally {
    await broker.dispose();
  }
}
