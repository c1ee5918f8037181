/**
 * GetTelemetrySubscriptions v0: the metrics that a client pushes, and how often (KIP-714).
 *
 * ApiVersions lists this API only while there is a receiver of metrics, as in Apache Kafka. A request within the push interval
 * of the last one is THROTTLING_QUOTA_EXCEEDED.
 */
import { ErrorCode, errorResponse } from '../../wire/index.ts';
import { GetTelemetrySubscriptions } from '../../wire/messages/index.ts';
import { COMPRESSION_TYPES } from '../../wire/records/index.ts';
import type { ClientTelemetry } from '../telemetry/client-telemetry.ts';
import { route, type Route } from '../route.ts';

/** In order of preference. */
const accepted = (['zstd', 'lz4', 'gzip', 'snappy'] as const).map((type) => COMPRESSION_TYPES.indexOf(type));

export function getTelemetrySubscriptions({ telemetry }: { readonly telemetry: ClientTelemetry }): Route {
  return route(
    GetTelemetrySubscriptions,
    { versions: [0, 0], hidden: () => !telemetry.isOn },
    ({ clientInstanceId }, { clientId, connection, version }) => {
      const subscription = telemetry.subscribe(clientInstanceId, { clientId, connection });
      if (typeof subscription === 'number') return errorResponse(GetTelemetrySubscriptions, version, {}, subscription);
      return {
        ...subscription,
        errorCode: ErrorCode.NONE,
        acceptedCompressionTypes: accepted,
        telemetryMaxBytes: telemetry.maxBytes,
        deltaTemporality: true,
        requestedMetrics: [...subscription.requestedMetrics],
      };
    },
  );
}
