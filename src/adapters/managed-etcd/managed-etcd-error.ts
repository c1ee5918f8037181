/** The node cannot run etcd. The message completes "ottla.controller.store is managed, but". */
export class ManagedEtcdError extends Error {
  override readonly name = 'ManagedEtcdError';
}
