/**
 * Returns the APIs and versions that the broker supports, and the finalized features: usually a client's first request.
 *
 * Transcribed from Apache Kafka 4.4 by scripts/transcribe-messages.ts.
 */

import { array, bool, int16, int32, int64, message, string, type Infer } from '../schema.ts';

export const ApiVersionsRequest = message(
  'ApiVersionsRequest',
  { apiKey: 18, versions: [0, 5], flexibleSince: 3 },
  () => ({
    clientSoftwareName: string().since(3).ignorable(),
    clientSoftwareVersion: string().since(3).ignorable(),
    clusterId: string().since(5).nullable().default(null).ignorable(),
    nodeId: int32().since(5).default(-1).ignorable(),
  }),
);
export type ApiVersionsRequest = Infer<typeof ApiVersionsRequest>;

export const ApiVersionsResponse = message(
  'ApiVersionsResponse',
  { apiKey: 18, versions: [0, 5], flexibleSince: 3 },
  () => ({
    errorCode: int16(),
    apiKeys: array({
      apiKey: int16(),
      minVersion: int16(),
      maxVersion: int16(),
    }),
    throttleTimeMs: int32().since(1).default(0).ignorable(),
    supportedFeatures: array({
      name: string(),
      minVersion: int16(),
      maxVersion: int16(),
    })
      .since(3)
      .tagged(0)
      .ignorable(),
    finalizedFeaturesEpoch: int64().since(3).tagged(1).default(-1).ignorable(),
    finalizedFeatures: array({
      name: string(),
      maxVersionLevel: int16(),
      minVersionLevel: int16(),
    })
      .since(3)
      .tagged(2)
      .ignorable(),
    zkMigrationReady: bool().since(3).tagged(3).default(false).ignorable(),
  }),
);
export type ApiVersionsResponse = Infer<typeof ApiVersionsResponse>;

export const ApiVersions = { request: ApiVersionsRequest, response: ApiVersionsResponse };
