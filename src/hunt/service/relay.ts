/** A TCP relay between the service and a dependency. It knows no protocol: a request is what a client sends after a response. */
import { connect, createServer, type Server, type Socket } from 'node:net';
import { Transform } from 'node:stream';
import { listen, messageOf, milliseconds, sleep, type Clock } from '../../base/index.ts';
import type { Dependency } from './dependencies.ts';
import type { HuntRule } from '../faults/rules.ts';

const REOPEN_MS = 100;
/** A request after such a pause begins new work, so that the service holds no locks yet. */
const PAUSE_MS = 50;

export interface RelayHooks {
  readonly note: (text: string) => void;
  readonly onBegun: (rule: HuntRule) => void;
  /** Resolves when the service has woken up from the freeze that has begun. */
  readonly thawed: () => Promise<void> | undefined;
}

/** What a relay has seen in one run. */
export interface Relayed {
  readonly name: string;
  /** When each request has arrived, from the start of the input on. */
  readonly times: readonly number[];
  /** Why the last connection to the dependency could not be opened. */
  readonly failure: string | undefined;
}

export class Relay {
  readonly #dependency: Dependency;
  /** Those that have not begun. */
  readonly #rules: Set<HuntRule>;
  readonly #clock: Clock;
  readonly #hooks: RelayHooks;
  readonly #clients = new Set<Socket>();
  readonly #upstreams = new Set<Socket>();
  #servers: readonly Server[] = [];
  #port: number;
  #times: number[] | undefined;
  #failure: string | undefined;
  #stall: Promise<void> | undefined;
  #outageEndMs = -Infinity;
  #isClosed = false;

  constructor(dependency: Dependency, rules: readonly HuntRule[], clock: Clock, hooks: RelayHooks) {
    this.#dependency = dependency;
    this.#rules = new Set(rules.filter((rule) => rule.dependency === dependency.name));
    this.#port = dependency.relayPort;
    this.#clock = clock;
    this.#hooks = hooks;
  }

  get relayed(): Relayed {
    return { name: this.#dependency.name, times: [...(this.#times ?? [])], failure: this.#failure };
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
    this.#times = [];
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
    let isConnected = false;
    let isAsking = false;
    let cut: HuntRule | undefined;
    const requests = this.#passing(() => {
      const rule = isAsking ? undefined : this.#count();
      isAsking = true;
      if (rule?.freeze) {
        this.#hooks.onBegun(rule);
        return this.#hooks.thawed() ?? true;
      }
      if (rule?.fail === 'cut') cut = rule;
      else if (rule !== undefined) void this.#fail(rule);
      return rule?.fail !== 'refuse';
    });
    const responses = this.#passing(() => {
      isAsking = false;
      if (cut === undefined) return true;
      this.#hooks.onBegun(cut);
      client.resetAndDestroy();
      upstream.destroy();
      return false;
    });
    // A request that the client has sent still arrives, also if the client has given up during a stall.
    client.on('error', () => requests.end());
    client.on('close', () => responses.unpipe().resume());
    upstream.on('connect', () => {
      isConnected = true;
      this.#failure = undefined;
    });
    upstream.on('error', (error: NodeJS.ErrnoException) => {
      if (!isConnected) this.#failure = `${host}:${port} cannot be reached: ${error.code ?? messageOf(error)}`;
      client.destroy();
    });
    client.pipe(requests).pipe(upstream).pipe(responses).pipe(client);
  }

  /** @param passes whether or when a chunk goes on. A stall delays all chunks */
  #passing(passes: () => boolean | Promise<void>): Transform {
    return new Transform({
      transform: (chunk: Buffer, _, done) => {
        const when = passes();
        if (when === false) done();
        else void Promise.all([when, this.#stall]).then(() => done(null, chunk));
      },
    });
  }

  #count(): HuntRule | undefined {
    if (this.#times === undefined) return undefined;
    const nowMs = this.#clock.elapsed();
    const isNewWork = nowMs - (this.#times.at(-1) ?? -Infinity) > PAUSE_MS;
    const number = this.#times.push(nowMs);
    const rule = [...this.#rules].find(({ call = 0, freeze }) =>
      freeze ? isNewWork && number >= call : number === call,
    );
    if (rule !== undefined) this.#rules.delete(rule);
    return rule;
  }

  async #fail(rule: HuntRule): Promise<void> {
    const ms = milliseconds(rule.for ?? 0);
    const ended = sleep(this.#clock, ms);
    this.#outageEndMs = this.#clock.elapsed() + ms;
    if (rule.fail === 'stall') this.#stall = ended;
    else this.#disconnect();
    this.#hooks.onBegun(rule);
    await ended;
    if (this.#stall === ended) this.#stall = undefined;
    // An outgoing connection of any process can have taken the port for a moment.
    while (rule.fail === 'refuse' && !this.#isClosed && (await this.open().catch(() => 0)) === 0) {
      this.#outageEndMs = Infinity;
      await sleep(this.#clock, REOPEN_MS);
    }
    this.#outageEndMs = this.#clock.elapsed();
    this.#hooks.note(`the dependency ${this.#dependency.name} works again`);
  }
}
