import { every, type Clock, type Logger } from '../../../base/index.ts';
import { UNAUTHORIZED, type HttpClient, type PlainRequest, type PlainResponse } from '../../../adapters/http/index.ts';
import type { ServedCluster } from '../../caller/index.ts';
import { answer, JSON_TYPE, V2, type Call, type Routes } from './call.ts';
import { Callers } from './callers.ts';
import { consumerRoutes } from './consumer-routes.ts';
import { checking, CODE, errorBody, ProxyError, statusOf } from './errors.ts';
import { Instances } from './instances.ts';
import { HeldBytes } from './limits.ts';
import { produceRoutes } from './produce-routes.ts';
import { topicRoutes } from './topic-routes.ts';
import { notOffered, v3Routes } from './v3-routes.ts';

const SWEEP_MS = 5_000;
/** The time that the instances have for their last commits, ms. */
const CLOSE_MS = 3_000;
/** Confluent Server and Confluent Cloud have v3 under /kafka. */
const V3 = /^(\/kafka)?\/v3(?=\/|$)/;

export interface AppOptions {
  readonly target: ServedCluster;
  readonly logger: Logger;
  readonly clock: Clock;
  readonly hasTls: boolean;
  readonly advertisedUrl: string | undefined;
}

const partsOf = (path: string): string[] => path.split('/').filter((part) => part !== '');

/** Signs the sender of a request in, and passes the request to its route. */
export class ProxyApp {
  readonly #options: AppOptions;
  readonly #callers: Callers;
  readonly #routes: readonly { readonly pattern: readonly string[]; readonly methods: Routes[string] }[];
  readonly #stopSweeping: () => void;
  readonly #inProgress = { bytes: 0 };

  constructor(options: AppOptions) {
    const { target, logger, clock } = options;
    const instances = new Instances(clock);
    this.#options = options;
    this.#callers = new Callers(target, instances, clock, logger);
    this.#routes = [produceRoutes, topicRoutes, consumerRoutes(instances), v3Routes]
      .flatMap((routes) => Object.entries(routes))
      .map(([path, methods]) => ({ pattern: partsOf(path), methods }));
    this.#stopSweeping = every(clock, SWEEP_MS, () => void instances.endIdle().then(() => this.#callers.endIdle()));
  }

  readonly answer = async (request: PlainRequest, client: HttpClient): Promise<PlainResponse> => {
    const { hasTls, advertisedUrl, logger } = this.#options;
    const { authorization, host = 'localhost' } = request.headers;
    const held = new HeldBytes(this.#inProgress);
    let leave = (): void => {};
    const finish = (): void => {
      held.set(0);
      leave();
    };
    // A client that does not read keeps its answer in memory.
    const untilSent = (response: PlainResponse): PlainResponse => {
      if (typeof response.body === 'string') held.set(Math.max(held.bytes, response.body.length));
      void request.sent.then(finish);
      return response;
    };
    try {
      const entered = await this.#callers.enter(authorization, client);
      leave = entered.leave;
      const baseUrl = advertisedUrl ?? `${hasTls ? 'https' : 'http'}://${host}`;
      const response = await this.#route({ request, caller: entered.caller, held, baseUrl });
      if (typeof response.body !== 'string') return { ...response, body: followedBy(response.body, finish) };
      return untilSent(response);
    } catch (error) {
      held.set(0);
      const body = errorBody(error);
      if (body.error_code === CODE.internal && !request.isAbandoned()) logger.error('the HTTP proxy failed', { error });
      const response = answer(body, V3.test(request.path) ? JSON_TYPE : V2, statusOf(body.error_code));
      return untilSent(response.status === 401 ? { ...response, headers: UNAUTHORIZED.headers } : response);
    }
  };

  async close(): Promise<void> {
    this.#stopSweeping();
    await this.#callers.endAll(CLOSE_MS);
  }

  /** Ends all instances without a commit, and forgets users and schemas. */
  reset(): Promise<void> {
    return this.#callers.endAll(0);
  }

  #route(call: Call): PlainResponse | Promise<PlainResponse> {
    const { method, path } = call.request;
    const parts = checking('the path', () => partsOf(path.replace(V3, '/v3')).map(decodeURIComponent));
    const matching = this.#routes.filter(
      ({ pattern }) =>
        pattern.length === parts.length && pattern.every((each, at) => each === '*' || each === parts[at]),
    );
    for (const { pattern, methods } of matching) {
      // HEAD would move an instance past records that it does not send.
      const handle = methods[method === 'HEAD' && parts[0] !== 'consumers' ? 'GET' : method];
      if (handle !== undefined) return handle(call, ...parts.filter((_, at) => pattern[at] === '*'));
    }
    if (V3.test(path)) throw notOffered();
    if (matching.length > 0) throw new ProxyError(CODE.wrongMethod, `${path} does not take ${method}`);
    throw new ProxyError(CODE.noRoute, `there is no route ${path}`);
  }
}

async function* followedBy(pieces: AsyncIterable<string>, finish: () => void): AsyncGenerator<string> {
  try {
    yield* pieces;
  } finally {
    finish();
  }
}
