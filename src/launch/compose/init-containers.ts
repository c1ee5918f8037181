/** Gives a cluster the topics, configs, users and ACLs that the commands of a compose file would create. */
import { isLoopback } from '../../base/index.ts';
import type { ScriptResult } from '../running.ts';
import { ADMIN_PROGRAM, hostsIn, isNeedless, shellOf, valuesOf } from './programs.ts';
import { translateRpk } from './rpk.ts';
import { fileWith, type Service } from './service.ts';
import { UNKNOWN, type Call, type Result } from './shell/state.ts';

/** The command of an init container or of a broker, a hook, or a health check. */
export interface InitCommand {
  readonly service: Service;
  readonly words: readonly string[];
}

/** The cluster that gets the changes. */
export interface InitTarget {
  /** Runs a script of Apache Kafka with all rights, whichever address its arguments have. */
  readonly runScript: (name: string, args: readonly string[]) => Promise<ScriptResult>;
  /** Whether this cluster or another of the file has an address; undefined if none has it. Without an address, the first has it. */
  readonly ownerOf: (addresses: string | undefined, client: Service) => 'this' | 'other' | undefined;
  /** Gets the topics that the commands ask for. */
  readonly topics: Set<string>;
}

const MAX_COMMAND_CHARACTERS = 100;
const MAX_LINES_OF_COMMAND = 10;
const ADDRESS_FLAGS = ['--bootstrap-server', '--bootstrap-controller', '--zookeeper', '--authorizer-properties'];
const CONNECTION_FLAGS = [...ADDRESS_FLAGS, '--command-config', '--authorizer', '--zk-tls-config-file'];
export const CHANGES = /^(--(create|alter|add|delete|remove)|create|alter-config)$/;

/** Resolves to the lines for the user about what failed or was not understood. */
export async function runInitCommand({ service, words }: InitCommand, target: InitTarget): Promise<string[]> {
  const shell = shellOf(service);
  const notes = new Set<string>();
  /** By the command, so that a later success takes a failure back. */
  const failures = new Map<string, string>();
  let hasMetExisting = false;

  async function run([name = '', ...args]: readonly string[]): Promise<Result> {
    const { status, stdout, stderr } = await target.runScript(name, [...args, '--bootstrap-server', 'ottla:9092']);
    const line = [name, ...args].join(' ');
    if (args.includes('--create')) for (const topic of valuesOf(args, '--topic')) target.topics.add(topic);
    const isChange = args.some((word) => CHANGES.test(word));
    const exists = /already exists/.test(stdout + stderr);
    hasMetExisting = exists && status !== 0;
    if (isChange && status === 0 && !args.some((word) => word.startsWith('--if-'))) shell.changes++;
    if (status === 0 || !isChange || exists || args.includes('--delete')) failures.delete(line);
    else failures.set(line, /^Error while[^:]*: (.*)/m.exec(stdout)?.[1] ?? stderr.replace(/\n.*/s, ''));
    return { status, output: stdout, error: stderr };
  }

  async function answer(call: Call): Promise<Result | undefined> {
    if (isNeedless(call)) return { status: 0, output: UNKNOWN };
    const { name, args } = call;
    if (!ADMIN_PROGRAM.test(name)) return undefined;
    const rpk = name === 'rpk' ? translateRpk(args, shell.environment) : undefined;
    const scripts = name === 'rpk' ? rpk?.scripts : [[name, ...withoutConnection(call)]];
    if (scripts === undefined || scripts.flat().some((word) => word.includes(UNKNOWN))) return undefined;
    const addresses = rpk
      ? rpk.brokers
      : (valuesOf(args, ...ADDRESS_FLAGS)[0]?.replace(/^zookeeper\.connect=/, '') ?? '');
    const owner = target.ownerOf(addresses?.replaceAll(UNKNOWN, 'localhost'), service);
    if (owner === undefined && scripts.length > 0)
      notes.add(
        `Not run: the commands of ${service.name} for '${addresses}', where its container finds no broker of this file`,
      );
    if (owner !== 'this' && scripts.length > 0) return { status: 0, output: UNKNOWN };
    for (const config of rpk?.dropped ?? [])
      notes.add(`Not set: ${config} of ${service.name}, which only Redpanda has`);
    const results: Result[] = [];
    for (const script of scripts) results.push(await run(script));
    const output = results.map((each) => each.output).join('');
    return {
      status: Number(results.some(({ status }) => status !== 0)),
      output: rpk?.output(output.replace(/^Error.* already exists.*/gm, 'TOPIC_ALREADY_EXISTS: $&')) ?? output,
      error: results.map((each) => each.error).join(''),
    };
  }

  const running = shell.start(words);
  let step = running.next();
  while (step.done !== true) step = running.next(await answer(step.value));
  const lines = [
    ...[...failures].map(([line, reason]) => `Failed: a line of ${service.name}: ${shortened(line)}: ${reason}`),
    ...[...shell.skipped].map((line) => `Not run: a line of ${service.name}: ${shortened(line)}`),
    ...notes,
  ];
  const more = lines.length - MAX_LINES_OF_COMMAND;
  const reason = hasMetExisting ? ', because a topic exists already' : '';
  return [
    ...lines.slice(0, MAX_LINES_OF_COMMAND),
    ...(more > 0 ? [`… and ${more} more lines of ${service.name}`] : []),
    ...(step.value === undefined
      ? [`Stopped: the command of ${service.name}, which repeats without an end or grows too large`]
      : []),
    ...(step.value ? [`Failed: the command of ${service.name} ended with code ${step.value}${reason}`] : []),
  ];
}

/** A file of the container becomes one of this machine. */
function withoutConnection({ args, shell }: Call): string[] {
  const words = args.flatMap((word) => (/^--[\w-]+=/.test(word) ? word.split(/=(.*)/s, 2) : [word]));
  return words.flatMap((word, at) => {
    if ([word, words[at - 1]].some((flag) => CONNECTION_FLAGS.includes(flag ?? ''))) return [];
    if (words[at - 1] !== '--add-config-file') return [word];
    const text = word.includes(UNKNOWN) ? undefined : shell.read(word);
    return [text === undefined || text.includes(UNKNOWN) ? UNKNOWN : fileWith(text)];
  });
}

/** Whether a client in the container of `client` reaches one of these services at one of the addresses. */
export function reaches(client: Service, addresses: string, services: readonly Service[]): boolean {
  const hosts = hostsIn(addresses);
  const ports = addresses.match(/(?<=:)\d+/g)?.map(Number) ?? [];
  const isLocal = hosts.some((host) => isLoopback(host) || host === '' || host === '0.0.0.0');
  const isOnHost =
    (isLocal && client.networkMode === 'host') ||
    hosts.some((host) => /\.docker\.internal$|^(?!127)[\d.]+$/.test(host));
  return services.some(
    (each) =>
      [...each.aliases, each.hostname].some((name) => name !== undefined && hosts.includes(name.toLowerCase())) ||
      (isLocal && (each.name === client.name || client.networkMode === `service:${each.name}`)) ||
      (isOnHost && (each.networkMode === 'host' || each.ports.some(({ port }) => ports.includes(port)))),
  );
}

/** Hides passwords, because the output may be the log of a CI job. */
export function shortened(command: string): string {
  const text = command
    .replace(/(\\\n|\s)+/g, ' ')
    .trim()
    .replaceAll(UNKNOWN, '…')
    .replace(/((?:pass|secret|token)\w*\W{0,2}[=: ] ?| -[pu] |Authorization: \w+ |:\/\/[^\s:/]+:(?=\S+@))\S+/gi, '$1…');
  return text.length > MAX_COMMAND_CHARACTERS ? `${text.slice(0, MAX_COMMAND_CHARACTERS)}…` : text;
}
