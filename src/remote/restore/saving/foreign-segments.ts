import { byPartition, listOffsets, type Client } from '../../../client/index.ts';
import type { MetadataImage } from '../../../metadata/index.ts';
import { parseKey, type RemoteSegments, type SegmentName } from '../../remote-segments/index.ts';
import { Coverage, type MetadataLog } from '../../tiered/index.ts';

export interface SurveyOptions {
  readonly remote: RemoteSegments;
  readonly metadata: Pick<MetadataLog, 'catalog' | 'catchUp' | 'catchUpAll'>;
  readonly image: () => MetadataImage;
}

/**
 * The ids of segments that lie among this cluster's, but belong to another history: a copy of the cluster has uploaded them, or the
 * cluster itself before it returned to a backup. Their offsets and leader epochs do not show that, so a restore needs this list.
 * Undefined if the store or a partition is unavailable.
 * @param known the result of an earlier survey
 */
export async function surveyForeignSegments(
  { remote, metadata, image }: SurveyOptions,
  client: Client,
  known: ReadonlySet<string>,
): Promise<string[] | undefined> {
  const isUnrecorded = (name: SegmentName): boolean =>
    image().topics.byId(name.topicId)?.name === name.topic && metadata.catalog.entryOf(name) === undefined;
  const listed: SegmentName[] = [];
  const sizes = new Map<string, number>();
  if (!(await metadata.catchUpAll())) return undefined;
  for await (const page of remote.store.list('')) {
    if (!page.ok) return undefined;
    for (const { key, size } of page.value) {
      const { name, kind } = parseKey(key) ?? {};
      if (name === undefined || !isUnrecorded(name)) continue;
      if (kind === 'rsm-manifest') listed.push(name);
      else if (kind === 'log') sizes.set(name.id, size);
    }
  }
  if (listed.length > 0 && !(await metadata.catchUpAll())) return undefined;
  const unrecorded = listed.filter(isUnrecorded);
  const exists = ({ topic, partition }: SegmentName): boolean =>
    image().topics.partition(topic, partition) !== undefined;
  const undecided = unrecorded.filter((name) => !known.has(name.id) && exists(name));
  const startOf = byPartition(await listOffsets(client, undecided, 'earliest'));
  const localStartOf = byPartition(await listOffsets(client, undecided, 'earliest-local'));
  const lost = new Set<SegmentName>();
  for (const name of undecided) {
    const [start, localStart] = [startOf(name), localStartOf(name)];
    if (start === undefined || localStart === undefined || (start.error ?? localStart.error) !== undefined)
      return undefined;
    const own = new Coverage(metadata.catalog.of(name)?.readable.sorted ?? [], [], start.offset);
    const firstLacking = own.endFrom(Math.max(name.startOffset, start.offset));
    const segment = await remote.describe(name);
    if (!segment.ok && segment.kind !== 'absent' && segment.kind !== 'damaged') return undefined;
    // Its records are lost, and its indexes may decide the transactions before it.
    if (segment.ok && segment.value.sizeInBytes !== sizes.get(name.id)) lost.add(name);
    // The cluster has no other copy of these offsets, so its metadata may have lost the segment.
    if (segment.ok && firstLacking < Math.min(segment.value.endOffset + 1, localStart.offset)) lost.add(name);
  }
  return unrecorded.filter((name) => !lost.has(name)).map(({ id }) => id);
}
