/**
 * AddOffsetsToTxn v0-4: adds the `__consumer_offsets` partition of a group to a transaction, before the producer
 * commits offsets. A fenced producer gets PRODUCER_FENCED from v2, INVALID_PRODUCER_EPOCH before.
 */
import { AddOffsetsToTxn } from '../../wire/messages/index.ts';
import { fencedErrorFor } from '../coordinators/fenced-error.ts';
import type { GroupCoordinator } from '../coordinators/group-coordinator.ts';
import { route, type Route } from '../route.ts';
import type { TransactionCoordinator } from '../coordinators/transaction-coordinator.ts';

const FIRST_WITH_PRODUCER_FENCED = 2;

export function addOffsetsToTxn(services: {
  readonly transactions: TransactionCoordinator;
  readonly groups: GroupCoordinator;
}): Route {
  return route(
    AddOffsetsToTxn,
    { versions: [0, 4] },
    async ({ transactionalId, producerId, producerEpoch, groupId }, { version }) => {
      const answer = await services.transactions.request('addPartitions', transactionalId, {
        transactionalId,
        producerId,
        producerEpoch,
        partitions: new Map([[services.groups.topic, new Set([services.groups.partitionOf(groupId)])]]),
        clientTransactionVersion: 0,
      });
      const errorCode = typeof answer === 'number' ? answer : answer.errorCode;
      return { errorCode: fencedErrorFor(errorCode, version >= FIRST_WITH_PRODUCER_FENCED) };
    },
  );
}
