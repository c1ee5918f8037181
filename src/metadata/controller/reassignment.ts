import type { Partition } from '../topics.ts';

/** The state of a reassignment. `replicas` includes those that are being added and removed. */
export interface Reassignment {
  readonly replicas: readonly number[];
  readonly addingReplicas: readonly number[];
  readonly removingReplicas: readonly number[];
}

export function isReassigning({ addingReplicas, removingReplicas }: Reassignment): boolean {
  return addingReplicas.length > 0 || removingReplicas.length > 0;
}

/** Starts a reassignment. The replicas to remove are at the end of `replicas`. */
export function reassignmentTo(target: readonly number[], former: Reassignment): Reassignment {
  const current = former.replicas;
  const removingReplicas = current.filter((replica) => !target.includes(replica)).sort((a, b) => a - b);
  const added = target.filter((replica) => !current.includes(replica)).sort((a, b) => a - b);
  // As in Kafka, a request that adds no replica keeps the additions in progress, so that a cancellation removes them.
  const addingReplicas = added.length > 0 ? added : former.addingReplicas.filter((replica) => target.includes(replica));
  return { replicas: [...target, ...removingReplicas], addingReplicas, removingReplicas };
}

/**
 * Returns replicas and ISR after the reassignment, or undefined if it is not complete. It is complete when all added
 * replicas are in sync, and, if the partition ends with fewer replicas, all remaining ones.
 */
export function completedReassignment(
  reassignment: Reassignment,
  isr: readonly number[],
): (Reassignment & { readonly isr: readonly number[] }) | undefined {
  if (!isReassigning(reassignment)) return undefined;
  const { addingReplicas, removingReplicas } = reassignment;
  const stays = (replica: number): boolean => !removingReplicas.includes(replica);
  const replicas = reassignment.replicas.filter(stays);
  const remaining = isr.filter(stays);
  const isInSync = (replica: number): boolean => remaining.includes(replica);
  if (removingReplicas.length > 0 && (remaining.length === 0 || replicas.length === 0)) return undefined;
  if (!addingReplicas.every(isInSync)) return undefined;
  if (addingReplicas.length < removingReplicas.length && !replicas.every(isInSync)) return undefined;
  return { replicas, isr: remaining, addingReplicas: [], removingReplicas: [] };
}

/**
 * Returns the original replicas and ISR of a cancelled reassignment, or undefined if there were none. If only added
 * replicas are in sync, the election is unclean.
 */
export function revertedReassignment(
  partition: Partition,
): { readonly replicas: readonly number[]; readonly isr: readonly number[]; readonly isUnclean: boolean } | undefined {
  const wasThere = (replica: number): boolean => !partition.addingReplicas.includes(replica);
  const replicas = partition.replicas.filter(wasThere);
  const isr = partition.isr.filter(wasThere);
  if (isr.length > 0) return { replicas, isr, isUnclean: false };
  const [first] = replicas;
  return first === undefined ? undefined : { replicas, isr: [first], isUnclean: true };
}
