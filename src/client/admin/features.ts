import { ApiVersions, UpdateFeatures } from '../../wire/messages/index.ts';
import type { Client } from '../client.ts';
import { checked } from '../kafka-error.ts';

interface FeatureDescription {
  readonly name: string;
  /** The finalized level; 0 if the feature is off. */
  readonly level: number;
  /** The levels that the answering broker supports. */
  readonly min: number;
  readonly max: number;
}

/** The features that one of the brokers supports or that the cluster has finalized (KIP-584), sorted by name. */
export async function describeFeatures(client: Client): Promise<FeatureDescription[]> {
  const software = { clientSoftwareName: 'ottla-client', clientSoftwareVersion: '1' };
  const { supportedFeatures, finalizedFeatures } = checked(await client.toAny(ApiVersions, software), 'features');
  const names = new Set([...supportedFeatures, ...finalizedFeatures].map(({ name }) => name));
  return [...names].sort().map((name) => {
    const { minVersion: min = 0, maxVersion: max = 0 } = supportedFeatures.find((each) => each.name === name) ?? {};
    return { name, level: finalizedFeatures.find((each) => each.name === name)?.maxVersionLevel ?? 0, min, max };
  });
}

/** Raises the levels of features. Throws KafkaError if the controller refuses one. */
export async function upgradeFeatures(
  client: Client,
  levels: readonly Pick<FeatureDescription, 'name' | 'level'>[],
  validateOnly: boolean,
): Promise<void> {
  const featureUpdates = levels.map(({ name, level }) => ({ feature: name, maxVersionLevel: level }));
  const { results } = checked(await client.toAny(UpdateFeatures, { featureUpdates, validateOnly }), 'features');
  for (const result of results) checked(result, result.feature);
}
