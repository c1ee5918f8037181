import { promisify } from 'node:util';
import { gunzip, gunzipSync, gzip, gzipSync } from 'node:zlib';
import { mapInSlices, type Clock } from '../../base/index.ts';
import type { CommittedOffset } from '../../client/index.ts';
import type { MetadataRecord } from '../../metadata/index.ts';
import { jsonPieces } from './json-pieces.ts';

const VERSION = 1;
/** Below the longest string of V8. */
const MAX_BYTES = 500 * 1024 * 1024;
/** Less than this is compressed without the thread pool: it takes a fraction of a millisecond, and simulations stay repeatable. */
const SMALL_BYTES = 8 * 1024;

export interface SavedPartition {
  readonly leaderEpoch: number;
  /** The log start offset. Remote segments may begin before it. */
  readonly start: number;
  /** The high watermark. */
  readonly end: number;
}

export interface SavedTopic {
  readonly name: string;
  readonly id: string;
  readonly replicationFactor: number;
  readonly configs: Readonly<Record<string, string>>;
  readonly partitions: readonly SavedPartition[];
}

/** A record of `_schemas`, with key and value in base64. */
export interface SavedRecord {
  readonly timestampMs: number;
  readonly key: string | null;
  readonly value: string | null;
}

export interface SavedGroup {
  readonly id: string;
  readonly offsets: readonly CommittedOffset[];
}

/** What a broker applies to topics without their own retention. -1 means no limit. */
export interface Retention {
  readonly ms: number;
  readonly bytes: number;
  /** Whether `cleanup.policy` includes `delete`. */
  readonly deletes: boolean;
}

/** The topic configs that keep every record which one of the brokers would keep. Without brokers, they keep everything. */
export function longestRetention(brokers: readonly Retention[]): Record<string, string> {
  const longest = (limits: readonly number[]): string => String(limits.includes(-1) ? -1 : Math.max(-1, ...limits));
  return {
    'retention.ms': longest(brokers.map(({ ms }) => ms)),
    'retention.bytes': longest(brokers.map(({ bytes }) => bytes)),
    ...(brokers.some(({ deletes }) => !deletes) && { 'cleanup.policy': '' }),
  };
}

export type SnapshotPart = 'end offsets' | 'schemas' | 'committed offsets';

/** What a restore needs besides the remote segments. It contains no secret. */
export interface ClusterState {
  readonly topics: readonly SavedTopic[];
  /** By broker id. Absent in what release 0.1.0 wrote. */
  readonly brokerRetention?: Readonly<Record<string, Retention>>;
  /** The ids of segments in the store that belong to another history of the cluster. Absent in what release 0.1.0 wrote. */
  readonly foreignSegments?: readonly string[];
  /** Features, ACLs, quotas, and the dynamic configs of the cluster and of groups. */
  readonly metadata: readonly MetadataRecord[];
  readonly nextProducerId: number;
  readonly schemas: readonly SavedRecord[];
  readonly groups: readonly SavedGroup[];
  /** Only names, so that a restore can say what is missing. */
  readonly users: readonly string[];
  readonly shareGroups: readonly string[];
  /** Kafka's numbers of the security protocols of the listeners. Absent in what releases up to 0.6.0 wrote. */
  readonly securityProtocols?: readonly number[];
  /** The parts that could not be read whole, and have earlier values. Absent in what release 0.1.0 wrote. */
  readonly unavailable?: readonly SnapshotPart[];
}

export interface ClusterSnapshot extends ClusterState {
  readonly clusterId: string;
  /** When the topics were read from the metadata, ms since the epoch. */
  readonly takenAt: number;
}

/** JSON in gzip, whose checksum shows damage. */
export async function encodeClusterSnapshot(snapshot: ClusterSnapshot, clock: Clock): Promise<Buffer> {
  const pieces = jsonPieces({ version: VERSION, ...snapshot });
  const text = Buffer.concat(await mapInSlices(clock, pieces, (piece) => Buffer.from(piece)));
  return text.length < SMALL_BYTES ? gzipSync(text) : promisify(gzip)(text);
}

const unzip = async (bytes: Buffer, options = { maxOutputLength: MAX_BYTES }): Promise<Buffer> =>
  bytes.length < SMALL_BYTES ? gunzipSync(bytes, options) : promisify(gunzip)(bytes, options);

export async function decodeClusterSnapshot(bytes: Buffer): Promise<ClusterSnapshot | 'damaged' | 'newer'> {
  const decoded = await unzip(bytes)
    .then((text) => JSON.parse(text.toString()) as (ClusterSnapshot & { readonly version: unknown }) | null)
    .catch(() => null);
  if (typeof decoded?.version !== 'number') return 'damaged';
  if (decoded.version > VERSION) return 'newer';
  const { topics, metadata, schemas, groups, users, shareGroups } = decoded;
  return [topics, metadata, schemas, groups, users, shareGroups].every(Array.isArray) ? decoded : 'damaged';
}
