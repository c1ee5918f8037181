import type { ConnectionContext } from '../../server/index.ts';
import type { Exchange } from '../../observing/index.ts';
import type { ActiveFault } from './active-fault.ts';
import type { TopicPartition } from './partitions.ts';

/** A fetch that already waits would escape a new fault, and deliver the test's next record. */
export class LongPolls {
  /** The last Fetch or ShareFetch of each open connection. */
  readonly #last = new Map<ConnectionContext, Parameters<ActiveFault['selects']>>();

  note(nodeId: number, exchange: Exchange, partitions: readonly TopicPartition[]): void {
    const { connection } = exchange;
    if (connection.isClosed) return;
    if (!this.#last.has(connection)) connection.onClosed(() => this.#last.delete(connection));
    this.#last.set(connection, [nodeId, exchange, partitions]);
  }

  /** Completes the waiting fetches that the fault selects, so that their clients send new ones. */
  endFor(fault: ActiveFault): void {
    if (!fault.reachesEarlierFetches) return;
    for (const [connection, request] of this.#last) if (fault.selects(...request)) connection.endLongPoll?.();
  }
}
