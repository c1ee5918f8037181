import type { NodeSettings } from '../../broker/index.ts';
import { endpointText, isSecretConfig } from '../../config/index.ts';
import { withPort } from '../../adapters/http/index.ts';
import { metricsConfigs } from '../../metrics/index.ts';
import { registryConfigs } from '../../schemas/registry/index.ts';
import type { ClusterConfigs } from '../plan/cluster-configs.ts';
import type { StartOptions } from '../../settings/index.ts';

interface RunningCluster {
  readonly options: StartOptions;
  readonly cluster: ClusterConfigs;
  /** `id@host:port` of the controller. */
  readonly voter: string;
  /** The file with the secret configs. */
  readonly secrets: string | undefined;
}

/** The arguments of `ottla` that start a broker with these settings. They take precedence over the file and the variables. */
export function brokerArguments(
  { config, listeners, metrics }: NodeSettings,
  { options, cluster, voter, secrets }: RunningCluster,
): string[] {
  const { given, common, forChildren, layout } = cluster;
  const [folder] = options.memory === true ? [] : config.get('log.dirs');
  const advertised = listeners.map((each) => ({ ...each, host: each.advertised?.host ?? '' }));
  const configs = new Map([
    ...forChildren,
    ['process.roles', 'broker'],
    ['node.id', String(config.get('node.id'))],
    ['listeners', listeners.map(endpointText).join(',')],
    ['advertised.listeners', advertised.map(endpointText).join(',')],
    [
      metricsConfigs.listener,
      metrics.listener ? withPort(common.get(metricsConfigs.listener), metrics.listener.port) : '',
    ],
    ['controller.listener.names', layout.controller.name],
    ['controller.quorum.voters', voter],
  ]);
  // These would take precedence over the cluster's own controller and over the data folder of the broker.
  if (given.has('controller.quorum.bootstrap.servers')) configs.set('controller.quorum.bootstrap.servers', '');
  if (given.has('metadata.log.dir') && folder !== undefined) configs.set('metadata.log.dir', folder);
  const flag = (name: string, value: string | undefined): string[] => (value === undefined ? [] : [name, value]);
  return [
    'start',
    // The supervisor has read it.
    '--no-project-file',
    ...flag('--properties', options.properties),
    ...(folder === undefined ? ['--memory'] : ['--data-dir', folder]),
    ...flag('--secrets', secrets),
    // The registry runs beside the controller.
    '--no-schema-registry',
    ...flag('--as', options.as),
    ...(options.strict === true ? ['--strict'] : []),
    ...[...configs]
      .filter(([name]) => !isSecretConfig(name) && name !== registryConfigs.listener)
      .flatMap(([name, value]) => ['--config', `${name}=${value}`]),
    // A broker that is started again by hand opens a console of its own.
    ...(options.console === false ? ['--no-console'] : options.consoleReadOnly === true ? ['--console-read-only'] : []),
    ...flag('--log-level', options.logLevel),
    ...flag('--log-format', options.logFormat),
    ...(options.auditLog === false ? ['--no-audit-log'] : []),
  ];
}
