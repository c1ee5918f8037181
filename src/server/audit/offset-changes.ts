/** Changes of groups and their offsets. */
import {
  AlterShareGroupOffsets,
  DeleteGroups,
  DeleteShareGroupOffsets,
  OffsetCommit,
  OffsetDelete,
} from '../../wire/messages/index.ts';
import { changesOf, codesBy, failure, partitionChanges, type ChangeReader } from './change.ts';

export const offsetChanges: readonly ChangeReader[] = [
  changesOf(OffsetCommit, ({ groupId, topics }, response, image) => {
    const nameOf = ({ name, topicId = '' }: { name?: string | undefined; topicId?: string | undefined }): string =>
      name || (image.topics.byId(topicId)?.name ?? topicId);
    return partitionChanges(
      topics.map((topic) => ({
        topic: nameOf(topic),
        values: topic.partitions.map(({ partitionIndex, committedOffset }) => [partitionIndex, committedOffset]),
      })),
      { topics: response.topics?.map((topic) => ({ topic: nameOf(topic), partitions: topic.partitions })) },
      groupId,
    );
  }),

  changesOf(OffsetDelete, ({ groupId, topics }, response) =>
    partitionChanges(
      topics.map(({ name, partitions }) => ({
        topic: name,
        values: partitions.map(({ partitionIndex }) => [partitionIndex, null]),
      })),
      { ...response, topics: response.topics?.map(({ name, partitions }) => ({ topic: name, partitions })) },
      groupId,
    ),
  ),

  changesOf(DeleteGroups, ({ groupsNames }, { results }) => {
    const codeOf = codesBy(results, ({ groupId }) => groupId);
    return groupsNames.map((groupId) => ({ resource: `Group:${groupId}`, errorCode: codeOf(groupId) }));
  }),

  changesOf(AlterShareGroupOffsets, ({ groupId, topics }, { errorCode, responses }) =>
    partitionChanges(
      topics.map(({ topicName, partitions }) => ({
        topic: topicName,
        values: partitions.map(({ partitionIndex, startOffset }) => [partitionIndex, startOffset]),
      })),
      { errorCode, topics: responses?.map(({ topicName, partitions }) => ({ topic: topicName, partitions })) },
      groupId,
    ),
  ),

  changesOf(DeleteShareGroupOffsets, ({ groupId, topics }, { errorCode, responses }) => {
    const codeOf = codesBy(responses, ({ topicName }) => topicName);
    return topics.map(({ topicName }) => ({
      resource: `Group:${groupId}`,
      errorCode: failure(errorCode) ?? codeOf(topicName),
      details: [['topic', topicName]],
    }));
  }),
];
