import { partitionName } from '../../client/index.ts';
import type { PartitionLog } from '../../storage/index.ts';
import type { LogEnd } from './logs.ts';
import type { Nodes } from './nodes.ts';

const isOpenBefore = (log: PartitionLog, offset: number): boolean =>
  log.producers.some(({ currentTransactionFirstOffset: first }) => first >= 0 && first < offset);

/** The transactions that a `clear` or a snapshot leaves open. They hide the records of the next test, which may expect none. */
export class EarlierTransactions {
  readonly #nodes: Nodes;
  #ends: readonly LogEnd[] = [];

  constructor(nodes: Nodes) {
    this.#nodes = nodes;
  }

  /** Call it with the log end offsets at the start of a test. */
  note(ends: readonly LogEnd[]): void {
    this.#ends = ends;
  }

  /** Undefined unless one of them hides records that were written to the topic since. Each topic gets one warning in a test. */
  takeWarning(topic: string): string | undefined {
    const blocked = this.#ends.filter((end) => end.topic === topic && this.#isBlocked(end));
    if (blocked.length === 0) return undefined;
    this.#ends = this.#ends.filter((end) => end.topic !== topic);
    const names = blocked.map(partitionName).join(', ');
    return `a transaction from before this test is still open, and hides later records of ${names}: commit or abort it first`;
  }

  #isBlocked(end: LogEnd): boolean {
    return this.#nodes.brokers().some((broker) => {
      const leader = broker.replicas.leader(end.topic, end.partition);
      if (typeof leader === 'number') return false;
      const { log } = leader;
      return log.topicId === end.topicId && log.highWatermark > end.offset && isOpenBefore(log, end.offset);
    });
  }
}
