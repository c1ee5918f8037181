/** `needs-older-kafka`. The messages have the versions of Kafka 4, which has removed the oldest ones (KIP-896). */
import type { Exchange } from '../traffic/exchange.ts';
import type { SeenRequest } from '../traffic/clients.ts';
import { FIXES } from './fixes.ts';
import type { Report } from './report.ts';

export function checkVersion(report: Report, { api, sentVersion: version }: Exchange, request: SeenRequest): void {
  const [lowest] = api.request.versions;
  if (version >= lowest || version < 0) return;
  report.add({
    kind: 'needs-older-kafka',
    severity: 'error',
    client: request.client,
    message: `The client sent ${api.name} version ${version}. Kafka 4 needs at least version ${lowest}, and closes the connection.`,
    fix: FIXES.newerClient,
    requests: [request],
  });
}
