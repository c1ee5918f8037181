import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { Terminal } from '../../../src/base/index.ts';
import { runScript } from '../../../src/front-ends/kafka-scripts/index.ts';
import { classOf, type Tool } from '../../clients/apache-tools/commands.ts';
import { Driver } from '../../clients/behaviours/clients/driver.ts';
import { repository } from '../../support/brokers.ts';
import { compiledJava } from '../../support/toolchain.ts';
import { MARKS, type Case } from './case.ts';

export interface Result {
  readonly code: number | null;
  readonly stdout: string;
  /** With stderr. */
  readonly output: string;
}

/** The values of the placeholders in cases. */
export type Places = Readonly<Record<string, string>>;

/** The logging of the original scripts: warnings on stderr. */
const LOGGING = 'appender.e.type=Console\nappender.e.name=e\nappender.e.target=SYSTEM_ERR\nrootLogger=WARN, e\n';

/** Starts the JVM for the originals. */
export async function startHost(folder: string): Promise<Driver> {
  const java = (name: string): string => join(repository, 'compat-tests/clients/behaviours/clients/java', name);
  const classPath = await compiledJava([java('ToolHost.java'), java('Lines.java')]);
  const logging = join(folder, 'log4j2.properties');
  writeFileSync(logging, LOGGING);
  return new Driver('java', [
    '-Xmx512m',
    '-XX:+UseSerialGC',
    '-XX:TieredStopAtLevel=1',
    `-Dlog4j2.configurationFile=${logging}`,
    '-cp',
    classPath,
    'ToolHost',
  ]);
}

/** Writes the file of a case, and returns its script and arguments. */
function prepared({ line, file }: Case, places: Places, mark: string): [string, string[]] {
  const filled = (text: string): string =>
    text.replaceAll('~', mark).replace(/FOLDER|(?<= )[A-Z_]{6,}/g, (word) => places[word] ?? word);
  if (file !== undefined) writeFileSync(filled('FOLDER/file~'), filled(file));
  const whole = /^(storage|dump-log|server-start|run-class)|SERVER|CONTROLLER/.test(line)
    ? line
    : line.replace(/^\S+/, '$& --bootstrap-server SERVER');
  const [script = '', ...args] = filled(whole).split(' ');
  return [script, args];
}

/** The arguments of the host's verbs `run` and `start`. */
export function originalCall(each: Case, places: Places): object {
  const [script, args] = prepared(each, places, MARKS.original);
  if (script === 'server-start') return { tool: 'kafka.Kafka', args };
  if (script !== 'run-class') return { tool: classOf(script as Tool), args, input: each.input };
  const at = args.findIndex((word) => word.includes('.'));
  return { tool: args[at], args: args.slice(at + 1) };
}

export const runOriginal = async (host: Driver, each: Case, places: Places): Promise<Result> =>
  (await host.ask('run', originalCall(each, places))) as Result;

export function runOurs(each: Case, places: Places): Promise<Result> {
  const [script, args] = prepared(each, places, MARKS.ours);
  return /^(console-|server-start|run-class)/.test(script)
    ? runAsProcess(script, args, each.input)
    : runInProcess(script, args);
}

/** Much faster than a process. */
async function runInProcess(script: string, args: readonly string[]): Promise<Result> {
  const streams = { stdout: new PassThrough(), stderr: new PassThrough() };
  const printed = Promise.all([text(streams.stdout), text(streams.stderr)]);
  const terminal: Terminal = {
    ...streams,
    stdin: Readable.from([]),
    env: {},
    cwd: () => process.cwd(),
    once: () => {},
  };
  await runScript(`kafka-${script}`, args, terminal);
  for (const stream of Object.values(streams)) stream.end();
  const [stdout, stderr] = await printed;
  return { code: Number(terminal.exitCode ?? 0), stdout, output: stdout + stderr };
}

function runAsProcess(script: string, args: readonly string[], input: string | undefined): Promise<Result> {
  return new Promise((ended) => {
    const command = [join(repository, 'dist/cli/main.js'), `kafka-${script}`, ...args];
    const child = execFile(process.execPath, command, { timeout: 60_000 }, (_, stdout, stderr) =>
      ended({ code: child.exitCode, stdout, output: stdout + stderr }),
    );
    child.stdin?.on('error', () => {}).end(input);
  });
}
