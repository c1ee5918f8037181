/** Joins what the brokers have seen of each client, and names the reasons why a consumer gets nothing. */
import { counted, listed, similarNames } from '../../base/index.ts';
import { durationText } from '../lag/lag-causes.ts';
import type {
  ClientFacts,
  ClientIdentity,
  GroupWait,
  Read,
  Refusal,
  Subject,
  WatchedClients,
  Write,
} from './client-facts.ts';

/** Limit of the searches for a similar name, because each compares all topics. */
const MAX_SEARCHES = 50;
/** The long names of one project have much in common. */
const MAX_EDITS = 3;
/** Limit of the other clients that are named for a group. */
const MAX_OTHERS = 3;

export interface Wait {
  readonly kind:
    | GroupWait['kind']
    | 'open transaction'
    | 'no partition'
    | 'already read'
    | 'began at the end'
    | 'no records';
  readonly topic?: string;
  readonly group?: string;
  /** Whole sentences. */
  readonly text: string;
}

export interface ClientReport extends Pick<ClientFacts, keyof ClientIdentity | 'connections' | 'lastApi' | 'lastMs'> {
  /** `similarTopic` is set if no client reads the topic, and a client reads one with a similar name. */
  readonly writes: readonly (Write & { readonly similarTopic?: string | undefined })[];
  readonly reads: readonly { readonly topic: string; readonly hasGotRecords: boolean }[];
  /** With the topics to which it subscribes. */
  readonly groups: readonly { readonly group: string; readonly topics: readonly string[] }[];
  /** The latest first. */
  readonly refusals: readonly Refusal[];
  readonly waits: readonly Wait[];
}

/** Names an existing topic that the client may have meant, in a sentence with a space before it. */
type Hint = (topic: string) => string;

const sum = <T>(all: readonly T[], valueOf: (each: T) => number): number =>
  all.reduce((total, each) => total + valueOf(each), 0);
const latestFirst = <T extends { readonly lastMs: number }>(all: readonly T[]): T[] =>
  all.toSorted((one, other) => other.lastMs - one.lastMs);

/** Joins the items with the same key. `join` gets the latest of them, and all. */
function joined<T extends { readonly lastMs: number }, Result>(
  all: readonly T[],
  keyOf: (each: T) => unknown[],
  join: (latest: T, same: readonly T[]) => Result,
): Result[] {
  const groups = Map.groupBy(latestFirst(all), (each) => JSON.stringify(keyOf(each)));
  return [...groups.values()].map((same) => join(same[0] as T, same));
}

/** The client with the latest request comes first. */
export function clientReports(activities: readonly WatchedClients[]): ClientReport[] {
  const topics = new Set(activities.flatMap((each) => each.topics));
  const clients = activities.flatMap((each) => each.clients);
  const readTopics = new Set(clients.flatMap(({ reads }) => reads.map(({ topic }) => topic)));
  const similarReadTopic = searchIn(readTopics);
  const similarTopic = searchIn(topics);
  const hint: Hint = (topic) => {
    const similar = similarTopic(topic);
    return similar === undefined ? '' : ` The topic ${similar} has a similar name.`;
  };
  const clientsByGroup = Map.groupBy(
    clients
      .flatMap(({ clientId, members }) => members.map((member) => ({ ...member, clientId })))
      .filter(({ hasLeft }) => !hasLeft),
    ({ group }) => group,
  );
  const withRule = (refusal: Refusal): Refusal => {
    const { error, topic } = refusal;
    if (error !== 'UNKNOWN_TOPIC_OR_PARTITION' || topic === undefined || topics.has(topic)) return refusal;
    return { ...refusal, rule: `The topic ${topic} does not exist.${hint(topic)}` };
  };
  return joined(
    clients,
    ({ clientId, software, principal, address }) => [clientId, software, principal, address],
    ({ clientId, software, principal, address, lastApi, lastMs }, all) => {
      const connections = sum(all, (each) => each.connections);
      const reads = currentReads(all);
      const members = all.flatMap((each) => each.members);
      const byGroup = Map.groupBy(members, ({ group }) => group);
      const groupWaits = new Map(all.flatMap((each) => each.groupWaits).map((wait) => [wait.group, wait]));
      const otherClients = (group: string): string[] => [
        ...new Set(
          clientsByGroup
            .get(group)
            ?.map((member) => member.clientId)
            .filter((id) => id !== clientId),
        ),
      ];
      return {
        clientId,
        software,
        principal,
        address,
        connections,
        lastApi,
        lastMs,
        writes: joined(
          all.flatMap(({ writes }) => writes),
          ({ topic }) => [topic],
          (write, same) => ({
            ...write,
            records: sum(same, ({ records }) => records),
            similarTopic: readTopics.has(write.topic) ? undefined : similarReadTopic(write.topic),
          }),
        ),
        reads: [...reads].map(([topic, some]) => ({ topic, hasGotRecords: some.some((each) => each.hasGotRecords) })),
        groups: [...byGroup].map(([group, some]) => ({
          group,
          topics: [...new Set(some.flatMap((each) => each.topics))],
        })),
        refusals: joined(
          all.flatMap(({ refusals }) => refusals),
          ({ api, error, topic, group, transactionalId }) => [api, error, topic, group, transactionalId],
          (refusal, same) => ({
            ...withRule(refusal),
            count: sum(same, ({ count }) => count),
            firstMs: Math.min(...same.map(({ firstMs }) => firstMs)),
          }),
        ),
        waits: [
          ...groupWaits.values().map(groupWait),
          ...[...byGroup].flatMap(([group, some]) => (groupWaits.has(group) ? [] : surplusWait(some, otherClients))),
          ...[...reads].flatMap(([topic, some]) => transactionWait(topic, some) ?? endWait(topic, some, all, hint)),
        ],
      };
    },
  );
}

/** Whether the id of a client, or the name of one of its topics or groups, contains `text`. */
export function hasName({ clientId, writes, reads, groups, refusals, waits }: ClientReport, text: string): boolean {
  const subjects: readonly Subject[] = [...writes, ...reads, ...groups, ...refusals, ...waits];
  const names = [clientId, ...subjects.flatMap(({ topic, group }) => [topic, group])];
  return names.some((name) => name?.includes(text));
}

/** Returns a function that finds the one of `names` that is most like a topic. */
function searchIn(names: ReadonlySet<string>): (topic: string) => string | undefined {
  const found = new Map<string, string | undefined>();
  return (topic) =>
    found.getOrInsertComputed(topic, () => {
      if (found.size >= MAX_SEARCHES) return undefined;
      // Names that differ only in their numbers are usually intended.
      const others = names.values().filter((name) => name.replace(/\d+/g, '0') !== topic.replace(/\d+/g, '0'));
      return similarNames(topic, others, ({ length }) => Math.min(MAX_EDITS, length / 2.5))[0];
    });
}

function groupWait(wait: GroupWait): Wait {
  const { kind, group } = wait;
  const time = durationText(1000 * Math.round(wait.forMs / 1000));
  switch (wait.kind) {
    case 'rebalance':
      return { kind, group, text: `It has waited for ${time} until the other members join the group ${group} again.` };
    case 'out of the group':
      return { kind, group, text: `It has been out of the group ${group} for ${time}, and is still connected.` };
    case 'disconnected member': {
      const member = `a member of the client ${wait.clientId} that has closed its connection without leaving`;
      const text = `The group ${group} keeps the partitions of ${member}. That member was last seen ${time} ago, and its session timeout is ${durationText(wait.sessionMs)}.`;
      return { kind, group, text };
    }
  }
}

/** By topic: the reads of the open connections, or else the last ones. */
function currentReads(all: readonly ClientFacts[]): Map<string, Read[]> {
  const reads = all.flatMap((each) => each.reads);
  const open = new Set(reads.filter(({ isOpen }) => isOpen).map(({ topic }) => topic));
  return Map.groupBy(
    reads.filter(({ topic, isOpen }) => isOpen || !open.has(topic)),
    ({ topic }) => topic,
  );
}

function surplusWait(members: ClientFacts['members'], otherClients: (group: string) => string[]): Wait[] {
  const present = members.filter(({ hasLeft }) => !hasLeft);
  const { group, surplus } = (present.length > 0 ? present : members).findLast((each) => each.surplus) ?? {};
  if (group === undefined || surplus === undefined) return [];
  const { topic, partitions } = surplus;
  const text = `A member got no partition, because the group ${group} has ${surplus.members} members, and ${topic} has ${counted(partitions, 'partition')}.`;
  const others = otherClients(group);
  const sharing = others.length === 0 ? '' : ` The group also has members of ${listed(others, MAX_OTHERS)}.`;
  return [{ kind: 'no partition', topic, group, text: text + sharing }];
}

function transactionWait(topic: string, reads: readonly Read[]): Wait | undefined {
  const [first] = reads.flatMap(({ transactions }) => transactions);
  if (first === undefined) return undefined;
  const { transactionalId, offset, partition } = first;
  const name = transactionalId === undefined ? 'An open transaction' : `The open transaction ${transactionalId}`;
  const text = `${name} holds it back at offset ${offset} of ${topic}-${partition}, because it reads with read_committed.`;
  return { kind: 'open transaction', topic, text };
}

/** Consumers can share a client id, and a consumer has a connection to each leader. One gets nothing if each partition has such a read. */
function endWait(topic: string, reads: readonly Read[], all: readonly ClientFacts[], hint: Hint): Wait[] {
  const empty = reads.filter(({ hasGotRecords }) => !hasGotRecords);
  const atEnd = empty.flatMap(({ partitions }) => partitions.filter(({ isAtEnd }) => isAtEnd));
  const waiting = new Set(atEnd.map(({ partition }) => partition));
  const isWaiting = reads.every(({ partitions }) => partitions.every(({ partition }) => waiting.has(partition)));
  if (waiting.size === 0 || !isWaiting) return [];
  const passed = atEnd.filter(({ hasEarlierRecords }) => hasEarlierRecords);
  if (passed.length === 0) {
    const text = empty.some(({ hasSkippedAborted }) => hasSkippedAborted)
      ? `Its partitions of ${topic} have only records of aborted transactions, which read_committed skips.`
      : `Its partitions of ${topic} have no records for it.${hint(topic)}`;
    return [{ kind: 'no records', topic, text }];
  }
  const { group } =
    all
      .flatMap(({ toldOffsets }) => toldOffsets)
      .find(
        (told) => told.topic === topic && passed.every((each) => told.offsets[each.partition] === each.firstOffset),
      ) ?? {};
  if (group !== undefined) {
    const text = `Its group ${group} has already read everything: it had committed the end of ${topic}, and no record has arrived since.`;
    return [{ kind: 'already read', topic, group, text }];
  }
  if (!empty.some(({ hasAskedForEnd }) => hasAskedForEnd)) return [];
  const text = `It began at the end of ${topic}, behind the earlier records, and no record has arrived since.`;
  return [{ kind: 'began at the end', topic, text }];
}
