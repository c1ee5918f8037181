import type { MetadataRecord } from '../record.ts';
import { NO_LEADER } from '../topics.ts';
import { fence } from './brokers.ts';
import type { ControllerContext, Decision } from './context.ts';
import { changePartition } from './partition-change.ts';
import type { BrokerSessions } from './broker-sessions.ts';

/** Limit of elections in one turn; more follow in the next (Kafka's ReplicationControlManager). */
const MAX_ELECTIONS = 1000;

/** Intervals in ms; undefined if the task is off. */
export interface TaskIntervals {
  /** `leader.imbalance.check.interval.seconds`, if `auto.leader.rebalance.enable` */
  readonly preferredLeaders: number | undefined;
  /** `unclean.leader.election.interval.ms` */
  readonly uncleanElections: number | undefined;
  /** `metadata.max.idle.interval.ms` */
  readonly noOp: number | undefined;
}

type Task = keyof TaskIntervals;
const TASKS: readonly Task[] = ['preferredLeaders', 'uncleanElections', 'noOp'];

/** The periodic tasks of the controller. They run only while there are brokers in other processes. */
export class PeriodicTasks {
  readonly #intervals: TaskIntervals;
  readonly #sessions: BrokerSessions;
  readonly #dueMs = new Map<Task, number>();
  /** Time of an extra check for expired sessions, which follows at once after a check has found one. */
  #moreExpiredMs: number | undefined;

  constructor(intervals: TaskIntervals, sessions: BrokerSessions) {
    this.#intervals = intervals;
    this.#sessions = sessions;
  }

  /** Time of the next task; Infinity if there is none. */
  nextMs(elapsedMs: number): number {
    const sessionsMs = this.#sessions.nextCheckMs;
    if (sessionsMs === undefined) return Infinity;
    let next = this.#moreExpiredMs ?? sessionsMs;
    for (const task of TASKS) {
      const interval = this.#intervals[task];
      if (interval === undefined) continue;
      const due = this.#dueMs.get(task) ?? elapsedMs + interval;
      this.#dueMs.set(task, due);
      next = Math.min(next, due);
    }
    return next;
  }

  /** Runs one due task. Fences one broker at a time, so that its elections take the previous ones into account. */
  run(context: ControllerContext): Decision<undefined> {
    const { elapsedMs, image } = context;
    const sessionsMs = this.#moreExpiredMs ?? this.#sessions.nextCheckMs;
    if (sessionsMs !== undefined && sessionsMs <= elapsedMs) {
      const id = this.#sessions.expire(elapsedMs);
      this.#moreExpiredMs = id === undefined ? undefined : elapsedMs;
      const broker = id === undefined ? undefined : image.brokers.get(id);
      if (broker?.fenced === false) {
        context.report(`broker ${broker.id} is fenced: it has sent no heartbeat within broker.session.timeout.ms`);
        return { records: fence(context, broker), response: undefined };
      }
    }
    const task = TASKS.find((each) => (this.#dueMs.get(each) ?? Infinity) <= elapsedMs);
    if (task === undefined) return { records: [], response: undefined };
    const records = recordsOf(task, context);
    // If the limit of elections was reached, the task stays due and continues in the next turn.
    if (records.length < MAX_ELECTIONS) this.#dueMs.delete(task);
    return { records, response: undefined };
  }
}

function recordsOf(task: Task, context: ControllerContext): MetadataRecord[] {
  if (task === 'noOp') return [{ type: 'NoOpRecord', value: {} }];
  return task === 'preferredLeaders' ? preferredLeaders(context) : uncleanLeaders(context);
}

function preferredLeaders(context: ControllerContext): MetadataRecord[] {
  return elections(context, 'preferred', ({ leader, replicas }) => leader !== replicas[0]);
}

function uncleanLeaders(context: ControllerContext): MetadataRecord[] {
  return elections(
    context,
    'unclean',
    ({ leader }, topic) =>
      leader === NO_LEADER && context.topicConfig(topic).get('unclean.leader.election.enable') === true,
  );
}

function elections(
  context: ControllerContext,
  election: 'preferred' | 'unclean',
  isDue: (partition: { readonly leader: number; readonly replicas: readonly number[] }, topic: string) => boolean,
): MetadataRecord[] {
  const records: MetadataRecord[] = [];
  for (const topic of context.image.topics)
    for (const partition of topic.partitions) {
      if (!isDue(partition, topic.name)) continue;
      const record = changePartition(context, topic, partition, {
        election,
        isAcceptable: (id) => context.isActive(id),
      });
      if (record !== undefined && records.push(record) >= MAX_ELECTIONS) return records;
    }
  return records;
}
