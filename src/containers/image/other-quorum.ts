import { lookup } from 'node:dns/promises';
import { networkInterfaces } from 'node:os';
import { isLoopback, type FileSystem, type Logger } from '../../base/index.ts';
import { parseEndpoint, type BrokerConfig } from '../../config/index.ts';
import { hasOwnCluster, quorumToJoin } from '../../settings/index.ts';
import { refuse } from './variables.ts';

const VOTERS = 'KAFKA_CONTROLLER_QUORUM_VOTERS';

/**
 * A controller without voters whose one bootstrap server is another container was meant to join a dynamic quorum (KIP-853), and
 * would be a cluster of its own. Rejects with UnusableConfigError; only warns if the name is unknown, or the folder has a cluster.
 */
export async function refuseOtherQuorum(fs: FileSystem, config: BrokerConfig, logger: Logger): Promise<void> {
  const [server, ...others] = quorumToJoin(config);
  if (server === undefined || others.length > 0) return;
  const found = await lookup(parseEndpoint(`CONTROLLER://${server}`)?.host ?? server, { all: true }).catch(() => []);
  const own = Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address));
  if (found.some(({ address }) => isLoopback(address) || own.includes(address))) return;
  const problem = `must name all controllers as id@host:port: Ottla cannot join a quorum through ${server}`;
  if (found.length > 0 && !hasOwnCluster(fs, config)) refuse(VOTERS, problem);
  logger.warn(`this node is a cluster of its own. If it has other controllers, ${VOTERS} ${problem}`);
}
