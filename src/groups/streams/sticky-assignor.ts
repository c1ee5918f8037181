/**
 * Spreads tasks evenly over the members, and leaves each task where its state is if the balance allows it (Kafka's
 * StickyTaskAssignor). No process gets a task twice.
 */
import type { Work } from '../../base/index.ts';
import { inBucketOrder, inHashMapOrder, javaHashCode } from '../../coordinator/index.ts';
import { LeastLoaded } from './least-loaded.ts';
import { Placements, type AssignedSubtopology, type TaskIndex } from './placements.ts';
import { byRole, partitionOf, subtopologyOf, taskOf, type Assignment, type ByRole, type Task } from './tasks.ts';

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
  readonly subtopologies: readonly AssignedSubtopology[];
  readonly standbyReplicas: number;
}

interface Process {
  readonly number: number;
  readonly threads: Thread[];
  taskCount: number;
  /** Undefined after a task was given to a particular thread. */
  byLoad: LeastLoaded<Thread> | undefined;
}

interface Thread {
  readonly member: AssignorInput['members'][number];
  readonly process: Process;
  readonly tasks: ByRole<Task[]>;
  taskCount: number;
}

interface Copy {
  readonly thread: Thread;
  readonly isStandby: boolean;
  readonly offset: number;
}

/** What the members have now, by the index of the task. */
interface Holders {
  /** The thread that runs the task. */
  readonly owners: readonly (Thread | undefined)[];
  /** Threads with a copy of the task's state: standbys first, then the most advanced. */
  readonly copies: readonly (readonly Copy[] | undefined)[];
}

const countOf = ({ taskCount }: Thread): number => taskCount;
const loadOf = ({ taskCount, threads }: Process): number => taskCount / threads.length;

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

/** Returns the target tasks of each member. */
export function* assignSticky(input: AssignorInput): Work<Map<string, ByRole<readonly Task[]>>> {
  const { threads, processes } = threadsOf(input);
  const { standbyReplicas } = input;
  const placements = new Placements(input.subtopologies, Math.min(1 + standbyReplicas, processes.length));
  const count = placements.tasks.length;
  const stateful = input.subtopologies.reduce((sum, each) => sum + (each.isStateful ? each.taskCount : 0), 0);
  const quotas = {
    active: new Quota(count, threads.length),
    all: new Quota(count + stateful * standbyReplicas, threads.length),
  };
  const placer = { processes, placements, quotas, ...(yield* holdersOf(placements, threads)) };
  yield* placeActive(placer);
  if (standbyReplicas > 0 && processes.length > 1) yield* placeStandby(placer, standbyReplicas);
  return new Map(threads.map(({ member, tasks }) => [member.memberId, tasks]));
}

interface Placer extends Holders {
  readonly processes: readonly Process[];
  readonly placements: Placements;
  readonly quotas: { readonly active: Quota; readonly all: Quota };
}

/** A step for each task would take longer than placing it. */
const TASKS_PER_STEP = 512;

function* visiting(indexes: Int32Array, visit: (index: TaskIndex) => void): Work {
  for (let from = 0; from < indexes.length; from += TASKS_PER_STEP) {
    yield;
    indexes.subarray(from, from + TASKS_PER_STEP).forEach(visit);
  }
}

function* placeActive(placer: Placer): Work {
  const { placements, owners, quotas } = placer;
  const { bySubtopology, byPartition } = placements.inBothOrders('all');
  const offer = (index: TaskIndex, thread: Thread | undefined): void => {
    if (thread !== undefined && countOf(thread) < quotas.active.limit) giveToThread(placer, thread, index, 'active');
  };
  // Partition by partition, so that a thread keeps tasks of all subtopologies.
  yield* visiting(byPartition, (index) => offer(index, owners[index]));
  yield* visiting(byPartition, (index) => {
    if (placements.count(index) === 0) offer(index, bestCopy(placer, index));
  });
  const byLoad = new LeastLoaded(placer.processes, loadOf);
  yield* visiting(bySubtopology, (index) => {
    if (placements.count(index) === 0) giveToLeastLoaded(placer, byLoad, index, 'active');
  });
}

function* placeStandby(placer: Placer, replicas: number): Work {
  const { placements, owners, quotas } = placer;
  const { bySubtopology, byPartition } = placements.inBothOrders('stateful');
  const fits = (thread: Thread | undefined, index: TaskIndex): thread is Thread =>
    thread !== undefined && !placements.has(index, thread.process.number) && countOf(thread) < quotas.all.limit;
  yield* visiting(byPartition.reverse(), (index) => {
    while (placements.count(index) <= replicas) {
      const thread = fits(owners[index], index) ? owners[index] : bestCopy(placer, index);
      if (!fits(thread, index)) break;
      giveToThread(placer, thread, index, 'standby');
    }
  });
  const byLoad = new LeastLoaded(placer.processes, loadOf);
  yield* visiting(bySubtopology.reverse(), (index) => {
    while (placements.count(index) <= replicas) if (!giveToLeastLoaded(placer, byLoad, index, 'standby')) break;
  });
}

/** The first thread with a copy whose process does not have the task yet, unless a later one has less load. */
function bestCopy({ placements, copies }: Placer, index: TaskIndex): Thread | undefined {
  const candidates = copies[index];
  if (candidates === undefined) return undefined;
  let best: Thread | undefined;
  for (const { thread } of candidates) {
    if (placements.has(index, thread.process.number)) continue;
    if (best === undefined || (loadOf(thread.process) < loadOf(best.process) && countOf(thread) < countOf(best)))
      best = thread;
  }
  return best;
}

function give({ placements, quotas }: Placer, thread: Thread, index: TaskIndex, role: 'active' | 'standby'): void {
  (role === 'active' ? thread.tasks.active : thread.tasks.standby).push(placements.tasks[index] as Task);
  thread.taskCount++;
  thread.process.taskCount++;
  placements.add(index, thread.process.number);
  if (role === 'active') quotas.active.note(thread);
  quotas.all.note(thread);
}

function giveToThread(placer: Placer, thread: Thread, index: TaskIndex, role: 'active' | 'standby'): void {
  give(placer, thread, index, role);
  thread.process.byLoad = undefined;
}

/** Returns false if every process has the task already. */
function giveToLeastLoaded(
  placer: Placer,
  byLoad: LeastLoaded<Process>,
  index: TaskIndex,
  role: 'active' | 'standby',
): boolean {
  const skipped: Process[] = [];
  let process = byLoad.take();
  for (; process !== undefined && placer.placements.has(index, process.number); process = byLoad.take())
    skipped.push(process);
  if (process !== undefined) {
    process.byLoad ??= new LeastLoaded(inHashMapOrder(process.threads, hashOfThread), countOf);
    const thread = process.byLoad.take() as Thread;
    give(placer, thread, index, role);
    process.byLoad.add(thread);
    byLoad.add(process);
  }
  for (let each = skipped.pop(); each !== undefined; each = skipped.pop()) byLoad.add(each);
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
    const process = byId.get(member.processId) ?? { number: byId.size, threads: [], taskCount: 0, byLoad: undefined };
    byId.set(member.processId, process);
    const thread: Thread = { member, process, tasks: byRole(() => []), taskCount: 0 };
    process.threads.push(thread);
    return thread;
  });
  const ordered = inBucketOrder([...byId].reverse(), ([processId]) => javaHashCode(processId), buckets);
  return { threads, processes: ordered.map(([, process]) => process) };
}

function* holdersOf(placements: Placements, threads: readonly Thread[]): Work<Holders> {
  const owners = new Array<Thread | undefined>(placements.tasks.length).fill(undefined);
  const copies = new Array<Copy[] | undefined>(placements.tasks.length).fill(undefined);
  const several: Copy[][] = [];
  /** @param alone a list with only the copy, which tasks share while they have no other */
  const addCopy = (task: Task, alone: [Copy]): void => {
    const index = placements.indexOf(task);
    if (index === undefined) return;
    const known = copies[index];
    if (known === undefined) copies[index] = alone;
    else if (known.length === 1) several.push((copies[index] = [...known, ...alone]));
    else known.push(alone[0]);
  };
  for (const thread of threads) {
    const { assigned, offsets } = thread.member;
    const withoutOffset: [Copy] = [{ thread, isStandby: true, offset: 0 }];
    for (const task of assigned.standby.keys())
      if (offsets?.get(subtopologyOf(task))?.has(partitionOf(task)) !== true) addCopy(task, withoutOffset);
    for (const [id, partitions] of offsets ?? [])
      for (const [partition, offset] of partitions) {
        const task = taskOf(id, partition);
        addCopy(task, [{ thread, isStandby: assigned.standby.has(task), offset }]);
      }
    for (const task of assigned.active.keys()) {
      const index = placements.indexOf(task);
      if (index !== undefined) owners[index] = thread;
    }
    yield;
  }
  for (const each of several) each.sort((a, b) => Number(b.isStandby) - Number(a.isStandby) || b.offset - a.offset);
  return { owners, copies };
}
