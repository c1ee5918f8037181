/**
 * Spreads tasks evenly over the members, and leaves each task where its state is if the balance allows it (Kafka's
 * StickyTaskAssignor). No process gets a task twice.
 */
import { inBucketOrder, inHashMapOrder, javaHashCode } from '../../coordinator/index.ts';
import { LeastLoaded } from './least-loaded.ts';
import { byRole, taskOf, type Assignment, type ByRole, type Task } from './tasks.ts';

/** The sums of the changelog offsets of a member's local state, by subtopology id and partition. */
export type TaskOffsets = ReadonlyMap<string, ReadonlyMap<number, number>>;

export interface AssignorInput {
  readonly members: readonly {
    readonly memberId: string;
    readonly processId: string;
    readonly assigned: Assignment;
    readonly offsets: TaskOffsets | undefined;
  }[];
  /** Sorted by id. */
  readonly subtopologies: readonly { readonly id: string; readonly taskCount: number; readonly isStateful: boolean }[];
  readonly standbyReplicas: number;
}

interface Process {
  readonly threads: Thread[];
  readonly tasks: Set<Task>;
  /** Undefined after a task was given to a particular thread. */
  byLoad: LeastLoaded<Thread> | undefined;
}

interface Thread {
  readonly member: AssignorInput['members'][number];
  readonly process: Process;
  readonly tasks: ByRole<Map<Task, number>>;
}

interface Placement {
  readonly task: Task;
  readonly partition: number;
  readonly isStateful: boolean;
  /** The thread that runs the task now. */
  owner: Thread | undefined;
  /** Threads with a copy of the task's state: standbys first, then the most advanced. */
  readonly copies: { readonly thread: Thread; readonly isStandby: boolean; readonly offset: number }[];
}

const countOf = ({ tasks }: Thread): number => tasks.active.size + tasks.standby.size;
const loadOf = ({ tasks, threads }: Process): number => tasks.size / threads.length;

/** The number of tasks that a thread may get. It falls when threads have reached it. */
class Quota {
  #tasks: number;
  #threads: number;

  constructor(tasks: number, threads: number) {
    this.#tasks = tasks;
    this.#threads = threads;
  }

  get limit(): number {
    return this.#threads === 0 ? 0 : Math.ceil(this.#tasks / this.#threads);
  }

  note(thread: Thread): void {
    if (countOf(thread) !== this.limit) return;
    this.#tasks -= countOf(thread);
    this.#threads--;
  }
}

/** Returns the target assignment of each member. */
export function assignSticky(input: AssignorInput): Map<string, Assignment> {
  const { threads, processes } = threadsOf(input);
  const placements = placementsOf(input, threads);
  const stateful = placements.filter(({ isStateful }) => isStateful);
  const all = new Quota(placements.length + stateful.length * input.standbyReplicas, threads.length);
  const placer = { processes, quotas: { active: new Quota(placements.length, threads.length), all } };
  placeActive(placer, placements);
  if (input.standbyReplicas > 0) placeStandby(placer, stateful, input.standbyReplicas);
  return new Map(threads.map(({ member, tasks }) => [member.memberId, tasks]));
}

interface Placer {
  readonly processes: readonly Process[];
  readonly quotas: { readonly active: Quota; readonly all: Quota };
}

function placeActive(placer: Placer, placements: readonly Placement[]): void {
  const open = new Set(placements);
  const offer = (placement: Placement, thread: Thread | undefined): void => {
    if (thread === undefined || countOf(thread) >= placer.quotas.active.limit) return;
    giveToThread(placer, thread, placement.task, 'active');
    open.delete(placement);
  };
  // Partition by partition, so that a thread keeps tasks of all subtopologies.
  const byPartition = placements.toSorted((a, b) => a.partition - b.partition);
  for (const each of byPartition) offer(each, each.owner);
  for (const each of byPartition) if (open.has(each)) offer(each, bestCopy(each));
  const byLoad = new LeastLoaded(placer.processes, loadOf);
  for (const { task } of open) giveToLeastLoaded(placer, byLoad, task, 'active');
}

function placeStandby(placer: Placer, placements: readonly Placement[], replicas: number): void {
  const fits = (thread: Thread | undefined, task: Task): thread is Thread =>
    thread !== undefined && !thread.process.tasks.has(task) && countOf(thread) < placer.quotas.all.limit;
  const open = new Map<Placement, number>();
  for (const placement of placements.toSorted((a, b) => a.partition - b.partition).reverse()) {
    const { task, owner } = placement;
    let left = replicas;
    for (; left > 0; left--) {
      const thread = fits(owner, task) ? owner : bestCopy(placement);
      if (!fits(thread, task)) break;
      giveToThread(placer, thread, task, 'standby');
    }
    open.set(placement, left);
  }
  const byLoad = new LeastLoaded(placer.processes, loadOf);
  for (const placement of placements.toReversed()) {
    let left = open.get(placement) ?? 0;
    while (left > 0 && giveToLeastLoaded(placer, byLoad, placement.task, 'standby')) left--;
  }
}

/** The first thread with a copy whose process does not have the task yet, unless a later one has less load. */
function bestCopy({ task, copies }: Placement): Thread | undefined {
  let best: Thread | undefined;
  for (const { thread } of copies) {
    if (thread.process.tasks.has(task)) continue;
    if (best === undefined || (loadOf(thread.process) < loadOf(best.process) && countOf(thread) < countOf(best)))
      best = thread;
  }
  return best;
}

function give({ quotas }: Placer, thread: Thread, task: Task, role: 'active' | 'standby'): void {
  thread.tasks[role].set(task, 0);
  thread.process.tasks.add(task);
  if (role === 'active') quotas.active.note(thread);
  quotas.all.note(thread);
}

function giveToThread(placer: Placer, thread: Thread, task: Task, role: 'active' | 'standby'): void {
  give(placer, thread, task, role);
  thread.process.byLoad = undefined;
}

/** Returns false if every process has the task already. */
function giveToLeastLoaded(
  placer: Placer,
  byLoad: LeastLoaded<Process>,
  task: Task,
  role: 'active' | 'standby',
): boolean {
  const skipped: Process[] = [];
  let process = byLoad.take();
  for (; process?.tasks.has(task) === true; process = byLoad.take()) skipped.push(process);
  if (process !== undefined) {
    process.byLoad ??= new LeastLoaded(inHashMapOrder(process.threads, hashOfThread), countOf);
    const thread = process.byLoad.take() as Thread;
    give(placer, thread, task, role);
    process.byLoad.add(thread);
    byLoad.add(process);
  }
  for (const each of skipped.reverse()) byLoad.add(each);
  return process !== undefined;
}

const hashOfThread = ({ member }: Thread): number => javaHashCode(member.memberId);

/** Both lists are in the order of Kafka's hash maps, which decides between equal loads. */
function threadsOf({ members }: AssignorInput): { threads: Thread[]; processes: Process[] } {
  const byId = new Map<string, Process>();
  let buckets = 2 ** Math.ceil(Math.log2(members.length));
  const threads = inHashMapOrder(members, ({ memberId }) => javaHashCode(memberId)).map((member) => {
    // `computeIfAbsent` grows the table before it inserts, and inserts at the head of a bucket.
    if (byId.size > buckets * 0.75) buckets *= 2;
    const process = byId.get(member.processId) ?? { threads: [], tasks: new Set(), byLoad: undefined };
    byId.set(member.processId, process);
    const thread: Thread = { member, process, tasks: byRole(() => new Map<Task, number>()) };
    process.threads.push(thread);
    return thread;
  });
  const ordered = inBucketOrder([...byId].reverse(), ([processId]) => javaHashCode(processId), buckets);
  return { threads, processes: ordered.map(([, process]) => process) };
}

/** Sorted by subtopology and partition. */
function placementsOf({ subtopologies }: AssignorInput, threads: readonly Thread[]): Placement[] {
  const bySubtopology = new Map<string, Placement[]>();
  for (const { id, taskCount, isStateful } of subtopologies) {
    const placement = (_: unknown, partition: number): Placement => ({
      task: taskOf(id, partition),
      partition,
      isStateful,
      owner: undefined,
      copies: [],
    });
    bySubtopology.set(id, Array.from({ length: taskCount }, placement));
  }
  const byTask = new Map([...bySubtopology.values()].flat().map((each) => [each.task, each]));
  for (const thread of threads) {
    const { assigned, offsets = [] } = thread.member;
    const copies = new Map([...assigned.standby.keys()].map((task) => [byTask.get(task), 0]));
    for (const [id, partitions] of offsets)
      for (const [partition, offset] of partitions) copies.set(bySubtopology.get(id)?.[partition], offset);
    for (const [placement, offset] of copies)
      placement?.copies.push({ thread, isStandby: assigned.standby.has(placement.task), offset });
    for (const task of assigned.active.keys()) {
      const placement = byTask.get(task);
      if (placement !== undefined) placement.owner = thread;
    }
  }
  for (const { copies } of byTask.values())
    copies.sort((a, b) => Number(b.isStandby) - Number(a.isStandby) || b.offset - a.offset);
  return [...byTask.values()];
}
