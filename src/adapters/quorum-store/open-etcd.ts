import type { EtcdOptions } from './etcd-options.ts';
import type { QuorumStore } from './quorum-store.ts';

/** Loads the client. It connects for its first call. */
export async function openEtcd(options: EtcdOptions): Promise<QuorumStore> {
  const { EtcdStore } = await import('./etcd-store.ts');
  return new EtcdStore(options);
}
