import { ApiVersions, UpdateFeatures } from '../../wire/messages/index.ts';
import type { Client } from '../client.ts';
import { checked, errorIn, type Outcome } from '../kafka-error.ts';
import type { ChangeOptions } from './topics.ts';

interface FeatureDescription {
  readonly name: string;
  /** The finalized level; 0 if the feature is off. */
  readonly level: number;
  /** These three are of the answering node. */
  readonly isSupported: boolean;
  readonly min: number;
  readonly max: number;
}

/**
 * The features that a node supports or that the cluster has finalized (KIP-584), sorted by name. The epoch is -1 if it is unknown.
 * @param nodeId by default any node
 */
export async function describeFeatures(
  client: Client,
  nodeId?: number,
): Promise<{ features: FeatureDescription[]; epoch: number }> {
  const software = { clientSoftwareName: 'ottla-client', clientSoftwareVersion: '1' };
  const response = await (nodeId === undefined
    ? client.toAny(ApiVersions, software)
    : client.toBroker(nodeId, ApiVersions, software));
  const { supportedFeatures, finalizedFeatures, finalizedFeaturesEpoch } = checked(response, 'features');
  const names = new Set([...supportedFeatures, ...finalizedFeatures].map(({ name }) => name));
  const features = [...names].sort().map((name) => {
    const supported = supportedFeatures.find((each) => each.name === name);
    const level = finalizedFeatures.find((each) => each.name === name)?.maxVersionLevel ?? 0;
    const { minVersion: min = 0, maxVersion: max = 0 } = supported ?? {};
    return { name, level, isSupported: supported !== undefined, min, max };
  });
  return { features, epoch: finalizedFeaturesEpoch };
}

const UPDATE_TYPES = { upgrade: 1, downgrade: 2, 'unsafe downgrade': 3 } as const;

export interface FeatureUpdate extends Pick<FeatureDescription, 'name' | 'level'> {
  readonly type: keyof typeof UPDATE_TYPES;
}

/** Changes the levels of features. Since Apache Kafka 4.0, all succeed or fail together. */
export async function updateFeatures(
  client: Client,
  updates: readonly FeatureUpdate[],
  { validateOnly = false }: ChangeOptions = {},
): Promise<(FeatureUpdate & Outcome)[]> {
  const response = await client.toAny(UpdateFeatures, (version) => ({
    featureUpdates: updates.map(({ name, level, type }) => ({
      feature: name,
      maxVersionLevel: level,
      ...(version === 0 ? { allowDowngrade: type !== 'upgrade' } : { upgradeType: UPDATE_TYPES[type] }),
    })),
    validateOnly,
  }));
  return updates.map((update) => {
    const result = response.results.find(({ feature }) => feature === update.name);
    return { ...update, error: errorIn(response, 'features') ?? (result && errorIn(result, update.name)) };
  });
}
