/**
 * InitProducerId v0-5: an id for an idempotent producer (KIP-98), or the id and epoch of a transactional one.
 *
 * - Without a transactional id, every request returns a new producer id with epoch 0, as in Apache Kafka.
 * - With one, the epoch increases. An open transaction of an earlier producer is aborted first (CONCURRENT_TRANSACTIONS).
 * - v3 adds the producer's current id and epoch, with which it continues after an error (KIP-360). A fenced producer gets
 *   PRODUCER_FENCED from v4, INVALID_PRODUCER_EPOCH before.
 * - v6 (two-phase commit, KIP-939) is unstable and not supported.
 */
import { ErrorCode, errorResponse } from '../../wire/index.ts';
import { InitProducerId } from '../../wire/messages/index.ts';
import type { ProducerIdSource } from '../coordinators/producer-ids.ts';
import { fencedErrorFor } from '../coordinators/fenced-error.ts';
import { route, type Route } from '../route.ts';
import type { TransactionCoordinator } from '../coordinators/transaction-coordinator.ts';

const NONE_YET = -1;
const FIRST_WITH_PRODUCER_FENCED = 4;

export function initProducerId(services: {
  readonly producerIds: ProducerIdSource;
  readonly transactions: TransactionCoordinator;
}): Route {
  return route(
    InitProducerId,
    { versions: [0, 5], declined: { 6: 'two-phase commit (KIP-939), which is unstable in Apache Kafka' } },
    async ({ transactionalId, transactionTimeoutMs: timeoutMs, producerId, producerEpoch }, { version }) => {
      if ((producerId === NONE_YET) !== (producerEpoch === NONE_YET))
        return errorResponse(InitProducerId, version, {}, ErrorCode.INVALID_REQUEST);
      if (transactionalId !== null) {
        const expected = producerId === NONE_YET ? undefined : { producerId, producerEpoch };
        const request = { transactionalId, timeoutMs, expected };
        const answer = await services.transactions.requestForProducer('initProducerId', request);
        return { ...answer, errorCode: fencedErrorFor(answer.errorCode, version >= FIRST_WITH_PRODUCER_FENCED) };
      }
      const next = await services.producerIds.next();
      return next === undefined
        ? errorResponse(InitProducerId, version, {}, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)
        : { errorCode: ErrorCode.NONE, producerId: next, producerEpoch: 0 };
    },
  );
}
