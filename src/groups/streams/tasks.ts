/** Tasks, and sets of them. A task processes one partition of each source topic of a subtopology. */

/**
 * A key for maps. Kafka Streams numbers its subtopologies, so a task is usually a small integer, which is several times faster as a key
 * than a string. For any other id it is `<subtopology id>_<partition>`.
 */
export type Task = number | string;

/** Both parts together fit into the 31 bits of V8's small integers. */
const PARTITION_BITS = 20;
const MAX_PARTITION = 2 ** PARTITION_BITS - 1;
const NUMBERED_IDS = Array.from({ length: 2 ** (31 - PARTITION_BITS) }, (_, number) => String(number));
const NUMBERS = new Map(NUMBERED_IDS.map((id, number) => [id, number]));

export function taskOf(subtopologyId: string, partition: number): Task {
  const number = NUMBERS.get(subtopologyId);
  if (number === undefined || partition < 0 || partition > MAX_PARTITION) return `${subtopologyId}_${partition}`;
  return (number << PARTITION_BITS) | partition;
}

export const subtopologyOf = (task: Task): string =>
  typeof task === 'number' ? (NUMBERED_IDS[task >> PARTITION_BITS] as string) : task.slice(0, task.lastIndexOf('_'));

export const partitionOf = (task: Task): number =>
  typeof task === 'number' ? task & MAX_PARTITION : Number(task.slice(task.lastIndexOf('_') + 1));

/** Tasks with the member epoch since which the member has each. Only the epochs of active tasks are stored. */
export type Tasks = ReadonlyMap<Task, number>;

/** An active task processes records; the other two only keep a copy of its state. */
export const ROLES = ['active', 'standby', 'warmup'] as const;
export type Role = (typeof ROLES)[number];
export type ByRole<T> = Readonly<Record<Role, T>>;
export type Assignment = ByRole<Tasks>;

export const byRole = <T>(make: (role: Role) => T): ByRole<T> => ({
  active: make('active'),
  standby: make('standby'),
  warmup: make('warmup'),
});

export const NO_TASKS: Assignment = byRole(() => new Map());

/** An assignment of these tasks, without epochs. */
export function assignmentOf(tasks: ByRole<readonly Task[]> | undefined): Assignment {
  return byRole((role) => {
    const ofRole = new Map<Task, number>();
    for (const task of tasks?.[role] ?? []) ofRole.set(task, 0);
    return ofRole;
  });
}

/** Tasks as messages and records list them. */
export interface TaskIds {
  readonly subtopologyId: string;
  readonly partitions: readonly number[];
  readonly assignmentEpochs?: readonly number[] | null;
}

/** @param epoch for tasks without a stored epoch */
export function tasksIn(listed: readonly TaskIds[], epoch = 0): Tasks {
  const tasks = new Map<Task, number>();
  for (const { subtopologyId, partitions, assignmentEpochs } of listed) {
    const epochs = assignmentEpochs?.length === partitions.length ? assignmentEpochs : undefined;
    for (let i = 0; i < partitions.length; i++)
      tasks.set(taskOf(subtopologyId, partitions[i] as number), epochs?.[i] ?? epoch);
  }
  return tasks;
}

/** The order of Java's `String.compareTo`. */
export const compareTexts = (a: string, b: string): number => (a < b ? -1 : Number(a > b));

/** Sorted by subtopology and partition. */
export function listTasks(tasks: Iterable<Task>): { subtopologyId: string; partitions: number[] }[] {
  const bySubtopology = new Map<string, { subtopologyId: string; partitions: number[] }>();
  for (const task of tasks) {
    const subtopologyId = subtopologyOf(task);
    const listed = bySubtopology.get(subtopologyId);
    if (listed === undefined) bySubtopology.set(subtopologyId, { subtopologyId, partitions: [partitionOf(task)] });
    else listed.partitions.push(partitionOf(task));
  }
  const all = [...bySubtopology.values()].sort((a, b) => compareTexts(a.subtopologyId, b.subtopologyId));
  for (const { partitions } of all) if (partitions.length > 1) partitions.sort((a, b) => a - b);
  return all;
}

export type ListedAssignment = Record<`${Role}Tasks`, ReturnType<typeof listTasks>>;

export const listAssignment = ({ active, standby, warmup }: Assignment): ListedAssignment => ({
  activeTasks: listTasks(active.keys()),
  standbyTasks: listTasks(standby.keys()),
  warmupTasks: listTasks(warmup.keys()),
});

/** Ignores the epochs. */
export function isSameAssignment(a: Assignment, b: Assignment): boolean {
  if (a === b) return true;
  if (ROLES.some((role) => a[role].size !== b[role].size)) return false;
  for (const role of ROLES) for (const task of a[role].keys()) if (!b[role].has(task)) return false;
  return true;
}
