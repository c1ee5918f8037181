/** The container of Confluent's schema registry. */
import { addressText, parseAddress, sleep, systemClock, systemRandom } from '../../base/index.ts';
import type { Address } from '../../adapters/network/index.ts';
import { startSeparateRegistry } from '../../broker/index.ts';
import { inProcessTransport } from '../../client/index.ts';
import { splitList } from '../../config/index.ts';
import { THIS_BROKER } from '../../metadata/index.ts';
import { readRegistrySettings, registryConfigs } from '../../schemas/registry/index.ts';
import { CreateTopics } from '../../wire/messages/index.ts';
import {
  compatibilityOf,
  httpPortsOf,
  publishedAs,
  registryConfigsOf,
  type ContainerSpec,
} from '../../containers/container/index.ts';
import { refuse } from '../../containers/image/index.ts';
import type { TestKit } from '../../launch/index.ts';
import { openLog } from '../../process/index.ts';
import type { Brokers } from './brokers.ts';
import type { Cluster } from './cluster.ts';
import type { HostedContainer } from './container.ts';

/** As in Confluent's image. */
const BROKER_WAIT_MS = 40_000;
const CHECK_MS = 20;

/** The addresses of the brokers, or of their ZooKeeper. */
export function brokersOfRegistry({ environment }: Pick<ContainerSpec, 'environment'>): Address[] {
  const names = ['KAFKASTORE_BOOTSTRAP_SERVERS', 'KAFKASTORE_CONNECTION_URL', 'KAFKA_BROKERS'];
  const list = names.map((name) => environment[`SCHEMA_REGISTRY_${name}`]).find(Boolean) ?? '';
  return splitList(list.toLowerCase()).flatMap((each) => parseAddress(each.replace(/^\w+:\/\/|\/.*/g, ''), 0) ?? []);
}

/** Waits for the brokers that it names. Rejects with an error whose message is meant for the user. */
export async function startRegistry(
  container: HostedContainer,
  service: ContainerSpec,
  brokers: Brokers,
  testKit: TestKit,
): Promise<void> {
  const addresses = brokersOfRegistry(service);
  const find = (): Cluster['nodes'] =>
    addresses
      .flatMap((address) => container.behind(address) ?? [])
      .flatMap((each) => (each.role === 'zookeeper' ? each.neighbours : each))
      .map((each) => brokers.clusterOf(each)?.nodes)
      .find((nodes) => nodes?.brokers()[0]);
  const named = `'${addresses.map(addressText).join()}'`;
  if (find() === undefined) container.print(`Waiting for a Kafka container at ${named}\n`);
  for (let ms = 0; find() === undefined && ms < BROKER_WAIT_MS && !container.life.signal.aborted; ms += CHECK_MS) {
    // The start of the container can be answered while the registry waits.
    container.emit('idle');
    await sleep(systemClock, CHECK_MS);
  }
  const nodes = find() ?? refuse('the schema registry', `has found no Kafka container at ${named}`);
  const [target = 0] = httpPortsOf(service, 'registry');
  const address = `localhost:${publishedAs(service, target)?.port ?? 0}`;
  const { settings, problems } = readRegistrySettings(
    registryConfigsOf(service).set(registryConfigs.listener, address),
  );
  if (settings === undefined || problems.length > 0) refuse('the schema registry:', `${problems[0]?.message}`);
  const { logger } = openLog({ logFormat: 'text' }, {}, (text) => container.print(text));
  const { clusterId, access } = nodes.current;
  const image = (): ReturnType<typeof nodes.image> => nodes.image();
  const registry = await startSeparateRegistry(
    { hasTls: false, hasUsers: false, ...settings },
    {
      cluster: { image, request: (_, body) => nodes.current.request(CreateTopics, body) },
      access: inProcessTransport(() => nodes.brokers(), THIS_BROKER),
      clusterId,
      config: nodes.first.settings.config,
    },
    { clock: systemClock, random: systemRandom, logger },
  );
  container.servers.push({ stop: () => registry.close() });
  const contents = { sources: [], topics: [], users: [], compatibility: compatibilityOf(service), isOfCluster: false };
  await testKit.loadContents({ image, access, schemaRegistry: registry.answer }, contents, logger);
  container.openPorts.set(target, registry.port);
  container.printStart({});
}
