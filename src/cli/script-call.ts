import { basename } from 'node:path';
import type * as Scripts from '../front-ends/kafka-scripts/index.ts';

const scripts = (): Promise<typeof Scripts> => import('../front-ends/kafka-scripts/index.ts');

const MISUSED = 2;
const SERVER_START = /^kafka-server-start(\.sh)?$/;

/** The arguments of `ottla start` for a script that runs a broker in the foreground; undefined for all others. */
function startArguments(name: string, args: readonly string[]): string[] | undefined {
  const ofClass =
    /^kafka-run-class(\.sh)?$/.test(name) && !args.includes('-daemon') ? args.indexOf('kafka.Kafka') + 1 : 0;
  const [file, ...rest] = args.slice(ofClass);
  if ((ofClass === 0 && !SERVER_START.test(name)) || file === undefined || file.startsWith('-')) return undefined;
  if (rest.includes('--help') || rest.includes('--version')) return undefined;
  return ['start', '--properties', file, ...rest.map((word) => word.replace(/^--?override(?==|$)/, '--config'))];
}

/**
 * Starts one of Apache Kafka's scripts if the name of this program or its first argument asks for it. Returns whether it did. For a
 * script that starts a broker, it only changes the arguments of this process.
 */
export async function startScript(): Promise<boolean> {
  const [, path = '', ...words] = process.argv;
  const link = basename(path);
  // With -daemon, a link calls itself with the name of the script.
  const isLink =
    link.startsWith('kafka-') &&
    words[0] !== 'kafka-server-start' &&
    (SERVER_START.test(link) || (await scripts()).isScript(link));
  const [name = '', ...args] = isLink ? [link, ...words] : words;
  if (!name.startsWith('kafka-')) return false;
  const ofStart = startArguments(name, args);
  if (ofStart === undefined) void (await scripts()).runScript(name, args, process);
  else {
    process.argv.splice(2, Infinity, ...ofStart);
    // The original has no separate exit code for wrong flags and configs.
    process.once('exit', (code) => code === MISUSED && (process.exitCode = 1));
  }
  return ofStart === undefined;
}
