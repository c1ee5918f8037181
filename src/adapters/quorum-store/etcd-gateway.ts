/** One member of etcd, through its JSON gateway: `POST /v3/<method>`. */
import type { Agent, ClientRequest, IncomingMessage, RequestOptions } from 'node:http';
import { messageOf, within, type Clock } from '../../base/index.ts';

/** A page of 128 large values in base64. */
const MAX_RESPONSE_BYTES = 256 * 1024 * 1024;
const MAX_QUOTED_CHARACTERS = 200;

export type GatewayAddress =
  | { readonly socketPath: string }
  | {
      readonly host: string;
      readonly port: number;
      readonly lookup?: RequestOptions['lookup'];
      /** Returns texts in PEM. Called for each request, so that renewed files apply. Undefined without TLS. */
      readonly tls?: (() => Partial<Record<'ca' | 'cert' | 'key', string>>) | undefined;
    };

export interface GatewayFailure {
  /** `unsent`: etcd has not received the request. `rejected`: it has responded with an error. `lost`: there is no response. */
  readonly kind: 'unsent' | 'rejected' | 'lost';
  readonly reason: string;
}

export type GatewayReply = { readonly kind: 'response'; readonly body: unknown } | GatewayFailure;

export class EtcdGateway {
  readonly name: string;
  readonly #address: GatewayAddress;
  readonly #clock: Clock;
  #agent: Agent | undefined;
  #isClosed = false;

  constructor(address: GatewayAddress, clock: Clock) {
    this.name = 'host' in address ? `etcd at ${address.host}:${address.port}` : 'the etcd of this node';
    this.#address = address;
    this.#clock = clock;
  }

  /** @param token from `auth/authenticate` */
  post(method: string, body: object, timeoutMs: number, token?: string): Promise<GatewayReply> {
    return this.#send(`/v3/${method}`, body, timeoutMs, token);
  }

  /** The text of a page such as `/version`, which needs no sign-in; undefined after a failure. */
  async page(path: string, timeoutMs: number): Promise<string | undefined> {
    const reply = await this.#send(path, undefined, timeoutMs);
    return reply.kind === 'response' ? String(reply.body) : undefined;
  }

  /** Ends pending requests. */
  close(): void {
    this.#isClosed = true;
    this.#agent?.destroy();
  }

  /** Without a body, gets the text of a page. */
  async #send(path: string, body: object | undefined, timeoutMs: number, token?: string): Promise<GatewayReply> {
    const address = this.#address;
    const tls = 'host' in address ? address.tls : undefined;
    const http = tls === undefined ? process.getBuiltinModule('node:http') : process.getBuiltinModule('node:https');
    if (this.#isClosed) return { kind: 'unsent', reason: `the connection to ${this.name} is closed` };
    const headers = {
      // A member without a leader then rejects the request instead of holding it.
      'grpc-metadata-hasleader': 'true',
      ...(token !== undefined && { authorization: token }),
    };
    let isSent = false;
    const failure = (why: string): GatewayFailure => ({
      kind: isSent ? 'lost' : 'unsent',
      reason: `${this.name}: ${why.trim()}`,
    });
    let request: ClientRequest;
    try {
      const agent = (this.#agent ??= new http.Agent({ keepAlive: true }));
      request = http.request({ ...address, ...tls?.(), agent, method: body ? 'POST' : 'GET', path, headers });
    } catch (error) {
      return failure(messageOf(error));
    }
    request.once('socket', (socket) => {
      if (request.reusedSocket) isSent = true;
      else socket.once(tls === undefined ? 'connect' : 'secureConnect', () => (isSent = true));
    });
    const reply = new Promise<GatewayReply>((done) => {
      request.on('error', (error: NodeJS.ErrnoException) => done(failure(error.message || (error.code ?? ''))));
      request.once('response', (response) => {
        this.#read(response, body ? parsed : String).then(done, (error: unknown) => done(failure(messageOf(error))));
      });
    });
    request.end(body && JSON.stringify(body));
    const result = await within(this.#clock, timeoutMs, reply, undefined);
    if (result !== undefined) return result;
    request.destroy();
    return failure('no response in time');
  }

  async #read(response: IncomingMessage, decode: (text: string) => unknown): Promise<GatewayReply> {
    const chunks: Buffer[] = [];
    let bytes = 0;
    for await (const chunk of response as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      if (bytes > MAX_RESPONSE_BYTES) throw new RangeError(`the response has more than ${MAX_RESPONSE_BYTES} bytes`);
      chunks.push(chunk);
    }
    const text = Buffer.concat(chunks).toString();
    const body = decode(text);
    if (response.statusCode === 200 && body !== undefined) return { kind: 'response', body };
    const { message } = (body ?? {}) as { readonly message?: unknown };
    const why = typeof message === 'string' ? message : `status ${response.statusCode}, ${JSON.stringify(text.trim())}`;
    return { kind: 'rejected', reason: `${this.name}: ${why.slice(0, MAX_QUOTED_CHARACTERS)}` };
  }
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
