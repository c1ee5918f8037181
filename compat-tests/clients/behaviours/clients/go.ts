import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Ability, Client, Verb } from '../client.ts';
import type { Wording } from '../wording.ts';
import { compiledGo } from '../../../support/toolchain.ts';
import { clientByDriver, transactionVerbs } from './by-driver.ts';
import { Driver } from './driver.ts';

const module = join(import.meta.dirname, 'go');

/** franz-go with its package kadm, implemented in `go/franz`. */
export const franzClient = (address: string): Promise<Client> =>
  goClient({
    name: 'franz-go',
    library: 'github.com/twmb/franz-go',
    program: 'franz',
    args: [address],
    wording: 'protocol',
    lacks: [
      ...transactionVerbs,
      'quorum',
      'setClientMetrics',
      'clientMetrics',
      'listClientMetrics',
      'consumer protocol',
    ],
  });

const saramaLacks = [
  ...transactionVerbs,
  ...(['seek', 'apiVersions', 'activeProducers', 'features', 'quorum', 'setClientMetrics', 'clientMetrics'] as const),
  ...(['listClientMetrics', 'cooperative-sticky', 'max timestamp', 'consumer protocol'] as const),
];

/**
 * sarama configured for Kafka 4.3, implemented in `go/sarama`. It requests the broker's API versions and does not exceed them.
 */
export const saramaClient = (address: string): Promise<Client> =>
  goClient({ name: 'sarama', ...sarama, args: [address, '4.3.0', 'negotiated'], lacks: saramaLacks });

/** sarama configured for Kafka 2.1 without version negotiation. It always uses that release's request versions. */
export const oldSaramaClient = (address: string): Promise<Client> =>
  goClient({
    name: 'sarama-2.1',
    ...sarama,
    args: [address, '2.1.0', 'pinned'],
    lacks: [
      ...saramaLacks,
      ...(['topicId', 'static membership', 'deleteCommitted', 'removeMember', 'reassign', 'reassignments'] as const),
      ...(['setQuota', 'quotas', 'setScram', 'scram', 'electLeader'] as const),
    ],
  });

const sarama = { library: 'github.com/IBM/sarama', program: 'sarama' };

async function goClient({
  name,
  library,
  program,
  args,
  ...facts
}: {
  name: string;
  library: string;
  program: string;
  args: readonly string[];
  wording?: Wording;
  lacks: readonly (Verb | Ability)[];
}): Promise<Client> {
  const version = new RegExp(`${library} v(\\S+)`).exec(readFileSync(join(module, 'go.mod'), 'utf8'))?.[1];
  const driver = new Driver(await compiledGo(module, program), args);
  return clientByDriver({ ...facts, name, version: `${name} ${version}`, driver });
}
