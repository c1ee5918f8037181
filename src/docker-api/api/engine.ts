/** The user's Docker engine, which gets all requests that are not about a container of Ottla. */
import { hash } from 'node:crypto';
import { request as plainRequest, type ClientRequest, type IncomingMessage, type OutgoingHttpHeaders } from 'node:http';
import { request as secureRequest, type RequestOptions } from 'node:https';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { pipeline, type Duplex } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { diskFileSystem, messageOf, readFileIfThere, systemClock, within } from '../../base/index.ts';
import { PortForwarder } from '../../adapters/network/index.ts';
import { readPropertiesFile, type Properties } from '../../config/index.ts';
import { isAccessible } from '../../settings/index.ts';
import { DockerError } from '../hosted/docker-error.ts';
import type { Reaper } from '../hosted/small-servers.ts';
import type { Exchange } from './exchange.ts';

const PING_MS = 5_000;
/** Docker and Podman put these into a container. */
const CONTAINER_MARKS = ['/.dockerenv', '/run/.containerenv'];
const MAX_RELAYS = 256;
const USUAL_SOCKET = '/var/run/docker.sock';
export const PROPERTIES_FILE = join(homedir(), '.testcontainers.properties');

export const testcontainersProperties = (): Properties =>
  readPropertiesFile(readFileIfThere(diskFileSystem, PROPERTIES_FILE) ?? Buffer.alloc(0))?.properties ?? new Map();

/** The address in Docker's current context. */
function hostOfContext({
  DOCKER_CONFIG = join(homedir(), '.docker'),
  DOCKER_CONTEXT,
}: NodeJS.ProcessEnv): string | undefined {
  const read = <T>(path: string): Partial<T> =>
    JSON.parse(readFileIfThere(diskFileSystem, join(DOCKER_CONFIG, path))?.toString().trim() || '{}') as Partial<T>;
  const name = DOCKER_CONTEXT || (read<{ currentContext: string }>('config.json').currentContext ?? '');
  type Context = { Endpoints: { docker?: { Host?: string } } };
  return read<Context>(`contexts/meta/${hash('sha256', name)}/meta.json`).Endpoints?.docker?.Host;
}

function usualHosts({ XDG_RUNTIME_DIR }: NodeJS.ProcessEnv): string[] {
  if (process.platform === 'win32') return ['npipe:////./pipe/docker_engine'];
  const folders = [XDG_RUNTIME_DIR ?? [], join(homedir(), '.docker/run'), join(homedir(), '.docker/desktop')].flat();
  const paths = [USUAL_SOCKET, ...folders.map((folder) => join(folder, 'docker.sock'))];
  return paths.filter((path) => isAccessible(path)).map((path) => `unix://${path}`);
}

function optionsOf(
  host: string,
  { DOCKER_TLS_VERIFY, DOCKER_CERT_PATH = join(homedir(), '.docker') }: NodeJS.ProcessEnv,
): RequestOptions {
  const [, socketPath] = /^(?:unix|npipe):\/\/(.*)/.exec(host) ?? [];
  if (socketPath !== undefined) return { socketPath };
  const { protocol, hostname, port } = new URL(host);
  if (!/^(tcp|https?):$/.test(protocol)) throw new Error('Ottla reaches an engine only by a socket or by TCP');
  const [ca, cert, key] = ['ca', 'cert', 'key'].map((name) =>
    readFileIfThere(diskFileSystem, join(DOCKER_CERT_PATH, `${name}.pem`)),
  );
  const hasTls = protocol === 'https:' || !/^(0|false|)$/.test(DOCKER_TLS_VERIFY ?? '');
  return { host: hostname.replace(/^\[|\]$/g, ''), port, ...(hasTls && { protocol: 'https:', ca, cert, key }) };
}

/** Resolves to the engine, or to the reason why there is none. */
export async function findEngine(given: NodeJS.ProcessEnv): Promise<Engine | string> {
  let problem = 'no Docker engine runs';
  const ofFile = testcontainersProperties();
  // The libraries read each variable from that file too, such as DOCKER_HOST from docker.host.
  const variables = { ...given };
  for (const name of ['DOCKER_HOST', 'DOCKER_TLS_VERIFY', 'DOCKER_CERT_PATH'])
    variables[name] ||= ofFile.get(name.toLowerCase().replaceAll('_', '.'));
  variables['TESTCONTAINERS_HOST_OVERRIDE'] ||= ofFile.get('host.override');
  const named = variables['DOCKER_HOST'];
  for (const find of named
    ? [() => named]
    : [() => hostOfContext(variables), ...usualHosts(variables).map((each) => () => each)]) {
    let host: string | undefined;
    try {
      if ((host = find()) === undefined) continue;
      const engine = new Engine(optionsOf(host, variables));
      const failure = await within(systemClock, PING_MS, engine.open(variables).catch(messageOf), 'it does not answer');
      if (failure === undefined) return engine;
      problem = `the engine at ${host} cannot be used: ${failure}`;
    } catch (error) {
      problem = `the settings for the engine ${host ?? "of Docker's context"} cannot be used: ${messageOf(error)}`;
    }
  }
  return problem;
}

export class Engine {
  readonly #options: RequestOptions;
  /** Where the ports of its containers are, unless that is localhost. */
  #portsHost: string | undefined;
  /** Docker Desktop runs its containers in a virtual machine, also on Linux. */
  #isDesktop = false;
  readonly #relays = new Map<number, Promise<PortForwarder>>();
  /** The ports on which this process passes the connections on to a Ryuk, by its own ports. */
  readonly #taps = new Map<number, Promise<number>>();

  constructor(options: RequestOptions) {
    this.#options = options;
  }

  /** The path that a container mounts to reach the engine. */
  get socket(): string {
    return process.platform === 'linux' && !this.#isDesktop ? (this.#options.socketPath ?? USUAL_SOCKET) : USUAL_SOCKET;
  }

  async open({ TESTCONTAINERS_HOST_OVERRIDE }: NodeJS.ProcessEnv): Promise<undefined> {
    if ((await this.ask('GET', '/_ping')) === undefined) throw new Error('it is no Docker engine');
    type Bridge = { IPAM?: { Config?: { Gateway?: string }[] | null } };
    this.#isDesktop =
      (await this.get<{ OperatingSystem?: string }>('/info').catch(() => undefined))?.OperatingSystem ===
      'Docker Desktop';
    const bridge = CONTAINER_MARKS.some((path) => isAccessible(path))
      ? await this.get<Bridge>('/networks/bridge')
      : undefined;
    const host = TESTCONTAINERS_HOST_OVERRIDE || (this.#options.host ?? bridge?.IPAM?.Config?.[0]?.Gateway);
    this.#portsHost = /^(localhost|127\.0\.0\.1|::1)$/.test(host ?? '') ? undefined : host;
    return undefined;
  }

  /** Resolves to the body; to undefined unless the request has succeeded. */
  async ask(method: string, path: string): Promise<Buffer | undefined> {
    const [response] = await this.#responseOf(this.#request(method, path, {}).end());
    const body = await buffer(response);
    return response.statusCode === 200 ? body : undefined;
  }

  async get<T>(path: string): Promise<T | undefined> {
    const body = await this.ask('GET', path);
    return body && (JSON.parse(body.toString()) as T);
  }

  /** Libraries take localhost as the host of all containers, so a port of an engine elsewhere is opened here too. */
  async relay(ports: readonly number[]): Promise<void> {
    const host = this.#portsHost;
    if (host === undefined) return;
    const open = async (port: number): Promise<PortForwarder> => {
      const forwarder = new PortForwarder(() => port, host);
      // A port that is taken here is that of the engine itself.
      await forwarder.open({ host: 'localhost', port }).catch(() => {});
      return forwarder;
    };
    await Promise.all(ports.filter(Boolean).map((port) => this.#relays.getOrInsertComputed(port, open)));
    for (const [port, oldest] of [...this.#relays].slice(0, -MAX_RELAYS)) {
      this.#relays.delete(port);
      void oldest.then((each) => each.close());
    }
  }

  /** Resolves to a port of this process that leads to the port of a Ryuk, so that the reaper sees its clients too. */
  tap(port: number, newReaper: () => Reaper): Promise<number> {
    return this.#taps.getOrInsertComputed(port, () => {
      const reaper = newReaper();
      const forwarder = new PortForwarder(
        () => port,
        this.#portsHost,
        (client) => reaper.watch(client),
      );
      void reaper.done.then(() => {
        this.#taps.delete(port);
        return forwarder.close();
      });
      return forwarder.open({ host: 'localhost', port: 0 });
    });
  }

  /**
   * Passes a request on, with `exchange.body` if that is read.
   * @param change gets the JSON of a successful response before the client, and can return another
   */
  async forward<T>(exchange: Exchange, change?: (body: T) => Promise<T | undefined>): Promise<void> {
    const { request, response, upgraded, body } = exchange;
    const { 'transfer-encoding': _, ...others } = request.headers;
    const headers = body === undefined ? request.headers : { ...others, 'content-length': body.length };
    // Otherwise the engine could close the connection before the end of the request is written.
    const connection = upgraded === undefined ? 'keep-alive' : 'Upgrade';
    const onward = this.#request(request.method ?? '', request.url ?? '', { ...headers, connection });
    if (body === undefined) request.pipe(onward).flushHeaders();
    else onward.end(body);
    (upgraded ?? response).once('close', () => onward.destroy());
    const [answer, socket] = await this.#responseOf(onward);
    const { statusCode = 502, statusMessage, rawHeaders } = answer;
    if (upgraded !== undefined && socket !== undefined) {
      const lines = rawHeaders.map((text, at) => (at % 2 === 0 ? `${text}: ` : `${text}\r\n`));
      upgraded.write(`HTTP/1.1 ${statusCode} ${statusMessage}\r\n${lines.join('')}\r\n`);
      upgraded.pipe(socket.on('error', () => upgraded.destroy())).pipe(upgraded);
      return void upgraded.once('close', () => socket.destroy());
    }
    if (change !== undefined && statusCode < 300) {
      const bytes = await buffer(answer);
      return exchange.send(statusCode, (await change(JSON.parse(bytes.toString()) as T)) ?? bytes);
    }
    const { connection: __, ...passed } = answer.headers;
    response.writeHead(statusCode, passed).flushHeaders();
    pipeline(answer, response, () => upgraded?.end());
  }

  #request(method: string, path: string, headers: OutgoingHttpHeaders): ClientRequest {
    const send = this.#options.protocol === 'https:' ? secureRequest : plainRequest;
    return send({ ...this.#options, method, path, headers, agent: false });
  }

  #responseOf(request: ClientRequest): Promise<[IncomingMessage, Duplex?]> {
    return new Promise((resolve, reject) => {
      request.on('error', ({ message }) =>
        reject(new DockerError(502, `the Docker engine does not answer: ${message}`)),
      );
      request.once('response', (response) => resolve([response]));
      request.once('upgrade', (response, socket, head) => (socket.unshift(head), resolve([response, socket])));
    });
  }
}
