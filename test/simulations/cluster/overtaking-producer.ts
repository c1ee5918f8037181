import assert from 'node:assert/strict';
import { ErrorCode, errorName } from '../../../src/wire/index.ts';
import { InitProducerId } from '../../../src/wire/messages/index.ts';
import { RETRIABLE, SimulatedClient } from './client.ts';
import type { SimulatedCluster } from './cluster.ts';
import type { AcknowledgedRecord } from './producers.ts';

/** Several times the session of a broker, like Java's `request.timeout.ms`. */
const REQUEST_TIMEOUT_MS = 10_000;
const BACKOFF_MS = 200;

/**
 * An idempotent producer for one partition that limits its requests for each broker, as Java's does. While a batch waits at a
 * former leader, any number of later batches overtake it at the new one.
 */
export class OvertakingProducer {
  readonly #cluster: SimulatedCluster;
  readonly #client: SimulatedClient;
  readonly #partition: number;
  /** The records by their sequence number; undefined until they are acknowledged. */
  readonly #records: (AcknowledgedRecord | undefined)[] = [];
  /** The broker at which each unacknowledged batch waits, by ascending sequence number; undefined between two attempts. */
  readonly #waitingAt = new Map<number, number | undefined>();
  #producerId = -1;
  #failure: Error | undefined;

  constructor(cluster: SimulatedCluster, partition: number) {
    this.#cluster = cluster;
    this.#client = new SimulatedClient(cluster);
    this.#partition = partition;
  }

  /** The records that consumers must get, in the order in which they were sent. */
  get acknowledged(): AcknowledgedRecord[] {
    return this.#records.filter((record) => record !== undefined);
  }

  /** Sends a record without waiting for the response, unless the leader has a request already or a retry comes first. */
  async step(): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#producerId === -1) return this.#start();
    const leader = this.#client.leaderOf(this.#partition);
    if ([...this.#waitingAt.values()].some((broker) => broker === undefined || broker === leader)) return;
    this.#deliver(leader).catch((error: Error) => (this.#failure = error));
  }

  /** Waits until all records are acknowledged. */
  async flush(): Promise<void> {
    const isDone = (): boolean => this.#waitingAt.size === 0 || this.#failure !== undefined;
    await this.#cluster.time.until(`partition ${this.#partition} acknowledges all batches`, isDone);
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Nothing may overtake the first batch, because a leader accepts any sequence number from an unknown producer. */
  async #start(): Promise<void> {
    const client = this.#client;
    const request = { transactionalId: null, transactionTimeoutMs: REQUEST_TIMEOUT_MS };
    this.#producerId = (
      await client.retry(() => client.send(client.anyBroker(), InitProducerId, request, 4))
    ).producerId;
    await this.#deliver(client.leaderOf(this.#partition));
  }

  async #deliver(firstLeader: number): Promise<void> {
    const partition = this.#partition;
    const baseSequence = this.#records.push(undefined) - 1;
    const value = `overtaking ${baseSequence}`;
    const sender = { producerId: this.#producerId, producerEpoch: 0, baseSequence };
    const sendTo = this.#client.produceAttempt(partition, value, sender, REQUEST_TIMEOUT_MS);
    const isOldest = (): boolean => this.#waitingAt.keys().next().value === baseSequence;
    for (let leader = firstLeader; ; leader = this.#client.leaderOf(partition)) {
      this.#waitingAt.set(baseSequence, leader);
      const mayFollowGap = !isOldest();
      const { errorCode, baseOffset } = (await sendTo(leader)) ?? {
        errorCode: ErrorCode.NETWORK_EXCEPTION,
        baseOffset: -1,
      };
      if (errorCode === ErrorCode.NONE) {
        this.#records[baseSequence] = { partition, offset: baseOffset, value };
        this.#waitingAt.delete(baseSequence);
        return;
      }
      const isGap = mayFollowGap && errorCode === ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER;
      assert(isGap || RETRIABLE.has(errorCode), `${value} got ${errorName(errorCode)}`);
      this.#waitingAt.set(baseSequence, undefined);
      do await this.#cluster.time.sleep(BACKOFF_MS);
      while (!isOldest());
    }
  }
}
