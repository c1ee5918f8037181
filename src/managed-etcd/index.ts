export { ManagedEtcd, type EtcdServices } from './managed-etcd.ts';
