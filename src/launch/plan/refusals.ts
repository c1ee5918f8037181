/** Checks settings before a cluster on this machine starts, because otherwise each broker would start and fail. */
import { MAX_PORT, parseAddress, probePort } from '../../base/index.ts';
import { UnusableConfigError } from '../../broker/index.ts';
import {
  controllerStoreConfigs,
  readControllerStore,
  type ConfigProblem,
  type Properties,
} from '../../config/index.ts';
import { metricsConfigs } from '../../metrics/index.ts';
import { registryConfigs } from '../../schemas/registry/index.ts';
import { ListenError } from '../../server/index.ts';
import {
  CONFIGS_OF_ONE_NODE,
  DEFAULT_REGISTRY_PORT,
  metricsListener,
  wordsOf,
  type StartOptions,
} from '../../settings/index.ts';
import type { ClusterListener } from './listeners.ts';

/** Configs that must differ between the nodes. They are refused only in --config, because properties files often set them. */
export const BY_NODE: readonly string[] = [...Object.values(CONFIGS_OF_ONE_NODE).flat(), metricsConfigs.listener];

const REPLICATION_FACTORS = [
  'default.replication.factor',
  'offsets.topic.replication.factor',
  'transaction.state.log.replication.factor',
];

interface Ports {
  readonly flag: string;
  readonly first: number;
  readonly count: number;
}

/**
 * Throws UnusableConfigError for settings that a cluster of `count` brokers cannot have.
 * @param given configs from files, environment variables and flags
 */
export function refuseForCluster(
  options: StartOptions,
  given: Properties,
  listeners: readonly ClusterListener[],
  count: number,
): void {
  // The options of tests have no other way to ask for metrics.
  const chosen = BY_NODE.filter((name) => name !== metricsConfigs.listener || options.mode === 'server');
  const say = wordsOf(options);
  const problems = [
    ...chosen
      .filter((name) => options.config?.has(name))
      .map((name) => ({
        name,
        message: `${say('--brokers')} chooses ${name} for each broker: leave out ${say('--config')} ${name}, or use ${options.mode !== 'server' ? say('--port') : '--port, --host, --metrics-port'} and ${say('--data-dir')}`,
      })),
    ...REPLICATION_FACTORS.filter((name) => Number(given.get(name)) > count && options.strict !== true).map((name) => ({
      name,
      message: `${name} is ${given.get(name)}, and the cluster has ${count} brokers: start it with ${say('--brokers')} ${given.get(name)}`,
    })),
    ...(readControllerStore(given).settings === undefined
      ? []
      : [
          {
            name: controllerStoreConfigs.store,
            message: `${say('--brokers')} starts a controller of its own, without ${controllerStoreConfigs.store}: leave out one of them`,
          },
        ]),
    ...portProblems(options, listeners, count, given),
  ];
  if (problems.length > 0) throw new UnusableConfigError(problems);
}

/** Throws ListenError for the first port in use. Without this check, the brokers on other ports would start first. */
export async function refuseBusyPorts(
  listeners: readonly Pick<ClusterListener, 'name' | 'host' | 'port'>[],
  count: number,
): Promise<void> {
  for (const { name, host, port } of listeners.filter((each) => each.port !== 0)) {
    for (let each = port; each < port + count; each++) {
      const address = { name, host, port: each };
      await probePort(address).catch((error: NodeJS.ErrnoException) => {
        throw new ListenError(address, error);
      });
    }
  }
}

function portProblems(
  options: StartOptions,
  listeners: readonly ClusterListener[],
  count: number,
  given: Properties,
): ConfigProblem[] {
  const { control, schemaRegistry, schemaRegistryPort = options.port === 0 ? 0 : DEFAULT_REGISTRY_PORT } = options;
  const { port: metricsPort = 0 } =
    parseAddress(
      metricsListener(given, options)
        .trim()
        .replace(/^\w+:\/\/|\/$/g, ''),
    ) ?? {};
  const wanted: Ports[] = [
    ...listeners.map(({ name, port }, at) => ({
      flag: at === 0 ? wordsOf(options)('--port') : `listener ${name}`,
      first: port,
      count,
    })),
    { flag: '--metrics-port', first: metricsPort, count },
    ...(schemaRegistry && !given.has(registryConfigs.listener)
      ? [{ flag: '--schema-registry-port', first: schemaRegistryPort, count: 1 }]
      : []),
    ...(control === undefined ? [] : [{ flag: '--control', first: control.port, count: 1 }]),
  ].filter(({ first }) => first !== 0);
  const last = ({ first, count: ports }: Ports): number => first + ports - 1;
  return wanted.flatMap((each, at) => {
    const problem = (message: string): ConfigProblem[] => [
      { name: each.flag, message: `${each.flag} ${each.first} ${message}` },
    ];
    if (last(each) > MAX_PORT) return problem(`is too high: ${count} brokers need the ports up to ${last(each)}`);
    const other = wanted.slice(0, at).find((earlier) => each.first <= last(earlier) && earlier.first <= last(each));
    return other === undefined
      ? []
      : problem(`needs a port that ${other.flag} takes (${other.first} to ${last(other)}): choose another`);
  });
}
