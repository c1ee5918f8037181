/**
 * IncrementalAlterConfigs v0-1: sets, deletes, appends to and subtracts from single configs (KIP-339). The response is sent when
 * the new configs are in effect.
 *
 * This broker handles levels of loggers itself (KIP-412); the controller handles all other configs. This broker must be able to
 * read the keys and certificates of its own listeners.
 */
import { occurrences, type LogLevels } from '../../base/index.ts';
import {
  ConfigResourceType,
  incrementalChanges,
  malformedChanges,
  type ControllerApis,
  type MetadataImage,
} from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { IncrementalAlterConfigs, type IncrementalAlterConfigsRequest } from '../../wire/messages/index.ts';
import type { BrokerConfigCheck } from '../configs/broker-config-check.ts';
import { alterLoggers } from '../configs/logger-configs.ts';
import { alterOwn, refusalForOtherBroker } from '../configs/misdirected-configs.ts';
import { route, type RequestContext, type Route } from '../route.ts';

type Resource = IncrementalAlterConfigsRequest['resources'][number];

export function incrementalAlterConfigs({
  nodeId,
  alter,
  levels,
  image,
  check,
}: {
  readonly nodeId: number;
  /** Sends the client's changes to the controller. */
  readonly alter: (
    request: IncrementalAlterConfigsRequest,
    context: RequestContext,
  ) => Promise<ControllerApis['incrementalAlterConfigs']['response']>;
  readonly levels: LogLevels;
  readonly image: () => MetadataImage;
  readonly check: BrokerConfigCheck;
}): Route {
  return route(IncrementalAlterConfigs, { versions: [0, 1] }, ({ resources, validateOnly }, context) => {
    const invalid = (errorMessage: string) => ({ errorCode: ErrorCode.INVALID_REQUEST, errorMessage });
    /** Number of entries of type BROKER_LOGGER by resource name. */
    const loggerEntries = occurrences(
      resources
        .filter(({ resourceType }) => resourceType === ConfigResourceType.brokerLogger)
        .map(({ resourceName }) => resourceName),
    );
    const problemOf = async (resource: Resource): Promise<string | undefined> => {
      const { resourceType, resourceName } = resource;
      const now = image().configs.of(resourceType, resourceName === '' ? '' : String(nodeId));
      const changes = incrementalChanges(resource, now);
      // The controller refuses invalid changes.
      return 'errorCode' in changes ? undefined : check(resourceName, changes);
    };
    const settle = (resource: Resource) => {
      const { resourceType, resourceName, configs } = resource;
      if (resourceType !== ConfigResourceType.brokerLogger) return undefined;
      if ((loggerEntries.get(resourceName) ?? 0) > 1) return invalid('Each resource must appear at most once.');
      return (
        malformedChanges(configs) ??
        refusalForOtherBroker(resource, nodeId) ??
        alterLoggers(levels, configs, validateOnly)
      );
    };
    return alterOwn(resources, { nodeId, problemOf, settle }, (own) =>
      alter({ resources: own, validateOnly }, context),
    );
  });
}
