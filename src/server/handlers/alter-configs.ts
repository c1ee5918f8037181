/**
 * AlterConfigs v0-2: replaces all configs of a resource, for older clients. The response is sent when the new configs are in
 * effect. This broker must be able to read the keys and certificates of its own listeners.
 */
import { ConfigResourceType, replacingChanges, type ControllerApis, type MetadataImage } from '../../metadata/index.ts';
import { AlterConfigs, type AlterConfigsRequest } from '../../wire/messages/index.ts';
import type { BrokerConfigCheck } from '../configs/broker-config-check.ts';
import { alterOwn } from '../configs/misdirected-configs.ts';
import { route, type RequestContext, type Route } from '../route.ts';

type Resource = AlterConfigsRequest['resources'][number];

export function alterConfigs({
  nodeId,
  image,
  check,
  alter,
}: {
  readonly nodeId: number;
  readonly image: () => MetadataImage;
  readonly check: BrokerConfigCheck;
  /** Sends the client's changes to the controller. */
  readonly alter: (
    request: AlterConfigsRequest,
    context: RequestContext,
  ) => Promise<ControllerApis['alterConfigs']['response']>;
}): Route {
  const problemOf = async (resource: Resource): Promise<string | undefined> => {
    const { resourceName } = resource;
    const now = image().configs.of(ConfigResourceType.broker, resourceName === '' ? '' : String(nodeId));
    const changes = replacingChanges(resource, now);
    // The controller refuses invalid changes.
    return 'errorCode' in changes ? undefined : check(resourceName, changes);
  };
  return route(AlterConfigs, { versions: [0, 2] }, ({ resources, validateOnly }, context) =>
    alterOwn(resources, { nodeId, problemOf }, (own) => alter({ resources: own, validateOnly }, context)),
  );
}
