import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Client } from '../client.ts';
import { compiledRust } from '../../../support/toolchain.ts';
import { clientByDriver, transactionVerbs } from './by-driver.ts';
import { Driver } from './driver.ts';

const folder = join(import.meta.dirname, 'rust');

/**
 * kafrust, a Rust client with its own protocol implementation, run by `rust/src`. Other Rust clients use librdkafka or do not
 * support groups.
 */
export async function rustClient(address: string): Promise<Client> {
  const version = /name = "kafrust"\nversion = "(.*)"/.exec(readFileSync(join(folder, 'Cargo.lock'), 'utf8'))?.[1];
  return clientByDriver({
    name: 'rust',
    version: `kafrust ${version}`,
    driver: new Driver(await compiledRust(folder, 'rust-client'), [address]),
    lacks: [
      ...transactionVerbs,
      ...([
        'startProducing',
        'acknowledged',
        'stopProducing',
        'brokerConfigs',
        'apiVersions',
        'vanish',
        'fault',
      ] as const),
      ...(['deleteCommitted', 'removeMember', 'logDirs', 'electLeader', 'reassign', 'reassignments'] as const),
      ...(['activeProducers', 'setQuota', 'quotas', 'setScram', 'scram', 'features', 'quorum'] as const),
      ...(['setClientMetrics', 'clientMetrics', 'listClientMetrics', 'max timestamp'] as const),
      // kafrust also leaves the group for static members, does not move after a seek to an invalid offset, returns the
      // producer's timestamp, and reports any topic it does not find as unknown.
      ...([
        'static membership',
        'seek',
        'log append time',
        'reports invalid topic names',
        'consumer protocol',
      ] as const),
    ],
  });
}
