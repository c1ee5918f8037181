import { sleep } from '../../../base/index.ts';
import {
  allSucceeded,
  diagnoseLag,
  groupLags,
  LagWatch,
  MIN_WATCH_MS,
  type GroupLag,
  type LagDiagnosis,
} from '../../../client/index.ts';
import type { Session } from '../session/session.ts';

const INTERVAL_MS = 500;

/**
 * Reads a group until its trend can be seen.
 * @param watchMs by default it waits only for a person, and only if the group has members and is behind by more than its commits explain
 */
export async function watchGroup(
  session: Session,
  groupId: string,
  watchMs: number | undefined,
): Promise<{ readonly group: GroupLag; readonly diagnosis: LagDiagnosis }> {
  const client = await session.client();
  const watch = new LagWatch();
  const firstMs = client.clock.elapsed();
  let lastMs = firstMs;
  const read = async (): Promise<GroupLag> => {
    const [group] = allSucceeded(await groupLags(client, [groupId])) as [GroupLag];
    watch.add(group, lastMs);
    return group;
  };
  let group = await read();
  const diagnosis = await diagnoseLag(client, group, watch);
  const isBehind =
    group.members.length > 0 && (group.total.lag ?? 0) > 0 && (diagnosis.behindMs ?? Infinity) >= MIN_WATCH_MS;
  const forMs = watchMs ?? (isBehind && !session.output.isJson ? MIN_WATCH_MS : 0);
  if (forMs === 0) return { group, diagnosis };
  const stopped = session.stopSignal();
  while (lastMs - firstMs < forMs && !stopped.aborted) {
    session.progress.show(
      `Watching the group for ${Math.ceil((firstMs + forMs - lastMs) / 1000)} s; --watch 0s answers at once`,
    );
    await sleep(client.clock, INTERVAL_MS);
    lastMs = client.clock.elapsed();
    group = await read();
  }
  session.progress.clear();
  return { group, diagnosis: await diagnoseLag(client, group, watch) };
}
