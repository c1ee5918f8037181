/**
 * etcd listens only on Unix sockets. Its connections to other members go through the voters' controller listeners as requests, so
 * TLS, SASL and ACLs apply to them.
 */
import { connect, createServer, type Server, type Socket } from 'node:net';
import { Backoff, sleep, within, type Clock } from '../../base/index.ts';
import { unlessUnavailable, type NodeClient } from '../network/index.ts';
import { ErrorCode, TunnelEtcd, type Infer, type Input } from '../../wire/index.ts';

const HOLD_MS = 5_000;
const REQUEST_TIMEOUT_MS = 3 * HOLD_MS;
/** etcd connects again every 100 ms, and each connection may cost a TLS handshake and a sign-in. */
const FAILURE_PAUSES_MS = [50, 1_000] as const;
/** What one connection may have on its way, in each direction. */
const MAX_OPEN_REQUESTS = 16;
const MAX_UNSENT_BYTES = 1024 * 1024;
const NOTHING = Buffer.alloc(0);

export type TunnelRequest = Infer<typeof TunnelEtcd.request>;
export type TunnelResponse = Input<typeof TunnelEtcd.response>;

/** Also resolves if the socket has closed. */
const written = (socket: Socket, bytes: Buffer): Promise<unknown> =>
  bytes.length === 0 ? Promise.resolve() : new Promise((done) => socket.write(bytes, done));

/** The socket at which this node's etcd finds another member. */
export class TunnelEntrance {
  readonly #server: Server;
  readonly #sockets = new Set<Socket>();

  /** @param newClient returns a client of the other voter */
  constructor(newClient: () => NodeClient, clock: Clock) {
    const pauses = new Backoff(...FAILURE_PAUSES_MS);
    this.#server = createServer((socket) => {
      const client = newClient();
      this.#sockets.add(socket);
      socket.on('error', () => {});
      socket.once('close', () => {
        this.#sockets.delete(socket);
        client.close();
      });
      carry(socket, client, pauses, clock);
    });
  }

  /** Rejects with the system's error. */
  listen(path: string): Promise<void> {
    return new Promise((listening, failed) => this.#server.on('error', failed).listen(path, listening));
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}

function carry(socket: Socket, client: NodeClient, pauses: Backoff, clock: Clock): void {
  let sequence = 0;
  let openRequests = 0;
  let hasCarried = false;
  const send = async (bytes: Buffer): Promise<void> => {
    if (++openRequests >= MAX_OPEN_REQUESTS) socket.pause();
    const response = await client
      .send(TunnelEtcd, { sequence: sequence++, bytes }, { timeoutMs: REQUEST_TIMEOUT_MS })
      .catch(unlessUnavailable);
    if (response !== undefined) await written(socket, response.bytes);
    if (response?.errorCode !== ErrorCode.NONE || response.isClosed) {
      if (!hasCarried) await sleep(clock, pauses.nextMs());
      return socket.destroySoon();
    }
    hasCarried ||= response.bytes.length > 0;
    if (hasCarried) pauses.reset();
    socket.resume();
    if (--openRequests === 0 && !socket.destroyed) void send(NOTHING);
  };
  socket.on('data', (bytes: Buffer) => void send(bytes));
}

/** One connection of another member to this node's etcd. */
export class TunnelExit {
  readonly #socket: Socket;
  readonly #clock: Clock;
  #unsent: Buffer[] = [];
  #unsentBytes = 0;
  #requests = 0;
  #previous: Promise<unknown> = Promise.resolve();
  #wake: () => void = () => {};

  constructor(path: string, clock: Clock) {
    this.#clock = clock;
    this.#socket = connect(path)
      .on('error', () => {})
      .on('close', () => this.#wake())
      .on('data', (bytes: Buffer) => {
        this.#unsent.push(bytes);
        this.#unsentBytes += bytes.length;
        if (this.#unsentBytes >= MAX_UNSENT_BYTES) this.#socket.pause();
        this.#wake();
      });
  }

  exchange({ sequence, bytes }: TunnelRequest): Promise<TunnelResponse> {
    // The sender's client has replaced its connection, and bytes may be missing.
    if (sequence !== this.#requests++) this.close();
    const copy = Buffer.from(bytes);
    this.#wake();
    const response = this.#previous.then(() => this.#respond(sequence, copy));
    this.#previous = response;
    return response;
  }

  close(): void {
    this.#socket.destroy();
  }

  async #respond(sequence: number, received: Buffer): Promise<TunnelResponse> {
    const socket = this.#socket;
    await written(socket, received);
    const isLatest = sequence === this.#requests - 1;
    if (isLatest && this.#unsentBytes === 0 && !socket.destroyed)
      await within(this.#clock, HOLD_MS, new Promise<void>((wake) => (this.#wake = wake)), undefined);
    const bytes = Buffer.concat(this.#unsent);
    this.#unsent = [];
    this.#unsentBytes = 0;
    socket.resume();
    return { errorCode: ErrorCode.NONE, bytes, isClosed: socket.destroyed };
  }
}
