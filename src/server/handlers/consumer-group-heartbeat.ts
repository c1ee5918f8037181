/**
 * ConsumerGroupHeartbeat v0-1: joins or leaves a group, reports owned partitions and receives the assignment (KIP-848).
 *
 * In v0 the broker generates member ids; in v1 the client does, and may subscribe by regular expression.
 */
import { GROUP_VERSION, missingFeature, type MetadataImage } from '../../metadata/index.ts';
import { ConsumerGroupHeartbeat } from '../../wire/messages/index.ts';
import { ErrorCode, errorResponse } from '../../wire/index.ts';
import type { GroupCoordinator } from '../coordinators/group-coordinator.ts';
import { route, type Route } from '../route.ts';

interface Services {
  readonly groups: GroupCoordinator;
  /** Whether the consumer protocol is enabled (`group.coordinator.rebalance.protocols`, `group.version`). */
  readonly isEnabled: () => boolean;
  readonly image: () => MetadataImage;
}

export function consumerGroupHeartbeat({ groups, isEnabled, image }: Services): Route {
  return route(ConsumerGroupHeartbeat, { versions: [0, 1] }, async (request, context) => {
    if (!isEnabled()) {
      const errorMessage = missingFeature(image().features, GROUP_VERSION, 1) ?? null;
      const error = { errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage };
      return errorResponse(ConsumerGroupHeartbeat, context.version, request, error);
    }
    const answer = await groups.request('consumerGroupHeartbeat', request.groupId, request, context);
    return typeof answer === 'number'
      ? errorResponse(ConsumerGroupHeartbeat, context.version, request, answer)
      : answer;
  });
}
