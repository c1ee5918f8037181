/** The objects that describe the cluster. No topic's folder has the name `_cluster`, because those end with a topic id. */
import { failure, success, type ObjectStore, type Outcome } from '../../adapters/object-store/index.ts';

export const CLAIM_KEY = '_cluster/claim.json';
export const HEARTBEAT_KEY = '_cluster/heartbeat.json';
/** The heartbeat of a broker that waits for `__remote_log_metadata`, the claim or a controller. Only a restore reads it. */
export const WAITING_KEY = '_cluster/waiting.json';
/** With this object, an operator confirms a location that lacks the cluster's segments. */
export const CONFIRMATION_KEY = '_cluster/use-this-location';
export const HOLD_KEY = '_cluster/hold.json';
export const SNAPSHOT_KEY = '_cluster/snapshot.json.gz';
/** Earlier snapshots, each named by the time of its replacement. */
export const EARLIER_SNAPSHOTS = '_cluster/snapshots/';

/** True on `__remote_log_metadata` after a restore with `--read-only`: a store of Apache Kafka has no claim that protects it. */
export const READ_ONLY_CONFIG = 'remote.log.copy.disable';

/** The cluster that may write to the store. */
export interface Claim {
  readonly clusterId: string;
  /** The id of `__remote_log_metadata`. It is random, whereas many clusters have a cluster id from the same example. */
  readonly metadataTopicId: string;
  /** The incarnation id of the broker that has written the claim. A copy of the cluster has the same ids, but other processes. */
  readonly holder?: string | undefined;
  /** When it did so, ms since the epoch. */
  readonly since?: number | undefined;
}

/** The longest time between two heartbeats, ms. A start or a restore after a crash waits for longer than this. */
export const MAX_HEARTBEAT_MS = 30_000;

/** Shows that the cluster runs. */
export interface Heartbeat {
  /** When its snapshot was last known to be current, ms since the epoch. */
  readonly at: number;
  /** The time until the next one, ms; 0 if the cluster has stopped. */
  readonly nextInMs: number;
  /** ms since the epoch. This field and the next are absent in what release 0.1.0 wrote. */
  readonly sentAt?: number | undefined;
  /** The incarnation id of the broker. */
  readonly writer?: string | undefined;
}

/** Keeps all clusters from deleting objects, because a copy of the data folders may need them. */
export interface Hold {
  /** ms since the epoch */
  readonly until: number;
  readonly reason: string;
  /** From `until` to this time, deletions are only delayed. */
  readonly delaysUntil: number;
}

export const jsonBytes = (value: Claim | Heartbeat | Hold): Buffer => Buffer.from(`${JSON.stringify(value)}\n`);

/** The value is undefined if the store has no claim. `version` is the condition for replacing it. */
export async function readClaim(
  store: ObjectStore,
): Promise<Outcome<(Claim & { readonly version: string }) | undefined>> {
  const read = await store.get(CLAIM_KEY);
  if (!read.ok) return read.kind === 'absent' ? success(undefined) : read;
  const { clusterId, metadataTopicId, holder, since } = fieldsOf(read.value.bytes);
  const ofBroker = { holder: textOf(holder), since: typeof since === 'number' ? since : undefined };
  return typeof clusterId === 'string' && typeof metadataTopicId === 'string'
    ? success({ clusterId, metadataTopicId, ...ofBroker, version: read.value.version })
    : failure('damaged', `${CLAIM_KEY} in ${store.name} is damaged; delete it if no other cluster uses this storage`);
}

/** The value is undefined if the object is absent or damaged. */
export async function readHeartbeat(store: ObjectStore, key = HEARTBEAT_KEY): Promise<Outcome<Heartbeat | undefined>> {
  const read = await store.get(key);
  if (!read.ok) return read.kind === 'absent' ? success(undefined) : read;
  const { at, nextInMs, sentAt, writer } = fieldsOf(read.value.bytes);
  if (typeof at !== 'number' || typeof nextInMs !== 'number') return success(undefined);
  return success({ at, nextInMs, sentAt: typeof sentAt === 'number' ? sentAt : at, writer: textOf(writer) });
}

/** The value is undefined if the object is absent. A damaged one holds for ever. */
export async function readHold(store: ObjectStore): Promise<Outcome<Hold | undefined>> {
  const read = await store.get(HOLD_KEY);
  if (!read.ok) return read.kind === 'absent' ? success(undefined) : read;
  const { until, reason, delaysUntil } = fieldsOf(read.value.bytes);
  return success({
    until: typeof until === 'number' ? until : Infinity,
    reason: textOf(reason) ?? `${HOLD_KEY} exists`,
    delaysUntil: typeof delaysUntil === 'number' ? delaysUntil : 0,
  });
}

const textOf = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);

function fieldsOf(bytes: Buffer): Readonly<Record<string, unknown>> {
  try {
    return { ...(JSON.parse(bytes.toString()) as object) };
  } catch {
    return {};
  }
}
