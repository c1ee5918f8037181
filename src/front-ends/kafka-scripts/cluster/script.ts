/** kafka-cluster (Kafka's ClusterTool). */
import {
  describeCluster,
  unregisterBroker,
  unregisterController,
  type BrokerDescription,
  type Client,
} from '../../../client/index.ts';
import { inHashMapOrder } from '../../../coordinator/index.ts';
import { connectToNodes, NODE_FLAGS } from '../connecting.ts';
import { table } from '../java/table.ts';
import { spellingOf } from '../options/deprecation.ts';
import type { OptionsOf } from '../options/options.ts';
import { scriptWithCommands, type Command } from '../script.ts';
import type { Session } from '../session.ts';
import { activeBrokers } from './active-brokers.ts';
import { printApiVersions } from './api-versions.ts';

const flags = { ...NODE_FLAGS, 'config <file>': 'older spelling of --command-config' } as const;
const aliases = { b: 'bootstrap-server', C: 'bootstrap-controller', c: 'command-config' };

function connect(options: OptionsOf<typeof flags>, session: Session): Promise<Client> {
  const flag = spellingOf(options, session, ['config', 'command-config'], ['Option', 'has been']);
  return connectToNodes(options, session, options.value(flag));
}

const clusterId: Command = {
  purpose: 'Prints the id of the cluster.',
  flags,
  aliases,
  async run(options, session) {
    session.print(`Cluster ID: ${(await describeCluster(await connect(options, session))).clusterId}`);
  },
};

const unregistering = (role: 'Broker' | 'Controller', unregister: typeof unregisterBroker): Command => ({
  purpose: `Removes a stopped ${role.toLowerCase()} from the cluster.`,
  flags: { ...flags, 'id <id>': 'the id of the node; required' },
  aliases: { ...aliases, i: 'id' },
  async run(options, session) {
    const id = options.integer('id') ?? options.missing('id');
    await unregister(await connect(options, session), id);
    session.print(`${role} ${id} is no longer registered.`);
  },
});

const apiVersions: Command = {
  purpose: 'Prints the versions of each API that the brokers or the controllers support.',
  flags,
  aliases,
  async run(options, session) {
    const client = await connect(options, session);
    await printApiVersions(client, await activeBrokers(client), session);
  },
};

const listEndpoints: Command = {
  purpose: 'Prints the addresses of the brokers, or of the controllers.',
  flags: { ...flags, 'include-fenced-brokers': 'also prints brokers that are registered but not active' },
  aliases,
  async run(options, session) {
    options.needs('include-fenced-brokers', 'bootstrap-server');
    const { brokers } = await describeCluster(await connect(options, session));
    const nodes = brokers.filter(({ isFenced }) => !isFenced || options.has('include-fenced-brokers'));
    const type = options.has('bootstrap-server') ? 'broker' : 'controller';
    session.printAll(
      endpointLines(
        inHashMapOrder(nodes, ({ nodeId }) => nodeId),
        type,
      ),
    );
  },
};

function endpointLines(nodes: readonly BrokerDescription[], type: 'broker' | 'controller'): string[] {
  const rackWidth = Math.max(0, ...nodes.map(({ rack }) => rack?.length ?? 0)) || 10;
  return table(nodes, [
    ['ID', 10, ({ nodeId }) => nodeId],
    ['HOST', { atLeast: 0 }, ({ host }) => host],
    ['PORT', 10, ({ port }) => port],
    ['RACK', rackWidth, ({ rack }) => String(rack)],
    type === 'broker' && ['STATE', 10, ({ isFenced }) => (isFenced ? 'fenced' : 'unfenced')],
    ['ENDPOINT_TYPE', 15, () => type],
  ]);
}

export const kafkaCluster = scriptWithCommands(
  { purpose: 'Shows the id and the nodes of a cluster, and removes brokers from it.', flags: {} },
  {
    'cluster-id': clusterId,
    unregister: unregistering('Broker', unregisterBroker),
    'unregister-controller': unregistering('Controller', unregisterController),
    'api-versions': apiVersions,
    'list-endpoints': listEndpoints,
  },
);
