/** The objects that describe the cluster. No topic's folder has the name `_cluster`, because those end with a topic id. */
import { failure, success, type ObjectStore, type Outcome } from '../object-store/index.ts';

export const CLAIM_KEY = '_cluster/claim.json';
export const HEARTBEAT_KEY = '_cluster/heartbeat.json';
export const SNAPSHOT_KEY = '_cluster/snapshot.json.gz';

/** True on `__remote_log_metadata` after a restore with `--read-only`: a store of Apache Kafka has no claim that protects it. */
export const READ_ONLY_CONFIG = 'remote.log.copy.disable';

/** The cluster that may write to the store. */
export interface Claim {
  readonly clusterId: string;
  /** The id of `__remote_log_metadata`. It is random, whereas many clusters have a cluster id from the same example. */
  readonly metadataTopicId: string;
}

/** Shows that the cluster runs, and that its snapshot was current at this time. */
export interface Heartbeat {
  /** ms since the epoch */
  readonly at: number;
  /** The time until the next one, ms; 0 if the cluster has stopped. */
  readonly nextInMs: number;
}

export const isSameClaim = (one: Claim, other: Claim): boolean =>
  one.clusterId === other.clusterId && one.metadataTopicId === other.metadataTopicId;

export const jsonBytes = (value: Claim | Heartbeat): Buffer => Buffer.from(`${JSON.stringify(value)}\n`);

export async function readClaim(store: ObjectStore): Promise<Outcome<Claim>> {
  const read = await store.get(CLAIM_KEY);
  if (!read.ok) return read;
  const { clusterId, metadataTopicId } = fieldsOf(read.value.bytes);
  return typeof clusterId === 'string' && typeof metadataTopicId === 'string'
    ? success({ clusterId, metadataTopicId })
    : failure('damaged', `${CLAIM_KEY} in ${store.name} is damaged; delete it if no other cluster uses this storage`);
}

/** The value is undefined if the object is absent or damaged. */
export async function readHeartbeat(store: ObjectStore): Promise<Outcome<Heartbeat | undefined>> {
  const read = await store.get(HEARTBEAT_KEY);
  if (!read.ok) return read.kind === 'absent' ? success(undefined) : read;
  const { at, nextInMs } = fieldsOf(read.value.bytes);
  return success(typeof at === 'number' && typeof nextInMs === 'number' ? { at, nextInMs } : undefined);
}

function fieldsOf(bytes: Buffer): Readonly<Record<string, unknown>> {
  try {
    return { ...(JSON.parse(bytes.toString()) as object) };
  } catch {
    return {};
  }
}
