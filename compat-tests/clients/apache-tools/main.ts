/**
 * Runs Apache Kafka's tools against Ottla, and compares the output by line with what they printed for Apache Kafka.
 * `--only PATTERN` selects commands. `--live` starts Apache Kafka, and `--record` also replaces the recording.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { Driver } from '../behaviours/clients/driver.ts';
import { Broker, repository } from '../../support/brokers.ts';
import { Recording } from '../../support/recorded.ts';
import { Tally } from '../../support/tally.ts';
import { compiledJava } from '../../support/toolchain.ts';
import { classOf, commands, type Command } from './commands.ts';
import { differences, type Difference } from './differences.ts';
import { startTransaction } from './open-transaction.ts';
import { printed, type Outcome, type Printed } from './printed.ts';
import { runStreamsMember } from './streams-member.ts';

/** How long Apache Kafka may take to apply a change, ms. */
const settleLimitMs = 4000;
/** Pause after a command that changes something, ms. */
const pauseMs = 150;

const { values: options } = parseArgs({
  options: {
    only: { type: 'string', default: '' },
    show: { type: 'boolean', default: false },
    live: { type: 'boolean', default: false },
    record: { type: 'boolean', default: false },
  },
});
const tally = new Tally('apache-tools');
const folder = mkdtempSync(join(tmpdir(), 'ottla-apache-tools-'));
const file = join(folder, 'file.json');
const recording = new Recording<Printed>('apache-tools');
const seen = new Set<Difference>();
/** The producer id of the last open transaction, by broker. */
const producers = new Map<Broker, string>();

const nameOf = ({ tool, args }: Command): string => `${tool} ${args.join(' ')}`;

/** Runs a command against a broker. */
async function runTool(host: Driver, broker: Broker, command: Command): Promise<Printed> {
  const placeholders: Readonly<Record<string, string | undefined>> = {
    FILE: file,
    SERVER: broker.address,
    PRODUCER: producers.get(broker),
  };
  const args = command.args.map((word) => placeholders[word] ?? word);
  const outcome = (await host.ask('run', {
    tool: classOf(command.tool),
    args: command.args.includes('SERVER') ? args : ['--bootstrap-server', broker.address, ...args],
    input: command.input ?? '',
  })) as Outcome;
  return printed(outcome, broker);
}

const accepted = (command: Command): readonly Difference[] =>
  differences.filter(({ where }) => where.test(nameOf(command)));

/** Returns the lines that only one broker prints, without accepted differences. If there are none, reports a different order of lines. */
function differingLines(command: Command, theirs: Printed, ours: Printed): string[] {
  if (theirs.code !== ours.code)
    return [`apache ends with ${theirs.code}, ottla with ${ours.code} ${ours.failure ?? ''}`];
  if (theirs.failure !== undefined && ours.failure !== undefined && theirs.failure !== ours.failure)
    return [`apache fails with ${theirs.failure}, ottla with ${ours.failure}`];
  const notAccepted = (side: string, some: readonly string[], others: readonly string[]): string[] =>
    some
      .filter((line) => !others.includes(line))
      .filter((line) => {
        const difference = accepted(command).find((each) => each.line.test(line));
        if (difference !== undefined) seen.add(difference);
        return difference === undefined;
      })
      .map((line) => `${side}: ${line}`);
  const wrong = [...notAccepted('apache', theirs.lines, ours.lines), ...notAccepted('ottla', ours.lines, theirs.lines)];
  const [their, our] = [theirs.lines.join(' | '), ours.lines.join(' | ')];
  if (wrong.length > 0 || accepted(command).length > 0 || their === our) return wrong;
  // Its order is that of a hash table of producer ids.
  if (command.args.includes('find-hanging')) return [];
  return [`the order differs: apache ${their}, ottla ${our}`];
}

async function compare(host: Driver, apache: Broker | undefined, ottla: Broker, command: Command): Promise<void> {
  if (command.file !== undefined) writeFileSync(file, JSON.stringify(command.file));
  // Some commands run several times.
  const key = `${nameOf(command)} #${commands.filter((each) => nameOf(each) === nameOf(command)).indexOf(command)}`;
  const { openTransaction, streamsMember } = command;
  if (streamsMember !== undefined) await Promise.all(brokers.map(({ port }) => runStreamsMember(port, streamsMember)));
  if (openTransaction !== undefined)
    for (const broker of brokers) producers.set(broker, await startTransaction(broker.port, openTransaction));
  const deadline = Date.now() + settleLimitMs;
  for (;;) {
    // The console tools run one after the other, because they keep input and counts in static fields of the shared JVM.
    const first =
      apache === undefined
        ? recording.get(key)
        : runTool(host, apache, command).then((result) => recording.add(key, result));
    if (command.tool.startsWith('console-')) await first;
    const [theirs, ours] = await Promise.all([first, runTool(host, ottla, command)]);
    const wrong = differingLines(command, theirs, ours);
    if (options.show) console.log(theirs.lines.join('\n'));
    if (wrong.length === 0) return tally.ok(nameOf(command));
    if (!command.isReadOnly || Date.now() > deadline) return tally.fail(nameOf(command), wrong.join(' | '));
    await sleep(300);
  }
}

let brokers: Broker[] = [];
let host: Driver | undefined;
try {
  const java = (name: string): string => join(repository, 'compat-tests/clients/behaviours/clients/java', name);
  const classPath = await compiledJava([java('ToolHost.java'), java('Lines.java')]);
  host = new Driver('java', ['-Xmx512m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-cp', classPath, 'ToolHost']);
  const isLive = options.live || options.record;
  brokers = await Promise.all([Broker.start('ottla'), ...(isLive ? [Broker.start('apache')] : [])]);
  const [ottla, apache] = brokers as [Broker, Broker?];
  for (const command of commands) {
    if (!new RegExp(options.only).test(nameOf(command))) continue;
    await compare(host, apache, ottla, command);
    if (isLive && !command.isReadOnly) await sleep(pauseMs);
  }
  if (options.record) recording.save(options.only === '');
  if (options.only === '')
    for (const difference of differences)
      if (!seen.has(difference)) tally.fail(difference.why, 'this accepted difference did not occur');
} catch (error) {
  tally.fail('all commands run', error);
} finally {
  await host?.close();
  await Promise.all(brokers.map((broker) => broker.dispose()));
  rmSync(folder, { recursive: true, force: true });
}
tally.close();
process.exit();
