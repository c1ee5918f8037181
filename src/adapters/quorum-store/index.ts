export { MemoryQuorum, type QuorumBackup, type QuorumFault } from './memory-quorum.ts';
export {
  MAX_WRITE_BYTES,
  MAX_WRITE_OPERATIONS,
  type Entry,
  type KeyRange,
  type QuorumStore,
  type StoreFigures,
  type Unavailable,
  type Version,
  type Write,
  type WriteResult,
} from './quorum-store.ts';
export { EtcdGateway } from './etcd-gateway.ts';
export { openEtcd } from './open-etcd.ts';
