import { ErrorCode, isRetriable } from '../wire/index.ts';
import { DescribeCluster, FindCoordinator, Metadata, type MetadataResponse } from '../wire/messages/index.ts';
import type { Deadline } from './deadline.ts';
import { asValue, checked, errorIn, isKafkaError, KafkaError, partOrError } from './kafka-error.ts';
import type { Lane, Send } from './lane.ts';
import { newestMetadata } from './newest-metadata.ts';
import { partitionName, type TopicPartition } from './partitions.ts';
import { addressKey, type BrokerAddress, type Transport } from './transport.ts';

export type CoordinatorType = 'group' | 'transaction';

/** The broker for an item of a request, or the reason why there is none. */
export type Route = BrokerAddress | KafkaError;

/** The topic id is zero before Apache Kafka 2.8, and the epoch is -1 if the broker names none. */
export interface LogIdentity {
  readonly topicId: string;
  readonly leaderEpoch: number;
  readonly leaderId: number;
}

const KEY_TYPES = { group: 0, transaction: 1 } as const;
/** The first version of FindCoordinator with several keys (KIP-699). */
const BATCHED_VERSION = 4;
/** A broker handles a FindCoordinator request in one turn of its event loop. */
const KEYS_PER_REQUEST = 2_000;
/** The brokers that are tried beside a slow one. Some of them can be other names of that one. */
const MAX_SPARES = 3;
/** The coordinators that are remembered beside those of one call. */
const MAX_COORDINATORS = 1_000;

/** What a client knows of brokers, leaders and coordinators. It asks the cluster for what it does not know. */
export class ClusterView {
  readonly #transport: Transport;
  readonly #lane: Lane;
  readonly #probeLane: Lane;
  readonly #clusterId: string | undefined;
  #brokers: ReadonlyMap<number, BrokerAddress> = new Map();
  /** The leader of each partition, or the error code of a topic that may exist. */
  readonly #leaders = new Map<string, readonly LogIdentity[] | number>();
  readonly #coordinators = { group: new Map<string, Route>(), transaction: new Map<string, Route>() };
  /** Selects the broker for requests that every broker can answer. It changes only if that broker fails or is slow. */
  #turn = 0;
  /** The `addressKey` of the brokers that `refreshFromAll` has found behind. They are asked last, until they may have caught up. */
  #outdated: { readonly keys: ReadonlySet<string>; readonly until: Deadline } | undefined;
  /** The `addressKey` of the brokers that `refreshFromAll` has waited for in vain, and that have not answered a probe since. */
  readonly #silent = new Set<string>();
  #wasReached = false;

  /** @param probeLane for requests to silent brokers, which must not delay other requests */
  constructor(transport: Transport, lane: Lane, probeLane: Lane, clusterId?: string) {
    this.#clusterId = clusterId;
    this.#transport = transport;
    this.#lane = lane;
    this.#probeLane = probeLane;
  }

  /** Whether a broker has ever answered. */
  get wasReached(): boolean {
    return this.#wasReached;
  }

  get brokerCount(): number {
    return this.#brokers.size;
  }

  /**
   * Asks any broker, or the active one of the controllers.
   * @param beforeNext runs before a further broker is asked, and rejects to end the call
   */
  async askAny<T>(deadline: Deadline, ask: (send: Send) => Promise<T>, beforeNext?: () => Promise<void>): Promise<T> {
    if (this.#clusterId !== undefined && this.#brokers.size === 0) await this.refresh([], deadline);
    if (this.#transport.reachesControllers !== true) return this.#askInTurn(deadline, ask, beforeNext);
    const { controllerId } = await this.refresh([], deadline);
    const active = this.#brokers.get(controllerId);
    if (active === undefined) throw new KafkaError(ErrorCode.NOT_CONTROLLER, undefined, 'no controller is active');
    return ask(this.#lane.sender(active, deadline));
  }

  /** Tries each broker once, until one answers. */
  async #askInTurn<T>(
    deadline: Deadline,
    ask: (send: Send) => Promise<T>,
    beforeNext?: () => Promise<void>,
  ): Promise<T> {
    const candidates = [...this.#transport.bootstrap(), ...this.#brokers.values()];
    const at = (turn: number) => candidates[turn % candidates.length] as BrokerAddress;
    const outdated = this.#outdated?.until.leftMs === 0 ? undefined : this.#outdated?.keys;
    const rank = (turn: number): number => Number(outdated?.has(addressKey(at(turn))) === true);
    const turns = candidates.map((_, index) => this.#turn + index).sort((one, other) => rank(one) - rank(other));
    let failure: KafkaError | undefined;
    for (const [index, turn] of turns.entries()) {
      if (failure !== undefined) await beforeNext?.();
      const spares = turns.slice(index + 1, index + 1 + MAX_SPARES).filter((other) => rank(other) === rank(turn));
      const send: Send = async (api, body, options) => {
        const ready = await (options?.lane ?? this.#lane).firstReady(at(turn), spares.map(at), api, deadline);
        if (ready !== at(turn)) this.#turn = candidates.indexOf(ready);
        return this.#lane.sender(ready, deadline)(api, body, options);
      };
      try {
        const answer = await ask(send);
        this.#wasReached = true;
        return answer;
      } catch (error) {
        failure = asValue(error);
        if (!isRetriable(failure.code)) break;
        this.#turn = (turn + 1) % candidates.length;
        if (failure.code === ErrorCode.REQUEST_TIMED_OUT && deadline.leftMs === 0) break;
      }
    }
    throw failure ?? new KafkaError(ErrorCode.NETWORK_EXCEPTION, undefined, 'no broker is running');
  }

  /** Uses another broker for the next questions, because the metadata of this one may be outdated. */
  askAnother(): void {
    if (this.#brokers.size > 1) this.#turn++;
  }

  /** @param names null for all topics */
  async refresh(names: readonly string[] | null, deadline: Deadline, creates = false): Promise<MetadataResponse> {
    const response = await this.#askInTurn(deadline, (send) =>
      this.#transport.reachesControllers === true ? describeControllers(send) : askMetadata(send, names, { creates }),
    );
    if (names === null) this.#leaders.clear();
    return this.#store(response);
  }

  /**
   * Like `refresh`, with the newest metadata that any broker has.
   * @param short limits the wait for each further broker, because it may be down
   */
  async refreshFromAll(
    names: readonly string[],
    deadline: Deadline,
    short: Deadline,
    lane?: Lane,
  ): Promise<MetadataResponse> {
    const ask = (send: Send) => askMetadata(send, names, { lane });
    const first = await this.#askInTurn(deadline, ask);
    const bootstrap = this.#transport.bootstrap();
    if (first.brokers.length === 1 && bootstrap.length === 1) return this.#store(first);
    const { metadata, outdated } = await newestMetadata(first, bootstrap, async (broker) => {
      if (this.#silent.has(addressKey(broker))) return undefined;
      const response = await ask(this.#lane.sender(broker, short)).catch(asValue);
      if (!isKafkaError(response)) return response;
      if (response.code === ErrorCode.REQUEST_TIMED_OUT) void this.#probe(broker, deadline);
      return undefined;
    });
    this.#outdated = { keys: outdated, until: deadline };
    return this.#store(metadata);
  }

  /** A broker counts as silent only while a request to it is open, because it may have the newest metadata when it returns. */
  async #probe(broker: BrokerAddress, deadline: Deadline): Promise<void> {
    this.#silent.add(addressKey(broker));
    await Promise.allSettled([askMetadata(this.#probeLane.sender(broker, deadline), [], {})]);
    this.#silent.delete(addressKey(broker));
  }

  #store(response: MetadataResponse): MetadataResponse {
    if (this.#clusterId !== undefined && response.clusterId !== this.#clusterId) {
      const detail = `a broker of the cluster ${response.clusterId} answers at an address of ${this.#clusterId}`;
      throw new KafkaError(ErrorCode.INCONSISTENT_CLUSTER_ID, undefined, detail);
    }
    this.#brokers = new Map(response.brokers.map((broker) => [broker.nodeId, broker]));
    for (const { name, topicId, errorCode, partitions } of response.topics) {
      if (errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) this.#leaders.delete(name ?? '');
      else
        this.#leaders.set(
          name ?? '',
          errorCode || partitions.map(({ leaderId, leaderEpoch }) => ({ leaderId, leaderEpoch, topicId })),
        );
    }
    return response;
  }

  async broker(nodeId: number, deadline: Deadline, isStale: boolean): Promise<Route> {
    if (isStale || !this.#brokers.has(nodeId)) await this.refresh([], deadline);
    const detail = 'the cluster has no active broker with this id';
    return this.#brokers.get(nodeId) ?? new KafkaError(ErrorCode.BROKER_NOT_AVAILABLE, `broker ${nodeId}`, detail);
  }

  async leaders(partitions: readonly TopicPartition[], deadline: Deadline, isStale: boolean): Promise<Route[]> {
    const unknown = partitions.filter((each) => isStale || this.leader(each) === undefined).map(({ topic }) => topic);
    if (unknown.length > 0) await this.refresh(unknown, deadline);
    return partitions.map((each) => this.leader(each) ?? this.#whyNoLeader(each));
  }

  /** The last known leader. */
  leader(partition: TopicPartition): BrokerAddress | undefined {
    return this.#brokers.get(this.known(partition)?.leaderId ?? -1);
  }

  known({ topic, partition }: TopicPartition): LogIdentity | undefined {
    const leaders = this.#leaders.get(topic);
    return typeof leaders === 'object' ? leaders[partition] : undefined;
  }

  #whyNoLeader(wanted: TopicPartition): KafkaError {
    const leaders = this.#leaders.get(wanted.topic) ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    if (typeof leaders === 'number') return topicError(wanted.topic, leaders);
    if (leaders[wanted.partition] === undefined) return missingPartition(wanted, leaders.length);
    return new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, partitionName(wanted));
  }

  async coordinators(
    type: CoordinatorType,
    keys: readonly string[],
    deadline: Deadline,
    isStale: boolean,
  ): Promise<Route[]> {
    if (this.#coordinators[type].size > keys.length + MAX_COORDINATORS) this.#coordinators[type] = new Map();
    const known = this.#coordinators[type];
    const unknown = [...new Set(keys)].filter((key) => isStale || !known.has(key) || isKafkaError(known.get(key)));
    while (unknown.length > 0) {
      const [keyType, key = ''] = [KEY_TYPES[type], unknown[0]];
      const response = await this.askAny(deadline, (send) =>
        send(FindCoordinator, (version) =>
          version < BATCHED_VERSION
            ? { keyType, key }
            : { keyType, coordinatorKeys: unknown.slice(0, KEYS_PER_REQUEST) },
        ),
      );
      const found = response.coordinators.length > 0 ? response.coordinators : [{ ...response, key }];
      for (const each of found) known.set(each.key, partOrError(each, `${type} ${each.key}`));
      unknown.splice(0, found.length);
    }
    return keys.map((key) => known.get(key) ?? (errorIn(undefined, `${type} ${key}`) as KafkaError));
  }
}

async function askMetadata(
  send: Send,
  names: readonly string[] | null,
  { creates = false, lane }: { readonly creates?: boolean; readonly lane?: Lane | undefined },
): Promise<MetadataResponse> {
  const topics = names && [...new Set(names)].map((name) => ({ name }));
  const response = await send(Metadata, { topics, allowAutoTopicCreation: creates }, { isQuick: true, lane });
  if (response.brokers.length === 0)
    throw new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, undefined, 'the cluster has no active broker');
  for (const { partitions } of response.topics)
    partitions.sort((one, other) => one.partitionIndex - other.partitionIndex);
  return response;
}

const CONTROLLER_ENDPOINTS = 2;

/** Controllers do not answer Metadata. */
async function describeControllers(send: Send): Promise<MetadataResponse> {
  const body = { includeClusterAuthorizedOperations: false, endpointType: CONTROLLER_ENDPOINTS };
  const { brokers, ...cluster } = checked(await send(DescribeCluster, body));
  return { ...cluster, brokers: brokers.map(({ brokerId, ...node }) => ({ ...node, nodeId: brokerId })), topics: [] };
}

export const topicError = (topic: string, code: number): KafkaError => new KafkaError(code, `topic ${topic}`);

export function missingPartition({ topic, partition }: TopicPartition, count: number): KafkaError {
  const existing = count === 1 ? 'only partition 0' : `partitions 0 to ${count - 1}`;
  const detail = `partition ${partition} does not exist: the topic has ${existing}`;
  return new KafkaError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `topic ${topic}`, detail);
}
