import { BrokerConfig, readListeners, standaloneProperties, type Listener } from '../../../config/index.ts';
import { fail } from '../failures.ts';
import type { Session } from '../session.ts';

/** Reads a `server.properties`. Configs that it omits have the same defaults as in `ottla start`. */
export function readNodeConfig(session: Session, path: string): BrokerConfig {
  const given = session.properties(path);
  const defaults = [...standaloneProperties].filter(([name]) => name !== 'node.id' || !given.has('broker.id'));
  const { config, problems } = BrokerConfig.from(new Map([...defaults, ...given]));
  if (problems.length > 0) fail(problems.map(({ message }) => `${path}: ${message}`).join('\n'));
  return config;
}

export const directoriesOf = (config: BrokerConfig): string[] =>
  [...new Set([...config.get('log.dirs'), config.get('metadata.log.dir')])].sort();

export const isController = (config: BrokerConfig): boolean => config.get('process.roles').includes('controller');

/** The addresses at which other nodes reach this controller, in the order of `controller.listener.names`. */
export function controllerEndpoints(config: BrokerConfig): Pick<Listener, 'name' | 'host' | 'port'>[] {
  if (!isController(config)) fail('process.roles of this node does not include controller');
  const { advertisedControllers } = readListeners(config).listeners;
  return config.get('controller.listener.names').map((wanted) => {
    const { name, host, port } =
      advertisedControllers.find((each) => each.name === wanted.toUpperCase()) ??
      fail(`listeners has no address for the controller listener ${wanted}`);
    return { name, host: host === '' ? 'localhost' : host, port };
  });
}
