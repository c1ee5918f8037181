/** kafka-broker-api-versions (Kafka's BrokerApiVersionsCommand and NodeApiVersions). */
import {
  apiVersionsOf,
  asValue,
  isKafkaError,
  type BrokerDescription,
  type Client,
  type SupportedApi,
} from '../../../client/index.ts';
import { inHashMapOrder } from '../../../coordinator/index.ts';
import { apis } from '../../../wire/messages/index.ts';
import { BROKER_FLAGS, connect } from '../connecting.ts';
import { exceptionText } from '../java/exceptions.ts';
import { hashOf } from '../java/order.ts';
import { scriptWithFlags } from '../script.ts';
import type { Session } from '../session.ts';

/** `Boolean.FALSE.hashCode()` */
const FALSE_HASH = 1237;

export const kafkaBrokerApiVersions = scriptWithFlags({
  purpose: 'Prints the versions of each API that each broker supports. Fails at once if no broker listens.',
  flags: BROKER_FLAGS,
  async run(options, session) {
    const client = await connect(options, session, { clientId: 'admin-1', failsFast: true, timeoutMs: 5_000 });
    const { brokers } = await client.metadata([]);
    const ordered = inHashMapOrder(brokers, ({ host, nodeId, port, rack }) =>
      hashOf(host, nodeId, port, rack ?? 0, FALSE_HASH),
    );
    await printApiVersions(client, ordered, session);
  },
});

export async function printApiVersions(
  client: Client,
  nodes: readonly Omit<BrokerDescription, 'isFenced'>[],
  session: Session,
): Promise<void> {
  for (const { host, port, nodeId, rack } of nodes) {
    const supported = await apiVersionsOf(client, nodeId, { timeoutMs: 0 }).catch(asValue);
    const text = isKafkaError(supported)
      ? `ERROR: ${exceptionText(supported)}`
      : `(\n\t${apiLines(supported).join(',\n\t')}\n)`;
    session.print(`${host}:${port} (id: ${nodeId} rack: ${rack} isFenced: false) -> ${text}`);
  }
}

function apiLines(supported: readonly SupportedApi[]): string[] {
  const ofBrokers = [...apis.values()].filter(({ listeners }) => listeners.includes('broker'));
  const texts = new Map([
    ...ofBrokers.map(({ apiKey }) => [apiKey, 'UNSUPPORTED'] as const),
    ...supported.map((api) => [api.apiKey, versionsText(api)] as const),
  ]);
  return [...texts]
    .sort(([one], [other]) => one - other)
    .map(([key, text]) => `${apis.get(key)?.name ?? 'UNKNOWN'}(${key}): ${text}`);
}

function versionsText({ apiKey, minVersion, maxVersion }: SupportedApi): string {
  const range = minVersion === maxVersion ? String(minVersion) : `${minVersion} to ${maxVersion}`;
  const known = apis.get(apiKey)?.request;
  if (known === undefined) return range;
  const [oldest, latest] = known.versions;
  if (latest < minVersion || maxVersion < oldest)
    return `${range} [unusable: node too ${latest < minVersion ? 'new' : 'old'}]`;
  return `${range} [usable: ${Math.min(latest, maxVersion)}]`;
}
