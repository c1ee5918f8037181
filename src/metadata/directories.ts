import { ZERO_UUID } from '../base/index.ts';
import type { Broker } from './brokers.ts';

// Reserved ids in place of a directory's uuid: 0, 1 and 2 (Kafka's DirectoryId).

/** The broker has the replica but has not reported its directory yet. */
export const MIGRATING = ZERO_UUID;
/** A new replica: a broker with several directories chooses one and reports it (KIP-858). */
export const UNASSIGNED = 'AAAAAAAAAAAAAAAAAAAAAQ';
/** The replica is offline, in an unspecified directory. */
export const LOST = 'AAAAAAAAAAAAAAAAAAAAAg';

/** Whether a directory cannot have this id: 0 to 99 are reserved. */
export function isReserved(directoryId: string): boolean {
  const bytes = Buffer.from(directoryId, 'base64url');
  return bytes.subarray(0, 15).every((byte) => byte === 0) && (bytes[15] ?? 0) < 100;
}

/** The log directory of a broker's replica. */
export function directoryOf(
  partition: { readonly replicas: readonly number[]; readonly directories: readonly string[] },
  brokerId: number,
): string {
  return partition.directories[partition.replicas.indexOf(brokerId)] ?? UNASSIGNED;
}

/** Whether a directory of a broker is online. Brokers from before KIP-858 report no directories. */
export function isOnline({ directories }: Broker, directory: string): boolean {
  if (directory === UNASSIGNED || directory === MIGRATING) return true;
  return directory !== LOST && (directories.length === 0 || directories.includes(directory));
}

/** Whether the broker can get new replicas: at least one of its directories is not cordoned (KIP-1066). */
export function acceptsReplicas({ directories, cordonedDirectories }: Broker): boolean {
  return directories.length === 0 || directories.some((directory) => !cordonedDirectories.includes(directory));
}
