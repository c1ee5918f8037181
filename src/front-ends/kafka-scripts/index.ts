/**
 * Apache Kafka's scripts, with the flags, the stdout and the exit codes of the originals
 * (docs/reference/kafka-scripts.md).
 */
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { aborted } from 'node:util';
import {
  brokerTransport,
  Client,
  type BrokerAccess,
  type ClientEnvironment,
  type Transport,
} from '../../client/index.ts';
import {
  diskFileSystem,
  holdProcess,
  sleep,
  systemClock,
  systemProcesses,
  systemRandom,
  type Terminal,
} from '../../base/index.ts';
import { kafkaAcls } from './acls/script.ts';
import { kafkaBrokerApiVersions } from './cluster/api-versions.ts';
import { kafkaFeatures } from './cluster/features.ts';
import { kafkaMetadataQuorum } from './cluster/metadata-quorum.ts';
import { kafkaCluster } from './cluster/script.ts';
import { kafkaConfigs } from './configs/script.ts';
import { kafkaConsoleConsumer } from './console/consumer.ts';
import { kafkaConsoleProducer } from './console/producer.ts';
import { kafkaConsoleShareConsumer } from './console/share-consumer.ts';
import { kafkaDumpLog } from './dump/script.ts';
import { fail, isFailure, UsageError } from './failures.ts';
import { kafkaGroups } from './groups/all-kinds.ts';
import { kafkaConsumerGroups } from './groups/script.ts';
import { exceptionText } from './java/exceptions.ts';
import { kafkaDeleteRecords } from './partitions/delete-records.ts';
import { kafkaLeaderElection } from './partitions/leader-election.ts';
import { kafkaLogDirs } from './partitions/log-dirs.ts';
import { kafkaConsumerPerfTest } from './perf/consumer.ts';
import { kafkaProducerPerfTest } from './perf/producer.ts';
import { kafkaReassignPartitions } from './reassigning/script.ts';
import { kafkaRunClass } from './run-class.ts';
import type { Script } from './script.ts';
import { kafkaServerStart } from './server/start.ts';
import { kafkaServerStop } from './server/stop.ts';
import { Session } from './session.ts';
import { kafkaShareGroups } from './share/script.ts';
import { kafkaStorage } from './storage/script.ts';
import { kafkaStreamsApplicationReset } from './streams/application-reset.ts';
import { kafkaStreamsGroups } from './streams/script.ts';
import { kafkaGetOffsets } from './topics/get-offsets.ts';
import { kafkaTopics } from './topics/script.ts';
import { kafkaTransactions } from './transactions/script.ts';

const SCRIPTS: ReadonlyMap<string, Script> = new Map([
  ['kafka-acls', kafkaAcls],
  ['kafka-broker-api-versions', kafkaBrokerApiVersions],
  ['kafka-cluster', kafkaCluster],
  ['kafka-configs', kafkaConfigs],
  ['kafka-console-consumer', kafkaConsoleConsumer],
  ['kafka-console-producer', kafkaConsoleProducer],
  ['kafka-console-share-consumer', kafkaConsoleShareConsumer],
  ['kafka-consumer-groups', kafkaConsumerGroups],
  ['kafka-consumer-perf-test', kafkaConsumerPerfTest],
  ['kafka-delete-records', kafkaDeleteRecords],
  ['kafka-dump-log', kafkaDumpLog],
  ['kafka-features', kafkaFeatures],
  ['kafka-get-offsets', kafkaGetOffsets],
  ['kafka-groups', kafkaGroups],
  ['kafka-leader-election', kafkaLeaderElection],
  ['kafka-log-dirs', kafkaLogDirs],
  ['kafka-metadata-quorum', kafkaMetadataQuorum],
  ['kafka-producer-perf-test', kafkaProducerPerfTest],
  ['kafka-reassign-partitions', kafkaReassignPartitions],
  ['kafka-run-class', kafkaRunClass((name) => SCRIPTS.get(name))],
  ['kafka-server-start', kafkaServerStart(systemProcesses)],
  ['kafka-server-stop', kafkaServerStop(systemProcesses)],
  ['kafka-share-groups', kafkaShareGroups],
  ['kafka-storage', kafkaStorage],
  ['kafka-streams-application-reset', kafkaStreamsApplicationReset],
  ['kafka-streams-groups', kafkaStreamsGroups],
  ['kafka-topics', kafkaTopics],
  ['kafka-transactions', kafkaTransactions],
]);

const SYSTEM = { fs: diskFileSystem, clock: systemClock, random: systemRandom };
const LEAVING_MS = 500;
const RENAMING_RELEASE = 4.2;
/** These use the processes or the data folders of a broker. */
const OF_SERVERS = /^kafka-(server-|storage|dump-log)/;

const scriptNamed = (name: string): Script | undefined => SCRIPTS.get(name.replace(/\.sh$/, ''));

export const isScript = (name: string): boolean => scriptNamed(name) !== undefined;

/** Whether a script is only a client of a cluster. */
export const isClientScript = (name: string, args: readonly string[]): boolean =>
  isScript(name) &&
  !OF_SERVERS.test(name) &&
  (name !== 'kafka-run-class' || !args.some((word) => /\.(Kafka|StorageTool|DumpLogSegments)$/.test(word)));

/** Runs a script and sets the exit code. The name `kafka-scripts` prints the names of all. */
export async function runScript(
  name: string,
  args: readonly string[],
  terminal: Terminal,
  client?: Client,
): Promise<void> {
  await runSession(name, args, new Session(terminal, SYSTEM, client));
}

async function runSession(name: string, args: readonly string[], session: Session): Promise<void> {
  const { terminal } = session;
  const names = [...SCRIPTS.keys()];
  if (name === 'kafka-scripts') return session.printAll(names);
  try {
    const script = scriptNamed(name) ?? fail(`Ottla does not have the script ${name}. It has ${names.join(', ')}.`);
    const code = await holdProcess(script(name, args, session));
    terminal.exitCode ??= code ?? 0;
  } catch (error) {
    if (error instanceof UsageError) session.warn(`${error.message}\n${name} --help lists the flags.`);
    else if (isFailure(error)) session.warn(exceptionText(error));
    else throw error;
    terminal.exitCode ??= 1;
  } finally {
    await session.close();
  }
}

interface Result {
  readonly status: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a script against brokers of this process. */
export function runScriptOn(
  access: BrokerAccess | Transport,
  name: string,
  args: readonly string[],
  input?: Buffer,
): Promise<Result> {
  const client = new Client({ transport: brokerTransport(access), clock: systemClock });
  return captured(input, {}, (terminal) => runScript(name, args, terminal, client));
}

/** Gets the output while a script runs. The result then has none. */
type Print = (output: Pick<Result, 'stdout' | 'stderr'>) => void;

/** Runs a client script with the files and the network of a container. The signal stands for SIGTERM. */
export function runScriptIn(
  container: Pick<ClientEnvironment, 'fs' | 'route'> & {
    readonly signal: AbortSignal;
    readonly release: string;
    readonly print: Print | undefined;
  },
  name: string,
  args: readonly string[],
  input?: Buffer,
): Promise<Result> {
  const { signal } = container;
  return captured(input, container, async (terminal) => {
    const session = new Session(terminal, { ...SYSTEM, ...container });
    session.printsDeprecations = Number(container.release) >= RENAMING_RELEASE;
    const running = runSession(name, args, session);
    // A script that handles the signal has set the exit code, and gets a moment to leave its group.
    const killed = aborted(signal, session).then(() => sleep(systemClock, terminal.exitCode ? LEAVING_MS : 0));
    await Promise.race([running, killed]);
    await session.close();
  });
}

async function captured(
  input: Buffer | undefined,
  { signal, print }: { readonly signal?: AbortSignal; readonly print?: Print | undefined },
  run: (terminal: Terminal) => Promise<void>,
): Promise<Result> {
  const streams = {
    stdin: Readable.from(input === undefined ? [] : [input]),
    stdout: new PassThrough(),
    stderr: new PassThrough(),
  };
  const once: Terminal['once'] = (name, stop) => name === 'SIGTERM' && signal?.addEventListener('abort', stop);
  const terminal: Terminal = { ...streams, env: {}, cwd: () => process.cwd(), once };
  const read = async (name: 'stdout' | 'stderr'): Promise<string> => {
    if (print === undefined) return text(streams[name]);
    for await (const part of streams[name].setEncoding('utf8'))
      print({ stdout: '', stderr: '', [name]: part as string });
    return '';
  };
  const output = Promise.all([read('stdout'), read('stderr')]);
  await run(terminal);
  streams.stdout.end();
  streams.stderr.end();
  const [stdout, stderr] = await output;
  return { status: Number(terminal.exitCode), stdout, stderr };
}
