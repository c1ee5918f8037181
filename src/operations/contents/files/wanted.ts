/** Joins contents to one plan of what a cluster should have. A start, the test kit and `ottla apply` all work from it. */
import { aclWarnings } from '../../../admin/index.ts';
import { quotaWarnings, type NewTopic, type Quota } from '../../../client/index.ts';
import { aclKey, type Acl } from '../../../metadata/index.ts';
import type { Contents, DeclaredTopic, OffsetsToCommit } from '../../../contents-format/index.ts';
import { aclsOf } from './acls.ts';
import { entityOf, entityText, limitsOf } from './quotas.ts';
import { subjectsOf, type Subject } from './schemas.ts';
import { propertiesOf } from '../../../input/index.ts';

export interface Wanted {
  /** Also those that only have records. */
  readonly topics: readonly NewTopic[];
  readonly subjects: ReadonlyMap<string, Subject>;
  readonly users: Readonly<Record<string, string>>;
  /** Undefined if the contents say nothing about ACLs. */
  readonly acls: readonly Acl[] | undefined;
  readonly quotas: readonly Quota[];
  readonly groups: ReadonlyMap<string, OffsetsToCommit>;
  readonly warnings: readonly string[];
}

export const usersOf = (all: readonly Contents[]): Readonly<Record<string, string>> =>
  Object.fromEntries(all.flatMap(({ users = {} }) => Object.entries(users)));

/** -1 is Kafka's value for the default. */
const stated = (count: number | undefined): number | undefined => (count === -1 ? undefined : count);

/** Several statements about one topic or group add up. Throws if they contradict each other. */
export function wantedBy(all: readonly Contents[]): Wanted {
  const joined = <T extends object>(what: string, earlier: T | undefined, later: T): T => {
    const entries = Object.entries(later).filter(([, value]) => value !== undefined);
    for (const [name, value] of entries)
      if (earlier && Object.hasOwn(earlier, name) && String(Reflect.get(earlier, name)) !== String(value))
        throw new Error(`the contents have two different values for ${name} of ${what}: remove one`);
    return { ...earlier, ...Object.fromEntries(entries) } as T;
  };
  const topics = new Map<string, NewTopic>();
  for (const given of all.flatMap(({ topics = [], records = {} }) => [...topics, ...Object.keys(records)])) {
    const { name, partitions, replicationFactor, config }: Exclude<DeclaredTopic, string> =
      typeof given === 'string' ? { name: given } : given;
    const what = `the topic ${name}`;
    const earlier = topics.get(name);
    if (replicationFactor === 0) throw new Error(`the replicationFactor of ${what} must be at least 1`);
    topics.set(name, {
      ...joined(what, earlier, { name, partitions: stated(partitions), replicationFactor: stated(replicationFactor) }),
      configs: joined(what, earlier?.configs, Object.fromEntries(propertiesOf({ ...config }))),
    });
  }
  const groups = new Map<string, OffsetsToCommit>();
  for (const [id, offsets] of all.flatMap(({ groups = {} }) => Object.entries(groups)))
    groups.set(id, joined(`the group ${id}`, groups.get(id), offsets));
  const users = all.reduce<Wanted['users']>((earlier, each) => joined('the users', earlier, each.users ?? {}), {});
  if (Object.hasOwn(users, '')) throw new Error('a user has an empty name');
  const acls = new Map(all.flatMap(({ acls = [] }) => acls.flatMap(aclsOf)).map((acl) => [aclKey(acl), acl]));
  const quotas = new Map<string, Quota>();
  for (const given of all.flatMap(({ quotas = [] }) => quotas)) {
    const entity = entityOf(given);
    const name = entityText(entity);
    quotas.set(name, { entity, values: joined(`the quota of ${name}`, quotas.get(name)?.values, limitsOf(given)) });
  }
  return {
    quotas: [...quotas.values()],
    topics: [...topics.values()],
    subjects: subjectsOf(all),
    users,
    acls: all.every((each) => each.acls === undefined) ? undefined : [...acls.values()],
    groups,
    warnings: [
      ...aclWarnings([...acls.values()]),
      ...[...quotas.values()].flatMap(({ entity }) => quotaWarnings(entity)),
    ],
  };
}
