/**
 * The offsets that rebuilds have skipped. A copy of the log that ends among them has changes that a rebuild has left out, and a
 * snapshot would undo these. They are configs of the metadata topic, so that each copy has them and no request can change them.
 */
import { ConfigResourceType } from './configs.ts';
import type { MetadataImage } from './image.ts';
import type { MetadataRecord } from './record.ts';
import { METADATA_TOPIC } from './topic-name.ts';

/** The name ends with the first skipped offset, and the value is the offset after the last. */
const PREFIX = 'rebuild.skipped.from.';

export const skippedOffsetsRecord = (from: number, to: number): MetadataRecord => ({
  type: 'ConfigRecord',
  value: {
    resourceType: ConfigResourceType.topic,
    resourceName: METADATA_TOPIC,
    name: `${PREFIX}${from}`,
    value: String(to),
  },
});

export const endsInSkippedOffsets = ({ configs }: MetadataImage, endOffset: number): boolean =>
  [...configs.of(ConfigResourceType.topic, METADATA_TOPIC)].some(
    ([name, to]) => name.startsWith(PREFIX) && Number(name.slice(PREFIX.length)) < endOffset && endOffset < Number(to),
  );
