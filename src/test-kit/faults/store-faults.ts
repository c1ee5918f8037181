import { milliseconds } from '../../base/index.ts';
import type { StoreFault, StoreOperation } from '../../adapters/object-store/index.ts';
import type { FaultRule } from '../api/index.ts';

const WRITES: ReadonlySet<StoreOperation['name']> = new Set(['put', 'upload']);
const READS: ReadonlySet<StoreOperation['name']> = new Set(['get', 'read', 'head']);

/** Whether a rule applies to an operation of remote storage. Keys begin with `TOPIC-TOPICID/PARTITION/`. */
export function selectsOperation(
  { remoteStorage, topic, partition }: FaultRule,
  { name, key }: StoreOperation,
): boolean {
  if (remoteStorage === undefined || (remoteStorage === 'full' && !WRITES.has(name))) return false;
  if ((remoteStorage === 'absent' || remoteStorage === 'damaged') && !READS.has(name)) return false;
  const [, ofTopic, ofPartition] = /^(.+)-[\w-]{22}\/(\d+)\//.exec(key) ?? [];
  return (topic === undefined || topic === ofTopic) && (partition === undefined || partition === Number(ofPartition));
}

export function storeFaultOf({ remoteStorage, delay }: FaultRule): StoreFault {
  const isOnlyLate = remoteStorage === 'slow' && delay !== undefined;
  return {
    ...(delay !== undefined && { delayMs: milliseconds(delay) }),
    ...(remoteStorage !== undefined && !isOnlyLate && { fail: remoteStorage }),
  };
}
