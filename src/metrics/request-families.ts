import type { Histogram } from '../base/index.ts';
import { errorName } from '../wire/index.ts';
import { counter, gauge, histogram, type Family, type Labels, type Series } from './family.ts';
import type { ApiFigures, MetricsSources } from './sources.ts';

const MS_PER_SECOND = 1_000;

/** Phases by the names in Kafka's RequestMetrics; the total time has its own metric. */
const PHASES = {
  queue: 'request_queue',
  local: 'local',
  remote: 'remote',
  responseQueue: 'response_queue',
  responseSend: 'response_send',
} as const;

type Phase = keyof typeof PHASES;

/** Metrics of requests, responses and connections. */
export function requestFamilies({
  apis,
  network,
  connections,
  unsentBytes,
  fetchSessions,
  throttled,
}: MetricsSources): readonly Family[] {
  const byApi = (value: (api: ApiFigures) => number) => () =>
    [...apis()].map((api) => [{ api: api.name }, value(api)] as const);
  return [
    counter('ottla_requests_total', 'Requests by API and version.', () => requestCounts(apis(), 'api')),
    counter('ottla_request_errors_total', 'Error codes in responses by API; a response can contain several.', () =>
      errorCounts(apis(), 'api'),
    ),
    counter(
      'ottla_request_bytes_total',
      'Bytes of requests by API.',
      byApi((api) => api.requestBytes),
    ),
    counter(
      'ottla_response_bytes_total',
      'Bytes of responses by API.',
      byApi((api) => api.responseBytes),
    ),
    gauge(
      'ottla_requests_in_progress',
      'Requests without a response yet, including waiting ones.',
      byApi((api) => api.inProgress),
    ),
    histogram(
      'ottla_request_seconds',
      'Time from the last byte of a request until its response is written to the socket.',
      MS_PER_SECOND,
      () => [...apis()].map((api) => [{ api: api.name }, api.times.total] as const),
    ),
    histogram('ottla_request_phase_seconds', 'Time of requests by phase.', MS_PER_SECOND, () => phases(apis())),
    counter('ottla_throttled_requests_total', 'Requests of clients above a quota.', () =>
      Object.entries(throttled).map(([quota, { requests }]) => [{ quota }, requests] as const),
    ),
    counter('ottla_throttle_seconds_total', 'Pauses of clients above a quota.', () =>
      Object.entries(throttled).map(([quota, { pauseMs }]) => [{ quota }, pauseMs / MS_PER_SECOND] as const),
    ),
    gauge('ottla_connections', 'Open connections.', () => byLabel('listener', connections())),
    counter('ottla_connections_accepted_total', 'Accepted connections.', () => byLabel('listener', network.accepted)),
    counter('ottla_connections_closed_total', 'Closed connections by cause.', () =>
      byLabel('cause', Object.entries(network.closed)),
    ),
    counter('ottla_connections_rejected_total', 'Connections that were closed on arrival, by limit.', () =>
      byLabel('cause', Object.entries(network.rejected)),
    ),
    counter('ottla_network_received_bytes_total', 'Bytes received from clients.', () => network.receivedBytes),
    counter('ottla_network_sent_bytes_total', 'Bytes sent to clients.', () => network.sentBytes),
    gauge('ottla_unsent_bytes', 'Bytes of responses that slow clients have not read.', unsentBytes),
    gauge('ottla_fetch_sessions', 'Incremental fetch sessions.', fetchSessions),
  ];
}

/** @param label the name of the API's label */
export const requestCounts = (apis: Iterable<ApiFigures>, label: string): Series =>
  [...apis].flatMap(({ name, requests }) =>
    [...requests.entries()]
      .filter(([, count]) => count > 0)
      .map(([version, count]) => [{ [label]: name, version: String(version) }, count] as const),
  );

export const errorCounts = (apis: Iterable<ApiFigures>, label: string): Series =>
  [...apis].flatMap(({ name, errors }) =>
    [...errors].map(([code, count]) => [{ [label]: name, error: errorName(code) }, count] as const),
  );

const phases = (apis: Iterable<ApiFigures>): (readonly [Labels, Histogram])[] =>
  [...apis].flatMap(({ name, times }) =>
    (Object.keys(PHASES) as Phase[]).map((phase) => [{ api: name, phase: PHASES[phase] }, times[phase]] as const),
  );

const byLabel = (label: string, values: Iterable<readonly [string, number]>): Series =>
  [...values].map(([key, value]) => [{ [label]: key }, value]);
