import { join } from 'node:path';
import type { Ability, Client, Verb } from '../client.ts';
import { compiledJava, kafkaClients } from '../../../support/toolchain.ts';
import { clientByDriver } from './by-driver.ts';
import { Driver } from './driver.ts';

const source = (...path: string[]): string => join(import.meta.dirname, 'java', ...path);

const since40: readonly Ability[] = ['consumer protocol'];
const since37: readonly Verb[] = ['setClientMetrics', 'clientMetrics', 'listClientMetrics'];
const since33: readonly (Verb | Ability)[] = ['quorum', 'activeProducers', 'max timestamp', 'topicId', 'topic id'];

/** The tested versions, the folder of their `ByVersion.java`, and the features that they lack. */
const versions = {
  '4.4': { full: '4.4.0', folder: 'v4.3', lacks: [] },
  '4.3': { full: '4.3.0', folder: 'v4.3', lacks: [] },
  '3.6': { full: '3.6.2', folder: 'v3.6', lacks: [...since40, ...since37] },
  '2.8': { full: '2.8.2', folder: 'v2.8', lacks: [...since40, ...since37, ...since33] },
} as const;

/** A version of kafka-clients, run by `java/JavaClient.java`. */
export async function javaClient(version: keyof typeof versions, address: string): Promise<Client> {
  const { full, folder, lacks } = versions[version];
  const sources = ['JavaClient.java', 'Lines.java', 'SteadyProducer.java', 'Transactions.java'].map((name) =>
    source(name),
  );
  const classPath = await compiledJava([...sources, source(folder, 'ByVersion.java')], await kafkaClients(full));
  const flags = ['-Xmx512m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1'];
  return clientByDriver({
    name: version === '4.4' ? 'java' : `java-${version}`,
    version: `kafka-clients ${full}`,
    wording: 'java',
    driver: new Driver('java', [...flags, '-cp', classPath, 'JavaClient', address]),
    lacks: ['apiVersions', 'vanish', ...lacks],
  });
}
