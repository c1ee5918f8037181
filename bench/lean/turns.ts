/**
 * Lets several systems do their work in turns that are too short for the machine to change its speed. A shared virtual machine does so
 * by a factor of two within seconds.
 */
import { setTimeout as sleep } from 'node:timers/promises';

/** The shortest turn: long enough to refill the processor's caches, and far below the timeouts of clients and brokers. */
const TURN_MS = 80;

export interface Work {
  /** The brokers and the client. They are stopped outside of their turns. */
  readonly pids: readonly number[];
  /** Its expected time, in any unit. A slower work gets longer turns, so that all end at about the same time. */
  readonly expectedTime: number;
  /** Called in the first turn. */
  run(): Promise<void>;
}

function signal({ pids }: Work, name: 'SIGSTOP' | 'SIGCONT'): void {
  for (const pid of pids)
    try {
      process.kill(pid, name);
    } catch (error) {
      // A client exits when its work is done.
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
}

/** Returns the seconds that each work has run. */
export async function runInTurns(works: readonly Work[]): Promise<number[]> {
  const seconds = works.map(() => 0);
  const shortestTime = Math.min(...works.map(({ expectedTime }) => expectedTime));
  const running = new Map<Work, Promise<boolean>>();
  const unfinished = new Set(works.entries());
  try {
    for (const work of works) signal(work, 'SIGSTOP');
    while (unfinished.size > 0)
      for (const entry of unfinished) {
        const [at, work] = entry;
        const startMs = performance.now();
        signal(work, 'SIGCONT');
        const finished = running.getOrInsertComputed(work, () => work.run().then(() => true));
        const turnMs = (TURN_MS * work.expectedTime) / shortestTime;
        if (await Promise.race([finished, sleep(turnMs, false)])) unfinished.delete(entry);
        signal(work, 'SIGSTOP');
        seconds[at] = (seconds[at] ?? 0) + (performance.now() - startMs) / 1000;
      }
  } finally {
    for (const work of works) signal(work, 'SIGCONT');
  }
  return seconds;
}
