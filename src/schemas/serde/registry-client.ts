/** A client of the REST API of Confluent's Schema Registry. */
import type { RequestOptions } from 'node:https';
import { plainHttpSender } from '../../adapters/http/index.ts';
import { asPathPart } from '../../client/index.ts';
import type { SchemaType } from './codec.ts';
import { exactJson, isPlainObject, parseExactJson } from './exact-json.ts';

/** The default of a registry's `kafkastore.topic`. */
export const DEFAULT_SCHEMAS_TOPIC = '_schemas';

const MEDIA_TYPE = 'application/vnd.schemaregistry.v1+json';
const TIMEOUT_MS = 30_000;

interface PathOptions {
  /** `config` has the subject's compatibility level. */
  readonly below?: 'subjects' | 'config';
  /** Makes the error of a front end. */
  readonly refusal?: (message: string) => Error;
}

/** The path of a subject in the API. Throws for a name that no path can have. */
export function subjectPath(subject: string, { below = 'subjects', refusal = Error }: PathOptions = {}): string {
  const part = asPathPart(subject);
  if (part === undefined) throw refusal(`a subject cannot be named "${subject}"`);
  return `/${below}/${part}`;
}

/** Each context counts its own ids. Like Confluent's deserializers, this names the subject of the topic, by which the registry finds the context. */
export const idPath = (id: number, subject = '', below: '' | '/versions' = ''): string =>
  `/schemas/ids/${id}${below}?subject=${encodeURIComponent(subject)}`;

/** Not a whole `Response`, because Node takes longer to load that class than to run a short command. */
export type RegistryResponse = Pick<Response, 'status' | 'text'>;

/** Delivers a request to a registry. `path` starts with a slash and includes the query. */
export type RegistryTransport = (
  path: string,
  request: {
    readonly method: string;
    readonly headers: Readonly<Record<string, string>>;
    readonly body: string | null;
  },
) => Promise<RegistryResponse>;

export interface RegistryAddress {
  /** Like `schema.registry.url`: several URLs are separated by commas, and each can contain a user and a password. */
  readonly url: string;
  /** `user:password` for basic authentication. */
  readonly credentials?: string | undefined;
  /** For HTTPS: `ca`, and `key` and `cert` of the client. */
  readonly tls?: RequestOptions | undefined;
  /** Limit of a request to one URL, ms. */
  readonly timeoutMs?: number | undefined;
  /** For a transport that sends many requests. */
  readonly keepsConnections?: boolean;
}

function parseUrl(text: string): URL {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url?.protocol === 'http:' || url?.protocol === 'https:') return url;
  throw new Error(`${text.replace(/[^/]*@/, '')} is not the URL of a schema registry, such as http://localhost:8081`);
}

/** Sends each request to the first URL that answers. */
export function httpTransport({
  url,
  credentials,
  tls = {},
  timeoutMs = TIMEOUT_MS,
  keepsConnections = false,
}: RegistryAddress): RegistryTransport {
  const urls = url.split(',').map((each) => parseUrl(each.trim()));
  const send = plainHttpSender(() => tls, { keepsConnections });
  return async (path, { method, headers, body }) => {
    const failures: string[] = [];
    for (const { origin, pathname, username, password } of urls) {
      const user = credentials ?? (username === '' ? undefined : decodeURIComponent(`${username}:${password}`));
      try {
        const response = await send(origin + pathname.replace(/\/$/, '') + path, {
          method,
          headers: {
            ...headers,
            ...(user !== undefined && { authorization: `Basic ${Buffer.from(user).toString('base64')}` }),
          },
          body: Buffer.from(body ?? ''),
          timeoutMs,
        });
        return { status: response.status, text: async () => new TextDecoder().decode(response.body) };
      } catch (error) {
        const { name, message, code = name } = error as NodeJS.ErrnoException;
        failures.push(
          `${origin}: ${(error as Error).name === 'AbortError' ? `no response in ${timeoutMs} ms` : message || code}`,
        );
      }
    }
    throw new Error(`the schema registry cannot be reached at ${failures.join('; ')}`);
  };
}

/** The registry has refused a request. */
export class RegistryRequestError extends Error {
  override name = 'RegistryRequestError';
  /** The status of HTTP. */
  readonly status: number;
  /** The registry's `error_code`, such as 40401; otherwise the status. */
  readonly code: number;

  constructor(status: number, body: unknown) {
    const { message, error_code: code } = isPlainObject(body) ? body : {};
    super(typeof message === 'string' ? message : `the schema registry answered with the status ${status}`);
    this.status = status;
    this.code = typeof code === 'number' ? code : status;
  }
}

export class RegistryClient {
  readonly #transport: RegistryTransport;

  constructor(transport: RegistryTransport) {
    this.#transport = transport;
  }

  /**
   * Resolves to the JSON of the response, or to undefined if it is empty. Rejects with RegistryRequestError for an error response.
   * @param path with names escaped by `encodeURIComponent`
   */
  async request<T = unknown>(method: string, path: string, body?: unknown): Promise<T> {
    const response = await this.#transport(path, {
      method,
      headers: { accept: MEDIA_TYPE, 'content-type': MEDIA_TYPE },
      body: body === undefined ? null : exactJson(body),
    });
    const text = await response.text();
    const isOk = response.status < 300;
    let json: unknown;
    try {
      json = text === '' ? undefined : parseExactJson(text);
    } catch (cause) {
      if (isOk) throw new Error(`the response to ${path} is not JSON; is this a schema registry?`, { cause });
    }
    if (!isOk) throw new RegistryRequestError(response.status, json);
    return json as T;
  }
}

export interface RegisteredVersion {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  /** Missing for Avro. */
  readonly schemaType?: SchemaType;
  readonly schema: string;
}

/** The latest version of each subject. */
export async function latestVersions(registry: RegistryClient): Promise<Map<string, RegisteredVersion>> {
  const versions = new Map<string, RegisteredVersion>();
  // Only the first list has the subjects of all contexts, and it is empty in a registry without contexts.
  for (const prefix of ['&subjectPrefix=:*:', '']) {
    // A registry limits the length of its responses, and one that ignores `offset` repeats them.
    for (let before = -1; versions.size > before;) {
      before = versions.size;
      for (const each of await registry.request<RegisteredVersion[]>(
        'GET',
        `/schemas?latestOnly=true&offset=${before}${prefix}`,
      ))
        if (each.version > (versions.get(each.subject)?.version ?? 0)) versions.set(each.subject, each);
    }
    if (versions.size > 0) break;
  }
  return versions;
}
