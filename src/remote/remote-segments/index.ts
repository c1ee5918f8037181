export { keyOf, parseKey, partitionPrefix, topicPrefix } from './object-keys.ts';
export type { RemoteStorageSettings } from '../../config/index.ts';
export { openRemoteStorage } from './open-remote-storage.ts';
export type { IndexKind, RemoteSegment, SegmentData, SegmentName } from './remote-segment.ts';
export { RemoteSegments, type ListedSegment } from './remote-segments.ts';
