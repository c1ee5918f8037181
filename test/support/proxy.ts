/** Requests to the HTTP proxy. `fetch` allows no body with GET. */
import { request as plainRequest } from 'node:http';
import { request as secureRequest, type RequestOptions } from 'node:https';
import { text } from 'node:stream/consumers';

export interface Answer {
  readonly status: number;
  readonly text: string;
  /** Undefined unless the answer is one JSON value. */
  readonly body: unknown;
}

export interface HttpRecord {
  readonly key: unknown;
  readonly value: unknown;
  readonly partition: number;
  readonly offset: number;
}

export const mediaType = (format: string): string => `application/vnd.kafka.${format}.v2+json`;

export const basic = (user: string, password: string): Record<string, string> => ({
  authorization: `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`,
});

function parsed(json: string): unknown {
  try {
    return JSON.parse(json);
  } catch {
    return undefined;
  }
}

export function proxyAt(url: string | undefined, options: RequestOptions & { headers?: Record<string, string> } = {}) {
  /** @param line such as `GET /topics` */
  const send = (line: string, body?: unknown, headers: Record<string, string> = {}): Promise<Answer> => {
    const [method, path] = line.split(' ');
    const bytes = Buffer.isBuffer(body)
      ? body
      : Buffer.from(typeof body === 'string' ? body : (JSON.stringify(body) ?? ''));
    const all = { 'content-length': bytes.length, ...options.headers, ...headers };
    return new Promise((answered, failed) =>
      (url?.startsWith('https:') ? secureRequest : plainRequest)(
        `${url}${path}`,
        { ...options, method, headers: all, agent: false },
        (answer) =>
          answered(text(answer).then((text) => ({ status: answer.statusCode ?? 0, text, body: parsed(text) }))),
      )
        .on('error', failed)
        .end(bytes),
    );
  };
  const produce = (topic: string, body: unknown, format = 'json'): Promise<Answer> =>
    send(`POST /topics/${topic}`, body, { 'content-type': mediaType(format) });
  /** Creates an instance that reads from the beginning, and subscribes it if there are topics. */
  async function instance(group: string, topics: readonly string[], configs: object = {}) {
    const { body } = await send(`POST /consumers/${group}`, {
      format: 'json',
      'auto.offset.reset': 'earliest',
      ...configs,
    });
    const path = new URL((body as { base_uri: string }).base_uri).pathname;
    const call = (line: string, body?: unknown, headers?: Record<string, string>) =>
      send(line.replace(/ |$/, ` ${path}`), body, headers);
    if (topics.length > 0) await call('POST /subscription', { topics });
    const read = async (query = 'timeout=10000') => (await call(`GET /records?${query}`)).body as HttpRecord[];
    return { path, call, read, values: async (query?: string) => (await read(query)).map(({ value }) => value) };
  }
  return {
    send,
    produce,
    instance,
    produceValues: (topic: string, ...values: unknown[]) =>
      produce(topic, { records: values.map((value) => ({ value })) }),
  };
}

/** For `toMatchObject`. */
export const refusal = (code: number): Record<string, unknown> => ({
  status: Number(String(code).slice(0, 3)),
  body: { error_code: code },
});
