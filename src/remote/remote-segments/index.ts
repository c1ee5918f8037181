export { keyOf, parseKey, partitionPrefix } from './object-keys.ts';
export { openRemoteStorage } from './open-remote-storage.ts';
export type { RemoteSegment, SegmentData, SegmentName } from './remote-segment.ts';
export { RemoteSegments, type ListedSegment } from './remote-segments.ts';
