import { sleep, systemClock } from '../base/index.ts';
import type { Project } from './project.ts';
import type { ProjectRecord } from './record.ts';

const CHECK_MS = 20;
/** Compose gives each service ten seconds. */
const STOP_MS = 120_000;

/** @param record undefined if the broker has ended already; some of its processes may still be stopping */
export async function untilStopped(project: Project, record: ProjectRecord | undefined): Promise<void> {
  const { pid, startedMs } = record ?? project.read() ?? {};
  if (record !== undefined) project.requestStop(record);
  const untilMs = systemClock.elapsed() + STOP_MS;
  while ((await project.hasProcesses()) && project.read()?.startedMs === startedMs) {
    if (systemClock.elapsed() > untilMs)
      throw new Error(
        `the broker, process ${pid}, has not stopped within ${STOP_MS / 1000} s; the request stays in force`,
      );
    await sleep(systemClock, CHECK_MS);
  }
}
