import { validateBrokerConfigs, type BrokerConfig } from '../../config/index.ts';
import { ConfigResourceType, type MetadataImage } from '../../metadata/index.ts';

/** Changed configs by name; null removes a config. */
type ConfigChanges = ReadonlyMap<string, string | null>;

/**
 * Returns the reason if this broker refuses a change of its own configs, or of the cluster-wide defaults (resource name `''`).
 */
export type BrokerConfigCheck = (resourceName: string, changes: ConfigChanges) => Promise<string | undefined>;

/**
 * Validates a change together with this broker's static configs, which controllers on other nodes do not have (Kafka's
 * ConfigAdminManager.validateBrokerConfigChange). Returns the first problem.
 */
export function brokerConfigProblem(
  image: MetadataImage,
  config: BrokerConfig,
  resourceName: string,
  changes: ConfigChanges,
): string | undefined {
  const isClusterWide = resourceName === '';
  const after = new Map(image.configs.of(ConfigResourceType.broker, isClusterWide ? '' : String(Number(resourceName))));
  for (const [name, value] of changes) {
    if (value === null) after.delete(name);
    else after.set(name, value);
  }
  // The controller applies the rules for eligible leader replicas.
  const rules = { isElrEnabled: false };
  return validateBrokerConfigs(after, isClusterWide ? 'cluster' : 'broker', config, rules)[0]?.message;
}
