import { partitionOf, subtopologyOf, taskOf, type Task } from './tasks.ts';

export interface AssignedSubtopology {
  readonly id: string;
  readonly taskCount: number;
  readonly isStateful: boolean;
}

/** The position of a task among all tasks, by subtopology and partition. */
export type TaskIndex = number;

const NO_PROCESS = -1;

/**
 * The tasks of a topology, and the processes that an assignor has given each to. Uses flat arrays, because an object for each of
 * 100,000 tasks makes garbage collection the larger part of an assignment.
 */
export class Placements {
  readonly tasks: Task[] = [];
  readonly #ranges = new Map<string, AssignedSubtopology & { readonly first: TaskIndex }>();
  /** The number of processes that a task can have. */
  readonly #width: number;
  /** `#width` entries for each task, filled from the left. */
  readonly #processes: Int32Array;

  constructor(subtopologies: readonly AssignedSubtopology[], maxProcessesPerTask: number) {
    for (const subtopology of subtopologies) {
      const { id, taskCount } = subtopology;
      this.#ranges.set(id, { ...subtopology, first: this.tasks.length });
      for (let partition = 0; partition < taskCount; partition++) this.tasks.push(taskOf(id, partition));
    }
    this.#width = maxProcessesPerTask;
    this.#processes = new Int32Array(this.tasks.length * this.#width).fill(NO_PROCESS);
  }

  /** Undefined if the topology does not have the task. */
  indexOf(task: Task): TaskIndex | undefined {
    const range = this.#ranges.get(subtopologyOf(task));
    const partition = partitionOf(task);
    return range !== undefined && partition >= 0 && partition < range.taskCount ? range.first + partition : undefined;
  }

  /** All tasks or the stateful ones, sorted first by subtopology, and first by partition. */
  inBothOrders(which: 'all' | 'stateful'): Record<'bySubtopology' | 'byPartition', Int32Array> {
    let ranges = [...this.#ranges.values()].filter(({ isStateful }) => isStateful || which === 'all');
    const count = ranges.reduce((sum, { taskCount }) => sum + taskCount, 0);
    const byPartition = new Int32Array(count);
    for (let partition = 0, at = 0; at < count; partition++) {
      ranges = ranges.filter(({ taskCount }) => taskCount > partition);
      for (const { first } of ranges) byPartition[at++] = first + partition;
    }
    return { bySubtopology: byPartition.toSorted(), byPartition };
  }

  /** The number of processes that have the task. */
  count(index: TaskIndex): number {
    let count = 0;
    while (count < this.#width && this.#processes[index * this.#width + count] !== NO_PROCESS) count++;
    return count;
  }

  has(index: TaskIndex, process: number): boolean {
    for (let at = index * this.#width; at < (index + 1) * this.#width; at++)
      if (this.#processes[at] === process) return true;
    return false;
  }

  add(index: TaskIndex, process: number): void {
    this.#processes[index * this.#width + this.count(index)] = process;
  }
}
