import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import type { CommittedOffset } from '../client/index.ts';
import type { MetadataRecord } from '../metadata/index.ts';

const VERSION = 1;
/** Below the longest string of V8. */
const MAX_BYTES = 500 * 1024 * 1024;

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

/** What a restore needs besides the remote segments. It contains no secret. */
export interface ClusterState {
  readonly topics: readonly SavedTopic[];
  /** Retention that topics inherit from the static configs of the broker, if it differs from Kafka's default. */
  readonly staticRetention: Readonly<Record<string, string>>;
  /** Features, ACLs, quotas, and the dynamic configs of the cluster and of groups. */
  readonly metadata: readonly MetadataRecord[];
  readonly nextProducerId: number;
  readonly schemas: readonly SavedRecord[];
  readonly groups: readonly SavedGroup[];
  /** Only names, so that a restore can say what is missing. */
  readonly users: readonly string[];
  readonly shareGroups: readonly string[];
}

export interface ClusterSnapshot extends ClusterState {
  readonly clusterId: string;
  /** When the topics were read from the metadata, ms since the epoch. */
  readonly takenAt: number;
}

/** JSON in gzip, whose checksum shows damage. */
export const encodeClusterSnapshot = (snapshot: ClusterSnapshot): Promise<Buffer> =>
  promisify(gzip)(JSON.stringify({ version: VERSION, ...snapshot }));

export async function decodeClusterSnapshot(bytes: Buffer): Promise<ClusterSnapshot | 'damaged' | 'newer'> {
  const decoded = await promisify(gunzip)(bytes, { maxOutputLength: MAX_BYTES })
    .then((text) => JSON.parse(text.toString()) as (ClusterSnapshot & { readonly version: unknown }) | null)
    .catch(() => null);
  if (typeof decoded?.version !== 'number') return 'damaged';
  if (decoded.version > VERSION) return 'newer';
  const { topics, metadata, schemas, groups, users, shareGroups } = decoded;
  return [topics, metadata, schemas, groups, users, shareGroups].every(Array.isArray) ? decoded : 'damaged';
}
