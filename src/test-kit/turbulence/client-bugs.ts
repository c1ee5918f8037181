import type { FaultEffect } from '../api/index.ts';
import { groupOf } from '../faults/events.ts';
import { libraryOf, type Exchange } from '../../observing/index.ts';

/** Avoids the bugs of client libraries that would stop a correct application (docs/reference/clients.md). */
export class ClientBugs {
  readonly #isCluster: boolean;
  #hasSeenLibrdkafka = false;

  constructor(isCluster: boolean) {
    this.#isCluster = isCluster;
  }

  requested({ connection }: Exchange): void {
    this.#hasSeenLibrdkafka ||= libraryOf(connection.clientSoftware.name) === 'librdkafka';
  }

  /** Returns the effect, or a replacement if it would trigger a bug of the client. */
  harmless(effect: FaultEffect, exchange: Exchange): FaultEffect {
    // librdkafka 2.16.0 never reads a partition whose OffsetFetch got NOT_COORDINATOR. A move affects other groups too, so only
    // this request gets the error, as if the coordinator had moved away and back.
    if (effect.event === 'coordinatorMoves' && this.#hasSeenLibrdkafka && groupOf(exchange) !== undefined)
      return { error: 'NOT_COORDINATOR' };
    // kafkajs 2.2.4, which sends no name, can loop forever in `disconnect` after a broker of a cluster has closed a Fetch request.
    const mayBeKafkajs = exchange.connection.clientSoftware.name === 'unknown';
    if (effect.close !== undefined && this.#isCluster && exchange.api.name === 'Fetch' && mayBeKafkajs)
      return { delay: '30 ms' };
    return effect;
  }
}
