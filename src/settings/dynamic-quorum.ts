/** A controller that was meant to join a dynamic quorum (KIP-853) would make a cluster of its own. */
import type { FileSystem, Logger } from '../base/index.ts';
import { UnusableConfigError } from '../broker/index.ts';
import type { BrokerConfig } from '../config/index.ts';
import { isOfController } from '../metadata/index.ts';

const VOTERS = 'controller.quorum.voters';

/** The bootstrap servers of a controller without voters; none for other nodes. */
export function quorumToJoin(config: BrokerConfig): readonly string[] {
  const isAlone = config.get('process.roles').includes('controller') && config.get(VOTERS).length === 0;
  return isAlone ? config.get('controller.quorum.bootstrap.servers') : [];
}

/** A folder that has a controller's metadata keeps its cluster, and the controller checks the voters in it. */
export const hasOwnCluster = (fs: FileSystem, config: BrokerConfig): boolean =>
  isOfController(fs, config.get('metadata.log.dir'));

/** Throws UnusableConfigError if a new controller has several bootstrap servers. */
export function refuseDynamicQuorum(fs: FileSystem, config: BrokerConfig, logger: Logger): void {
  const { length } = quorumToJoin(config);
  if (length < 2) return;
  const servers = `the ${length} addresses in controller.quorum.bootstrap.servers`;
  if (hasOwnCluster(fs, config))
    return logger.warn(`this node is the only controller of its cluster: ${servers} have no effect`);
  const message = `${VOTERS} must name the controllers as id@host:port, because Ottla cannot form a quorum from ${servers}`;
  throw new UnusableConfigError([{ name: VOTERS, message }]);
}
