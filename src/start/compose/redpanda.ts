/** Turns the flags and variables of `redpanda start` into the variables of a Kafka image. */
import { splitList } from '../../config/index.ts';
import { mainTrace } from './programs.ts';
import type { Service } from './file/service.ts';

/** Flags for Redpanda's own runtime and for the links between its nodes. */
const HARMLESS =
  /^(smp|memory|reserve-memory|overprovisioned|check|mode|(default-)?(logger-)?log-level|unsafe-bypass-fsync|lock-memory|seeds|(advertise-)?rpc-addr|advertise-pandaproxy-addr)$/;
const CONFIGS = new Map([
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
  readonly service: Service;
  /** Ports in the container. */
  readonly registryPorts: readonly number[];
  readonly proxyPorts: readonly number[];
  readonly hasSeeds: boolean;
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

export function readRedpanda(service: Service): Redpanda {
  const { args = service.program, environment: variables = service.environment } = mainTrace(service).server ?? {};
  const line = args.join(' ').replace(/["'\\]/g, '');
  const environment: Record<string, string> = {};
  const given = new Map<string, string[]>();
  const unread = [...service.mounts.keys()].filter((path) => path.startsWith('/etc/redpanda'));
  for (const [, flag = '', value = ''] of line.matchAll(/--([\w-]+)(?:[=\s]+(?!--)(\S+))?/g)) {
    const [config = '', setting = ''] = value.replace(/^redpanda\./, '').split('=');
    const variable = flag === 'set' ? CONFIGS.get(config) : undefined;
    if (ADDRESSES.has(flag)) given.set(flag, [...(given.get(flag) ?? []), ...splitList(value)]);
    else if (variable !== undefined) environment[variable] = setting;
    else if (flag === 'node-id') environment['KAFKA_NODE_ID'] = value;
    else if (!HARMLESS.test(flag)) unread.push(flag === 'set' ? config : `--${flag}`);
  }
  for (const [name, value] of Object.entries(variables)) {
    if (!value || !/^(REDPANDA|RP)_/.test(name) || name === 'REDPANDA_BROKERS') continue;
    const flag = flagOf(name);
    if (ADDRESSES.has(flag)) given.set(flag, given.get(flag) ?? splitList(value));
    else if (!HARMLESS.test(flag)) unread.push(name);
  }
  const addresses = (flag: string): string =>
    (given.get(flag) ?? [''])
      .map((each) => (each.includes('://') ? each : `PLAINTEXT://${each}`))
      .map((each) => (/:\d+$/.test(each) ? each : `${each}:${ADDRESSES.get(flag)}`))
      .join();
  const listeners = addresses('kafka-addr');
  environment['KAFKA_LISTENERS'] = listeners;
  environment['KAFKA_ADVERTISED_LISTENERS'] = given.has('advertise-kafka-addr')
    ? addresses('advertise-kafka-addr')
    : listeners.replace(/\/\/[^,]*:/g, '//127.0.0.1:');
  const names = splitList(listeners).map((each) => each.replace(/:.*/, ''));
  environment['KAFKA_LISTENER_SECURITY_PROTOCOL_MAP'] = names.map((name) => `${name}:PLAINTEXT`).join();
  return {
    service: { ...service, environment, program: [], trace: undefined },
    registryPorts: portsIn(addresses('schema-registry-addr')),
    proxyPorts: portsIn(addresses('pandaproxy-addr')),
    hasSeeds: line.includes('--seeds') || Boolean(variables['REDPANDA_SEEDS']),
    notes: unread.length === 0 ? [] : [`these settings of Redpanda have no effect: ${unread.join(', ')}`],
  };
}
