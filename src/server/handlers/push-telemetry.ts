/**
 * PushTelemetry v0: a client's metrics (KIP-714) in OpenTelemetry's format, compressed with one of Kafka's codecs.
 *
 * A push within the interval is THROTTLING_QUOTA_EXCEEDED, except the terminating one; an outdated subscription is
 * UNKNOWN_SUBSCRIPTION_ID; more than `telemetry.max.bytes` is TELEMETRY_TOO_LARGE; malformed metrics are INVALID_RECORD.
 * ApiVersions lists this API only while there is a receiver of metrics.
 */
import { PushTelemetry } from '../../wire/messages/index.ts';
import type { ClientTelemetry } from '../telemetry/client-telemetry.ts';
import { route, type Route } from '../route.ts';

export function pushTelemetry({ telemetry }: { readonly telemetry: ClientTelemetry }): Route {
  return route(
    PushTelemetry,
    {
      versions: [0, 0],
      hidden: () => !telemetry.isOn,
      preparation: (push) => telemetry.prepare(push),
    },
    (push, { clientId, connection }) => ({ errorCode: telemetry.push(push, { clientId, connection }) }),
  );
}
