import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { repository, type Broker } from './brokers.ts';

/**
 * For exactly-once sources of Kafka Connect. With transactions v2, their producer sometimes commits before it has sent its last batch,
 * with either broker (docs/reference/clients.md). The task then fails, or writes records twice after a kill.
 */
export async function useTransactionsV1({ address }: Broker): Promise<void> {
  const flags = ['--bootstrap-server', address, 'downgrade', '--feature', 'transaction.version=1'];
  await promisify(execFile)(process.execPath, [join(repository, 'dist/cli/main.js'), 'kafka-features', ...flags]);
}
