import type { RemoteSegment } from '../remote-segments/index.ts';

const isSameContent = (a: RemoteSegment, b: RemoteSegment): boolean =>
  a.endOffset === b.endOffset &&
  a.sizeInBytes === b.sizeInBytes &&
  a.maxTimestampMs === b.maxTimestampMs &&
  a.leaderEpochs.at(-1)?.epoch === b.leaderEpochs.at(-1)?.epoch;

/**
 * The segments of a partition that were undone, as far as they show it themselves. A broker that uploads other content for the same
 * start offset has lost or truncated its log there, so the earlier uploads from that offset on are outdated. This serves stores whose
 * snapshot does not list the foreign segments.
 */
export function undoneSegments(segments: readonly RemoteSegment[]): Set<RemoteSegment> {
  const byTime = segments.toSorted((a, b) => b.eventTimestampMs - a.eventTimestampMs);
  const rewinds = new Set<RemoteSegment>();
  for (const uploads of Map.groupBy(byTime, ({ brokerId, startOffset }) => `${brokerId}/${startOffset}`).values())
    for (const [index, later] of uploads.entries())
      if (!isSameContent(later, uploads[index + 1] ?? later)) rewinds.add(later);
  const undone = new Set<RemoteSegment>();
  let undoneFrom = Infinity;
  for (const segment of byTime) {
    if (segment.startOffset >= undoneFrom) undone.add(segment);
    else if (rewinds.has(segment)) undoneFrom = segment.startOffset;
  }
  return undone;
}
