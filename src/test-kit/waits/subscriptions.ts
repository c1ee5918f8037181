import type { GroupDescription } from '../../client/index.ts';
import { topicsMatching } from '../../groups/index.ts';
import type { Kit } from '../assembly/kit.ts';

/** The topics to which the members of a group subscribe, including those that the coordinator does not name yet. */
export function subscribedBy({ nodes, traffic: { account } }: Kit, { groupId, members }: GroupDescription): string[] {
  const regexes = [...new Set(members.flatMap(({ topicRegex }) => topicRegex ?? []))];
  const names = regexes.length === 0 ? [] : [...nodes.image().topics].map(({ name }) => name);
  const named = members.flatMap(({ memberId, topics }) => {
    const member = account.members.get(groupId, memberId);
    return [...topics, ...(member === undefined ? [] : account.unnamedTopics.of(member, topics))];
  });
  return [...new Set([...named, ...[...topicsMatching(regexes, names).values()].flat()])];
}
