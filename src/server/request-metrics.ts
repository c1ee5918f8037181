import { Histogram } from '../base/index.ts';
import type { Message } from '../wire/index.ts';
import { errorCounter } from './error-counts.ts';

const BOUNDS_MS = [0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 5_000, 30_000];

/** Number of version counters of an API; more than any API has versions. */
const VERSIONS = 32;

/** The phases of a request in order, as in Kafka's RequestMetrics. */
export const PHASES = ['queue', 'local', 'remote', 'responseQueue', 'responseSend', 'total'] as const;
export type Phase = (typeof PHASES)[number];

/** Counters and times of one API. */
export class ApiMetrics {
  readonly name: string;
  /** By version. */
  readonly requests = new Float64Array(VERSIONS);
  /** Errors in responses by code; one response may have several. */
  readonly errors = new Map<number, number>();
  /** ms */
  readonly times: Readonly<Record<Phase, Histogram>> = {
    queue: new Histogram(BOUNDS_MS),
    local: new Histogram(BOUNDS_MS),
    remote: new Histogram(BOUNDS_MS),
    responseQueue: new Histogram(BOUNDS_MS),
    responseSend: new Histogram(BOUNDS_MS),
    total: new Histogram(BOUNDS_MS),
  };
  requestBytes = 0;
  responseBytes = 0;
  inProgress = 0;
  readonly #countErrors: ReturnType<typeof errorCounter>;

  constructor(name: string, response: Message) {
    this.name = name;
    this.#countErrors = errorCounter(response);
  }

  replied(reply: unknown): void {
    this.#countErrors(reply, this.errors);
  }
}

/** Measures the phases of one request. All times are of `Clock.elapsed`. */
export class RequestTiming {
  readonly #api: ApiMetrics;
  readonly #arrivedMs: number;
  #lastMs: number;

  constructor(api: ApiMetrics, version: number, bytes: number, arrivedMs: number) {
    this.#api = api;
    this.#arrivedMs = this.#lastMs = arrivedMs;
    api.requests[version] = (api.requests[version] ?? 0) + 1;
    api.requestBytes += bytes;
    api.inProgress++;
  }

  #reached(phase: Phase, now: number): void {
    this.#api.times[phase].add(now - this.#lastMs);
    this.#lastMs = now;
  }

  /** The handler starts. */
  begun(now: number): void {
    this.#reached('queue', now);
  }

  /** The handler has returned, perhaps with a promise. */
  waits(now: number): void {
    this.#reached('local', now);
  }

  replied(reply: unknown): void {
    this.#api.replied(reply);
  }

  /** The response is encoded, or there will be none. */
  ended(now: number): void {
    this.#reached('remote', now);
    this.#api.inProgress--;
  }

  /** All earlier responses of the connection are sent: this one is next. */
  sending(bytes: number, now: number): void {
    this.#reached('responseQueue', now);
    this.#api.responseBytes += bytes;
  }

  /** The system has accepted the response, or the connection has closed. */
  sent(now: number): void {
    this.#reached('responseSend', now);
    this.#api.times.total.add(now - this.#arrivedMs);
  }
}

/** Counters and times of all APIs. */
export class RequestMetrics {
  readonly apis = new Map<number, ApiMetrics>();
  /** Requests above a quota, by the quota that caused the longest pause. */
  readonly throttled = {
    producer_byte_rate: { requests: 0, pauseMs: 0 },
    consumer_byte_rate: { requests: 0, pauseMs: 0 },
    request_percentage: { requests: 0, pauseMs: 0 },
    controller_mutation_rate: { requests: 0, pauseMs: 0 },
  };

  begin(
    api: { readonly apiKey: number; readonly name: string; readonly response: Message },
    { version, bytes, arrivedMs }: { readonly version: number; readonly bytes: number; readonly arrivedMs: number },
  ): RequestTiming {
    let metrics = this.apis.get(api.apiKey);
    if (metrics === undefined) this.apis.set(api.apiKey, (metrics = new ApiMetrics(api.name, api.response)));
    return new RequestTiming(metrics, version, bytes, arrivedMs);
  }
}
