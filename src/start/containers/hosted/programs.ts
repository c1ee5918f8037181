/** The programs that the scripts of a container can call. None is a program of the host. */
import { posix } from 'node:path';
import {
  FileError,
  isLoopback,
  MemoryFileSystem,
  randomUuid,
  sleep,
  systemClock,
  systemRandom,
} from '../../../base/index.ts';
import type { Address } from '../../../adapters/network/index.ts';
import { mountedBytes, runRpk, startsServer, translateRpk, valuesOf, withoutConnection } from '../../compose/index.ts';
import type { Answer, Call } from '../../compose/index.ts';
import { releaseOf } from '../../image/index.ts';
import type { ScriptResult } from '../../settings/index.ts';
import type { HostedContainer } from './container.ts';
import type { Servers } from './servers.ts';

/** The files have no owners and modes here, and Ottla prepares its data itself. */
const WITHOUT_EFFECT =
  /^(chmod|chown|chgrp|umask|ulimit|sync)$|\/kafka\/docker\/(configure|ensure)$|\/kafka\/setup\.sh$/;
const READY_CHECK_MS = 100;
const answered = (stdout = '', status = 0): Answer => ({ status, stdout });
const failed = (stderr: string): Answer => ({ status: 1, stdout: '', stderr: `${stderr}\n` });

/** Undefined for a program that Ottla does not have. */
export async function runProgram(
  container: HostedContainer,
  call: Call,
  servers: Servers,
): Promise<Answer | undefined> {
  const { name, path, args } = call;
  if (startsServer(call) || (name === 'ottla' && args[0] === 'start')) return servers.start(container, call);
  if (WITHOUT_EFFECT.test(name) || WITHOUT_EFFECT.test(path)) return answered();
  if (name === 'hostname' && /^-[iIfs]$/.test(args.join()))
    return answered(`${/i/i.test(args.join()) ? container.address : container.service.hostname}\n`);
  if (/^(nc|ncat|netcat)$/.test(name)) return netcat(container, call);
  if (/^c?ub$/.test(name) && /^(kafka|zk)-ready$/.test(args[0] ?? '')) return untilReady(container, call, servers);
  if (name === 'kafka-storage' && args[0] === 'random-uuid') return answered(`${randomUuid(systemRandom)}\n`);
  if (name === 'kafka-storage') return args[0] === 'format' ? servers.format(container, call) : undefined;
  if (name === 'rpk') return container.role === 'redpanda' ? rpk(container, call, servers) : undefined;
  const scripts = await import('../../../front-ends/kafka-scripts/index.ts');
  if (!scripts.isClientScript(name, args)) return undefined;
  if (args.some((word) => /^--zookeeper(=|$)|(^|=)zookeeper\.connect=/.test(word))) {
    const own = await withoutConnection(call);
    return own && servers.runOnZooKeeper(container, [name, ...own]);
  }
  const [, advertised] = /^advertised\.listeners=\[?(.*?)\]?$/.exec(valuesOf(args, '--add-config').join()) ?? [];
  if (name === 'kafka-configs' && advertised !== undefined && servers.brokers.canAdvertise(container))
    return servers.advertise(container, advertised);
  const service = await container.withFiles();
  const readFile = (file: string): Buffer => {
    const bytes = mountedBytes(service, posix.resolve(call.environment['PWD'] ?? '/', file));
    if (bytes === undefined) throw new FileError('ENOENT', 'read', file);
    return bytes;
  };
  const surroundings = {
    fs: Object.assign(new MemoryFileSystem(), { readFile }),
    route: (to: Address) => routeOf(container, to),
    signal: call.signal ?? container.life.signal,
    release: releaseOf(service, false).release,
  };
  return scripts.runScriptIn(surroundings, name, args, name === 'kafka-console-producer' ? call.input() : undefined);
}

/** Only the containers of the run can be reached. A broker names itself by its ports on the host. */
export function routeOf(container: HostedContainer, { host, port }: Address): Address {
  const isAdvertised =
    isLoopback(host) && container.neighbours.some(({ openPorts }) => [...openPorts.values()].includes(port));
  const onHost = container.at(host)?.openPorts.get(port) ?? (isAdvertised ? port : undefined);
  if (onHost === undefined)
    throw Object.assign(new Error(`nothing listens on ${host}:${port} in the container`), { code: 'ECONNREFUSED' });
  return { host: 'localhost', port: onHost };
}

function netcat(container: HostedContainer, { args, input }: Call): Answer | undefined {
  const [host = '', port] = args.filter((word, at) => !word.startsWith('-') && !/^-\w*[wqi]$/.test(args[at - 1] ?? ''));
  if (args.some((word) => /^-\w*[lu]/.test(word))) return undefined;
  if (!container.isOpen(host, Number(port))) return failed(`nc: connect to ${host} port ${port}: Connection refused`);
  const sent = input().toString().trim();
  return sent === '' ? answered() : sent === 'ruok' ? answered('imok') : undefined;
}

/** `kafka-ready BROKERS SECONDS -b HOST:PORT`, or `zk-ready HOST:PORT SECONDS`. */
async function untilReady(container: HostedContainer, { args, signal }: Call, servers: Servers): Promise<Answer> {
  const [count = 0, seconds = count] = args.filter((word) => /^\d+$/.test(word)).map(Number);
  const address = args.find((word) => /:\d/.test(word))?.replace(/^\w+:\/\/|[,/](?!\/).*/g, '') ?? '';
  const [host = '', port] = address.split(':');
  const isReady = (): boolean =>
    container.isOpen(host, Number(port)) &&
    (args[0] === 'zk-ready' || servers.brokers.count(container.at(host)) >= count);
  for (let ms = 0; !isReady() && ms < seconds * 1_000 && signal?.aborted !== true; ms += READY_CHECK_MS)
    await sleep(systemClock, READY_CHECK_MS);
  return isReady() ? answered() : failed(`${args[0]}: ${address} is not ready`);
}

async function rpk(container: HostedContainer, call: Call, servers: Servers): Promise<Answer | undefined> {
  const command = translateRpk(call.args, call.environment);
  if (command === undefined) return undefined;
  if (servers.brokers.count(container) === 0) return failed('unable to dial: connection refused');
  if (valuesOf(call.args, '--brokers').some((each) => container.at(each.replace(/:\d+.*/, '')) === undefined))
    return failed(`unable to dial ${command.brokers}: no such host`);
  if (!command.hasOutputOfRpk)
    servers.note(container, `the output of rpk ${call.args.slice(0, 2).join(' ')} is not that of Redpanda`);
  const run = (script: readonly string[], input?: Buffer): Promise<ScriptResult> =>
    servers.brokers.runScript(container, script, input);
  const answer = await runRpk(command, call, run);
  return { ...answer, stderr: answer.stderr + command.dropped.map((each) => `Ottla does not have ${each}\n`).join('') };
}
