import { isoTime, shortened } from '../../base/index.ts';
import type { RemoteSegment } from '../remote-segments/index.ts';
import { divergesFrom, expiredSpans } from '../tiered/index.ts';
import type { SavedRecord } from './cluster-snapshot.ts';
import { isTiered, type PlannedTopic, type RestorePlan } from './plan.ts';
import { openTransactions } from './store-contents.ts';

/** A list shows this many items. */
const MAX_ITEMS = 20;

const counted = (count: number, noun: string): string => `${count} ${noun}${count === 1 ? '' : 's'}`;
const sum = (numbers: readonly number[]): number => numbers.reduce((all, each) => all + each, 0);

const firstItems = (items: readonly string[]): string[] => shortened(items, MAX_ITEMS);

/** Names of groups and users may contain any character. */
const quoted = (names: readonly string[]): string => firstItems(names.map((name) => JSON.stringify(name))).join(', ');

const indented = (lines: readonly string[]): string[] => lines.map((line) => `  ${line}`);

const section = (title: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : ['', title, ...indented(lines)];

/** What a restore creates, what it cannot, and what the new cluster deletes at its start. */
export function preview(plan: RestorePlan, brokers: number, now: number): string[] {
  const { contents, snapshot, topics } = plan;
  const asOf = snapshot && isoTime(Math.max(snapshot.takenAt, contents.heartbeat?.at ?? 0));
  const missing = missingParts(plan, brokers);
  return [
    snapshot === undefined
      ? `In ${contents.name}: segments without a snapshot of their cluster`
      : `In ${contents.name}: cluster ${snapshot.clusterId}, as of ${asOf}`,
    '',
    'Restored:',
    ...indented([...topics.map((topic) => describeTopic(topic, plan)), ...otherParts(plan)]),
    '',
    ...(missing.length === 0 ? ['Nothing is known to be missing.'] : ['Missing:', ...indented(missing)]),
    ...section(
      'Beyond their retention, and deleted when the new cluster starts (--keep-records prevents that):',
      expiredRecords(plan, now),
    ),
    ...section('Earlier snapshots (--snapshot):', firstItems(contents.earlierNames.toReversed())),
  ];
}

function describeTopic(topic: PlannedTopic, { snapshot, keepsAll }: RestorePlan): string {
  const { name, partitions, pinned, configs } = topic;
  const spans = partitions.flatMap((partition) => partition.spans);
  const segments = spans.map(({ segment }) => segment);
  const offsets = sum(spans.map(({ from, to }) => to - from));
  const mebibytes = (sum(segments.map(({ sizeInBytes }) => sizeInBytes)) / 2 ** 20).toFixed(1);
  const records = isTiered(topic)
    ? `${counted(offsets, 'offset')} in ${counted(segments.length, 'segment')} (${mebibytes} MiB)`
    : 'empty';
  const origin =
    snapshot?.brokerRetention === undefined
      ? ', because the snapshot lacks the configs of its brokers'
      : ' from the configs of its brokers';
  const inherited =
    pinned.length === 0 ? '' : `; gets ${pinned.map((each) => `${each}=${configs[each]}`).join(' and ')}${origin}`;
  const retention =
    keepsAll !== undefined && isTiered(topic) ? '; gets retention.ms=-1 and retention.bytes=-1' : inherited;
  return `topic ${name}: ${counted(partitions.length, 'partition')}, ${records}${retention}`;
}

/** A line for each partition with records that the new cluster would delete at its start. */
export const expiredRecords = ({ topics }: RestorePlan, now: number): string[] =>
  topics.flatMap((topic) => expiredOfTopic(topic, now));

function expiredOfTopic({ name, partitions, configs }: PlannedTopic, now: number): string[] {
  if (configs['cleanup.policy']?.includes('delete') === false) return [];
  const limits = { retentionMs: Number(configs['retention.ms']), retentionBytes: Number(configs['retention.bytes']) };
  return firstItems(
    partitions.flatMap(({ spans, start }, index) => {
      const last = [...expiredSpans(spans, limits, 0, now)].at(-1);
      return last === undefined ? [] : `${name}-${index}: offsets ${start} to ${last.to - 1}`;
    }),
  );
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
  const { users = [], shareGroups = [], unavailable = [] } = snapshot ?? {};
  const fewer = topics.filter((each) => !each.isGuessed && each.replicationFactor > brokers);
  return [
    ...when(
      snapshot === undefined,
      `configs, schemas, committed offsets and ACLs: the snapshot is ${contents.snapshot === 'absent' ? 'absent' : 'damaged'}`,
    ),
    ...when(
      contents.earlier !== undefined && contents.earlier.because !== 'chosen',
      `changes after the snapshot ${contents.earlier?.name}: the current one is ${contents.earlier?.because}`,
    ),
    ...unavailable.map(
      (part) => `the latest ${part} are not all known, because a partition was unavailable during the snapshot`,
    ),
    ...topics.flatMap(missingOfTopic),
    ...firstItems(otherHistories(plan)),
    ...firstItems(contents.damage.map((reason) => `a segment: ${reason}`)),
    ...firstItems(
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
    ...firstItems(leftOut.map(({ name, id }) => `the objects in ${name}-${id}/ are of deleted data; they stay unused`)),
    ...when(contents.unfinished > 0, `${counted(contents.unfinished, 'incomplete segment')}; the objects stay unused`),
  ];
}

/** Segments with records that the restored log does not have, although their offsets are not below its start. */
function otherHistories({ contents, topics }: RestorePlan): string[] {
  const unserved = topics
    .flatMap(({ partitions }) => partitions)
    .flatMap(({ stored, start, end }) => {
      const isServed = (segment: RemoteSegment): boolean =>
        segment.endOffset < start || (segment.endOffset < end && !divergesFrom(segment, stored?.epochs ?? [], start));
      return stored?.segments.filter((segment) => !isServed(segment)) ?? [];
    });
  const byPartition = Map.groupBy(
    [...contents.foreign, ...unserved],
    ({ topic, partition }) => `${topic}-${partition}`,
  );
  return [...byPartition].map(([name, segments]) => {
    const from = segments.reduce((lowest, { startOffset }) => Math.min(lowest, startOffset), Infinity);
    const to = segments.reduce((highest, { endOffset }) => Math.max(highest, endOffset), 0);
    return `${name}: ${counted(segments.length, 'segment')} with the offsets ${from} to ${to} of another history, such as that before a return to a backup or an unclean election`;
  });
}

function missingOfTopic(topic: PlannedTopic): string[] {
  const { name, partitions, isGuessed } = topic;
  const lost = sum(partitions.flatMap(({ missing }) => missing).map(([from, end]) => end - from));
  if (!isTiered(topic))
    return lost === 0
      ? []
      : [`topic ${name}: all records (${counted(lost, 'offset')}), because it has no remote.storage.enable`];
  const lines = partitions.flatMap(({ missing, end: logEnd, stored }, index) => {
    const open = stored?.end === logEnd ? openTransactions(stored.producers) : [];
    return [
      ...missing.map(
        ([from, end]) =>
          `offsets ${from} to ${end - 1} ${from < logEnd ? 'are not in the storage' : 'were not uploaded'}`,
      ),
      ...(stored?.openAtGaps ?? []).map(
        (offset) =>
          `the end of the transaction from offset ${offset} may be in the missing offsets; it is aborted there`,
      ),
      ...open.map((offset) => `the end of the transaction from offset ${offset} was not uploaded; it is aborted`),
    ].map((line) => `${name}-${index}: ${line}`);
  });
  const guessed = `topic ${name}: its configs, and partitions without uploads; it gets retention.ms=-1`;
  return [...(isGuessed ? [guessed] : []), ...firstItems(lines)];
}
