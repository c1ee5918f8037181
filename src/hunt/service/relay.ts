/** A TCP relay between the service and a dependency. It knows no protocol: a request is what a client sends after a response. */
import { connect, createServer, type Server, type Socket } from 'node:net';
import { Transform } from 'node:stream';
import { listen, messageOf, sleep, type Clock } from '../../base/index.ts';
import type { Dependency } from './dependencies.ts';

const REOPEN_MS = 100;
/** A request after such a pause begins new work, so that the service holds no locks yet. */
const PAUSE_MS = 50;

/** The first requests keep more of their text than the later ones. */
const KEPT = { firstRequests: 5_000, firstCharacters: 8_000, laterCharacters: 200 } as const;

/** What happens to a request that the relay does not simply pass on. */
export interface Treatment {
  readonly holdUntil?: Promise<void>;
  /** Closes the connection in place of the response, and is called then. */
  readonly onCut?: () => void;
  /** The same in place of the request, after `holdUntil`. */
  readonly onDrop?: () => void;
}

/** @param number counts the requests from the start of the input, from 1 */
export type Interceptor = (number: number, request: RelayedRequest, isNewWork: boolean) => Treatment | undefined;

export interface RelayedRequest {
  readonly atMs: number;
  /** In Latin-1. It may hold a password, so only `requestDescriber` shows it. */
  text: string;
  /** From 1. */
  readonly numberInConnection: number;
  isAnswered: boolean;
  /** The time until the response. */
  tookMs?: number;
  /** Whether the relay has closed its connection in place of the request or the response. */
  isCut?: true;
}

/** What a relay has seen in one run. */
export interface Relayed {
  readonly name: string;
  /** From the start of the input on. */
  readonly requests: readonly RelayedRequest[];
  /** Whether any client has connected, also before the input. */
  readonly isUsed: boolean;
  /** Whether a response has the server's own port, so that a client can go round the relay. */
  readonly namesItself: boolean;
  /** Why the last connection to the dependency could not be opened. */
  readonly failure: string | undefined;
}

export class Relay {
  readonly #dependency: Dependency;
  readonly #clock: Clock;
  readonly #interceptors: Interceptor[] = [];
  readonly #clients = new Set<Socket>();
  readonly #upstreams = new Set<Socket>();
  readonly #seen = { isUsed: false, namesItself: false, failure: undefined as string | undefined };
  #servers: readonly Server[] = [];
  #port: number;
  #requests: RelayedRequest[] | undefined;
  #stall: Promise<void> | undefined;
  #outageEndMs = -Infinity;
  #isClosed = false;

  constructor(dependency: Dependency, clock: Clock) {
    this.#dependency = dependency;
    this.#port = dependency.relayPort;
    this.#clock = clock;
  }

  get requests(): readonly RelayedRequest[] {
    return this.#requests ?? [];
  }

  get relayed(): Relayed {
    return { name: this.#dependency.name, requests: [...this.requests], ...this.#seen };
  }

  /** In the past if the relay works. */
  get outageEndMs(): number {
    return this.#outageEndMs;
  }

  /** Resolves to the port. */
  async open(): Promise<number> {
    const accepting = (): Server => createServer({ allowHalfOpen: true, noDelay: true }, (each) => this.#accept(each));
    const { port, servers } = await listen(accepting, { host: 'localhost', port: this.#port });
    this.#servers = servers;
    this.#port = port;
    if (this.#isClosed) this.close();
    return port;
  }

  /** The requests before this call have no numbers, because they belong to the start of the service. */
  beginCounting(): void {
    this.#requests = [];
  }

  intercept(interceptor: Interceptor): void {
    this.#interceptors.push(interceptor);
  }

  /** `refuse` closes all connections and accepts none, and `stall` holds all bytes back. Resolves when the relay works again. */
  async fail(how: 'refuse' | 'stall', ms: number): Promise<void> {
    const ended = sleep(this.#clock, ms);
    this.#outageEndMs = this.#clock.elapsed() + ms;
    if (how === 'stall') this.#stall = ended;
    else this.#disconnect();
    await ended;
    if (this.#stall === ended) this.#stall = undefined;
    // An outgoing connection of any process can have taken the port for a moment.
    while (how === 'refuse' && !this.#isClosed && (await this.open().catch(() => 0)) === 0) {
      this.#outageEndMs = Infinity;
      await sleep(this.#clock, REOPEN_MS);
    }
    this.#outageEndMs = this.#clock.elapsed();
  }

  close(): void {
    this.#isClosed = true;
    this.#disconnect();
  }

  #disconnect(): void {
    for (const server of this.#servers) server.close();
    for (const socket of this.#clients) socket.resetAndDestroy();
    for (const socket of this.#upstreams) socket.destroy();
  }

  #accept(client: Socket): void {
    const { host, port } = this.#dependency;
    const upstream = connect({ host, port, allowHalfOpen: true, noDelay: true });
    this.#clients.add(client.on('close', () => this.#clients.delete(client)));
    this.#upstreams.add(upstream.on('close', () => this.#upstreams.delete(upstream)));
    this.#seen.isUsed = true;
    // As in host:port, or on a line of its own, as Redis Sentinel sends it.
    const ownPort = new RegExp(`[\\w\\]]:${port}(?!\\d)|\\n${port}\\r`);
    let isConnected = false;
    let requestCount = 0;
    let current: RelayedRequest | undefined;
    let treatment: Treatment | undefined;
    const cut = (onCut: () => void): false => {
      if (current !== undefined) current.isCut = true;
      onCut();
      client.resetAndDestroy();
      upstream.destroy();
      return false;
    };
    const requests = this.#passing((chunk) => {
      if (current === undefined) {
        current = { atMs: this.#clock.elapsed(), text: '', numberInConnection: ++requestCount, isAnswered: false };
        treatment = this.#count(current);
      }
      const limit = this.requests.length > KEPT.firstRequests ? KEPT.laterCharacters : KEPT.firstCharacters;
      current.text += chunk.toString('latin1', 0, Math.max(limit - current.text.length, 0));
      const { holdUntil, onDrop } = treatment ?? {};
      if (onDrop !== undefined) void Promise.resolve(holdUntil).then(() => upstream.destroyed || cut(onDrop));
      return !upstream.destroyed && onDrop === undefined && (holdUntil ?? true);
    });
    const responses = this.#passing((chunk) => {
      this.#seen.namesItself ||= ownPort.test(chunk.toString('latin1'));
      const onCut = treatment?.onCut;
      if (onCut !== undefined) return cut(onCut);
      if (current !== undefined) {
        current.isAnswered = !client.destroyed;
        // A stall also holds the response back.
        current.tookMs = Math.max(this.#clock.elapsed(), this.#stall ? this.#outageEndMs : 0) - current.atMs;
      }
      current = undefined;
      return true;
    });
    // A request that the client has sent still arrives, also if the client has given up during a stall.
    client.on('error', () => requests.end());
    client.on('close', () => responses.unpipe().resume());
    upstream.on('connect', () => {
      isConnected = true;
      this.#seen.failure = undefined;
    });
    upstream.on('error', (error: NodeJS.ErrnoException) => {
      if (!isConnected) this.#seen.failure = `${host}:${port} cannot be reached: ${error.code ?? messageOf(error)}`;
      client.destroy();
    });
    client.pipe(requests).pipe(upstream).pipe(responses).pipe(client);
  }

  /** @param passes whether or when a chunk goes on. A stall delays all chunks */
  #passing(passes: (chunk: Buffer) => boolean | Promise<void>): Transform {
    return new Transform({
      transform: (chunk: Buffer, _, done) => {
        const when = passes(chunk);
        if (when === false) done();
        else void Promise.all([when, this.#stall]).then(() => done(null, chunk));
      },
    });
  }

  #count(request: RelayedRequest): Treatment | undefined {
    if (this.#requests === undefined) return undefined;
    const isNewWork = request.atMs - (this.#requests.at(-1)?.atMs ?? -Infinity) > PAUSE_MS;
    const number = this.#requests.push(request);
    return this.#interceptors.map((each) => each(number, request, isNewWork)).find(Boolean);
  }
}
