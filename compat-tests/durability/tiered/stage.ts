import type { Minio } from './minio.ts';
import type { Relay } from './relay.ts';

/** What one check gets for itself, besides the shared server. */
export interface Stage {
  readonly minio: Minio;
  readonly relay: Relay;
  /** Of its keys in the bucket; ends with `/`. */
  readonly prefix: string;
}

export type Check = (stage: Stage) => Promise<void>;
