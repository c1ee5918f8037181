import type { IncomingMessage, ServerResponse } from 'node:http';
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
  /** A response that waits behind another one gets no event when the connection closes. */
  readonly #unsent = new Set<(isSent: boolean) => void>();
  #deadline: Timer | undefined;
  #since: number;

  constructor(socket: Socket, clock: Clock, timeoutMs: number) {
    this.#socket = socket;
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
    socket.on('close', () => {
      this.#deadline?.cancel();
      for (const settle of this.#unsent) settle(false);
    });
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

  /** Resolves to true when the system has taken the whole response, and to false if the connection closes before. */
  sent(response: ServerResponse): Promise<boolean> {
    const { socket } = response.req;
    if (this.#socket.destroyed) return Promise.resolve(false);
    return new Promise((settle) => {
      this.#unsent.add(settle);
      // Node also emits this event after a write that has failed.
      response.prependListener('finish', () => {
        this.#unsent.delete(settle);
        settle(!socket.destroyed && !this.#socket.destroyed && socket.errored === null);
      });
    });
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
