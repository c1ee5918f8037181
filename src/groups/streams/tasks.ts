/** Tasks, and sets of them. A task processes one partition of each source topic of a subtopology. */

/** `<subtopology id>_<partition>`, as Kafka Streams names tasks. */
export type Task = string;

export const taskOf = (subtopologyId: string, partition: number): Task => `${subtopologyId}_${partition}`;
export const subtopologyOf = (task: Task): string => task.slice(0, task.lastIndexOf('_'));
export const partitionOf = (task: Task): number => Number(task.slice(task.lastIndexOf('_') + 1));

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
    const epochs = assignmentEpochs?.length === partitions.length ? assignmentEpochs : [];
    partitions.forEach((partition, i) => tasks.set(taskOf(subtopologyId, partition), epochs[i] ?? epoch));
  }
  return tasks;
}

/** The order of Java's `String.compareTo`. */
export const compareTexts = (a: string, b: string): number => (a < b ? -1 : Number(a > b));

/** Sorted by subtopology and partition. */
export function listTasks(tasks: Iterable<Task>): { subtopologyId: string; partitions: number[] }[] {
  const bySubtopology = new Map<string, number[]>();
  for (const task of tasks) {
    const partitions = bySubtopology.get(subtopologyOf(task));
    if (partitions === undefined) bySubtopology.set(subtopologyOf(task), [partitionOf(task)]);
    else partitions.push(partitionOf(task));
  }
  return [...bySubtopology]
    .sort(([a], [b]) => compareTexts(a, b))
    .map(([subtopologyId, partitions]) => ({ subtopologyId, partitions: partitions.sort((a, b) => a - b) }));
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
  return ROLES.every((role) => a[role].size === b[role].size && [...a[role].keys()].every((task) => b[role].has(task)));
}
