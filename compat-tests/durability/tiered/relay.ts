import { once } from 'node:events';
import { Agent, createServer, request, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import { buffer } from 'node:stream/consumers';

export type RelayFault =
  | { readonly status: number; readonly code: string }
  | { readonly delayMs: number }
  | 'reset'
  | 'never answer'
  | 'change a byte'
  | 'lose the response'
  | 'cut the response'
  | 'stall the response';

export interface RelayedRequest {
  readonly method: string;
  /** With the query. */
  readonly path: string;
}

/** An HTTP server on loopback that passes requests on to an S3 server on loopback, with faults. */
export class Relay {
  fault: ((request: RelayedRequest) => RelayFault | undefined) | undefined;
  readonly #target: number;
  readonly #agent = new Agent({ keepAlive: true });
  readonly #server = createServer({ keepAliveTimeout: 600_000, requestTimeout: 0 }, (incoming, response) => {
    this.#handle(incoming, response).catch(() => response.destroy());
  });

  private constructor(target: number) {
    this.#target = target;
  }

  static async start(target: number): Promise<Relay> {
    const relay = new Relay(target);
    await once(relay.#server.listen(0, '127.0.0.1'), 'listening');
    return relay;
  }

  get endpoint(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** Applies the fault to the next request only. */
  failOnce(fault: RelayFault): void {
    this.fault = () => {
      this.fault = undefined;
      return fault;
    };
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
    this.#agent.destroy();
  }

  async #handle(incoming: IncomingMessage, response: ServerResponse): Promise<void> {
    const { method = '', url: path = '', headers } = incoming;
    const fault = this.fault?.({ method, path });
    if (fault === 'reset') return void incoming.socket.resetAndDestroy();
    const body = await buffer(incoming);
    if (fault === 'never answer') return;
    if (typeof fault === 'object' && 'status' in fault) {
      response.writeHead(fault.status, { 'content-type': 'application/xml' });
      return void response.end(`<Error><Code>${fault.code}</Code><Message>A fault of the test.</Message></Error>`);
    }
    if (typeof fault === 'object') await new Promise((done) => setTimeout(done, fault.delayMs));
    if (fault === 'change a byte' && body.length > 0) body.writeUInt8(body.readUInt8(0) ^ 1);
    const outgoing = request({ host: '127.0.0.1', port: this.#target, method, path, headers, agent: this.#agent });
    outgoing.on('error', () => response.destroy());
    const [answer] = (await once(outgoing.end(body), 'response')) as [IncomingMessage];
    response.writeHead(answer.statusCode ?? 502, answer.headers);
    if (fault !== 'lose the response' && fault !== 'cut the response' && fault !== 'stall the response')
      return void pipeline(answer, response, () => undefined);
    const whole = await buffer(answer);
    if (fault === 'lose the response') return void response.destroy();
    response.write(whole.subarray(0, whole.length >> 1), () => {
      if (fault === 'cut the response') response.socket?.end();
    });
  }
}
