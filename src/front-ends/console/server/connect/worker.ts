import { messageOf } from '../../../../base/index.ts';
import { asPathPart } from '../../../../client/index.ts';
import { httpSender } from '../../../../adapters/http/index.ts';
import { exactJson, isPlainObject, parseExactJson } from '../../../../schemas/serde/index.ts';
import type { Failure } from '../../api.ts';
import { Refusal } from '../refusal.ts';

/** A worker waits up to 90 s for its own cluster. A view calls again; after a timeout of a change, its result is unknown. */
const READ_MS = 10_000;
const CHANGE_MS = 100_000;

export type Ask = <T>(method: string, path: string, body?: unknown) => Promise<T>;

const send = httpSender(() => ({}));

const kindOf = (status: number): Failure['kind'] =>
  status === 401 || status === 403 ? 'denied' : status === 404 ? 'missing' : status < 500 ? 'invalid' : 'gone';

/** A name as a part of a path. */
export function pathPart(name: string): string {
  const part = asPathPart(name);
  if (part === undefined) throw new Refusal('invalid', `"${name}" is not a valid name`);
  return part;
}

/**
 * Calls the REST API of a Kafka Connect worker, and follows no redirect. Rejects with a Refusal.
 * @param url that of the operator, which can contain a user and a password
 */
export async function askWorker<T>(url: string, method: string, path: string, body?: unknown): Promise<T> {
  const { origin, pathname, username, password } = new URL(url);
  const user = Buffer.from(decodeURIComponent(`${username}:${password}`)).toString('base64');
  const headers = { accept: 'application/json', 'content-type': 'application/json' };
  let status: number;
  let text: string;
  try {
    const response = await send(origin + pathname.replace(/\/$/, '') + path, {
      method,
      headers: username === '' ? headers : { ...headers, authorization: `Basic ${user}` },
      body: Buffer.from(body === undefined ? '' : exactJson(body)),
      timeoutMs: method === 'GET' ? READ_MS : CHANGE_MS,
    });
    status = response.status;
    text = await response.text();
  } catch (error) {
    const reason = messageOf(error) || (error as NodeJS.ErrnoException).code;
    throw new Refusal('gone', `the worker of Kafka Connect does not answer at ${origin}: ${reason}`);
  }
  const json = jsonOf(text);
  if (status < 300 && (json !== undefined || (text === '' && method !== 'GET'))) return json as T;
  // While a worker starts, its web server answers 404 without an error code.
  const message = isPlainObject(json) && 'error_code' in json ? json['message'] : undefined;
  if (typeof message === 'string') throw new Refusal(kindOf(status), message);
  const doubt = status === 401 || status === 403 ? '' : ': it is still starting, or is no worker of Kafka Connect';
  throw new Refusal(doubt === '' ? 'denied' : 'gone', `${origin} answered with the status ${status}${doubt}`);
}

function jsonOf(text: string): unknown {
  try {
    return parseExactJson(text);
  } catch {
    return undefined;
  }
}
