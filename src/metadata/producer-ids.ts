import type { Random } from '../base/index.ts';

/** The allocation of producer ids. */
export interface ProducerIds {
  /** The first id of the next block, -1 before the first allocation. */
  readonly next: number;
  /** The broker that received the last block. */
  readonly brokerId: number;
  readonly brokerEpoch: number;
}

export const NO_PRODUCER_IDS: ProducerIds = { next: -1, brokerId: -1, brokerEpoch: -1 };

/** Number of ids in a block (Kafka's ProducerIdsBlock). */
export const PRODUCER_ID_BLOCK_SIZE = 1000;

const MAX_GAP_BLOCKS = 2 ** 30;
/** Above each `producerIdGap`. It is below 2^40, and ids are exact up to 2^53. */
export const MAX_PRODUCER_ID_GAP = MAX_GAP_BLOCKS * PRODUCER_ID_BLOCK_SIZE;

/**
 * The number of ids that a new cluster skips. A producer may outlive an earlier cluster at the same address. If another one got its id,
 * the broker would acknowledge batches as duplicates and drop them.
 */
export const producerIdGap = (random: Random): number => random.below(MAX_GAP_BLOCKS) * PRODUCER_ID_BLOCK_SIZE;
