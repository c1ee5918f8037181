/** Tells from the objects in a store whether a cluster may claim it. */
import type { MetadataImage } from '../../../metadata/index.ts';
import { DONE, failure, success, type Outcome, type StoreFailure } from '../../../adapters/object-store/index.ts';
import { keyOf, parseKey, type RemoteSegment, type RemoteSegments } from '../../remote-segments/index.ts';
import { REMOTE_METADATA_TOPIC } from '../../../replication/index.ts';
import type { MetadataLog } from '../../tiered/index.ts';
import { CONFIRMATION_KEY, HEARTBEAT_KEY, readHeartbeat } from '../cluster-objects.ts';
import { readLastEarlier, readSnapshot } from '../stored-snapshots.ts';

/** The number of partitions whose newest segment is looked for. */
const SAMPLED_PARTITIONS = 10;
const SEGMENTS = 'the segments that this cluster has uploaded';

export interface ClusterView {
  readonly remote: RemoteSegments;
  readonly image: MetadataImage;
  readonly metadata: Pick<MetadataLog, 'catalog' | 'catchUp' | 'catchUpAll'>;
  /** Whether a log on this broker starts before its first local segment. */
  readonly hasRemoteRecords: boolean;
  /** See `FolderOrigin.hasUsedStoreFolder`. */
  readonly hasUsedStoreFolder: boolean;
}

export function ofOtherCluster(
  { remote, image }: Pick<ClusterView, 'remote' | 'image'>,
  clusterId?: string,
): StoreFailure {
  const which = clusterId === undefined ? '' : clusterId === image.clusterId ? ' with the same id' : ` (${clusterId})`;
  return failure(
    'conflict',
    `${remote.store.name} belongs to another cluster${which}, so this one does not change it: use another prefix, or continue that cluster with \`ottla restore\``,
  );
}

/**
 * Succeeds if the store has no other cluster's objects, and does not lack those of this one.
 * @param claimedBy the cluster id in a claim that may be another cluster's; the store must then have objects of this one
 */
export async function checkContent(view: ClusterView, claimedBy?: string): Promise<Outcome> {
  const hasOwnSnapshot = await checkSnapshot(view);
  if (!hasOwnSnapshot.ok) return hasOwnSnapshot;
  const hasSegments = await checkSegments(view);
  if (!hasSegments.ok) return hasSegments;
  return hasOwnSnapshot.value || hasSegments.value ? DONE : checkListing(view, claimedBy);
}

/** The value is false if there is no snapshot. Many clusters have an id from the same example, but topic ids are random. */
async function checkSnapshot(view: ClusterView): Promise<Outcome<boolean>> {
  const { remote, image } = view;
  const current = await readSnapshot(remote.store);
  if (!current.ok) return current;
  if (current.value === 'newer') return ofOtherCluster(view);
  const found =
    typeof current.value === 'object' ? success({ snapshot: current.value }) : await readLastEarlier(remote.store);
  if (!found.ok) return found;
  if (found.value === undefined) return success(false);
  const { clusterId, topics } = found.value.snapshot;
  const isOwn = clusterId === image.clusterId && topics.some(({ id }) => image.topics.byId(id) !== undefined);
  return isOwn ? success(true) : ofOtherCluster(view, clusterId);
}

/** Fails if the store lacks the recorded segments, as a wrong location does. The value is false if none is recorded, or their loss is confirmed. */
export async function checkSegments(view: ClusterView): Promise<Outcome<boolean>> {
  const { remote, metadata } = view;
  if (!(await metadata.catchUpAll()))
    return failure(
      'unreachable',
      `${remote.store.name} is not claimed before all of ${REMOTE_METADATA_TOPIC} can be read`,
    );
  const newest = metadata.catalog.partitions().flatMap(({ readable }) => readable.sorted.slice(-1));
  const keys = newest.slice(0, SAMPLED_PARTITIONS).map((segment) => keyOf(segment, 'log'));
  for (const key of keys) {
    const found = await remote.store.head(key);
    if (found.ok) return success(true);
    if (found.kind !== 'absent') return found;
  }
  const confirmed = keys.length === 0 ? DONE : await checkConfirmed(view, `${SEGMENTS}, such as ${keys[0]}`);
  return confirmed.ok ? success(false) : confirmed;
}

interface Upload {
  readonly segment: RemoteSegment;
  /** Of the manifest, which an upload writes last. */
  readonly key: string;
  readonly finishedMs: number;
}

export function lastUpload(catalog: MetadataLog['catalog']): Upload | undefined {
  let last: RemoteSegment | undefined;
  const finishedAt = (segment: RemoteSegment | undefined): number =>
    (segment && catalog.entryOf(segment)?.changedMs) ?? -Infinity;
  for (const { readable } of catalog.partitions()) {
    const segment = readable.sorted.at(-1);
    if (finishedAt(segment) > finishedAt(last)) last = segment;
  }
  return last && { segment: last, key: keyOf(last, 'rsm-manifest'), finishedMs: finishedAt(last) };
}

/**
 * Fails for an older copy of the store, which has the same claim: it lacks the last upload, and its heartbeat precedes that upload.
 * A store that has only lost an object has a later heartbeat.
 */
export async function checkCurrent({ store }: RemoteSegments, metadata: ClusterView['metadata']): Promise<Outcome> {
  const { catalog } = metadata;
  const last = lastUpload(catalog);
  if (last === undefined) return DONE;
  const { segment, key } = last;
  const found = await store.head(key);
  if (found.ok) return DONE;
  if (found.kind !== 'absent') return found;
  const heartbeat = await readHeartbeat(store);
  if (!heartbeat.ok) return heartbeat;
  // Another broker may have deleted the segment.
  await metadata.catchUp(segment);
  const entry = catalog.entryOf(segment);
  if (entry?.state !== 'copy finished' || (heartbeat.value?.sentAt ?? Infinity) >= entry.changedMs) return DONE;
  return failure(
    'conflict',
    `${store.name} is an older copy that lacks ${key}, so no segment is uploaded there: correct the location or mount it. To continue without the newer segments, delete ${HEARTBEAT_KEY}`,
  );
}

async function checkListing(view: ClusterView, claimedBy: string | undefined): Promise<Outcome> {
  const { remote, image, metadata, hasRemoteRecords, hasUsedStoreFolder } = view;
  const neighbours = new Set<string>();
  let isUsed = claimedBy !== undefined;
  for await (const page of remote.store.list('')) {
    if (!page.ok) return page;
    for (const { name, kind } of page.value.flatMap(({ key }) => parseKey(key) ?? [])) {
      if (image.topics.byId(name.topicId) !== undefined || metadata.catalog.of(name) !== undefined) return DONE;
      if (isUsed || kind !== 'rsm-manifest' || neighbours.has(name.topicId)) continue;
      const described = await remote.describe(name);
      if (described.ok || described.kind === 'damaged') isUsed = true;
      else if (described.kind === 'conflict') neighbours.add(name.topicId);
      else if (described.kind !== 'absent') return described;
    }
  }
  if (isUsed) return ofOtherCluster(view, claimedBy);
  if (hasRemoteRecords) return checkConfirmed(view, SEGMENTS);
  return hasUsedStoreFolder ? checkConfirmed(view, 'the objects that this cluster has written') : DONE;
}

/** For a store that lacks objects of the cluster. */
async function checkConfirmed({ remote: { store } }: ClusterView, lacking: string): Promise<Outcome> {
  const found = await store.head(CONFIRMATION_KEY);
  if (found.ok) return DONE;
  if (found.kind !== 'absent') return found;
  return failure(
    'conflict',
    `${store.name} lacks ${lacking}, so nothing is written there: correct the location or mount it. If they are lost, create the empty object ${CONFIRMATION_KEY}`,
  );
}
