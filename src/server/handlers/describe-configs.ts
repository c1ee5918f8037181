/**
 * DescribeConfigs v1-4: values of configs with their sources and synonyms (KIP-226); v3 has types and documentation (KIP-569).
 *
 * A broker describes its own configs and loggers and, under the empty name, the cluster's defaults.
 */
import {
  describeBroker,
  describeClientMetrics,
  describeClusterDefaults,
  describeGroup,
  describeTopic,
  type BrokerConfig,
  type DescribedConfig,
} from '../../config/index.ts';
import { ConfigResourceType, topicNameProblem, type MetadataImage } from '../../metadata/index.ts';
import { mapInSlices, type Clock, type LogLevels } from '../../base/index.ts';
import { ErrorCode, type Input } from '../../wire/index.ts';
import { DescribeConfigs, type DescribeConfigsRequest, DescribeConfigsResponse } from '../../wire/messages/index.ts';
import { describeLoggers } from '../configs/logger-configs.ts';
import { imitationConfigs } from '../imitation/settings.ts';
import { route, type Route } from '../route.ts';

type Resource = DescribeConfigsRequest['resources'][number];
type Result = NonNullable<Input<typeof DescribeConfigsResponse>['results']>[number];

interface Failure {
  readonly errorCode: number;
  readonly errorMessage: string;
}

interface Services {
  readonly nodeId: number;
  readonly image: () => MetadataImage;
  readonly config: () => BrokerConfig;
  readonly levels: LogLevels;
  readonly clock: Clock;
}

export function describeConfigs(services: Services): Route {
  return route(DescribeConfigs, { versions: [1, 4] }, async ({ resources, includeSynonyms, includeDocumentation }) => {
    const resultOf = ({ resourceType, resourceName, configurationKeys }: Resource): Result => {
      const described = describe(services, resourceType, resourceName);
      const resource = { resourceType, resourceName };
      if (!Array.isArray(described)) return { ...described, ...resource, configs: [] };
      // An empty list means all keys, like null.
      const wanted = (configurationKeys?.length ?? 0) === 0 ? undefined : new Set(configurationKeys);
      return {
        errorCode: ErrorCode.NONE,
        errorMessage: '',
        ...resource,
        configs: described
          .filter(({ name }) => wanted?.has(name) ?? true)
          .map((config) => ({
            ...config,
            synonyms: includeSynonyms ? config.synonyms : [],
            documentation:
              includeDocumentation || resourceType === ConfigResourceType.brokerLogger ? config.documentation : null,
          })),
      };
    };
    // Tools describe all topics at once, and most have the same configs.
    const shared = new Map<string, Result>();
    const results = mapInSlices(services.clock, resources, (resource): Result => {
      const key = sharingKey(services.image(), resource);
      if (key === undefined) return resultOf(resource);
      const result = shared.get(key) ?? resultOf(resource);
      shared.set(key, result);
      return { ...result, resourceName: resource.resourceName };
    });
    return { results: await results };
  });
}

/** Equal for existing topics with the same result; undefined for other resources. */
function sharingKey(
  { topics, configs }: MetadataImage,
  { resourceType: type, resourceName: name, configurationKeys }: Resource,
): string | undefined {
  if (type !== ConfigResourceType.topic || topics.byName(name) === undefined) return undefined;
  return JSON.stringify([configurationKeys, ...configs.of(type, name)]);
}

function describe(
  { nodeId, image, config, levels }: Services,
  type: number,
  name: string,
): DescribedConfig[] | Failure {
  const { configs, topics } = image();
  const invalid = (errorMessage: string): Failure => ({ errorCode: ErrorCode.INVALID_REQUEST, errorMessage });
  switch (type) {
    case ConfigResourceType.topic: {
      const errorMessage = topicNameProblem(name);
      if (errorMessage !== undefined) return { errorCode: ErrorCode.INVALID_TOPIC_EXCEPTION, errorMessage };
      if (topics.byName(name) === undefined)
        return { errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, errorMessage: '' };
      return describeTopic(config(), configs.of(type, name));
    }
    case ConfigResourceType.broker:
      if (name === '') return describeClusterDefaults(configs.of(type, ''));
      if (!/^[+-]?\d+$/.test(name)) return invalid(`Broker id must be an integer, but it is: ${name}`);
      if (Number(name) !== nodeId)
        return invalid(`Unexpected broker id, expected ${nodeId} or empty string, but received ${name}`);
      // A test broker sets its pace itself. It would appear as an unknown config that the user has never set.
      return describeBroker(config()).filter(({ name }) => name !== imitationConfigs.testPace);
    case ConfigResourceType.brokerLogger:
      return name === String(nodeId)
        ? describeLoggers(levels)
        : invalid(
            name === ''
              ? 'Broker id must not be empty'
              : `Unexpected broker id, expected ${nodeId} but received ${name}`,
          );
    case ConfigResourceType.clientMetrics:
      return name === ''
        ? invalid('Client metrics subscription name must not be empty')
        : describeClientMetrics(configs.of(type, name));
    case ConfigResourceType.group:
      return name === '' ? invalid('Group name must not be empty') : describeGroup(config(), configs.of(type, name));
    default:
      return invalid(`resources of type ${type} have no configs`);
  }
}
