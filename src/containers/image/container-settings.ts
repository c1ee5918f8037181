/** The one place where the description of a container becomes the settings of its broker. */
import { IMITATED_RELEASE, mergeProperties, type Properties } from '../../config/index.ts';
import {
  dropEmptyEntries,
  gatherConfigs,
  ZOOKEEPER,
  type ConfigFlags,
  type InitialContents,
  type StartOptions,
} from '../../settings/index.ts';
import { ignoredVariables, releaseOf, type ContainerDescription } from './description.ts';
import { advertisesHostName, listenerConfigs } from './listener-configs.ts';
import { securityConfigs } from './security-configs.ts';
import { topicsToCreate } from './topics-variable.ts';
import type { Container, Variables } from './variables.ts';

export interface BrokerContainer extends ContainerDescription {
  readonly files: Container;
  /** Those of its `server.properties`. */
  readonly properties: Properties | undefined;
  /** Those of `--override` in its command. */
  readonly overrides?: Properties;
}

export interface ContainerSettings extends Pick<InitialContents, 'topics' | 'users'> {
  /** The configs that the container names itself. */
  readonly named: Properties;
  /** The configs that other variables stand for, and those of the file. */
  readonly defaults: Properties;
  /** Both together. */
  readonly given: Properties;
  readonly clusterId: string | undefined;
  /** Whether a listener on all interfaces advertises the name of the container. */
  readonly advertisesHostName: boolean;
  readonly notes: Readonly<Record<'configs' | 'listeners' | 'security', readonly string[]>>;
}

/** The default listeners of the image `confluent-local`, for a container that sets only the advertised ones. */
const LOCAL_LISTENERS = {
  KAFKA_LISTENERS: 'PLAINTEXT://localhost:29092,CONTROLLER://localhost:29093,PLAINTEXT_HOST://0.0.0.0:9092',
  KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT',
};

/** The variables that its image reads. */
export function effectiveVariables(container: ContainerDescription): Variables {
  const ignored = ignoredVariables(container);
  const { image, environment } = container;
  const hasLocal =
    image.includes('confluent-local') &&
    environment['KAFKA_ADVERTISED_LISTENERS']?.includes('PLAINTEXT_HOST:') === true;
  const all = { ...(hasLocal && LOCAL_LISTENERS), ...environment };
  return Object.fromEntries(Object.entries(all).filter(([name]) => !ignored.includes(name)));
}

/** Throws UnusableConfigError. */
export function namedConfigs(
  { environment, properties, overrides = new Map() }: Omit<BrokerContainer, 'files' | 'image'>,
  options: ConfigFlags = {},
): ReturnType<typeof gatherConfigs> {
  return gatherConfigs(
    { ...options, config: mergeProperties(overrides, options.config ?? new Map()) },
    environment,
    properties,
  );
}

/**
 * Throws UnusableConfigError.
 * @param container with the variables of `resolveVariables`
 */
export function containerSettings(container: BrokerContainer, options: StartOptions): ContainerSettings {
  const { environment, files, properties = new Map() } = container;
  const { given: named, clusterId, notes } = namedConfigs(container, options);
  dropEmptyEntries(named, named.get(IMITATED_RELEASE) ?? releaseOf(container, named.has(ZOOKEEPER)).release);
  const listeners = listenerConfigs(environment, named, files, options.secure === undefined ? 'PLAINTEXT' : 'SASL_SSL');
  const security = securityConfigs(environment, named, files);
  const defaults = mergeProperties(listeners.configs, security.configs, properties);
  const given = mergeProperties(defaults, named);
  // No other image has the flag --config, but with a file it may stand for the --override of kafka-server-start.
  const hasCommand = (container.properties ?? container.overrides) !== undefined;
  const ofContainer = hasCommand
    ? given
    : gatherConfigs({ ...options, config: new Map() }, environment, listeners.configs).given;
  return {
    named,
    defaults,
    given,
    clusterId,
    topics: topicsToCreate(environment),
    users: security.scramUsers,
    advertisesHostName: advertisesHostName(ofContainer),
    notes: { configs: notes, listeners: listeners.notes, security: security.notes },
  };
}
