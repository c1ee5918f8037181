import type { MetadataRecord } from './record.ts';

/** Finalized feature levels by name. Features at level 0 are not finalized and not included. */
export type Features = ReadonlyMap<string, number>;

/** The feature that determines the records in the metadata log (KIP-584, KIP-778). */
export const METADATA_VERSION = 'metadata.version';
/**
 * The feature that determines where the voters of the quorum are stored (KIP-853): at level 0 in the configs, from
 * level 1 on in the metadata log. Its level is in a control record, not in a feature record.
 */
export const KRAFT_VERSION = 'kraft.version';
/** The feature that determines the transaction protocol and the format of its records (KIP-890). */
export const TRANSACTION_VERSION = 'transaction.version';
/** The feature that enables the consumer group protocol (KIP-848). */
export const GROUP_VERSION = 'group.version';
/** The feature that enables share groups (KIP-932), and from level 2 their dead-letter topics (KIP-1191). */
export const SHARE_VERSION = 'share.version';
/** The feature that enables streams groups (KIP-1071). */
export const STREAMS_VERSION = 'streams.version';
export const ELIGIBLE_LEADER_REPLICAS_VERSION = 'eligible.leader.replicas.version';

export interface ServedFeature {
  readonly name: string;
  /** The levels that this release supports. */
  readonly min: number;
  readonly max: number;
  /** The level in a new cluster. */
  readonly initial: number;
  /** The minimum levels of other features that any level above 0 requires. */
  readonly needs?: Readonly<Record<string, number>>;
}

/** The features that this release supports, in the order of their records in a new log. */
export const SERVED_FEATURES: readonly ServedFeature[] = [
  { name: METADATA_VERSION, min: 7, max: 33, initial: 33 },
  { name: TRANSACTION_VERSION, min: 0, max: 2, initial: 2 },
  { name: GROUP_VERSION, min: 0, max: 1, initial: 1 },
  { name: ELIGIBLE_LEADER_REPLICAS_VERSION, min: 0, max: 1, initial: 1, needs: { [METADATA_VERSION]: 23 } },
  { name: SHARE_VERSION, min: 0, max: 2, initial: 2 },
  { name: STREAMS_VERSION, min: 0, max: 1, initial: 1 },
];

/**
 * The features with which this broker registers in a cluster of Apache Kafka controllers, which admit only brokers that support
 * every finalized feature.
 */
export const REGISTERED_FEATURES: readonly Pick<ServedFeature, 'name' | 'min' | 'max'>[] = [
  ...SERVED_FEATURES,
  { name: KRAFT_VERSION, min: 0, max: 1 },
];

/**
 * The finalized features that prevent this release from joining the cluster, as text for messages. Empty if there are
 * none.
 */
export function unsupportedFeatures(features: Features): string {
  return [...features]
    .filter(([name, level]) => level > (REGISTERED_FEATURES.find((feature) => feature.name === name)?.max ?? 0))
    .map(([name, level]) => `${name} ${level}`)
    .join(', ');
}

/** If a feature is below `level`, returns a sentence for error messages that says how to raise it. */
export function missingFeature(features: Features, name: string, level: number): string | undefined {
  const current = features.get(name) ?? 0;
  if (current >= level) return undefined;
  return `${name} is ${current}; raise it with \`ottla cluster features upgrade ${name}=${level} --execute\`.`;
}

export function servedFeature(name: string): ServedFeature | undefined {
  return SERVED_FEATURES.find((feature) => feature.name === name);
}

/** The levels that these records set. */
export function featuresIn(records: readonly MetadataRecord[]): Features {
  const delta = new FeaturesDelta(new Map());
  for (const { type, value } of records) if (type === 'FeatureLevelRecord') delta.set(value.name, value.featureLevel);
  return delta.apply();
}

/** The levels of metadata.version that added records or fields (Kafka's MetadataVersion). */
const METADATA_CHANGES = [8, 11, 13, 14, 15, 17, 23, 30, 32, 33];

/** Whether a log written at the higher level may contain records that a reader at the lower level cannot read. */
export function isMetadataChanged(higher: number, lower: number): boolean {
  return METADATA_CHANGES.some((level) => lower < level && level <= higher);
}

/** Applies feature records to the features of an image. */
export class FeaturesDelta {
  readonly #before: Features;
  readonly #changed = new Map<string, number>();

  constructor(before: Features) {
    this.#before = before;
  }

  /** The new levels by name; 0 if a feature is no longer finalized. */
  get changed(): Features {
    return this.#changed;
  }

  /** Ignores kraft.version, whose level is in control records: Kafka 4.0 wrongly wrote a feature record too (KAFKA-18979). */
  set(name: string, level: number): void {
    if (name !== KRAFT_VERSION) this.#changed.set(name, level);
  }

  apply(): Features {
    if (this.#changed.size === 0) return this.#before;
    const after = new Map(this.#before);
    for (const [name, level] of this.#changed) {
      if (level === 0) after.delete(name);
      else after.set(name, level);
    }
    return after;
  }
}
