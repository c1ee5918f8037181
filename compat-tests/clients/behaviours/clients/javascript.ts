import { join } from 'node:path';
import type { Client } from '../client.ts';
import { confluentJavascript, platformaticKafka } from '../../../support/toolchain.ts';
import { clientByDriver, transactionVerbs } from './by-driver.ts';
import { Driver } from './driver.ts';

const driver = (program: string, folder: string, address: string): Driver =>
  new Driver(process.execPath, [join(import.meta.dirname, 'javascript', program), folder, address]);

/** A client in pure JavaScript, implemented in `javascript/platformatic.js`. */
export async function platformaticClient(address: string): Promise<Client> {
  const { folder, version } = await platformaticKafka();
  return clientByDriver({
    name: 'platformatic',
    version: `@platformatic/kafka ${version}`,
    wording: 'protocol',
    driver: driver('platformatic.js', folder, address),
    lacks: [
      ...transactionVerbs,
      ...(['revoked', 'pause', 'resume', 'seek', 'vanish', 'electLeader', 'reassign', 'reassignments'] as const),
      ...(['activeProducers', 'setScram', 'scram', 'features', 'quorum'] as const),
      ...(['setClientMetrics', 'clientMetrics', 'listClientMetrics'] as const),
      // A fenced member joins again instead of failing.
      'fault',
      ...(['cooperative-sticky', 'validate only', 'max timestamp', 'log append time', 'consumer protocol'] as const),
    ],
  });
}

/** librdkafka with @confluentinc/kafka-javascript, implemented in `javascript/confluent.js`. */
export async function confluentJavascriptClient(address: string): Promise<Client> {
  const { folder, version } = await confluentJavascript();
  return clientByDriver({
    name: 'confluent-javascript',
    version: `@confluentinc/kafka-javascript ${version}`,
    wording: 'librdkafka',
    driver: driver('confluent.js', folder, address),
    lacks: [
      ...transactionVerbs,
      ...(['topicConfigs', 'brokerConfigs', 'setConfig', 'unsetConfig', 'apiVersions', 'vanish', 'fault'] as const),
      ...(['setCommitted', 'deleteCommitted', 'removeMember', 'logDirs', 'electLeader', 'reassign'] as const),
      ...(['reassignments', 'activeProducers', 'setQuota', 'quotas', 'setScram', 'scram', 'features'] as const),
      ...(['quorum', 'setClientMetrics', 'clientMetrics', 'listClientMetrics'] as const),
      // Its consumer reports an invalid offset with its own error instead of the broker's.
      ...([
        'validate only',
        'max timestamp',
        'can fail on invalid offsets',
        'empty values',
        'consumer protocol',
      ] as const),
    ],
  });
}
