import { lookup } from 'node:dns/promises';
import { networkInterfaces } from 'node:os';
import type { Logger } from '../../base/index.ts';
import { parseEndpoint, type BrokerConfig } from '../../config/index.ts';
import { refuse } from './variables.ts';

const VOTERS = 'KAFKA_CONTROLLER_QUORUM_VOTERS';

/**
 * A controller without voters whose one bootstrap server is another container was meant to join a dynamic quorum (KIP-853), and
 * would be a cluster of its own. Rejects with UnusableConfigError; only warns if the name is unknown.
 */
export async function refuseOtherQuorum(config: BrokerConfig, logger: Logger): Promise<void> {
  const [server] = config.get('controller.quorum.bootstrap.servers');
  const isAlone =
    config.get('process.roles').includes('controller') && config.get('controller.quorum.voters').length === 0;
  if (server === undefined || !isAlone) return;
  const found = await lookup(parseEndpoint(`CONTROLLER://${server}`)?.host ?? server, { all: true }).catch(() => []);
  const own = Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address));
  if (found.some(({ address }) => address.startsWith('127.') || own.includes(address))) return;
  const problem = `must name all controllers as id@host:port: Ottla cannot join a quorum through ${server}`;
  if (found.length > 0) refuse(VOTERS, problem);
  logger.warn(`this node is a cluster of its own. If it has other controllers, ${VOTERS} ${problem}`);
}
