/** The programs of the images, for Compose and for the Docker API. None is a program of the host. */
import { parseAddress, randomUuid, sleep, systemClock, systemRandom } from '../../../base/index.ts';
import type { Address } from '../../../adapters/network/index.ts';
import type { ScriptResult } from '../../../settings/index.ts';
import type { Answer, Call, Programs } from '../model/calls.ts';
import { replyTo } from '../model/replies.ts';
import { valuesOf } from '../model/words.ts';
import { translateRpk } from './rpk.ts';

export interface ReachedCluster {
  readonly brokerCount: number;
  /** Runs a script of Apache Kafka with all rights. @param words its name and its arguments, without an address */
  readonly runScript: (words: readonly string[], input?: Buffer) => Promise<ScriptResult>;
}

/** The surroundings of a container's programs: the network, the clock and the clusters. */
export interface Network extends Pick<Programs, 'listenerAt' | 'request'> {
  /** Whether time passes, and servers start while a command runs. Otherwise all servers run already. */
  readonly isLive: boolean;
  /** The IP address of the container. */
  readonly address?: string;
  readonly resolves: (host: string) => boolean;
  /** @param addresses undefined for the default of a client */
  readonly clusterAt: (addresses: string | undefined) => ReachedCluster | undefined;
  /** Runs a client script of Apache Kafka. */
  readonly runClient: (call: Call) => Promise<Answer | undefined>;
  /** Starts the server of the container, or formats its storage. Without it, both are done already. */
  readonly serve?: (call: Call) => Promise<Answer>;
  /** Gets a setting or an output that differs from that of the real program. */
  readonly note: (kind: 'setting' | 'output', text: string) => void;
}

type Program = (call: Call, network: Network) => Answer | undefined | Promise<Answer | undefined>;

const START_SCRIPT =
  /^\/(etc\/(confluent|kafka)\/docker\/(run|launch)|(opt\/bitnami\/scripts\/kafka\/)?run\.sh)$|start-kafka\.sh$/;
/** Ottla does these steps itself. */
const PREPARATION = /\/docker\/(configure|ensure)$|\/scripts\/kafka\/setup\.sh$/;
/** The data of a compose file keeps its cluster id from start to start. */
const STABLE_UUID = 'b3R0bGEtY29tcG9zZS1pZA';
const KAFKA_PORT = 9092;
const CHECK_MS = 100;
/** The default of wait-for-it. */
const WAIT_S = 15;
/** The exit codes of wget. */
const WGET = { networkFailure: 4, serverError: 8 };

const answered = (stdout = ''): Answer => ({ status: 0, stdout });
const failed = (text: string, status = 1): Answer => ({ status, stdout: '', stderr: `${text}\n` });

/** Each server runs, and each client succeeds without an effect. */
export const REHEARSAL: Network = {
  isLive: false,
  listenerAt: () => 'assumed',
  request: () => undefined,
  resolves: () => true,
  clusterAt: () => undefined,
  runClient: () => Promise.resolve(answered()),
  note: () => {},
};

export const startsServer = ({ name, path, args }: Call): boolean =>
  /^(kafka|zookeeper)-server-start$/.test(name) ||
  START_SCRIPT.test(path) ||
  (/^(rpk|redpanda)$/.test(name) && /^(redpanda )?start\b/.test(args.join(' ')));

const serve: Program = (call, network) => network.serve?.(call) ?? answered();

/** By their names. The first row that matches applies. */
const PROGRAMS: readonly (readonly [RegExp, Program])[] = [
  // The files have no owners and modes here.
  [/^(chmod|chown|chgrp|umask|ulimit|sync)$/, () => answered()],
  // A later call of the installed program is refused by its name.
  [/^(apk|apt|apt-get|yum|dnf|microdnf)$/, () => ({ status: 0 })],
  // An init script ends its background jobs, and waits for a database that Compose starts.
  [/^(kill|pg_isready)$/, (_, { isLive }) => (isLive ? undefined : { status: 0 })],
  [
    /^(ping|nslookup|getent)$/,
    ({ args }, { resolves }) => ({ status: Number(!args.some((word) => !/^(-|\d+$)/.test(word) && resolves(word))) }),
  ],
  [/^hostname$/, hostname],
  [/^(nc|ncat|netcat)$/, netcat],
  [/^wget$/, wget],
  [/^[cd]?ub$/, confluentWait],
  [/^(dockerize|wait[-_]for([-_]it)?)$/, waitForPorts],
  [/^(kcat|kafkacat)$/, kcat],
  [/^rpk$/, rpk],
  [/^ottla$/, (call, network) => (call.args[0] === 'start' ? network.serve?.(call) : undefined)],
  [/^kafka-storage$/, storage],
  [/^kafka-/, (call, network) => network.runClient(call)],
];

/** Undefined for a program, or a use of it, that Ottla does not have. */
export async function runProgram(call: Call, network: Network): Promise<Answer | undefined> {
  if (startsServer(call)) return serve(call, network);
  if (PREPARATION.test(call.path)) return answered();
  return PROGRAMS.find(([names]) => names.test(call.name))?.[1](call, network);
}

function hostname({ args, environment }: Call, { address }: Network): Answer | undefined {
  const value = /^-[iI]$/.test(args.join())
    ? address
    : /^-[fs]$/.test(args.join())
      ? environment['HOSTNAME']
      : undefined;
  return value === undefined ? undefined : answered(`${value}\n`);
}

function storage(call: Call, network: Network): ReturnType<Program> {
  if (call.args[0] === 'random-uuid') return answered(`${network.isLive ? randomUuid(systemRandom) : STABLE_UUID}\n`);
  return call.args[0] === 'format' || !network.isLive ? serve(call, network) : undefined;
}

async function netcat({ args, input }: Call, network: Network): Promise<Answer | undefined> {
  const has = (flags: RegExp): boolean => args.some((word) => /^-\w+$/.test(word) && flags.test(word));
  const [host = '', port] = args.filter((word, at) => !word.startsWith('-') && !/^-\w*[wqi]$/.test(args[at - 1] ?? ''));
  const address = { host, port: Number(port) };
  if (has(/[lu]/)) return undefined;
  if (network.listenerAt(address) === undefined)
    return failed(`nc: connect to ${host} port ${port}: Connection refused`);
  const stdout = has(/z/) ? '' : await replyTo(input().toString(), address, network);
  return stdout === undefined
    ? undefined
    : { status: 0, stdout, stderr: has(/v/) ? 'Connection succeeded: open\n' : '' };
}

/** The first address of a list, or that of a URL. */
const addressIn = (word: string): Address | undefined =>
  /:\d|^https?:/.test(word)
    ? parseAddress(word.replace(/^\w+:\/\/([^/@]*@)?/, '').replace(/[,/].*/, ''), 80)
    : undefined;

/** Only as a check: with `--spider`, or with the page on standard output or nowhere. */
async function wget({ args }: Call, network: Network): Promise<Answer | undefined> {
  const line = args.join(' ');
  const [, output] = /(?:^| )(?:-\w*O ?|--output-document[= ])(-|\/dev\/null)(?= |$)/.exec(line) ?? [];
  const url = args.find((word) => addressIn(word) !== undefined) ?? '';
  const address = addressIn(url);
  if (address === undefined || /--(post|method|header|(http-)?user)/.test(line)) return undefined;
  const listener = network.listenerAt(address);
  if (listener === undefined) return failed(`wget: cannot connect to ${url}`, WGET.networkFailure);
  const isCheck = output !== undefined || args.includes('--spider');
  const response = isCheck
    ? await network.request(new Request(url.includes('://') ? url : `http://${url}`))?.catch(() => undefined)
    : undefined;
  if (response === undefined) return !network.isLive && /--spider|health|ready/.test(line) ? { status: 0 } : undefined;
  const page = await response.text();
  return response.ok
    ? answered(output === '-' ? page : '')
    : failed(`wget: ERROR ${response.status}`, WGET.serverError);
}

async function until(
  { name, signal }: Call,
  { isLive }: Network,
  seconds: number,
  isReady: () => boolean,
): Promise<Answer> {
  for (let ms = 0; isLive && !isReady() && ms < seconds * 1_000 && signal?.aborted !== true; ms += CHECK_MS)
    await sleep(systemClock, CHECK_MS);
  return isReady() ? answered() : failed(`${name}: the server is not ready`);
}

/** `kafka-ready BROKERS SECONDS -b HOST:PORT`, `zk-ready HOST:PORT SECONDS`, or `sr-ready HOST PORT SECONDS` and the like. */
function confluentWait(call: Call, network: Network): ReturnType<Program> {
  const [kind = '', first = '', second] = call.args;
  if (kind === 'ensure') return call.environment[first] === undefined ? failed(`${first} is required`) : answered();
  if (!/^(\w[\w-]*-ready|wait)$/.test(kind)) return undefined;
  const numbers = call.args.filter((word) => /^\d+$/.test(word)).map(Number);
  const named = call.args.find((word) => addressIn(word) !== undefined);
  const address = named === undefined ? { host: first, port: Number(second) } : (addressIn(named) as Address);
  const isReady = (): boolean => {
    // The address of `kafka-ready` can be in its file of configs.
    const listener = kind === 'kafka-ready' && named === undefined ? 'assumed' : network.listenerAt(address);
    if (kind !== 'kafka-ready' || listener !== 'other') return listener !== undefined;
    return (network.clusterAt(named)?.brokerCount ?? 0) >= (numbers[0] ?? 0);
  };
  return until(call, network, numbers.at(-1) ?? 0, isReady);
}

/** Gets only the arguments before the command that it then runs. */
function waitForPorts(call: Call, network: Network): Promise<Answer> {
  const { args } = call;
  const host = valuesOf(args, '-h', '--host')[0];
  const port = Number(valuesOf(args, '-p', '--port')[0]);
  const addresses = host === undefined ? args.flatMap((word) => addressIn(word) ?? []) : [{ host, port }];
  const seconds = parseFloat(valuesOf(args, '-t', '--timeout', '-timeout')[0] ?? `${WAIT_S}`) || Infinity;
  return until(call, network, seconds, () => addresses.every((each) => network.listenerAt(each) !== undefined));
}

async function rpk({ args, environment, input }: Call, network: Network): Promise<Answer | undefined> {
  const command = translateRpk(args, environment);
  if (command === undefined) return undefined;
  const onlyWaits = command.scripts.length === 0 && !network.isLive;
  const cluster = network.clusterAt(onlyWaits ? undefined : command.brokers);
  if (cluster === undefined) return network.isLive ? failed('unable to dial: connection refused') : undefined;
  for (const config of command.dropped) network.note('setting', config);
  if (!command.hasOutputOfRpk) network.note('output', `rpk ${args.slice(0, 2).join(' ')}`);
  const results: ScriptResult[] = [];
  for (const script of command.scripts) results.push(await cluster.runScript(script, command.input?.(input())));
  const stdout = results.map((each) => each.stdout).join('');
  return {
    status: Number(results.some(({ status }) => status !== 0)),
    stdout: command.output(stdout.replace(/^Error.* already exists.*/gm, 'TOPIC_ALREADY_EXISTS: $&')),
    stderr: results.map((each) => each.stderr).join(''),
  };
}

/** Only the lines of `kcat -L` that scripts wait for. */
async function kcat({ name, args }: Call, network: Network): Promise<Answer | undefined> {
  const [addresses = ''] = valuesOf(args, '-b');
  if (!args.includes('-L')) return undefined;
  if (network.listenerAt(addressIn(addresses) ?? { host: addresses, port: KAFKA_PORT }) === undefined)
    return failed(`${name}: Failed to acquire metadata: Local: Broker transport failure`);
  const cluster = network.clusterAt(addresses);
  if (cluster === undefined) return undefined;
  const outputOf = async (...words: string[]): Promise<string> => (await cluster.runScript(words)).stdout;
  const brokers = [...(await outputOf('kafka-broker-api-versions')).matchAll(/^(\S+) \(id: (\d+)/gm)];
  const topics = [
    ...(await outputOf('kafka-topics', '--describe')).matchAll(/^Topic: (\S+)\s.*PartitionCount: (\d+)/gm),
  ];
  const lines = [
    'Metadata for all topics:',
    ` ${brokers.length} brokers:`,
    ...brokers.map(([, address, id]) => `  broker ${id} at ${address}`),
    ` ${topics.length} topics:`,
    ...topics.map(([, name, count]) => `  topic "${name}" with ${count} partitions:`),
  ];
  return { status: 0, stdout: `${lines.join('\n')}\n` };
}
