export { metadataPartitionOf, metadataTopicOf, type MetadataTopic } from './metadata/metadata-topic.ts';
export { decodeEvent, encodeEvent, type SegmentEvent } from './metadata/records.ts';
export { TieredStorage, type TieredFigures, type TopicFigures } from './tiered-storage.ts';
export { openStore } from '../object-store/index.ts';
export { openRemoteStorage } from '../remote-segments/index.ts';
