/** Sequence numbers continue with 0 after this one. */
export const MAX_SEQUENCE = 2 ** 31 - 1;

/** The number of steps from one sequence number forward to another. */
export const sequenceDistance = (from: number, to: number): number => (to - from) & MAX_SEQUENCE;
