/** What kafka-share-groups and kafka-streams-groups have in common. */
import { deleteGroups, type Client } from '../../../client/index.ts';
import { exceptionText } from '../java/exceptions.ts';
import { inNameOrder } from '../java/order.ts';
import { table } from '../java/table.ts';
import type { Session } from '../session.ts';
import type { GroupOptions } from './flags.ts';
import { choicesIn, listedGroups } from './listing.ts';

export interface GroupType {
  readonly name: 'share' | 'streams';
  readonly states: readonly string[];
  /** Java's exception for the deletion of a group that the list lacks. */
  readonly ifMissing: (groupId: string) => string;
}

/** The groups of `--group` or `--all-groups`. */
export async function groupsOfType(
  { name }: GroupType,
  client: Client,
  options: GroupOptions,
  session: Session,
): Promise<string[]> {
  if (!options.has('all-groups')) return [...new Set(options.values('group'))];
  return (await listedGroups(client, session, { types: [name] })).map(({ groupId }) => groupId);
}

export async function listType(
  type: GroupType,
  client: Client,
  options: GroupOptions,
  session: Session,
): Promise<void> {
  const groups = await listedGroups(client, session, {
    types: [type.name],
    states: choicesIn(options, 'state', type.states),
  });
  session.printAll(
    options.has('state')
      ? table(groups, [
          ['GROUP', { atLeast: 15 }, ({ groupId }) => groupId],
          ['STATE', 0, ({ state }) => state],
        ])
      : groups.map(({ groupId }) => groupId),
  );
}

interface Deletion {
  readonly groupId: string;
  /** Java's text of an exception. */
  readonly failure: string | undefined;
}

/** The reasons against deleting each group. DeleteGroups would also delete one of another type. */
export async function checkDeletions(
  { name, ifMissing }: GroupType,
  client: Client,
  groupIds: readonly string[],
  session: Session,
): Promise<Deletion[]> {
  const listed = await listedGroups(client, session, { types: [name] });
  const states = new Map(listed.map(({ groupId, state }) => [groupId, state]));
  const failureOf = (groupId: string): string | undefined => {
    if (!states.has(groupId)) return ifMissing(groupId);
    if (states.get(groupId) === 'Empty') return undefined;
    const title = name === 'share' ? 'Share' : 'Streams';
    return `org.apache.kafka.common.errors.GroupNotEmptyException: ${title} group '${groupId}' is not EMPTY.`;
  };
  return inNameOrder(groupIds, String).map((groupId) => ({ groupId, failure: failureOf(groupId) }));
}

export const withoutFailure = (deletions: readonly Deletion[]): string[] =>
  deletions.filter(({ failure }) => failure === undefined).map(({ groupId }) => groupId);

/** Deletes the groups that have passed the check. */
export async function deleteChecked(client: Client, checked: readonly Deletion[]): Promise<Deletion[]> {
  const results = await deleteGroups(client, withoutFailure(checked));
  const failures = new Map(results.map(({ groupId, error }) => [groupId, error && exceptionText(error)]));
  return checked.map(({ groupId, failure }) => ({ groupId, failure: failure ?? failures.get(groupId) }));
}

export function printDeletions(
  type: 'consumer' | GroupType['name'],
  deletions: readonly Deletion[],
  session: Session,
): void {
  const deleted = withoutFailure(deletions)
    .map((groupId) => `'${groupId}'`)
    .join(', ');
  const failures = deletions.flatMap(({ groupId, failure }) =>
    failure === undefined ? [] : `* Group '${groupId}' could not be deleted due to: ${failure}`,
  );
  if (failures.length === 0) return session.print(`Deletion of requested ${type} groups (${deleted}) was successful.`);
  session.printAll([`\nError: Deletion of some ${type} groups failed:`, ...failures]);
  const end = type === 'streams' ? '.' : '';
  if (deleted !== '') session.print(`\nThese ${type} groups were deleted successfully: ${deleted}${end}`);
}
