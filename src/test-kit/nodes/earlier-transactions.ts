import { partitionName } from '../../client/index.ts';
import type { PartitionLog } from '../../storage/index.ts';
import type { LogEnd } from './logs.ts';
import type { Nodes } from './nodes.ts';

/** The producers whose open transactions began before `offset`. */
const producersOpenBefore = (log: PartitionLog, offset: number): number[] =>
  log.producers.flatMap(({ producerId, currentTransactionFirstOffset: first }) =>
    first >= 0 && first < offset ? [producerId] : [],
  );

/** Whether a batch from `offset` on would be readable without the open transactions. */
function hasFinalBatch(log: PartitionLog, offset: number): boolean {
  const from = Math.max(offset, log.localStartOffset);
  const aborted = log.abortedTransactions(from, log.highWatermark);
  for (const { isControl, isTransactional, producerId, baseOffset } of log.batches(from, log.highWatermark)) {
    if (!isTransactional) return true;
    const openFrom = log.producerChecks.entry(producerId)?.currentTransactionFirstOffset ?? -1;
    if (isControl || (openFrom >= 0 && openFrom <= baseOffset)) continue;
    const own = aborted.filter((each) => each.producerId === producerId);
    if (!own.some(({ firstOffset, lastOffset }) => firstOffset <= baseOffset && baseOffset < lastOffset)) return true;
  }
  return false;
}

export interface HiddenRecords {
  readonly text: string;
  /** Returns the producers of those transactions that are still open. */
  readonly producerIds: () => number[];
}

/** The transactions that a `clear` or a snapshot leaves open. They hide the records of the next test, which may expect none. */
export class EarlierTransactions {
  readonly #nodes: Nodes;
  readonly #warned = new Set<string>();
  #ends: readonly LogEnd[] = [];

  constructor(nodes: Nodes) {
    this.#nodes = nodes;
  }

  /** Call it with the log end offsets at the start of a test. */
  note(ends: readonly LogEnd[]): void {
    this.#ends = ends;
    this.#warned.clear();
  }

  /** Undefined unless one of them hides records that were written to the topic since. */
  hiddenIn(topic: string): HiddenRecords | undefined {
    const blocked = this.#ends.filter(
      (end) => end.topic === topic && this.#blockedLogs(end).some((log) => hasFinalBatch(log, end.offset)),
    );
    if (blocked.length === 0) return undefined;
    const names = blocked.map(partitionName).join(', ');
    return {
      text: `a transaction from before this test is still open, and hides later records of ${names}: commit or abort it first`,
      producerIds: () =>
        blocked.flatMap((end) => this.#blockedLogs(end).flatMap((log) => producersOpenBefore(log, end.offset))),
    };
  }

  /** True once for each topic in a test. */
  takeWarning(topic: string): boolean {
    const isFirst = !this.#warned.has(topic);
    this.#warned.add(topic);
    return isFirst;
  }

  #blockedLogs({ topic, topicId, partition, offset }: LogEnd): PartitionLog[] {
    return this.#nodes.brokerNodes.flatMap(({ broker, state }) => {
      const leader = state === 'running' ? broker?.replicas.leader(topic, partition) : undefined;
      if (typeof leader !== 'object' || leader.log.topicId !== topicId) return [];
      return producersOpenBefore(leader.log, offset).length > 0 ? [leader.log] : [];
    });
  }
}
