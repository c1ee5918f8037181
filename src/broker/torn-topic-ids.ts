import { isFileError, type FileSystem } from '../base/index.ts';
import { readBrokerCopy } from '../metadata/index.ts';
import type { LogDirectories } from '../storage/index.ts';

/**
 * A power loss can tear the topic id of a log that was never synced. The id must come from the metadata before this start,
 * because a topic of the same name may have replaced that topic since.
 */
export function restoreTopicIds(fs: FileSystem, directories: LogDirectories, nodeId: number): void {
  const affected = directories.online.filter(({ found }) => found.some(({ topicId }) => topicId === undefined));
  if (affected.length === 0) return;
  const former = readBrokerCopy({ fs, path: directories.metadataPath }, nodeId, directories.clusterId);
  if (former === undefined) return;
  for (const directory of affected) {
    try {
      // The metadata reach the disk before the deletion of a folder does, and a snapshot shows no deletions.
      directory.setTornAside((topic) => former.snapshotOffset > 0 || former.deletedTopics.has(topic));
      directory.unopened.restoreTopicIds((topic) => former.image.topics.byName(topic)?.id);
    } catch (error) {
      if (!isFileError(error)) throw error;
      directory.fail(error);
    }
  }
}
