import type { MetadataDelta, MetadataImage } from '../../metadata/index.ts';

/** A coordinator that reacts to metadata changes. The broker calls it after its configs and replicas have followed. */
export interface MetadataFollower {
  follow(delta: MetadataDelta, image: MetadataImage): void;
}

/**
 * Calls `tell` for each shard on this broker: at once, or when the shard has been loaded. `isLate` says that the
 * metadata may have changed again since.
 */
export function tellShards(
  shards: { readonly partitions: readonly number[]; loading(partition: number): Promise<void> | undefined },
  tell: (partition: number, isLate: boolean) => Promise<unknown>,
): void {
  for (const partition of shards.partitions)
    void (shards.loading(partition)?.then(() => tell(partition, true)) ?? tell(partition, false));
}
