/** kafka-configs (Kafka's ConfigCommand). */
import { connectToNodes, NO_ZOOKEEPER } from '../connecting.ts';
import { scriptWithFlags } from '../script.ts';
import { alterClient, describeClients } from './clients.ts';
import { changesIn, entitiesIn, flags, singular, type ConfigOptions } from './flags.ts';
import { alterResource, describeResources, RESOURCE_KINDS } from './resources.ts';

export const kafkaConfigs = scriptWithFlags({
  purpose: 'Describes and changes configs, quotas and SCRAM credentials.',
  flags,
  refused: NO_ZOOKEEPER,
  async run(options: ConfigOptions, session) {
    const action = options.exactlyOne('describe', 'alter');
    options.excludes('describe', 'add-config', 'delete-config');
    const entities = entitiesIn(options);
    const [{ type, name = '' }] = entities;
    const kind = RESOURCE_KINDS[type];
    const client = await connectToNodes(options, session);
    if (action === 'describe')
      return kind === undefined
        ? describeClients(client, entities, session)
        : describeResources(client, kind, { ...entities[0], showsAll: options.has('all') }, session);
    const changes = changesIn(options, session);
    if (kind === undefined) await alterClient(client, entities, changes, session.random);
    else await alterResource(client, { type: kind.type, name }, changes);
    session.print(
      `Completed updating ${name === '' ? `default config for ${type} in the cluster` : `config for ${singular(type)} ${name}`}.`,
    );
  },
});
