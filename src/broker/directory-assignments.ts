import { Backoff, sleep, type Clock, type Logger } from '../base/index.ts';
import type { Cluster } from '../metadata/index.ts';
import type { Assignment } from '../replication/index.ts';
import { ErrorCode, errorName, type Input } from '../wire/index.ts';
import type { AssignReplicasToDirsRequest, AssignReplicasToDirsResponse } from '../wire/messages/index.ts';

export interface DirectoryAssignmentsOptions {
  readonly nodeId: number;
  readonly cluster: Pick<Cluster, 'request' | 'brokerEpoch'>;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Waiting {
  readonly assignment: Assignment;
  readonly done: () => void;
}

/** Assignments in one request, and delays between attempts, ms: as in Apache Kafka. */
const MAX_ASSIGNMENTS = 2_250;
const MIN_BACKOFF_MS = 100;
const MAX_BACKOFF_MS = 10_000;

/** Errors that mean that the partition was deleted or has no replica on this broker any more, so no report is needed. */
const IS_GONE: ReadonlySet<number> = new Set([
  ErrorCode.UNKNOWN_TOPIC_ID,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
]);

/**
 * Reports the log directories of replicas to the controller (KIP-858, Kafka's AssignmentsManager), which needs them to elect
 * other leaders when a directory fails. Repeats each report until the controller accepts it.
 */
export class DirectoryAssignments {
  readonly #options: DirectoryAssignmentsOptions;
  /** The latest report of each partition. */
  readonly #waiting = new Map<string, Waiting>();
  #isSending = false;
  #isClosed = false;

  constructor(options: DirectoryAssignmentsOptions) {
    this.#options = options;
  }

  /** Resolves when the controller has accepted the assignments, or later ones have replaced them. */
  async report(assignments: readonly Assignment[]): Promise<void> {
    const accepted = assignments.map(
      (assignment) =>
        new Promise<void>((done) => {
          const key = keyOf(assignment.topicId, assignment.partition);
          this.#waiting.get(key)?.done();
          this.#waiting.set(key, { assignment, done });
        }),
    );
    if (!this.#isSending) void this.#send();
    await Promise.all(accepted);
  }

  close(): void {
    this.#isClosed = true;
    this.#waiting.clear();
  }

  async #send(): Promise<void> {
    const { clock, logger } = this.#options;
    this.#isSending = true;
    const backoff = new Backoff(MIN_BACKOFF_MS, MAX_BACKOFF_MS);
    while (this.#waiting.size > 0) {
      const sent = [...this.#waiting.values()].slice(0, MAX_ASSIGNMENTS);
      const problem = await this.#assign(sent.map(({ assignment }) => assignment));
      if (this.#isClosed) return;
      if (problem === undefined) {
        backoff.reset();
        continue;
      }
      const message = 'the log directories of replicas could not be reported to the controller; trying again';
      logger.warn(message, { count: sent.length, ...problem });
      await sleep(clock, backoff.nextMs());
    }
    this.#isSending = false;
  }

  /** Sends the assignments. Returns the reason if some of them must be sent again. */
  async #assign(assignments: readonly Assignment[]): Promise<{ readonly error: unknown } | undefined> {
    const { nodeId, cluster } = this.#options;
    let response: Input<typeof AssignReplicasToDirsResponse>;
    try {
      response = await cluster.request('assignReplicasToDirs', {
        brokerId: nodeId,
        brokerEpoch: cluster.brokerEpoch,
        directories: byDirectory(assignments),
      });
    } catch (error) {
      return { error };
    }
    if (response.errorCode !== ErrorCode.NONE) return { error: errorName(response.errorCode) };
    const codes = new Map<string, number>();
    for (const { topics } of response.directories)
      for (const { topicId, partitions } of topics)
        for (const { partitionIndex, errorCode } of partitions) codes.set(keyOf(topicId, partitionIndex), errorCode);
    let problem: { readonly error: unknown } | undefined;
    for (const assignment of assignments) {
      const key = keyOf(assignment.topicId, assignment.partition);
      const waiting = this.#waiting.get(key);
      // A later assignment replaced this one during the request.
      if (waiting?.assignment !== assignment) continue;
      const errorCode = codes.get(key) ?? ErrorCode.UNKNOWN_SERVER_ERROR;
      if (errorCode !== ErrorCode.NONE && !IS_GONE.has(errorCode)) {
        problem = { error: errorName(errorCode) };
        continue;
      }
      this.#waiting.delete(key);
      waiting.done();
    }
    return problem;
  }
}

const keyOf = (topicId: string, partition: number): string => `${topicId}-${partition}`;

function byDirectory(assignments: readonly Assignment[]): AssignReplicasToDirsRequest['directories'] {
  const directories = new Map<string, Map<string, { partitionIndex: number }[]>>();
  for (const { directoryId, topicId, partition } of assignments) {
    let topics = directories.get(directoryId);
    if (topics === undefined) directories.set(directoryId, (topics = new Map<string, { partitionIndex: number }[]>()));
    const partitions = topics.get(topicId);
    if (partitions === undefined) topics.set(topicId, [{ partitionIndex: partition }]);
    else partitions.push({ partitionIndex: partition });
  }
  return [...directories].map(([id, topics]) => ({
    id,
    topics: [...topics].map(([topicId, partitions]) => ({ topicId, partitions })),
  }));
}
