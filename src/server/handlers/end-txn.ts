/**
 * EndTxn v0-5: commits or aborts a transaction. The response is sent when the decision is in the log; markers follow.
 *
 * - A fenced producer gets PRODUCER_FENCED from v2, INVALID_PRODUCER_EPOCH before.
 * - From v5, each transaction increases the epoch, and the response has the next producer id and epoch (KIP-890).
 */
import { ErrorCode } from '../../wire/index.ts';
import { EndTxn } from '../../wire/messages/index.ts';
import { fencedErrorFor } from '../coordinators/fenced-error.ts';
import { route, type Route } from '../route.ts';
import type { TransactionCoordinator } from '../coordinators/transaction-coordinator.ts';

const FIRST_WITH_PRODUCER_FENCED = 2;
const FIRST_RAISING_EPOCHS = 5;

export function endTxn({ transactions }: { readonly transactions: TransactionCoordinator }): Route {
  return route(
    EndTxn,
    { versions: [0, 5] },
    async ({ transactionalId, producerId, producerEpoch, committed: isCommit }, { version }) => {
      const clientTransactionVersion = version >= FIRST_RAISING_EPOCHS ? 2 : 0;
      const request = { transactionalId, producerId, producerEpoch, isCommit, clientTransactionVersion };
      const answer = await transactions.requestForProducer('endTxn', request);
      // If a power loss undid an abort that keeps the epoch, the producer's next commit would include the aborted records.
      const mustBeDurable = !isCommit && version < FIRST_RAISING_EPOCHS && answer.errorCode === ErrorCode.NONE;
      if (mustBeDurable && !(await transactions.makeDurable(transactionalId, producerId)))
        return { errorCode: ErrorCode.NOT_COORDINATOR };
      return {
        errorCode: fencedErrorFor(answer.errorCode, version >= FIRST_WITH_PRODUCER_FENCED),
        producerId: answer.producerId,
        producerEpoch: answer.producerEpoch,
      };
    },
  );
}
