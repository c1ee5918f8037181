/**
 * A command `java` for programs that live a minute or two. A run starts hundreds of them, and a JVM with default options spends
 * most of that time loading, verifying and optimizing classes.
 */
import { execFile } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, realpathSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { Broker } from '../support/brokers.ts';
import { cache, kafkaClassPath, moveInPlace } from '../support/toolchain.ts';

const run = promisify(execFile);

export const LIGHT_JVM = ['-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-XX:-UsePerfData'];
const WITHOUT_VERIFICATION = ['-XX:+UnlockDiagnosticVMOptions', '-XX:-BytecodeVerificationRemote'];

/** Returns the folder of the command, for the start of `PATH`. It is built once for each JVM and download of Apache Kafka. */
export async function lightJava(): Promise<string> {
  const candidates = (process.env['PATH'] ?? '').split(delimiter).map((folder) => join(folder, 'java'));
  const java = realpathSync(candidates.find((path) => existsSync(path)) ?? 'java');
  const classPath = await kafkaClassPath();
  const inputs = [java, dirname(classPath)].map((path) => `${path} ${statSync(path).mtimeMs}`);
  const home = join(cache, `light-java-${createHash('sha256').update(inputs.join()).digest('hex').slice(0, 16)}`);
  if (existsSync(home)) return home;
  const fresh = `${home}.${process.pid}`;
  mkdirSync(fresh, { recursive: true });
  const list = join(fresh, 'classes.txt');
  writeFileSync(list, await loadedClasses(classPath, fresh));
  const dump = ['-Xshare:dump', `-XX:SharedClassListFile=${list}`, `-XX:SharedArchiveFile=${fresh}/kafka.jsa`];
  await run(java, [...dump, '-cp', classPath], { maxBuffer: 64 * 2 ** 20 });
  const script = `#!/bin/sh
# The archive is valid only for a class path that starts with Apache Kafka's jars.
for word; do
  case $word in '${classPath}'*) set -- '-XX:SharedArchiveFile=${home}/kafka.jsa' -Xlog:disable "$@"; break ;; esac
done
exec '${java}' ${[...LIGHT_JVM, ...WITHOUT_VERIFICATION].join(' ')} "$@"
`;
  writeFileSync(join(fresh, 'java'), script, { mode: 0o755 });
  moveInPlace(fresh, home);
  return home;
}

/** The classes that a broker, a producer, a consumer and an admin client load, in the format of `SharedClassListFile`. */
async function loadedClasses(classPath: string, folder: string): Promise<string> {
  const lists: string[] = [];
  const recording = (name: string): string[] => {
    lists.push(join(folder, name));
    return [...LIGHT_JVM, `-XX:DumpLoadedClassList=${join(folder, name)}`];
  };
  process.env['KAFKA_JVM_OPTIONS'] = recording('broker').join(' ');
  const broker = await Broker.start('apache', { 'offsets.topic.num.partitions': '1' }).finally(
    () => delete process.env['KAFKA_JVM_OPTIONS'],
  );
  const tool = (name: string, args: string): Promise<unknown> =>
    run('java', [
      ...[...recording(name), '-cp', classPath, `org.apache.kafka.tools.${name}`],
      ...`--bootstrap-server ${broker.address} --topic classes ${args}`.split(' '),
    ]);
  try {
    await tool('TopicCommand', '--create');
    await tool('ProducerPerformance', '--num-records 1 --record-size 1 --throughput -1');
    await tool('ConsumerPerformance', '--num-records 1 --timeout 60000');
  } finally {
    await broker.dispose();
  }
  // Newer JVMs number the classes of each list. A class with a source belongs to another class loader.
  const lines = lists.flatMap((list) => readFileSync(list, 'utf8').split('\n'));
  for (const list of lists) rmSync(list);
  const classes = lines.filter((line) => !line.includes(' source: ')).map((line) => line.replace(/ id: \d+$/, ''));
  return `${[...new Set(classes)].filter((line) => line !== '').join('\n')}\n`;
}
