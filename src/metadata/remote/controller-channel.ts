import { Sequence, sleep, type Clock } from '../../base/index.ts';
import { NodeClient, NodeUnavailableError, type Connect } from '../../adapters/network/index.ts';
import { ErrorCode, type Infer, type Input, type Message, type MessagePair } from '../../wire/index.ts';
import type { ActiveController } from './quorum-leader.ts';

/** Pause before a request is sent again, ms. */
const RETRY_MS = 50;

export interface ControllerChannelOptions {
  readonly clientId: string;
  readonly activeController: () => ActiveController | undefined;
  readonly connect: Connect;
  readonly clock: Clock;
  /** Time after which a request without a response is given up, ms. */
  readonly giveUpAfterMs: number;
  /** Timeout of a single attempt, ms: `controller.socket.timeout.ms`. */
  readonly attemptTimeoutMs: number;
}

/**
 * Sends requests to the active controller, one at a time. If it returns NOT_CONTROLLER, sends the request again to the
 * next active controller (Kafka's NodeToControllerRequestThread). Different kinds of requests have channels of their
 * own, so that a slow request does not delay heartbeats.
 */
export class ControllerChannel {
  readonly #options: ControllerChannelOptions;
  #client: NodeClient | undefined;
  readonly #requests = new Sequence();
  #isClosed = false;
  #problem: string | undefined;

  constructor(options: ControllerChannelOptions) {
    this.#options = options;
  }

  /** The reason why the active controller did not respond to the latest attempt; undefined if it did. */
  get problem(): string | undefined {
    return this.#problem;
  }

  /** Rejects with NodeUnavailableError if no controller answered in time. */
  send<Q extends Message, P extends Message>(api: MessagePair<Q, P>, body: Input<Q>): Promise<Infer<P>> {
    const { clock, giveUpAfterMs } = this.#options;
    const endsAt = clock.elapsed() + giveUpAfterMs;
    return this.#requests.run(() => this.#sendUntil(endsAt, api, body));
  }

  /** Stops waiting for a controller that is no longer the active one, and sends its request to the new one. */
  controllerChanged(): void {
    const known = this.#client?.address;
    const to = this.#options.activeController();
    if (known?.host === to?.host && known?.port === to?.port) return;
    this.#client?.close();
    this.#client = undefined;
  }

  /** Rejects the requests that have no response yet. */
  close(): void {
    this.#isClosed = true;
    this.#client?.close();
  }

  async #sendUntil<Q extends Message, P extends Message>(
    endsAt: number,
    api: MessagePair<Q, P>,
    body: Input<Q>,
  ): Promise<Infer<P>> {
    const { clock, attemptTimeoutMs } = this.#options;
    for (;;) {
      if (this.#isClosed)
        throw new NodeUnavailableError('closed', 'this broker has closed its connections to the controllers');
      const leftMs = endsAt - clock.elapsed();
      if (leftMs <= 0)
        throw new NodeUnavailableError('timed out', `no active controller answered ${api.request.name} in time`);
      try {
        const response = await this.#toActive()?.send(api, body, { timeoutMs: Math.min(leftMs, attemptTimeoutMs) });
        this.#problem = undefined;
        if (response !== undefined && !hasError(response, ErrorCode.NOT_CONTROLLER)) return response;
      } catch (error) {
        if (!(error instanceof NodeUnavailableError) || error.reason === 'no common version') throw error;
        this.#problem = error.message;
      }
      this.#client?.close();
      this.#client = undefined;
      await sleep(clock, RETRY_MS);
    }
  }

  /** The client of the active controller; undefined while there is none. */
  #toActive(): NodeClient | undefined {
    const { activeController, clientId, connect, clock } = this.#options;
    const to = activeController();
    const known = this.#client?.address;
    if (to !== undefined && known?.host === to.host && known.port === to.port) return this.#client;
    this.#client?.close();
    this.#client = to && new NodeClient({ host: to.host, port: to.port, clientId, connect, clock });
    return this.#client;
  }
}

/** Whether a response has this error code, at the top or in one of its parts. */
function hasError(part: unknown, code: number): boolean {
  if (Array.isArray(part)) return part.some((each) => hasError(each, code));
  if (typeof part !== 'object' || part === null || Buffer.isBuffer(part)) return false;
  return Object.entries(part).some(([name, value]) => (name === 'errorCode' ? value === code : hasError(value, code)));
}
