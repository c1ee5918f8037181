import { ZERO_UUID, type Clock } from '../base/index.ts';
import { ErrorCode, isRetriable, type Infer, type Message, type MessagePair } from '../wire/index.ts';
import type { MetadataResponse } from '../wire/messages/index.ts';
import { ClusterView, type CoordinatorType, type LogIdentity, type Route } from './cluster-view.ts';
import { Deadline } from './deadline.ts';
import { asValue, isKafkaError, KafkaError } from './kafka-error.ts';
import { Lane, type Body, type LaneOptions, type Send, type SendOptions } from './lane.ts';
import { type TopicPartition } from './partitions.ts';
import type { BrokerAddress, Transport } from './transport.ts';
import { Wakeup } from './wakeup.ts';

export interface ClientOptions {
  readonly transport: Transport;
  readonly clock: Clock;
  readonly clientId?: string | undefined;
  /** Limit of a call with all its retries, ms (`default.api.timeout.ms`). */
  readonly timeoutMs?: number | undefined;
  /** Limit of one attempt, ms (`request.timeout.ms`). */
  readonly requestTimeoutMs?: number | undefined;
  /** Whether a call fails at once if no bootstrap server has ever accepted a connection. By default it waits for them to start. */
  readonly failsFast?: boolean | undefined;
  /** Gets the cause of each retry of a call that has already taken some seconds. */
  readonly onDelay?: ((cause: KafkaError) => void) | undefined;
  /** A broker of another cluster fails the call with INCONSISTENT_CLUSTER_ID. */
  readonly clusterId?: string | undefined;
}

export interface CallOptions {
  /** Replaces `ClientOptions.timeoutMs`. With 0, the call makes one short attempt. */
  readonly timeoutMs?: number | undefined;
  /** False for one attempt that may take the whole time. */
  readonly isRepeated?: boolean;
}

export interface RequestOptions<Response> extends CallOptions, SendOptions {
  /** Returns the error code that decides about a retry. By default it is the top-level code. */
  readonly errorCodeOf?: (response: Response) => number | undefined;
}

export interface GuardOptions {
  /** Runs before each attempt, and rejects if the request must no longer be sent. */
  readonly guard?: (() => Promise<void>) | undefined;
}

/** Sends the request for the items of one broker. Resolves to a result for each item, in their order. */
export type AskBroker<T, R> = (send: Send, items: readonly T[]) => Promise<readonly (R | KafkaError)[]>;

type FindRoutes<T> = (items: readonly T[], deadline: Deadline, isStale: boolean) => Promise<Route[]>;

/** In a cluster, a topic or partition is missing after this number of retries: brokers learn of a new one at different times. */
const MISSING_RETRIES = 4;
/** With `failsFast`, the retries before the first response. A listener for TLS closes every connection without it. */
const FIRST_RETRIES = 3;
/** Elections and the loading of a coordinator usually end within this time, ms. */
const USUAL_DELAY_MS = 3_000;

/**
 * Routes requests to the brokers of a cluster. It repeats them after retriable errors until their deadline; the last error is then
 * the result. Methods for one request resolve to the response with its error codes, and reject with KafkaError if there is none.
 */
export class Client {
  readonly clock: Clock;
  readonly timeoutMs: number;
  readonly requestTimeoutMs: number;
  readonly reachesControllers: boolean;
  readonly #laneOptions: LaneOptions;
  readonly #failsFast: boolean;
  readonly #onDelay: ClientOptions['onDelay'];
  readonly #lanes = new Set<Lane>();
  readonly #main: Lane;
  readonly #view: ClusterView;
  readonly #closing: Wakeup;

  constructor(options: ClientOptions) {
    const { transport, clock, clientId = 'ottla', timeoutMs = 60_000, requestTimeoutMs = 30_000 } = options;
    this.clock = clock;
    this.timeoutMs = timeoutMs;
    this.requestTimeoutMs = requestTimeoutMs;
    this.reachesControllers = transport.reachesControllers ?? false;
    this.#laneOptions = { transport, clock, clientId, requestTimeoutMs };
    this.#failsFast = options.failsFast ?? false;
    this.#onDelay = options.onDelay;
    this.#main = this.lane();
    this.#view = new ClusterView(transport, this.#main, this.lane(), options.clusterId);
    this.#closing = new Wakeup(clock);
  }

  /**
   * Requests the brokers and topics, with partitions in ascending order.
   * @param topics null for all topics
   * @param options.creates whether the broker may create missing topics (`auto.create.topics.enable`)
   */
  metadata(
    topics: readonly string[] | null,
    options: CallOptions & { readonly creates?: boolean } = {},
  ): Promise<MetadataResponse> {
    return this.#repeat(options, (deadline) => this.#view.refresh(topics, deadline, options.creates));
  }

  /**
   * Like `metadata`, but asks all brokers, so that one that is cut off from the controller cannot hide a new leader or a deleted
   * topic. For the timeout of this call, other calls avoid the metadata of such a broker.
   */
  newestMetadata(
    topics: readonly string[],
    options: CallOptions & Pick<SendOptions, 'lane'> = {},
  ): Promise<MetadataResponse> {
    return this.#repeat(options, (deadline) =>
      this.#view.refreshFromAll(topics, deadline, this.deadline(0), options.lane),
    );
  }

  /** Sends a request that every broker answers, or forwards to the controller. */
  toAny<Q extends Message, P extends Message>(
    api: MessagePair<Q, P>,
    body: Body<Q>,
    options: RequestOptions<Infer<P>> & GuardOptions = {},
  ): Promise<Infer<P>> {
    return this.#repeat(options, async (deadline) => {
      await options.guard?.();
      return this.#view.askAny(deadline, (send) => send(api, body, options), options.guard);
    });
  }

  toBroker<Q extends Message, P extends Message>(
    nodeId: number,
    api: MessagePair<Q, P>,
    body: Body<Q>,
    options: RequestOptions<Infer<P>> = {},
  ): Promise<Infer<P>> {
    return this.#repeat(options, async (deadline, isRetry) =>
      this.#sender(await this.#view.broker(nodeId, deadline, isRetry), deadline)(api, body, options),
    );
  }

  /** @param key a group id or a transactional id */
  toCoordinator<Q extends Message, P extends Message>(
    type: CoordinatorType,
    key: string,
    api: MessagePair<Q, P>,
    body: Body<Q>,
    options: RequestOptions<Infer<P>> & GuardOptions = {},
  ): Promise<Infer<P>> {
    return this.#repeat(options, async (deadline, isRetry) => {
      const [route] = await this.#view.coordinators(type, [key], deadline, isRetry);
      await options.guard?.();
      return this.#sender(route as Route, deadline)(api, body, options);
    });
  }

  /** Splits partitions by leader, and repeats those with a retriable error. Resolves to a result for each, in their order. */
  toLeaders<T extends TopicPartition, R>(
    partitions: readonly T[],
    ask: AskBroker<T, R>,
    options: CallOptions = {},
  ): Promise<(R | KafkaError)[]> {
    return this.#split(partitions, (...query) => this.#view.leaders(...query), ask, options);
  }

  /** Like `toLeaders`, for group ids or transactional ids. */
  toCoordinators<R>(
    type: CoordinatorType,
    keys: readonly string[],
    ask: (send: Send, keys: readonly string[], coordinator: BrokerAddress) => ReturnType<AskBroker<string, R>>,
    options: CallOptions = {},
  ): Promise<(R | KafkaError)[]> {
    return this.#split(keys, (...query) => this.#view.coordinators(type, ...query), ask, options);
  }

  /** The id of the last known leader; -1 if there is none. Sends no request. */
  knownLeader(partition: TopicPartition): number {
    return this.#view.leader(partition)?.nodeId ?? -1;
  }

  /** The last known topic id, leader and leader epoch. Sends no request. */
  knownLog(partition: TopicPartition): LogIdentity {
    return this.#view.known(partition) ?? { topicId: ZERO_UUID, leaderEpoch: -1, leaderId: -1 };
  }

  /** Opens separate connections, for requests that brokers hold. They close with the client at the latest. */
  lane(): Lane {
    const lane: Lane = new Lane(this.#laneOptions, () => this.#lanes.delete(lane));
    this.#lanes.add(lane);
    return lane;
  }

  deadline(timeoutMs = this.timeoutMs): Deadline {
    return new Deadline(timeoutMs, this.clock, this.#closing);
  }

  /** Closes all connections. Calls in progress reject. */
  close(): void {
    for (const lane of this.#lanes) lane.close();
    this.#closing.notify();
  }

  #sender(route: Route, deadline: Deadline): Send {
    if (isKafkaError(route)) throw route;
    return this.#main.sender(route, deadline);
  }

  #mayRetry(code: number, retries: number): boolean {
    if (!isRetriable(code)) return false;
    return this.#view.wasReached || !this.#failsFast || (this.#main.hasLostRequests && retries < FIRST_RETRIES);
  }

  async #repeat<R extends object>(
    { timeoutMs, isRepeated = true, errorCodeOf = topLevelCode }: RequestOptions<R>,
    attempt: (deadline: Deadline, isRetry: boolean) => Promise<R>,
  ): Promise<R> {
    const deadline = this.deadline(timeoutMs);
    for (let retries = 0; ; retries++) {
      const result = await attempt(deadline, retries > 0).catch(asValue);
      const code = isKafkaError(result) ? result.code : (errorCodeOf(result) ?? ErrorCode.NONE);
      if (isRepeated && this.#mayRetry(code, retries) && (await deadline.backOff()))
        this.#prepareRetry(deadline, isKafkaError(result) ? result : new KafkaError(code));
      else if (isKafkaError(result)) throw result;
      else return result;
    }
  }

  async #split<T, R>(
    items: readonly T[],
    findRoutes: FindRoutes<T>,
    ask: (send: Send, items: readonly T[], broker: BrokerAddress) => ReturnType<AskBroker<T, R>>,
    { timeoutMs, isRepeated = true }: CallOptions,
  ): Promise<(R | KafkaError)[]> {
    const deadline = this.deadline(timeoutMs);
    const results = new Array<R | KafkaError>(items.length);
    const itemsAt = (indexes: readonly number[]): T[] => indexes.map((index) => items[index] as T);
    let open = items.map((_, index) => index);
    for (let retries = 0; ; retries++) {
      const routes = await findRoutes(itemsAt(open), deadline, retries > 0).catch(asValue);
      const routed = open.map((index, at) => ({ index, route: isKafkaError(routes) ? routes : (routes[at] as Route) }));
      const shares = Map.groupBy(routed, ({ route }) => (isKafkaError(route) ? route : route.nodeId));
      await Promise.all(
        [...shares.values()].map(async (share) => {
          const [route, indexes] = [share[0]?.route as Route, share.map(({ index }) => index)];
          const answers = isKafkaError(route)
            ? route
            : await ask(this.#sender(route, deadline), itemsAt(indexes), route).catch(asValue);
          for (const [at, index] of indexes.entries())
            results[index] = isKafkaError(answers) ? answers : (answers[at] as R);
        }),
      );
      open = routed
        .filter(({ index, route }) => this.#isOpen(results[index], route, retries))
        .map(({ index }) => index);
      if (open.length === 0 || !isRepeated || !(await deadline.backOff())) return results;
      this.#prepareRetry(deadline, results[open[0] as number] as KafkaError);
    }
  }

  #prepareRetry(deadline: Deadline, cause: KafkaError): void {
    this.#view.askAnother();
    if (deadline.spentMs >= USUAL_DELAY_MS) this.#onDelay?.(cause);
  }

  #isOpen(result: unknown, route: Route, retries: number): boolean {
    if (!isKafkaError(result)) return false;
    const isMissing = result === route && result.code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    return isMissing ? this.#view.brokerCount > 1 && retries < MISSING_RETRIES : this.#mayRetry(result.code, retries);
  }
}

const topLevelCode = (response: object): number | undefined => (response as { errorCode?: number }).errorCode;
