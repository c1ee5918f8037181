/**
 * OffsetCommit v2-10: stores committed offsets of a group.
 *
 * v2-4 can have a retention time, v6 adds leader epochs, v7 group instance ids (KIP-345), v9 member epochs (KIP-848),
 * and v10 topic ids. The handler returns errors for unknown partitions; the group coordinator handles the others.
 */
import type { MetadataImage } from '../../metadata/index.ts';
import { entryErrors, ErrorCode, type Input } from '../../wire/index.ts';
import { OffsetCommit, OffsetCommitResponse, type OffsetCommitRequest } from '../../wire/messages/index.ts';
import type { GroupCoordinator } from '../coordinators/group-coordinator.ts';
import { route, type Route } from '../route.ts';

const FIRST_BY_TOPIC_ID = 10;

type Topic = OffsetCommitRequest['topics'][number];
type Partition = Topic['partitions'][number];
type TopicAnswer = NonNullable<Input<typeof OffsetCommitResponse>['topics']>[number];

export function offsetCommit(services: {
  readonly groups: GroupCoordinator;
  readonly image: () => MetadataImage;
}): Route {
  return route(OffsetCommit, {}, async (request, context) => {
    const { topics } = services.image();
    const byId = context.version >= FIRST_BY_TOPIC_ID;
    const failed = (topic: Topic, errorCode: number): readonly TopicAnswer[] =>
      entryErrors(OffsetCommit, context.version, { topics: [topic] }, errorCode).topics;
    const known: Topic[] = [];
    const answers: TopicAnswer[] = [];
    for (const topic of request.topics) {
      if (topic.partitions.length === 0) continue;
      const found = byId ? topics.byId(topic.topicId) : topics.byName(topic.name);
      if (found !== undefined) {
        const isThere = ({ partitionIndex }: Partition): boolean => found.partitions[partitionIndex] !== undefined;
        const missing = topic.partitions.filter((partition) => !isThere(partition));
        if (missing.length > 0)
          answers.push(...failed({ ...topic, partitions: missing }, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
        if (missing.length < topic.partitions.length)
          known.push({
            ...topic,
            name: found.name,
            topicId: found.id,
            partitions: missing.length === 0 ? topic.partitions : topic.partitions.filter(isThere),
          });
      } else answers.push(...failed(topic, byId ? ErrorCode.UNKNOWN_TOPIC_ID : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    }
    if (known.length > 0 || request.topics.length === 0) {
      const answer = await services.groups.request(
        'offsetCommit',
        request.groupId,
        { ...request, topics: known },
        context,
      );
      const stored = typeof answer === 'number' ? known.flatMap((topic) => failed(topic, answer)) : answer.topics;
      return { topics: answers.length === 0 ? [...stored] : merged([...answers, ...stored], byId) };
    }
    return { topics: answers };
  });
}

/** Merges the results of each topic's unknown and known partitions. */
function merged(answers: readonly TopicAnswer[], byId: boolean): TopicAnswer[] {
  const byTopic = new Map<string | undefined, TopicAnswer>();
  for (const answer of answers) {
    const key = byId ? answer.topicId : answer.name;
    const before = byTopic.get(key);
    byTopic.set(
      key,
      before === undefined ? answer : { ...answer, partitions: [...before.partitions, ...answer.partitions] },
    );
  }
  return [...byTopic.values()];
}
