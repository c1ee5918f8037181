import type { MetadataImage, Topics } from '../../metadata/index.ts';
import type { Replicas } from '../../replication/index.ts';
import type { TransactionMarker } from '../../transactions/index.ts';
import type { RequestContext } from '../route.ts';

/** The client id of transaction coordinators, also in Apache Kafka. Admin clients send markers too, but do not repeat them. */
const COORDINATOR = /^broker-(\d{1,10})-txn-marker-sender$/;

export type MayBeLate = (marker: Omit<TransactionMarker, 'partitions'>, topic: string, partition: number) => boolean;

export interface LateMarkersServices {
  readonly replicas: Pick<Replicas, 'leader'>;
  readonly image: () => MetadataImage;
}

/**
 * Recognizes markers that may have been overtaken by their own repetition. Up to transactions v1, all transactions of a producer
 * have the same epoch, so such a marker would end the next one.
 *
 * A coordinator sends one request at a time to each broker, so it repeats a marker on a new connection, or to another leader. A marker
 * is therefore current if connection and leader epoch are the same as at the coordinator's previous request. Other markers get a
 * retriable error: a coordinator that still waits sends them again, and they are then accepted.
 */
export class LateMarkers {
  readonly #services: LateMarkersServices;
  /** The previous request of each coordinator, by broker id. */
  readonly #previous = new Map<number, { readonly connectionId: number; readonly topics: Topics }>();

  constructor(services: LateMarkersServices) {
    this.#services = services;
  }

  /** Must be called for each WriteTxnMarkers request. Returns the check to run right before each append. */
  received({ clientId, connection }: Pick<RequestContext, 'clientId' | 'connection'>): MayBeLate {
    const { brokers, topics } = this.#services.image();
    const brokerId = Number(COORDINATOR.exec(clientId ?? '')?.[1]);
    if (!brokers.has(brokerId)) return () => false;
    const previous = this.#previous.get(brokerId);
    const current = { connectionId: connection.id, topics };
    this.#previous.set(brokerId, current);
    const before = previous?.connectionId === connection.id ? previous.topics : undefined;
    return ({ transactionVersion, producerId, producerEpoch, coordinatorEpoch }, topic, partition) => {
      const leader = this.#services.replicas.leader(topic, partition);
      if (transactionVersion >= 2 || typeof leader === 'number') return false;
      // Markers are written in slices, so the repetition can also arrive after this request.
      const isLatest = this.#previous.get(brokerId) === current;
      if (isLatest && before?.partition(topic, partition)?.leaderEpoch === leader.leaderEpoch) return false;
      // After a repetition, the log has a marker of this coordinator already.
      const producer = leader.log.producerChecks.entry(producerId);
      return producer?.producerEpoch === producerEpoch && producer.coordinatorEpoch === coordinatorEpoch;
    };
  }
}
