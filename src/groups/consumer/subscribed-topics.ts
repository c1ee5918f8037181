import type { Group } from './consumer-group.ts';
import { regexOf, type Member } from './consumer-member.ts';

/** The names that a member subscribes to, directly or by regular expression. A name can occur twice. */
export function subscribedNamesOf(member: Member, regexes: Group['regexes']): readonly string[] {
  const regex = regexOf(member);
  const matching = regex === undefined ? undefined : regexes.get(regex)?.topics;
  return [...member.subscribedTopicNames, ...(matching ?? [])];
}
