/** Creates the topics and users that variables ask for. A separate bundle, because it needs the client. */
import { holdProcess, type Clock, type Logger, type Random } from '../../base/index.ts';
import type { Broker } from '../../broker/index.ts';
import {
  alterUsers,
  brokerTransport,
  Client,
  createTopics,
  isKafkaError,
  networkTransport,
  type NewTopic,
  type Transport,
} from '../../client/index.ts';
import { readListeners, type BrokerConfig } from '../../config/index.ts';
import { ScramMechanism } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { ScramUser } from './security-configs.ts';

/** How long a topic waits for the brokers of its replicas. */
const BROKERS_TIMEOUT_MS = 60_000;
const PAUSE_MS = 100;

export interface Contents {
  readonly topics: readonly NewTopic[];
  readonly users: readonly ScramUser[];
  /** Whether other brokers may still join. */
  readonly isOfCluster: boolean;
}

/** Creates what does not exist. As in the other images, the broker runs on after a failure, which is logged. */
export async function createContents(
  broker: Pick<Broker, 'access' | 'addresses' | 'image'>,
  config: BrokerConfig,
  { topics, users, isOfCluster }: Contents,
  { clock, random, logger }: { readonly clock: Clock; readonly random: Random; readonly logger: Logger },
): Promise<void> {
  const client = new Client({ transport: transportOf(broker, config), clock, clientId: 'ottla-image' });
  const endsAt = clock.elapsed() + (isOfCluster ? BROKERS_TIMEOUT_MS : 0);
  try {
    // A request may change a user only once.
    for (const { name: user, password, mechanism } of users) {
      if (broker.image().scramCredentials.of(user).has(ScramMechanism[mechanism])) continue;
      const [{ error } = {}] = await alterUsers(client, [{ user, password, mechanism }], random);
      if (error !== undefined) logger.error(`the user ${user} was not created: ${error.message}`);
    }
    let open = topics.filter(({ name }) => broker.image().topics.byName(name) === undefined);
    open = [...new Map(open.map((topic) => [topic.name, topic])).values()];
    while (open.length > 0) {
      const waiting = new Set<string>();
      for (const { name, error } of await createTopics(client, open)) {
        if (error === undefined || error.code === ErrorCode.TOPIC_ALREADY_EXISTS) continue;
        if (error.code === ErrorCode.INVALID_REPLICATION_FACTOR && clock.elapsed() < endsAt) waiting.add(name);
        else logger.error(`the topic ${name} of KAFKA_CREATE_TOPICS was not created: ${error.message}`);
      }
      open = open.filter(({ name }) => waiting.has(name));
      if (open.length > 0) await holdProcess(new Promise<void>((waited) => clock.after(PAUSE_MS, waited)));
    }
  } catch (error) {
    if (!isKafkaError(error)) throw error;
    logger.error(`the topics and users of the variables were not all created: ${error.message}`);
  } finally {
    client.close();
  }
}

/** The authorizer of a controller on another node does not know this process, only the user as which brokers sign in. */
function transportOf({ access, addresses }: Pick<Broker, 'access' | 'addresses'>, config: BrokerConfig): Transport {
  if (config.get('process.roles').includes('controller') || !config.get('authorizer.class.name'))
    return brokerTransport(access);
  const { interBrokerName } = readListeners(config).listeners;
  return networkTransport(
    addresses.filter(({ listener }) => listener === interBrokerName),
    access.connect,
  );
}
