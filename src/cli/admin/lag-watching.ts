import { sleep } from '../../base/index.ts';
import {
  allGroupLags,
  diagnoseLag,
  groupLags,
  judgeGroups,
  LagWatch,
  MIN_WATCH_MS,
  QUICK_COUNT,
  RecordCounter,
  type AllGroupLags,
  type GroupLag,
  type LagDiagnosis,
  type Verdict,
} from '../../admin/index.ts';
import { allSucceeded, asValue, canBeHidden } from '../../client/index.ts';
import type { Session } from '../session/session.ts';

const INTERVAL_MS = 500;

/** Says so if the answer is yes. */
async function hidesTopics(session: Session): Promise<boolean> {
  const hides = (await canBeHidden(await session.client(), 'Topic').catch(asValue)) !== false;
  if (hides) session.output.note('The lag can be incomplete: topics that no ACL lets you describe are left out.');
  return hides;
}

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
  const read = async (atMs: number, counter?: RecordCounter): Promise<GroupLag> => {
    const [group] = allSucceeded(await groupLags(client, [groupId], { counter })) as [GroupLag];
    watch.add(group, atMs);
    return group;
  };
  let group = await read(firstMs, new RecordCounter(client));
  const hides = await hidesTopics(session);
  const diagnosis = await diagnoseLag(client, group, watch, hides);
  const behindMs = group.total.lag === undefined ? Infinity : (diagnosis.behindMs ?? Infinity);
  const isBehind = group.members.length > 0 && (group.total.atMost ?? 0) > 0 && behindMs >= MIN_WATCH_MS;
  const forMs = watchMs ?? (isBehind && !session.output.isJson ? MIN_WATCH_MS : 0);
  if (forMs === 0) return { group, diagnosis };
  await repeat(session, firstMs, forMs, read);
  group = await read(client.clock.elapsed(), new RecordCounter(client));
  return { group, diagnosis: await diagnoseLag(client, group, watch, hides) };
}

/** Reads all groups for this time, and judges them. */
export async function watchGroups(
  session: Session,
  forMs: number,
): Promise<AllGroupLags & { readonly verdicts: ReadonlyMap<string, Verdict> }> {
  const client = await session.client();
  const watches = new Map<string, LagWatch>();
  const watchOf = ({ groupId }: GroupLag): LagWatch => {
    const watch = watches.get(groupId) ?? new LagWatch();
    watches.set(groupId, watch);
    return watch;
  };
  const read = async (atMs: number, counter?: RecordCounter): Promise<AllGroupLags> => {
    const all = await allGroupLags(client, { counter });
    for (const group of all.groups) watchOf(group).add(group, atMs);
    return all;
  };
  if (forMs > 0) await read(client.clock.elapsed());
  await repeat(session, client.clock.elapsed(), forMs, read);
  const all = await read(client.clock.elapsed(), new RecordCounter(client, QUICK_COUNT));
  const hides = all.groups.length > 0 && (await hidesTopics(session));
  return { ...all, verdicts: await judgeGroups(client, all.groups, watchOf, { hidesTopics: hides }) };
}

async function repeat(
  session: Session,
  firstMs: number,
  forMs: number,
  read: (atMs: number) => Promise<unknown>,
): Promise<void> {
  if (forMs === 0) return;
  const { clock } = await session.client();
  const stopped = session.stopSignal();
  for (let lastMs = firstMs; lastMs - firstMs < forMs && !stopped.aborted;) {
    session.progress.show(`Watching for ${Math.ceil((firstMs + forMs - lastMs) / 1000)} s; --watch 0s answers at once`);
    await sleep(clock, INTERVAL_MS);
    await read((lastMs = clock.elapsed()));
  }
  session.progress.clear();
}
