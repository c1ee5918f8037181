export { ManagedEtcd, type EtcdServices } from './managed-etcd.ts';
export { undecidedServices, votersRunEtcd } from './first-contact.ts';
export { ManagedEtcdError } from './managed-etcd-error.ts';
