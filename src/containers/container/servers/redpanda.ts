/** Turns the flags, variables and files of `redpanda start` into the settings of a Kafka image. */
import { splitList } from '../../../config/index.ts';
import type { ScramUser } from '../../../settings/index.ts';
import type { ContainerSpec } from '../model/spec.ts';
import { mainTrace, NO_TRACE } from '../programs/commands.ts';
import { readRedpandaFiles, securityOf, type RedpandaFiles } from './redpanda-files.ts';

/** Flags for Redpanda's own runtime and for the links between its nodes. */
const HARMLESS =
  /^(smp|memory|reserve-memory|overprovisioned|check|mode|(default-)?(logger-)?log-level|unsafe-bypass-fsync|lock-memory|seeds|(advertise-)?rpc-addr|advertise-pandaproxy-addr)$/;
const OF_SECURITY = /^(enable_sasl|kafka_enable_authorization|superusers|admin_api_require_auth)$/;
const CONFIGS = new Map([
  ['node_id', 'KAFKA_NODE_ID'],
  ['auto_create_topics_enabled', 'KAFKA_AUTO_CREATE_TOPICS_ENABLE'],
  ['default_topic_partitions', 'KAFKA_NUM_PARTITIONS'],
  ['default_topic_replications', 'KAFKA_DEFAULT_REPLICATION_FACTOR'],
]);
/** The flags with addresses, and their default ports. */
const ADDRESSES = new Map([
  ['kafka-addr', 9092],
  ['advertise-kafka-addr', 9092],
  ['schema-registry-addr', 8081],
  ['pandaproxy-addr', 8082],
]);

export interface Redpanda {
  /** With the variables, and without the command. */
  readonly service: ContainerSpec;
  /** Ports in the container. */
  readonly registryPorts: readonly number[];
  readonly proxyPorts: readonly number[];
  readonly admin: RedpandaFiles['admin'] & { readonly superUsers: readonly string[] | undefined };
  readonly hasSeeds: boolean;
  /** Whether it has SASL or enforces ACLs. */
  readonly hasSecurity: boolean;
  readonly users: readonly ScramUser[];
  readonly notes: readonly string[];
}

/** The ports of addresses such as `internal://0.0.0.0:8081,external://0.0.0.0:18081`. */
export const portsIn = (addresses: string): number[] =>
  [...addresses.matchAll(/:(\d+)\/?\s*(?:,|$)/g)].map(([, port]) => Number(port));

/** `REDPANDA_ADVERTISE_KAFKA_ADDRESS` stands for `--advertise-kafka-addr`. */
const flagOf = (variable: string): string =>
  variable
    .replace(/^REDPANDA_/, '')
    .replace(/ADDRESS$/, 'addr')
    .toLowerCase()
    .replaceAll('_', '-');

export function readRedpanda(service: ContainerSpec): Redpanda {
  const { args = service.program, environment: variables = service.environment } = mainTrace(service).server ?? {};
  const line = args.join(' ').replace(/["'\\]/g, '');
  const environment: Record<string, string> = {};
  const given = new Map<string, string[]>();
  const files = readRedpandaFiles(service);
  const settings = new Map(files.settings);
  const unread = [...files.unread];
  for (const [, flag = '', value = ''] of line.matchAll(/--([\w-]+)(?:[=\s]+(?!--)(\S+))?/g)) {
    const [config = '', setting = ''] = value.replace(/^redpanda\./, '').split('=');
    if (ADDRESSES.has(flag)) given.set(flag, [...(given.get(flag) ?? []), ...splitList(value)]);
    else if (flag === 'set') settings.set(config, setting);
    else if (flag === 'node-id') settings.set('node_id', value);
    else if (!HARMLESS.test(flag)) unread.push(`--${flag}`);
  }
  for (const [config, setting] of settings) {
    const variable = CONFIGS.get(config);
    if (variable !== undefined) environment[variable] = setting;
    else if (!OF_SECURITY.test(config)) unread.push(config);
  }
  for (const [name, value] of Object.entries(variables)) {
    if (!value || !/^(REDPANDA|RP)_/.test(name) || /^(REDPANDA_BROKERS|RP_BOOTSTRAP_USER)$/.test(name)) continue;
    const flag = flagOf(name);
    if (ADDRESSES.has(flag)) given.set(flag, given.get(flag) ?? splitList(value));
    else if (!HARMLESS.test(flag)) unread.push(name);
  }
  for (const [flag, ofFile] of files.addresses) if (!given.has(flag) && ofFile.length > 0) given.set(flag, ofFile);
  const addresses = (flag: string): string =>
    (given.get(flag) ?? [''])
      .map((each) => (each.includes('://') ? each : `PLAINTEXT://${each}`))
      .map((each) => (/:\d+$/.test(each) ? each : `${each}:${ADDRESSES.get(flag)}`))
      .join();
  const listeners = addresses('kafka-addr');
  environment['KAFKA_LISTENERS'] = listeners;
  // Redpanda advertises 0.0.0.0 as it is, at which a client reaches its own machine.
  environment['KAFKA_ADVERTISED_LISTENERS'] = given.has('advertise-kafka-addr')
    ? addresses('advertise-kafka-addr').replaceAll('//0.0.0.0:', '//127.0.0.1:')
    : listeners.replace(/\/\/[^,]*:/g, '//127.0.0.1:');
  const names = splitList(listeners).map((each) => each.replace(/:.*/, ''));
  const registryPorts = portsIn(addresses('schema-registry-addr'));
  const { configs, hasSecurity, superUsers } = securityOf(service, names, registryPorts, files, settings);
  const overrides = [...configs].flatMap((config) => ['--override', config.join('=')]);
  const server = { name: 'rpk', args: overrides, environment, properties: undefined };
  const [, user, password = '', mechanism] =
    /^([^:]+):(.*?)(?::(SCRAM-SHA-(?:256|512)))?$/.exec(variables['RP_BOOTSTRAP_USER'] ?? '') ?? [];
  return {
    service: { ...service, environment, program: [], trace: { ...NO_TRACE, server } },
    registryPorts,
    proxyPorts: portsIn(addresses('pandaproxy-addr')),
    admin: { ...files.admin, superUsers: settings.get('admin_api_require_auth') === 'true' ? superUsers : undefined },
    hasSeeds: line.includes('--seeds') || Boolean(variables['REDPANDA_SEEDS']) || files.hasSeeds,
    hasSecurity,
    users: user ? [{ user, password, mechanism: mechanism === 'SCRAM-SHA-512' ? mechanism : 'SCRAM-SHA-256' }] : [],
    notes: unread.length === 0 ? [] : [`these settings of Redpanda have no effect: ${unread.join(', ')}`],
  };
}
