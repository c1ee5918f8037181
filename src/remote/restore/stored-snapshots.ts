/** The current snapshot in a store, and the earlier ones. */
import { isoTime } from '../../base/index.ts';
import { DONE, listAll, success, type ObjectStore, type Outcome } from '../../adapters/object-store/index.ts';
import { EARLIER_SNAPSHOTS, SNAPSHOT_KEY } from './cluster-objects.ts';
import { decodeClusterSnapshot, type ClusterSnapshot } from './cluster-snapshot.ts';

const SUFFIX = '.json.gz';
const KEPT_NEWEST = 24;
/** Restarts can replace all of the newest, so the first snapshot of this many days stays too. */
const KEPT_DAYS = 14;
const NAME = /^(\d{4}-\d\d-\d\dT\d\d)-(\d\d)-(\d\d\.\d{3}Z)$/;

export type StoredSnapshot = ClusterSnapshot | 'absent' | 'damaged' | 'newer';

/** The name of an earlier snapshot is the time of its replacement, without colons, which Windows forbids in files. */
const nameAt = (ms: number): string => isoTime(ms).replaceAll(':', '-');

/** In the form of `isoTime`, which sorts by time. */
export const replacedAt = (name: string): string => name.replace(NAME, '$1:$2:$3');

const keyOf = (name: string): string => EARLIER_SNAPSHOTS + name + SUFFIX;

/** @param name of an earlier snapshot; by default the current one is read */
export async function readSnapshot(store: ObjectStore, name?: string): Promise<Outcome<StoredSnapshot>> {
  const read = await store.get(name === undefined ? SNAPSHOT_KEY : keyOf(name));
  if (!read.ok) return read.kind === 'absent' ? success('absent') : read;
  return success(await decodeClusterSnapshot(read.value.bytes));
}

/** Their names, oldest first. */
export async function earlierSnapshots(store: ObjectStore): Promise<Outcome<string[]>> {
  const listed = await listAll(store, EARLIER_SNAPSHOTS);
  if (!listed.ok) return listed;
  const names = listed.value.map(({ key }) => key.slice(EARLIER_SNAPSHOTS.length, -SUFFIX.length));
  return success(names.filter((name) => NAME.test(name)));
}

/** The newest earlier snapshot that can be read. */
export async function readLastEarlier(
  store: ObjectStore,
): Promise<Outcome<{ readonly name: string; readonly snapshot: ClusterSnapshot } | undefined>> {
  const names = await earlierSnapshots(store);
  if (!names.ok) return names;
  for (const name of names.value.reverse()) {
    const read = await readSnapshot(store, name);
    if (!read.ok) return read;
    if (typeof read.value === 'object') return success({ name, snapshot: read.value });
  }
  return success(undefined);
}

/** Keeps a snapshot that is about to be replaced. Old ones stay if they cannot be deleted. */
export async function keepEarlier(store: ObjectStore, bytes: Buffer, now: number): Promise<Outcome> {
  const written = await store.put(keyOf(nameAt(now)), bytes);
  if (!written.ok) return written;
  const names = await earlierSnapshots(store);
  for (const name of names.ok ? outdated(names.value) : []) if (!(await store.delete(keyOf(name))).ok) break;
  return DONE;
}

function outdated(names: readonly string[]): string[] {
  const dayOf = (name = ''): string => name.slice(0, name.indexOf('T'));
  const daily = new Set(names.filter((name, i) => dayOf(name) !== dayOf(names[i - 1])).slice(-KEPT_DAYS));
  return names.slice(0, -KEPT_NEWEST).filter((name) => !daily.has(name));
}
