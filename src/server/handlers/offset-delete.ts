/**
 * OffsetDelete v0: removes committed offsets of topics that the group does not subscribe to (KIP-496).
 * The handler returns errors for unknown partitions; the group coordinator handles the others.
 */
import type { MetadataImage } from '../../metadata/index.ts';
import { ErrorCode, errorResponse } from '../../wire/index.ts';
import { OffsetDelete } from '../../wire/messages/index.ts';
import type { GroupCoordinator } from '../coordinators/group-coordinator.ts';
import { route, type Route } from '../route.ts';

export function offsetDelete(services: {
  readonly groups: GroupCoordinator;
  readonly image: () => MetadataImage;
}): Route {
  return route(OffsetDelete, { versions: [0, 0] }, async (request, context) => {
    const { groupId } = request;
    if (groupId === '') return { errorCode: ErrorCode.INVALID_GROUP_ID, topics: [] };
    const { topics: existing } = services.image();
    const requested = request.topics.map(({ name, partitions }) => {
      const found = existing.byName(name)?.partitions;
      return {
        name,
        known: partitions.filter(({ partitionIndex }) => found?.[partitionIndex] !== undefined),
        missing: partitions.filter(({ partitionIndex }) => found?.[partitionIndex] === undefined),
      };
    });
    const missing = requested
      .filter((topic) => topic.missing.length > 0)
      .map((topic) => ({
        name: topic.name,
        partitions: topic.missing.map((partition) => ({
          ...partition,
          errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        })),
      }));
    const topics = requested
      .filter((topic) => topic.known.length > 0)
      .map(({ name, known }) => ({ name, partitions: known }));
    const answer = await services.groups.request('offsetDelete', groupId, { groupId, topics }, context);
    if (typeof answer === 'number') return errorResponse(OffsetDelete, context.version, request, answer);
    if (answer.errorCode !== ErrorCode.NONE) return answer;
    const missingByName = Map.groupBy(missing, ({ name }) => name);
    const answered = new Set(answer.topics.map(({ name }) => name));
    const answers = answer.topics.map(({ name, partitions }) => {
      const rest = missingByName.get(name)?.[0]?.partitions ?? [];
      return { name, partitions: [...partitions, ...rest] };
    });
    const others = missing.filter(({ name }) => !answered.has(name));
    return { ...answer, topics: [...answers, ...others] };
  });
}
