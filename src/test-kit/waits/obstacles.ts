/** What the brokers have seen that can explain a failed wait, each with the line that a test can add. */
import { counted, listed } from '../../base/index.ts';
import { byPartition, partitionName, type GroupDescription, type TopicPartition } from '../../client/index.ts';
import { nameDoubt } from '../../observing/index.ts';
import { partitionsOfTopic } from '../access/reading.ts';
import type { Kit } from '../assembly/kit.ts';
import { subscribedBy } from './subscriptions.ts';

const MAX_NAMED = 5;

interface Lines {
  /** @param quoted the names in double quotes, with commas */
  readonly topics: (quoted: string, names: readonly string[]) => string;
  readonly advance: string;
}

const LINES = {
  javascript: {
    topics: (quoted) => `startBroker({ topics: [${quoted}] })`,
    advance: "await broker.clock.advance('1 minute')",
  },
  python: {
    topics: (quoted) => `start(topics=[${quoted}]), or @pytest.mark.ottla(topics=[${quoted}])`,
    advance: 'broker.advance_clock("1 minute")',
  },
  java: {
    topics: (quoted) => `Ottla.builder().topics(${quoted})`,
    advance: 'ottla.advanceClock(Duration.ofMinutes(1))',
  },
  go: {
    topics: (quoted) => `ottla.Start(t, ottla.WithTopics(${quoted}))`,
    advance: 'broker.AdvanceClock(ctx, time.Minute)',
  },
  command: { topics: (_, names) => `--topics ${names.join(' ')}`, advance: 'an advance of the clock by one minute' },
} as const satisfies Record<string, Lines>;

const linesOf = ({ nodes }: Kit): Lines => LINES[nodes.settings.startedBy ?? 'javascript'];

export const listedPartitions = (partitions: readonly TopicPartition[]): string =>
  listed(partitions.map(partitionName), MAX_NAMED);

export const howToCreate = (kit: Kit, names: readonly string[]): string =>
  `Create ${names.length === 1 ? 'it' : 'them'} when the broker starts: ${linesOf(kit).topics(names.map((name) => JSON.stringify(name)).join(', '), names)}`;

export const consumes = ({ type, protocolType }: GroupDescription): boolean =>
  type === 'share' || protocolType === 'consumer';

export const missingSubscriptions = (kit: Kit, group: GroupDescription): string[] =>
  subscribedBy(kit, group).filter((topic) => kit.nodes.image().topics.byName(topic) === undefined);

/** The subscribed partitions that no member owns. */
export function unownedPartitions(kit: Kit, group: GroupDescription): TopicPartition[] {
  const ownedOf = byPartition(group.members.flatMap(({ assignment }) => assignment));
  return subscribedBy(kit, group)
    .flatMap((topic) => partitionsOfTopic(kit.nodes, topic))
    .filter((each) => ownedOf(each) === undefined);
}

/** One line for each obstacle. Without a group, those of all groups that the requests of their members show. */
export function obstacles(kit: Kit, group?: GroupDescription): string[] {
  const { members } = kit.traffic.account;
  const all = members.all().filter(({ groupId }) => groupId === (group?.groupId ?? groupId));
  const gone = all.filter(({ last }) => last.link.context.isClosed).slice(0, MAX_NAMED);
  const unowned = group?.state === 'Stable' && consumes(group) ? unownedPartitions(kit, group) : [];
  return [
    ...topicObstacles(kit, group),
    ...unreadRecords(kit, group),
    ...(unowned.length === 0
      ? []
      : [
          `Nobody owns ${listedPartitions(unowned)}, although the group subscribes to the topic. A client learns of a later topic or ` +
            `partition only when it renews its metadata. ${howToCreate(kit, [...new Set(unowned.map(({ topic }) => topic))])}`,
        ]),
    ...gone.flatMap(({ groupId, memberId }) => {
      const described = group?.members.find((each) => each.memberId === memberId);
      if (group !== undefined && described === undefined) return [];
      const held = described?.assignment.length ? `holds ${listedPartitions(described.assignment)}` : 'stays';
      return (
        `The member ${memberId} of the group ${groupId} has closed its connection without leaving, and ${held} until its session ` +
        `times out. To end the session now, add ${linesOf(kit).advance}`
      );
    }),
  ];
}

function unreadRecords({ traffic }: Kit, group: GroupDescription | undefined): string[] {
  return traffic.findings.observation
    .unreadRecords()
    .filter(({ evidence }) => group === undefined || (evidence.group ?? group.groupId) === group.groupId)
    .slice(0, MAX_NAMED)
    .map(({ kind, message, fix }) =>
      kind === 'skipped-records' ? `${message} Wait for the group before the test produces. Or: ${fix}` : message,
    );
}

function topicObstacles(kit: Kit, group: GroupDescription | undefined): string[] {
  const asked = kit.traffic.account.missingTopics.all().slice(-MAX_NAMED);
  const subscribed = (group === undefined ? [] : missingSubscriptions(kit, group))
    .filter((topic) => !asked.some(({ name }) => name === topic))
    .slice(0, MAX_NAMED);
  const facts = [
    ...asked.map(({ name, clientId, count }) => {
      const state =
        kit.nodes.image().topics.byName(name) === undefined
          ? 'which does not exist'
          : 'before it existed, and not since';
      return `The client ${JSON.stringify(clientId)} has asked ${counted(count, 'time')} for the topic ${name}, ${state}.`;
    }),
    ...subscribed.map((topic) => `The group subscribes to the topic ${topic}, which does not exist.`),
  ];
  const names = [...asked.map(({ name }) => name), ...subscribed];
  const existing = [...kit.nodes.image().topics].map(({ name }) => name);
  const doubts = names.flatMap((name) => {
    const similar = existing.includes(name) ? undefined : nameDoubt('topic', name, existing)?.similar;
    return similar === undefined ? [] : `The name ${name} may be a mistake for ${similar}.`;
  });
  return facts.length === 0 ? [] : [[...facts, ...doubts, howToCreate(kit, names)].join(' ')];
}

/** For a wait for records. Some producers create no topic, and ask only for the list of all. */
export function missingOutput(kit: Kit, topic: string): string[] {
  const isAsked = kit.traffic.account.missingTopics.all().some(({ name }) => name === topic);
  if (isAsked || kit.nodes.image().topics.byName(topic) !== undefined) return [];
  return [`The topic ${topic} does not exist, and not every producer creates its topics. ${howToCreate(kit, [topic])}`];
}
