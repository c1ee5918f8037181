import { isoTime } from '../../base/index.ts';
import { isValidTopicName } from '../../metadata/index.ts';
import { failure, success, type ObjectStore, type Outcome } from '../../adapters/object-store/index.ts';
import { keyOf, type ListedSegment, type RemoteSegment, type RemoteSegments } from '../remote-segments/index.ts';
import { decodeEpochs, decodeProducerSnapshot, type LogPrefix, type ProducerEntry } from '../../storage/index.ts';
import { compareSegments, Coverage, hasTransactionIndexes, newestSegments, openAtGap } from '../tiered/index.ts';
import { readHeartbeat, type Heartbeat } from './cluster-objects.ts';
import type { ClusterSnapshot } from './cluster-snapshot.ts';
import { undoneSegments } from './histories.ts';
import { RestoreError, valueOf } from './restore-error.ts';
import { earlierSnapshots, readLastEarlier, readSnapshot, replacedAt } from './stored-snapshots.ts';

const PARALLEL_REQUESTS = 32;
/** Kafka's limit for the partitions of one request to create topics. A higher number in a key is taken for damage. */
const MAX_PARTITIONS = 10_000;

/** The remote segments of a partition, and the state of its log after the last of them. */
export interface StoredPartition extends Pick<LogPrefix, 'epochs' | 'producerSnapshot'> {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  /** By start offset. */
  readonly segments: readonly RemoteSegment[];
  readonly end: number;
  readonly producers: readonly ProducerEntry[];
  /** The first offsets of transactions whose outcome is lost with a missing segment. */
  readonly openAtGaps: readonly number[];
}

export interface StoreContents {
  readonly name: string;
  readonly snapshot: ClusterSnapshot | 'absent' | 'damaged';
  /** Set if `snapshot` is an earlier one: it was chosen, or it stands in for a current one that is absent or damaged. */
  readonly earlier: { readonly name: string; readonly because: 'chosen' | 'absent' | 'damaged' } | undefined;
  /** The names of all earlier snapshots, oldest first. */
  readonly earlierNames: readonly string[];
  readonly heartbeat: Heartbeat | undefined;
  /** Segments that the cluster did not serve at the time of the snapshot. */
  readonly foreign: readonly RemoteSegment[];
  readonly partitions: readonly StoredPartition[];
  /** A sentence for each segment that cannot be used. */
  readonly damage: readonly string[];
  /** The number of segments whose upload or deletion was interrupted. */
  readonly unfinished: number;
}

/**
 * Reads the snapshot, all manifests, and two indexes of each partition, but no records. Throws RestoreError.
 * @param chosen the name of an earlier snapshot; segments that were uploaded after its replacement are then foreign
 */
export async function readStoreContents(remote: RemoteSegments, chosen?: string): Promise<StoreContents> {
  const { store } = remote;
  const earlierNames = valueOf(await earlierSnapshots(store));
  if (chosen !== undefined && !earlierNames.includes(chosen))
    throw new RestoreError(
      `${store.name} has no snapshot ${chosen}; it has ${earlierNames.join(', ') || 'no earlier ones'}`,
    );
  const { snapshot, earlier } = await findSnapshot(store, chosen);
  const heartbeat = earlier === undefined ? valueOf(await readHeartbeat(store)) : undefined;
  const known = new Set(typeof snapshot === 'object' ? snapshot.topics.map(({ id }) => id) : []);
  const listed = valueOf(await remote.list('')).filter(
    ({ name }) => isValidTopicName(name.topic) && (name.partition < MAX_PARTITIONS || known.has(name.topicId)),
  );
  const damage: string[] = [];
  /** Throws if the store fails, because a restore must not take an outage for missing records. */
  const usable = <T>(outcome: Outcome<T>): T | undefined => {
    if (!outcome.ok && outcome.kind === 'conflict') return undefined;
    if (outcome.ok || (outcome.kind !== 'damaged' && outcome.kind !== 'absent')) return valueOf(outcome);
    damage.push(outcome.message);
    return undefined;
  };
  const complete = listed.filter(({ isComplete }) => isComplete);
  const segments = await inParallel(complete, async (each) => usable(await describe(remote, each)));
  const listedForeign = new Set(typeof snapshot === 'object' ? snapshot.foreignSegments : []);
  const isForeign = ({ id, eventTimestampMs }: RemoteSegment): boolean =>
    listedForeign.has(id) || (chosen !== undefined && isoTime(eventTimestampMs) >= replacedAt(chosen));
  const foreign = segments.filter(isForeign);
  const described = new Set(segments.map(({ id }) => id));
  const remnants = await inParallel(
    listed.filter(({ name }) => !described.has(name.id)),
    async ({ name }) => {
      const segment = await remote.describe(name);
      if (!segment.ok) return ['absent', 'damaged', 'conflict'].includes(segment.kind) ? undefined : valueOf(segment);
      return !isForeign(segment.value) && valueOf(await hasTransactionIndexes(remote, segment.value))
        ? segment.value
        : undefined;
    },
  );
  const partitionOf = ({ topicId, partition }: RemoteSegment): string => `${topicId}/${partition}`;
  const byPartition = Map.groupBy(
    segments.filter((each) => !isForeign(each)),
    partitionOf,
  );
  const remnantsOf = Map.groupBy(remnants, partitionOf);
  const partitions = await inParallel([...byPartition], async ([key, all]) => {
    const undone = undoneSegments(all);
    for (const each of undone) foreign.push(each);
    return readPartition(
      all.filter((each) => !undone.has(each)),
      remnantsOf.get(key) ?? [],
      async (segment) => usable(await stateAfter(remote, segment)),
    );
  });
  const unfinished = listed.length - complete.length;
  return {
    name: store.name,
    snapshot,
    earlier,
    earlierNames,
    heartbeat,
    foreign,
    partitions,
    damage: damage.sort(),
    unfinished,
  };
}

async function findSnapshot(
  store: ObjectStore,
  chosen: string | undefined,
): Promise<Pick<StoreContents, 'snapshot' | 'earlier'>> {
  const snapshot = valueOf(await readSnapshot(store, chosen));
  if (snapshot === 'newer')
    throw new RestoreError(`the snapshot in ${store.name} is from a later release of Ottla: restore with that one`);
  if (typeof snapshot === 'object')
    return { snapshot, earlier: chosen === undefined ? undefined : { name: chosen, because: 'chosen' } };
  if (chosen !== undefined) throw new RestoreError(`the snapshot ${chosen} in ${store.name} is ${snapshot}`);
  const last = valueOf(await readLastEarlier(store));
  return last === undefined
    ? { snapshot, earlier: undefined }
    : { snapshot: last.snapshot, earlier: { name: last.name, because: snapshot } };
}

type StateAfter = Omit<StoredPartition, 'segments' | 'openAtGaps'>;

/**
 * Leaves out the segments whose producer state is needed and cannot be read.
 * @param remnants segments that have lost their records, but not their indexes
 */
async function readPartition(
  all: readonly RemoteSegment[],
  remnants: readonly RemoteSegment[],
  readState: (segment: RemoteSegment) => Promise<StateAfter | undefined>,
): Promise<StoredPartition | undefined> {
  const left = newestSegments(all);
  let state: StateAfter | undefined;
  while (left[0] !== undefined && (state = await readState(left[0])) === undefined) left.shift();
  if (state === undefined) return undefined;
  const segments = left.sort(compareSegments);
  const unreadable = new Set<RemoteSegment>();
  const producersAfter = async (segment: RemoteSegment): Promise<readonly ProducerEntry[]> => {
    const read = await readState(segment);
    if (read === undefined) unreadable.add(segment);
    return read?.producers ?? [];
  };
  const indexed = new Coverage(
    [...segments, ...remnants].sort(compareSegments),
    state.epochs,
    segments[0]?.startOffset ?? 0,
  );
  const openAtGaps = new Set<number>();
  for (const gap of indexed.gapsBefore(state.end))
    for (const offset of openTransactions((await openAtGap(indexed, gap, producersAfter)).undecided))
      openAtGaps.add(offset);
  const isReadable = (segment: RemoteSegment): boolean => !unreadable.has(segment);
  return unreadable.size === 0
    ? { ...state, segments, openAtGaps: [...openAtGaps] }
    : readPartition(segments.filter(isReadable), remnants.filter(isReadable), readState);
}

/** Their first offsets. */
export const openTransactions = (producers: readonly ProducerEntry[]): number[] =>
  producers.map(({ currentTransactionFirstOffset }) => currentTransactionFirstOffset).filter((offset) => offset >= 0);

async function describe(remote: RemoteSegments, { name, sizeInBytes }: ListedSegment): Promise<Outcome<RemoteSegment>> {
  const segment = await remote.describe(name);
  if (!segment.ok || segment.value.sizeInBytes === sizeInBytes) return segment;
  return failure('damaged', `${keyOf(name, 'log')} has ${sizeInBytes} bytes instead of ${segment.value.sizeInBytes}`);
}

async function stateAfter(remote: RemoteSegments, segment: RemoteSegment): Promise<Outcome<StateAfter>> {
  const ofEpochs = await remote.index(segment, 'leaderEpoch');
  if (!ofEpochs.ok) return ofEpochs;
  const ofProducers = await remote.index(segment, 'producerSnapshot');
  if (!ofProducers.ok) return ofProducers;
  const [epochs, producers] = [decodeEpochs(ofEpochs.value), decodeProducerSnapshot(ofProducers.value)];
  if (!Array.isArray(epochs) || typeof producers === 'string')
    return failure('damaged', `${keyOf(segment, 'indexes')} is damaged`);
  const { topic, topicId, partition, endOffset } = segment;
  return success({
    topic,
    topicId,
    partition,
    end: endOffset + 1,
    epochs,
    producers,
    producerSnapshot: ofProducers.value,
  });
}

/** Returns the defined results in the order of the items. Starts no more work after a rejection. */
async function inParallel<T, R>(items: readonly T[], work: (item: T) => Promise<R | undefined>): Promise<R[]> {
  const results = new Array<R | undefined>(items.length);
  let next = 0;
  const worker = async (): Promise<void> => {
    for (let index = next++; index < items.length; index = next++) results[index] = await work(items[index] as T);
  };
  await Promise.all(Array.from({ length: PARALLEL_REQUESTS }, worker)).finally(() => (next = items.length));
  return results.filter((result) => result !== undefined);
}
