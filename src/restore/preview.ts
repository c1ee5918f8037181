import { isoTime } from '../base/index.ts';
import type { SavedRecord } from './cluster-snapshot.ts';
import { isTiered, type PlannedTopic, type RestorePlan } from './plan.ts';

/** A list shows this many items. */
const MAX_ITEMS = 20;

const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;
const sum = (numbers: readonly number[]): number => numbers.reduce((all, each) => all + each, 0);

const shortened = (items: readonly string[]): string[] =>
  items.length > MAX_ITEMS ? [...items.slice(0, MAX_ITEMS), `and ${items.length - MAX_ITEMS} more`] : [...items];

/** Names of groups and users may contain any character. */
const quoted = (names: readonly string[]): string => shortened(names.map((name) => JSON.stringify(name))).join(', ');

const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

/** What a restore creates, and what it cannot. */
export function preview(plan: RestorePlan, brokers: number): string[] {
  const { contents, snapshot, topics } = plan;
  const asOf = snapshot && isoTime(Math.max(snapshot.takenAt, contents.heartbeat?.at ?? 0));
  const missing = missingParts(plan, brokers);
  return [
    snapshot === undefined
      ? `In ${contents.name}: segments without a snapshot of their cluster`
      : `In ${contents.name}: cluster ${snapshot.clusterId}, as of ${asOf}`,
    '',
    'Restored:',
    ...indented([...topics.map(describeTopic), ...otherParts(plan)]),
    '',
    ...(missing.length === 0 ? ['Nothing is known to be missing.'] : ['Missing:', ...indented(missing)]),
  ];
}

function describeTopic(topic: PlannedTopic): string {
  const { name, partitions, pinned, configs } = topic;
  const segments = partitions.flatMap(({ stored }) => stored?.segments ?? []);
  const offsets = sum(
    partitions.map(({ start, end, missing }) => {
      const holes = missing.filter(([from]) => from >= start && from < end);
      return end - start - sum(holes.map(([from, to]) => to - from));
    }),
  );
  const mebibytes = (sum(segments.map(({ sizeInBytes }) => sizeInBytes)) / 2 ** 20).toFixed(1);
  const records = isTiered(topic)
    ? `${counted(offsets, 'offset')} in ${counted(segments.length, 'segment')} (${mebibytes} MiB)`
    : 'empty';
  const inherited = pinned.map((each) => `; gets ${each}=${configs[each]} from the configs of its broker`);
  return `topic ${name}: ${counted(partitions.length, 'partition')}, ${records}${inherited.join('')}`;
}

function otherParts({ snapshot, groups }: RestorePlan): string[] {
  if (snapshot === undefined) return [];
  const countOf = (type: string): number => snapshot.metadata.filter((record) => record.type === type).length;
  const parts = [
    counted(schemaVersions(snapshot.schemas), 'schema version'),
    `the offsets of ${counted(groups.length, 'group')}`,
    counted(countOf('AccessControlEntryRecord'), 'ACL'),
    counted(countOf('ClientQuotaRecord'), 'quota'),
  ];
  return [parts.join(', ')];
}

function schemaVersions(records: readonly SavedRecord[]): number {
  const latest = new Map(records.map(({ key, value }) => [Buffer.from(key ?? '', 'base64').toString(), value]));
  return [...latest].filter(([key, value]) => value !== null && key.includes('"keytype":"SCHEMA"')).length;
}

function missingParts(plan: RestorePlan, brokers: number): string[] {
  const { contents, snapshot, topics, groups, leftOut } = plan;
  const when = (isTrue: boolean, line: string): string[] => (isTrue ? [line] : []);
  const { users = [], shareGroups = [] } = snapshot ?? {};
  const fewer = topics.filter((each) => !each.isGuessed && each.replicationFactor > brokers);
  return [
    ...when(
      snapshot === undefined,
      `configs, schemas, committed offsets and ACLs: the snapshot is ${contents.snapshot === 'absent' ? 'absent' : 'damaged'}`,
    ),
    ...topics.flatMap(missingOfTopic),
    ...shortened(contents.damage.map((reason) => `a segment: ${reason}`)),
    ...shortened(
      groups
        .filter(({ lowered }) => lowered > 0)
        .map(({ id, lowered }) => `group ${quoted([id])}: moved back to the end of ${counted(lowered, 'partition')}`),
    ),
    ...when(users.length > 0, `passwords are not saved; create these users again: ${quoted(users)}`),
    ...when(shareGroups.length > 0, `the progress of share groups is not saved: ${quoted(shareGroups)}`),
    ...when(
      fewer.length > 0,
      `replicas of ${counted(fewer.length, 'topic')}: the new cluster has ${counted(brokers, 'broker')} (--brokers)`,
    ),
    ...shortened(leftOut.map(({ name, id }) => `the objects in ${name}-${id}/ are of deleted data; they stay unused`)),
    ...when(contents.unfinished > 0, `${counted(contents.unfinished, 'incomplete segment')}; the objects stay unused`),
  ];
}

function missingOfTopic(topic: PlannedTopic): string[] {
  const { name, partitions, isGuessed } = topic;
  const lost = sum(partitions.flatMap(({ missing }) => missing).map(([from, end]) => end - from));
  if (!isTiered(topic))
    return lost === 0
      ? []
      : [`topic ${name}: all records (${counted(lost, 'offset')}), because it has no remote.storage.enable`];
  const lines = partitions.flatMap(({ missing, end: logEnd, stored }, index) => {
    const open =
      stored?.end === logEnd ? stored.producers.filter((each) => each.currentTransactionFirstOffset >= 0) : [];
    return [
      ...missing.map(
        ([from, end]) =>
          `offsets ${from} to ${end - 1} ${from < logEnd ? 'are not in the storage' : 'were not uploaded'}`,
      ),
      ...open.map(
        (each) =>
          `the end of the transaction from offset ${each.currentTransactionFirstOffset} was not uploaded; it is aborted`,
      ),
    ].map((line) => `${name}-${index}: ${line}`);
  });
  const guessed = `topic ${name}: its configs, and partitions without uploads; it gets retention.ms=-1`;
  return [...(isGuessed ? [guessed] : []), ...shortened(lines)];
}
