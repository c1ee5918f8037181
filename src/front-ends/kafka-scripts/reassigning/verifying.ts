import {
  allSucceeded,
  byPartition,
  describeTopics,
  listReassignments,
  partitionName,
  type Client,
  type ReplicaDirectory,
} from '../../../client/index.ts';
import { ErrorCode } from '../../../wire/index.ts';
import type { Session } from '../session.ts';
import { directoriesOf, readAssignment, replicaName, type FindDirectory } from './assignment.ts';
import type { ReassignOptions } from './flags.ts';
import { clearThrottles } from './throttles.ts';

/** `kafka-reassign-partitions --verify` */
export async function verify(client: Client, options: ReassignOptions, session: Session): Promise<void> {
  const { partitions, directories } = readAssignment(options, session);
  const running = await listReassignments(client);
  const topics = await describeTopics(
    client,
    partitions.map(({ topic }) => topic),
  );
  allSucceeded(topics.filter(({ error }) => error?.code !== ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
  const runningOf = byPartition(running);
  const currentOf = byPartition(topics.flatMap((topic) => topic.partitions));
  const states = partitions.map((each) => {
    const name = partitionName(each);
    const current = currentOf(each)?.replicas.join() ?? '';
    if (runningOf(each) !== undefined) return `Reassignment of partition ${name} is still in progress.`;
    if (current === each.replicas.join()) return `Reassignment of partition ${name} is completed.`;
    return `There is no active reassignment of partition ${name}, but replica set is ${current} rather than ${each.replicas.join()}.`;
  });
  session.printAll(['Status of partition reassignment:', ...states]);
  const directoryOf = await directoriesOf(client, directories);
  session.print(directories.map((each) => moveState(each, directoryOf)).join('\n'));
  const isMoving = directories.some((each) => directoryOf(each) === undefined || directoryOf(each, true) !== undefined);
  if (running.length === 0 && !isMoving && !options.has('preserve-throttles'))
    await clearThrottles(client, partitions, session);
}

function moveState(target: ReplicaDirectory, directoryOf: FindDirectory): string {
  const { nodeId, path } = target;
  const current = directoryOf(target);
  const future = directoryOf(target, true);
  const partition = `Partition ${partitionName(target)}`;
  if (current === undefined)
    return `${partition} is not found in any live log dir on broker ${nodeId}. There is likely an offline log directory on the broker.`;
  if (future === path) return `Reassignment of replica ${replicaName(target)} is still in progress.`;
  if (future !== undefined)
    return `${partition} on broker ${nodeId} is being moved to log dir ${future} instead of ${path}.`;
  if (current === path) return `Reassignment of replica ${replicaName(target)} completed successfully.`;
  return `${partition} on broker ${nodeId} is not being moved from log dir ${current} to ${path}.`;
}
