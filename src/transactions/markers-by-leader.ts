import { NO_LEADER, type MetadataImage } from '../metadata/index.ts';
import { NodeUnavailableError, type Peers } from '../adapters/network/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { WriteTxnMarkers, type WriteTxnMarkersResponse } from '../wire/messages/index.ts';
import { GroupedRequests } from './grouped-requests.ts';
import type { MarkerChannel, MarkerOutcome, TransactionMarker } from './marker-writer.ts';
import type { Partitions } from './transaction.ts';

export interface MarkersByLeaderOptions {
  readonly nodeId: number;
  readonly image: () => MetadataImage;
  /** Writes to the partitions that this broker leads. */
  readonly local: MarkerChannel;
  readonly peers: Pick<Peers, 'to'>;
  /** `request.timeout.ms` */
  readonly requestTimeoutMs: () => number;
}

type Answer = WriteTxnMarkersResponse['markers'][number];

interface Sent {
  readonly brokerId: number;
  readonly marker: TransactionMarker;
  readonly stopWaiting: () => void;
  /** Whether one of the partitions has had another leader since. */
  hasMoved: boolean;
}

/** Writes each marker to the current leaders of its partitions: on this broker directly, on others with WriteTxnMarkers. */
export class MarkersByLeader implements MarkerChannel {
  readonly #options: MarkersByLeaderOptions;
  readonly #requests: GroupedRequests<TransactionMarker, Answer>;
  readonly #sent = new Set<Sent>();
  /** By producer id. */
  readonly #writing = new Map<number, { readonly partitions: Partitions; readonly writing: Promise<unknown> }>();
  /** The metadata of the last call of `follow`, which may be newer than those of `image`; undefined before the first call. */
  #followed: MetadataImage | undefined;

  constructor(options: MarkersByLeaderOptions) {
    this.#options = options;
    this.#requests = new GroupedRequests({
      peers: options.peers,
      keyOf: ({ producerId }) => producerId,
      async send(client, markers) {
        const request = { markers: markers.map(requested) };
        const response = await client.send(WriteTxnMarkers, request, { timeoutMs: options.requestTimeoutMs() });
        const byProducer = new Map(response.markers.map((answer) => [answer.producerId, answer]));
        return markers.map(({ producerId }) => byProducer.get(producerId) ?? { producerId, topics: [] });
      },
    });
  }

  async write(marker: TransactionMarker): Promise<readonly MarkerOutcome[]> {
    const { nodeId, local } = this.#options;
    const byLeader = this.#byLeader(marker.partitions);
    const outcomes = [...byLeader].map(([leader, partitions]): Promise<readonly MarkerOutcome[]> => {
      if (leader === undefined) return Promise.resolve(sameForAll(partitions, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
      if (leader === NO_LEADER) return Promise.resolve(sameForAll(partitions, ErrorCode.LEADER_NOT_AVAILABLE));
      const ofLeader = { ...marker, partitions };
      return leader === nodeId ? local.write(ofLeader).then(unknownAsRetriable) : this.#send(leader, ofLeader);
    });
    const writing = Promise.all(outcomes);
    this.#writing.set(marker.producerId, { partitions: marker.partitions, writing });
    try {
      return (await writing).flat();
    } finally {
      this.#writing.delete(marker.producerId);
    }
  }

  /** Waits for any outcome of the current attempt to write this producer's markers, if one of its partitions `isAwaited`. */
  async attempted(producerId: number, isAwaited: (topic: string, partition: number) => boolean): Promise<void> {
    const { partitions = [], writing } = this.#writing.get(producerId) ?? {};
    if ([...partitions].some(([topic, ids]) => [...ids].some((id) => isAwaited(topic, id))))
      await writing?.catch(() => undefined);
  }

  /**
   * Stops waiting for brokers that no longer lead any partition of their request, so that the marker writer retries with the new
   * leaders before the request times out. Up to transactions v1 only for fenced brokers: if the retry overtakes the request, a leader
   * of Apache Kafka ends the producer's next transaction with it. Must be called with every change of the metadata.
   */
  follow(image: MetadataImage): void {
    this.#followed = image;
    for (const sent of this.#sent) {
      const { brokerId, marker } = sent;
      const leaders = this.#byLeader(marker.partitions);
      sent.hasMoved ||= leaders.size > 1 || !leaders.has(brokerId);
      if (leaders.has(brokerId)) continue;
      if (marker.transactionVersion >= 2 || image.brokers.get(brokerId)?.fenced !== false) sent.stopWaiting();
    }
  }

  /** The partitions by the id of their leader; the key is undefined for partitions that do not exist. */
  #byLeader(partitions: Partitions): Map<number | undefined, Map<string, Set<number>>> {
    const { topics } = this.#followed ?? this.#options.image();
    const byLeader = new Map<number | undefined, Map<string, Set<number>>>();
    for (const [topic, ids] of partitions)
      for (const id of ids) {
        const leader = topics.partition(topic, id)?.leader;
        const ofLeader = byLeader.get(leader) ?? new Map<string, Set<number>>();
        ofLeader.set(topic, (ofLeader.get(topic) ?? new Set()).add(id));
        byLeader.set(leader, ofLeader);
      }
    return byLeader;
  }

  async #send(brokerId: number, marker: TransactionMarker): Promise<readonly MarkerOutcome[]> {
    const { partitions } = marker;
    const failed = sameForAll(partitions, ErrorCode.NOT_LEADER_OR_FOLLOWER);
    let sent: Sent | undefined;
    const stopped = new Promise<undefined>((resolve) => {
      sent = { brokerId, marker, hasMoved: false, stopWaiting: () => resolve(undefined) };
      this.#sent.add(sent);
    });
    // Up to transactions v1, a marker that is sent too late would end the next transaction of its producer.
    const isNeeded = (): boolean => sent?.hasMoved === false;
    try {
      const answer = await Promise.race([this.#requests.send(brokerId, marker, isNeeded), stopped]);
      return answer === undefined ? failed : outcomesOf(answer, partitions);
    } catch (error) {
      if (error instanceof NodeUnavailableError) return failed;
      throw error;
    } finally {
      if (sent !== undefined) this.#sent.delete(sent);
    }
  }
}

/**
 * The leader may not have the metadata of a new partition yet, so the marker is retried. For a deleted partition, no request is
 * sent.
 */
const retriable = (errorCode: number): number =>
  errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION ? ErrorCode.NOT_LEADER_OR_FOLLOWER : errorCode;

const unknownAsRetriable = (outcomes: readonly MarkerOutcome[]): MarkerOutcome[] =>
  outcomes.map((outcome) => ({ ...outcome, errorCode: retriable(outcome.errorCode) }));

/** The leader's error codes. Partitions that are missing in the response are retried. */
function outcomesOf({ topics }: Answer, partitions: Partitions): MarkerOutcome[] {
  const codes = new Map(
    topics.map(({ name, partitions }) => [
      name,
      new Map(partitions.map(({ partitionIndex, errorCode }) => [partitionIndex, errorCode])),
    ]),
  );
  return [...partitions].flatMap(([topic, ids]) =>
    [...ids].map((partition) => {
      const code = codes.get(topic)?.get(partition) ?? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
      return { topic, partition, errorCode: retriable(code) };
    }),
  );
}

const requested = ({ isCommit, partitions, ...marker }: TransactionMarker) => ({
  ...marker,
  transactionResult: isCommit,
  topics: [...partitions].map(([name, ids]) => ({ name, partitionIndexes: [...ids] })),
});

const sameForAll = (partitions: Partitions, errorCode: number): MarkerOutcome[] =>
  [...partitions].flatMap(([topic, ids]) => [...ids].map((partition) => ({ topic, partition, errorCode })));
