import type { Clock, Logger } from '../../base/index.ts';
import type { GatewayAddress } from './etcd-gateway.ts';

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
