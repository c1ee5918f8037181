import type { BrokerConfig } from '../../config/index.ts';
import { missingFeature, STREAMS_VERSION, type MetadataImage } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';

export interface StreamsProtocol {
  readonly image: () => MetadataImage;
  readonly config: () => BrokerConfig;
}

const PROTOCOLS = 'group.coordinator.rebalance.protocols';

/** The error for all requests of streams groups while they are disabled. Its message says how to enable them. */
export function streamsDisabled({
  image,
  config,
}: StreamsProtocol): { errorCode: number; errorMessage: string } | undefined {
  const why = config().get(PROTOCOLS).includes('streams')
    ? missingFeature(image().features, STREAMS_VERSION, 1)
    : `${PROTOCOLS} does not include streams.`;
  if (why === undefined) return undefined;
  return { errorCode: ErrorCode.UNSUPPORTED_VERSION, errorMessage: `Streams groups are disabled: ${why}` };
}
