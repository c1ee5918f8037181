/** One request of the Docker Engine API, and its response. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { Duplex, Readable, Writable } from 'node:stream';
import * as v from 'valibot';
import type { LogLine } from '../hosted/container-log.ts';
import { DockerError } from '../hosted/docker-error.ts';

export const API_VERSION = '1.51';
const MAX_JSON_BYTES = 4 * 1024 * 1024;

export class Exchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  /** The connection, if the client has asked for an upgrade. */
  readonly upgraded: Duplex | undefined;
  /** Without the version of the API. */
  readonly path: string;
  readonly query: URLSearchParams;
  /** Set once it is read. */
  body: Buffer | undefined;

  constructor(request: IncomingMessage, response: ServerResponse, upgraded?: Duplex) {
    const url = URL.parse(`http://docker${request.url}`);
    this.request = request;
    this.response = response;
    this.upgraded = upgraded;
    this.path = url?.pathname.replace(/^\/v[\d.]+(?=\/)/, '').replace(/%(2F|3A|40)/gi, decodeURIComponent) ?? '';
    this.query = url?.searchParams ?? new URLSearchParams();
  }

  /** Such as `GET /containers/json`. */
  get line(): string {
    return `${this.request.method} ${this.path}`;
  }

  /** As Docker reads a boolean parameter. */
  has(flag: string): boolean {
    return !/^(0|no|false|none|)$/i.test(this.query.get(flag) ?? '');
  }

  /** Whether an object passes the parameter `filters`. @param tests by the names of the filters */
  passes(tests: Readonly<Record<string, (wanted: string) => boolean>>): boolean {
    const values = v.union([v.array(v.string()), v.record(v.string(), v.boolean())]);
    const filters = parsed(v.record(v.string(), values), this.query.get('filters') || '{}');
    return Object.entries(filters).every(([name, given]) => {
      const wanted = Array.isArray(given) ? given : Object.keys(given);
      const test = Object.hasOwn(tests, name) ? tests[name] : undefined;
      if (test === undefined) throw new DockerError(501, `Ottla does not have the filter ${name}`);
      return name === 'label' ? wanted.every(test) : wanted.length === 0 || wanted.some(test);
    });
  }

  async bytes(maxBytes: number): Promise<Buffer> {
    return (this.body ??= await readAll(this.request, maxBytes));
  }

  async json<Schema extends v.GenericSchema>(schema: Schema): Promise<v.InferOutput<Schema>> {
    return parsed(schema, (await this.bytes(MAX_JSON_BYTES)).toString() || '{}');
  }

  send(status: number, body?: unknown, headers: Readonly<Record<string, string>> = {}): void {
    const bytes = Buffer.isBuffer(body) ? body : Buffer.from(body === undefined ? '' : `${JSON.stringify(body)}\n`);
    const ofBody = body === undefined ? {} : { 'Content-Type': 'application/json', 'Content-Length': bytes.length };
    this.response.writeHead(status, { 'Api-Version': API_VERSION, Ostype: 'linux', ...ofBody, ...headers });
    this.response.end(bytes, () => this.upgraded?.end());
  }

  /** Begins the output of a container. Without a terminal, each part has a header of 8 bytes. */
  stream(hasTty: boolean): { readonly write: (part: Omit<LogLine, 'ms'>) => void; readonly output: Writable } {
    const type = `application/vnd.docker.${hasTty ? 'raw' : 'multiplexed'}-stream`;
    const output = this.upgraded ?? this.response.writeHead(200, { 'Api-Version': API_VERSION, 'Content-Type': type });
    if (this.upgraded === undefined) this.response.flushHeaders();
    else output.write(`HTTP/1.1 101 UPGRADED\r\nContent-Type: ${type}\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n`);
    const write = ({ stream, text }: Omit<LogLine, 'ms'>): void => {
      const frame = Buffer.concat([Buffer.alloc(8), Buffer.from(text)]);
      frame.writeUInt32BE(frame.length - 8, frame.writeUInt8(stream === 'stdout' ? 1 : 2) + 3);
      if (text !== '') output.write(hasTty ? text.replaceAll('\n', '\r\n') : frame);
    };
    return { write, output };
  }
}

/** Reads to the end also above the limit, so that the client gets the error. */
export async function readAll(input: Readable, maxBytes: number): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of input.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>)
    if ((size += chunk.length) <= maxBytes) chunks.push(chunk);
  if (size > maxBytes) throw new DockerError(413, `Ottla takes at most ${maxBytes / 2 ** 20} MiB in this request`);
  return Buffer.concat(chunks);
}

function parsed<Schema extends v.GenericSchema>(schema: Schema, text: string): v.InferOutput<Schema> {
  const result = v.safeParse(v.pipe(v.string(), v.parseJson(), schema), text);
  if (result.success) return result.output;
  const [issue] = result.issues;
  throw new DockerError(400, `${v.getDotPath(issue) ?? 'the request'}: ${issue.message}`);
}
