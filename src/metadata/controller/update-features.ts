import { ErrorCode } from '../../wire/index.ts';
import type { UpdateFeaturesRequest } from '../../wire/messages/index.ts';
import { ConfigResourceType } from '../configs.ts';
import {
  ELIGIBLE_LEADER_REPLICAS_VERSION,
  isMetadataChanged,
  KRAFT_VERSION,
  METADATA_VERSION,
  servedFeature,
} from '../features.ts';
import type { MetadataRecord } from '../record.ts';
import type { Answer } from './apis.ts';
import { MIN_ISR } from './config-rules.ts';
import type { ControllerContext, Decision } from './context.ts';
import { refused } from './refusal.ts';

type Response = Answer<'updateFeatures'>;
type Update = UpdateFeaturesRequest['featureUpdates'][number];

/** Upgrade types (FeatureUpdate.UpgradeType). */
const UPGRADE = 1;
const SAFE_DOWNGRADE = 2;
const UNSAFE_DOWNGRADE = 3;

/**
 * UpdateFeatures (KIP-584, KIP-778): updates all features or none. Only responses of versions 0 and 1 contain a result
 * for each feature, and only on success.
 */
export function updateFeatures(context: ControllerContext, request: UpdateFeaturesRequest): Decision<Response> {
  const { featureUpdates, validateOnly } = request;
  // The last of duplicate features applies.
  const updates = new Map(featureUpdates.map((update) => [update.feature, update]));
  for (const update of updates.values()) {
    const problem = problemOf(context, update, updates);
    if (problem === undefined) continue;
    const errorMessage = `The update failed for all features since the following feature had an error: ${problem}`;
    return { records: [], response: refused(ErrorCode.INVALID_UPDATE_VERSION, errorMessage) };
  }
  const results = featureUpdates.map(({ feature }) => ({
    feature,
    errorCode: ErrorCode.NONE,
    errorMessage: 'NONE',
  }));
  const records = validateOnly ? [] : recordsOf(context, updates);
  return { records, response: { errorCode: ErrorCode.NONE, errorMessage: null, results } };
}

function recordsOf(context: ControllerContext, updates: ReadonlyMap<string, Update>): MetadataRecord[] {
  const records: MetadataRecord[] = [];
  if ((updates.get(ELIGIBLE_LEADER_REPLICAS_VERSION)?.maxVersionLevel ?? 0) > 0) records.push(...elrSafety(context));
  for (const { feature: name, maxVersionLevel: featureLevel } of updates.values())
    if (name !== KRAFT_VERSION) records.push({ type: 'FeatureLevelRecord', value: { name, featureLevel } });
  return records;
}

/**
 * Eligible leader replicas need a cluster-wide min.insync.replicas and none for single brokers. If no cluster-wide
 * value is set yet, it becomes the static value of this node.
 */
function elrSafety({ image, config }: ControllerContext): MetadataRecord[] {
  const resourceType = ConfigResourceType.broker;
  const record = (resourceName: string, value: string | null): MetadataRecord => ({
    type: 'ConfigRecord',
    value: { resourceType, resourceName, name: MIN_ISR, value },
  });
  const records: MetadataRecord[] = [];
  const configured = config.with({}).get(MIN_ISR);
  if (!image.configs.of(resourceType, '').has(MIN_ISR)) records.push(record('', String(configured)));
  for (const [{ type, name }, values] of image.configs)
    if (type === resourceType && name !== '' && values.has(MIN_ISR)) records.push(record(name, null));
  return records;
}

/** The reason why a feature cannot have a level, checked in the order of Kafka's FeatureControlManager. */
function problemOf(
  context: ControllerContext,
  { feature, maxVersionLevel: level, upgradeType }: Update,
  updates: ReadonlyMap<string, Update>,
): string | undefined {
  const { features } = context.image;
  const invalid = (reason: string): string => `Invalid update version ${level} for feature ${feature}. ${reason}`;
  if (upgradeType < UPGRADE || upgradeType > UNSAFE_DOWNGRADE)
    return invalid('The controller does not support the given upgrade type.');
  if (level < 0) return invalid('A feature version cannot be less than 0.');
  const unsupported = unsupportedReason(context, feature, level);
  if (unsupported !== undefined) return invalid(unsupported);
  const current = features.get(feature) ?? 0;
  if (level < current && upgradeType === UPGRADE)
    return invalid(
      "Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe downgrade.",
    );
  if (level > current && upgradeType !== UPGRADE) return invalid("Can't downgrade to a newer version.");
  if (feature === KRAFT_VERSION) return undefined;
  if (feature === METADATA_VERSION) {
    if (level >= current || !isMetadataChanged(current, level)) return undefined;
    const reason =
      upgradeType === SAFE_DOWNGRADE
        ? 'Refusing to perform the requested downgrade because it might delete metadata information.'
        : 'Unsafe metadata downgrade is not supported in this version.';
    return `Unsupported metadata.version downgrade from ${current} to ${level}. ${reason}`;
  }
  const served = servedFeature(feature);
  if (served === undefined) return invalid(`Feature ${feature} not found.`);
  if (level === 0) return undefined;
  for (const [needed, least] of Object.entries(served.needs ?? {}))
    if ((updates.get(needed)?.maxVersionLevel ?? features.get(needed) ?? 0) < least)
      return invalid(`${feature} could not be set to ${level} because it depends on ${needed} level ${least}`);
  return undefined;
}

/** Checks this controller, then every broker. All nodes support level 0, even those that do not know the feature. */
function unsupportedReason({ image, config }: ControllerContext, feature: string, level: number): string | undefined {
  const nodes = [
    { node: `Local controller ${config.get('node.id')}`, range: servedFeature(feature) },
    ...[...image.brokers.values()].map(({ id, supportedFeatures }) => ({
      node: `Broker ${id}`,
      range: supportedFeatures.find(({ name }) => name === feature),
    })),
  ];
  for (const { node, range: { min, max } = { min: 0, max: 0 } } of nodes) {
    if (level >= min && level <= max) continue;
    if (max === 0) return `${node} does not support this feature.`;
    return `${node} only supports versions ${min === max ? min : `${min}-${max}`}`;
  }
  return undefined;
}
