import type { Clock, Logger } from '../base/index.ts';
import type { GatewayAddress } from './etcd-gateway.ts';
import type { QuorumStore } from './quorum-store.ts';

export interface EtcdOptions {
  readonly name: string;
  /** Members of one cluster; at least one. */
  readonly addresses: readonly GatewayAddress[];
  /** Stands before each key. */
  readonly prefix: string;
  readonly login: { readonly name: string; readonly password: string } | undefined;
  /** Whether writers remove old revisions, which are those of all keys in etcd. By default, etcd keeps them until it is full. */
  readonly compactsHistory: boolean;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Loads the client. It connects for its first call. */
export async function openEtcd(options: EtcdOptions): Promise<QuorumStore> {
  const { EtcdStore } = await import('./etcd-store.ts');
  return new EtcdStore(options);
}
