import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { Clock, Timer } from '../../base/index.ts';

/**
 * Closes a connection whose client takes too long. Node's own timeouts do not apply, because it checks them only for a server
 * that listens itself.
 */
export class HttpConnection {
  /** The user of the client's certificate. */
  user: string | undefined;
  readonly #socket: Socket;
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  /** Requests that have no response yet. */
  readonly #requests = new Set<IncomingMessage>();
  #deadline: Timer | undefined;
  #since: number;

  constructor(socket: Socket, clock: Clock, timeoutMs: number) {
    this.#socket = socket;
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
    socket.on('close', () => this.#deadline?.cancel());
    socket.on('error', () => this.close());
    this.#since = clock.elapsed();
    this.#checkAfter(timeoutMs);
  }

  /** When the server began to wait for the client, on the monotonic clock; Infinity while it works on a complete request. */
  get waitingSince(): number {
    return [...this.#requests].some(({ complete }) => complete) ? Infinity : this.#since;
  }

  /** Calls `respond`. Once the request is complete, the time until the response does not count. */
  async serve<T>(request: IncomingMessage, respond: () => T | Promise<T>): Promise<T> {
    this.#requests.add(request);
    this.#since = this.#clock.elapsed();
    try {
      return await respond();
    } finally {
      this.#requests.delete(request);
      this.#since = this.#clock.elapsed();
    }
  }

  /** Gives the client of a streamed response its whole time again. */
  renew(): void {
    this.#since = this.#clock.elapsed();
  }

  close(): void {
    this.#socket.destroy();
  }

  /** Requests only move `#since`, because replacing the timer for each of them takes longer. */
  #checkAfter(delayMs: number): void {
    this.#deadline = this.#clock.after(delayMs, () => {
      const leftMs = this.waitingSince + this.#timeoutMs - this.#clock.elapsed();
      if (leftMs <= 0) this.close();
      else this.#checkAfter(Math.min(leftMs, this.#timeoutMs));
    });
  }
}
