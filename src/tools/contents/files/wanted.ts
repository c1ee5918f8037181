/** Joins contents to one plan of what a cluster should have. A start, the test kit and `ottla apply` all work from it. */
import { aclWarnings, type NewTopic } from '../../../client/index.ts';
import { aclKey, type Acl } from '../../../metadata/index.ts';
import { newTopic } from '../../target/index.ts';
import type { Contents, OffsetsToCommit } from '../api/index.ts';
import { aclsOf } from './acls.ts';
import { isReplicationFactor } from './contents-document.ts';
import type { ReadContents } from './contents-input.ts';
import { subjectsOf, type Registration } from './schemas.ts';

export interface Wanted {
  /** Also those that only have records. */
  readonly topics: readonly NewTopic[];
  readonly subjects: ReadonlyMap<string, readonly Registration[]>;
  readonly users: Readonly<Record<string, string>>;
  /** Undefined if the contents say nothing about ACLs. */
  readonly acls: readonly Acl[] | undefined;
  readonly groups: ReadonlyMap<string, OffsetsToCommit>;
  /** Statements without effect, which `ottla apply` refuses and a start warns of. */
  readonly mistakes: readonly string[];
  readonly warnings: readonly string[];
}

export const usersOf = (all: readonly Contents[]): Readonly<Record<string, string>> =>
  Object.fromEntries(all.flatMap(({ users = {} }) => Object.entries(users)));

/** Several statements about one topic or group add up. Of two that contradict each other, the later one counts. */
export function wantedBy(all: readonly ReadContents[]): Wanted {
  const mistakes = all.flatMap((contents) => contents.mistakes ?? []);
  const joined = <T extends object>(what: string, earlier: T | undefined, later: T): T => {
    const stated = Object.entries(later).filter(([, value]) => value !== undefined);
    for (const [name, value] of stated)
      if (earlier && Object.hasOwn(earlier, name) && String(Reflect.get(earlier, name)) !== String(value))
        mistakes.push(`the contents have two different values for ${name} of ${what}: remove one`);
    return { ...earlier, ...Object.fromEntries(stated) } as T;
  };
  const topics = new Map<string, NewTopic>();
  for (const given of all.flatMap(({ topics = [], records = {} }) => [...topics, ...Object.keys(records)])) {
    const { configs = {}, ...topic } = newTopic(given);
    // -1 is Kafka's value for the default.
    const partitions = topic.partitions === -1 ? undefined : topic.partitions;
    const factor = typeof given === 'string' ? undefined : given.replicationFactor;
    const [what, earlier] = [`the topic ${topic.name}`, topics.get(topic.name)];
    topics.set(topic.name, {
      ...joined(what, earlier, {
        ...topic,
        partitions,
        replicationFactor: isReplicationFactor(factor) ? factor : undefined,
      }),
      configs: joined(what, earlier?.configs, configs),
    });
  }
  const groups = new Map<string, OffsetsToCommit>();
  for (const [id, offsets] of all.flatMap(({ groups = {} }) => Object.entries(groups)))
    groups.set(id, joined(`the group ${id}`, groups.get(id), offsets));
  const users = all.reduce<Wanted['users']>((earlier, each) => joined('the users', earlier, each.users ?? {}), {});
  const acls = new Map(all.flatMap(({ acls = [] }) => acls.flatMap(aclsOf)).map((acl) => [aclKey(acl), acl]));
  return {
    topics: [...topics.values()],
    subjects: subjectsOf(all),
    users,
    acls: all.every((each) => each.acls === undefined) ? undefined : [...acls.values()],
    groups,
    mistakes,
    warnings: aclWarnings([...acls.values()]),
  };
}
