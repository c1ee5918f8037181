import { plainHttpSender } from '../../adapters/http/index.ts';
import { messageOf, milliseconds, silentLogger } from '../../base/index.ts';
import { isPlainObject, parseExactJson, signedJson } from '../../schemas/serde/index.ts';
import { waitTime, WaitTimeoutError } from '../access/wait-time.ts';
import type { AttachOptions } from '../api/index.ts';
import { errorOf } from '../control/failures.ts';
import { check, closedObject, text, warn } from '../../input/index.ts';

/** How long the other process may take for a response, in addition to the time of a wait, ms. */
const RESPONSE_MS = 120_000;
const MAX_TIMER_MS = 2 ** 31 - 1;

const HOW_TO_START =
  'run the tests with `ottla run -- COMMAND`, or give the url of a broker with --control or control: true';

interface Durations {
  readonly timeout?: string | number | undefined;
  readonly during?: string | number | undefined;
}

/** Calls the operations of the control API, and rejects with the errors that a broker in this process would have. */
export class ControlClient {
  readonly #url: string;
  readonly #headers: Readonly<Record<string, string>>;

  constructor(options: AttachOptions, env: NodeJS.ProcessEnv) {
    check(closedObject({}, { url: text, token: text }), options, 'the argument of attachBroker');
    const { url = env['OTTLA_CONTROL_URL'], token = env['OTTLA_CONTROL_TOKEN'] } = options;
    if (!url) throw new Error(`there is no broker to attach to, because OTTLA_CONTROL_URL is not set: ${HOW_TO_START}`);
    this.#url = (url.includes('://') ? url : `http://${url}`).replace(/\/$/, '');
    this.#headers = { 'content-type': 'application/json', ...(token && { authorization: `Bearer ${token}` }) };
  }

  /** Calls a wait. The other process does not know the limit of this test. */
  async wait<T = unknown>(operation: string, parameters: Durations & Readonly<Record<string, unknown>>): Promise<T> {
    const time = waitTime(parameters.timeout);
    return this.call<T>(operation, { ...parameters, timeout: time.ms }).catch((error: unknown) => {
      throw error instanceof WaitTimeoutError ? time.failure(error.message) : error;
    });
  }

  /** @param wait the parameters that say how long the operation waits */
  async call<T = unknown>(operation: string, parameters: object = {}, wait: Durations = parameters): Promise<T> {
    const waitMs = milliseconds(wait.timeout ?? 0) + milliseconds(wait.during ?? 0);
    const method = operation === '' ? 'GET' : 'POST';
    const body = Buffer.from(operation === '' ? '' : signedJson(parameters));
    const request = { method, headers: this.#headers, body, timeoutMs: Math.min(RESPONSE_MS + waitMs, MAX_TIMER_MS) };
    let status: number;
    let response: unknown;
    try {
      const received = await plainHttpSender(() => ({}))(`${this.#url}/${operation}`, request);
      status = received.status;
      response = parseExactJson(received.body.toString());
    } catch (cause) {
      const reason = messageOf(cause) || (cause as NodeJS.ErrnoException).code;
      throw new Error(`no control API answers at ${this.#url} (${reason}): ${HOW_TO_START}`, { cause });
    }
    const { warnings = [], ...result } = isPlainObject(response) ? response : {};
    for (const warning of warnings as readonly string[]) warn(silentLogger, warning);
    if (status === 200) return result as T;
    const { code, error = `${this.#url} has responded with the status ${status}` } = result as Record<string, string>;
    throw errorOf(code, error);
  }
}
