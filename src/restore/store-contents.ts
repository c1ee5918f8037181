import { groupBy } from '../client/index.ts';
import { isValidTopicName } from '../metadata/index.ts';
import { failure, success, type ObjectStore, type Outcome } from '../object-store/index.ts';
import { keyOf, type ListedSegment, type RemoteSegment, type RemoteSegments } from '../remote-segments/index.ts';
import { decodeEpochs, decodeProducerSnapshot, type LogPrefix, type ProducerEntry } from '../storage/index.ts';
import { readHeartbeat, SNAPSHOT_KEY, type Heartbeat } from './cluster-objects.ts';
import { decodeClusterSnapshot, type ClusterSnapshot } from './cluster-snapshot.ts';
import { RestoreError, valueOf } from './restore-error.ts';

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
}

export interface StoreContents {
  readonly name: string;
  readonly snapshot: ClusterSnapshot | 'absent' | 'damaged';
  readonly heartbeat: Heartbeat | undefined;
  readonly partitions: readonly StoredPartition[];
  /** A sentence for each segment that cannot be used. */
  readonly damage: readonly string[];
  /** The number of segments whose upload or deletion was interrupted. */
  readonly unfinished: number;
}

/** Reads the snapshot, all manifests, and two indexes of each partition, but no records. Throws RestoreError. */
export async function readStoreContents(remote: RemoteSegments): Promise<StoreContents> {
  const { store } = remote;
  const heartbeat = valueOf(await readHeartbeat(store));
  const snapshot = await readSnapshot(store);
  const known = new Set(typeof snapshot === 'object' ? snapshot.topics.map(({ id }) => id) : []);
  const listed = valueOf(await remote.list('')).filter(
    ({ name }) => isValidTopicName(name.topic) && (name.partition < MAX_PARTITIONS || known.has(name.topicId)),
  );
  const damage: string[] = [];
  /** Throws if the store fails, because a restore must not take an outage for missing records. */
  const usable = <T>(outcome: Outcome<T>): T | undefined => {
    if (outcome.ok || (outcome.kind !== 'damaged' && outcome.kind !== 'absent')) return valueOf(outcome);
    damage.push(outcome.message);
    return undefined;
  };
  const complete = listed.filter(({ isComplete }) => isComplete);
  const segments = await inParallel(complete, async (each) => usable(await describe(remote, each)));
  const byPartition = groupBy(segments, ({ topicId, partition }) => `${topicId}/${partition}`);
  const partitions = await inParallel([...byPartition.values()], async (all) => {
    // After an unclean election, the segment with the highest offsets may belong to a log that was truncated.
    const left = [...all].sort((a, b) => lastEpochOf(a) - lastEpochOf(b) || a.endOffset - b.endOffset);
    for (let last = left.at(-1); last !== undefined; left.pop(), last = left.at(-1)) {
      const state = usable(await stateAfter(remote, last));
      if (state !== undefined) return { ...state, segments: left.sort((a, b) => a.startOffset - b.startOffset) };
    }
    return undefined;
  });
  const unfinished = listed.length - complete.length;
  return { name: store.name, snapshot, heartbeat, partitions, damage: damage.sort(), unfinished };
}

const lastEpochOf = ({ leaderEpochs }: RemoteSegment): number => leaderEpochs.at(-1)?.epoch ?? -1;

async function readSnapshot(store: ObjectStore): Promise<StoreContents['snapshot']> {
  const read = await store.get(SNAPSHOT_KEY);
  if (!read.ok && read.kind === 'absent') return 'absent';
  const snapshot = await decodeClusterSnapshot(valueOf(read).bytes);
  if (snapshot === 'newer')
    throw new RestoreError(`${SNAPSHOT_KEY} in ${store.name} is from a later release of Ottla: restore with that one`);
  return snapshot;
}

async function describe(remote: RemoteSegments, { name, sizeInBytes }: ListedSegment): Promise<Outcome<RemoteSegment>> {
  const segment = await remote.describe(name);
  if (!segment.ok || segment.value.sizeInBytes === sizeInBytes) return segment;
  return failure('damaged', `${keyOf(name, 'log')} has ${sizeInBytes} bytes instead of ${segment.value.sizeInBytes}`);
}

async function stateAfter(
  remote: RemoteSegments,
  segment: RemoteSegment,
): Promise<Outcome<Omit<StoredPartition, 'segments'>>> {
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
