/**
 * OffsetCommit v2-10: stores committed offsets of a group.
 *
 * v2-4 can have a retention time, v6 adds leader epochs, v7 group instance ids (KIP-345), v9 member epochs (KIP-848),
 * and v10 topic ids. The handler returns errors for unknown partitions; the group coordinator handles the others.
 */
import type { MetadataImage } from '../../metadata/index.ts';
import { entryErrors } from '../../wire/index.ts';
import { OffsetCommit } from '../../wire/messages/index.ts';
import { mergeTopics, resolveTopics } from '../coordinators/committed-topics.ts';
import type { GroupCoordinator } from '../coordinators/group-coordinator.ts';
import { route, type Route } from '../route.ts';

const FIRST_BY_TOPIC_ID = 10;

export function offsetCommit(services: {
  readonly groups: GroupCoordinator;
  readonly image: () => MetadataImage;
}): Route {
  return route(OffsetCommit, { versions: [2, 10] }, async (request, context) => {
    const byId = context.version >= FIRST_BY_TOPIC_ID;
    const { known, unknown } = resolveTopics(services.image(), request.topics, byId);
    if (known.length === 0 && request.topics.length > 0) return { topics: unknown };
    const answer = await services.groups.request(
      'offsetCommit',
      request.groupId,
      { ...request, topics: known },
      context,
    );
    const stored =
      typeof answer === 'number' ? entryErrors(OffsetCommit, context.version, { topics: known }, answer) : answer;
    return { topics: mergeTopics(unknown, stored.topics, byId) };
  });
}
