/** Turns the flags of `redpanda start` into the variables of a Kafka image. */
import { splitList } from '../../config/index.ts';
import type { Service } from './compose-file.ts';

/** Flags for Redpanda's own runtime and for the links between its nodes. */
const HARMLESS =
  /^(smp|memory|reserve-memory|overprovisioned|check|mode|(default-)?(logger-)?log-level|unsafe-bypass-fsync|lock-memory|seeds|(advertise-)?rpc-addr|advertise-pandaproxy-addr)$/;
const CONFIGS: Readonly<Record<string, string>> = {
  auto_create_topics_enabled: 'KAFKA_AUTO_CREATE_TOPICS_ENABLE',
  default_topic_partitions: 'KAFKA_NUM_PARTITIONS',
  default_topic_replications: 'KAFKA_DEFAULT_REPLICATION_FACTOR',
};
const LISTENERS: Readonly<Record<string, string>> = {
  'kafka-addr': 'KAFKA_LISTENERS',
  'advertise-kafka-addr': 'KAFKA_ADVERTISED_LISTENERS',
};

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

export function readRedpanda(service: Service): Redpanda {
  const line = `${service.entrypoint ?? ''} ${service.command ?? ''}`.replace(/["'\\]/g, '');
  const environment: Record<string, string> = {
    KAFKA_LISTENERS: 'PLAINTEXT://:9092',
    KAFKA_ADVERTISED_LISTENERS: 'PLAINTEXT://127.0.0.1:9092',
  };
  const addresses = { 'schema-registry-addr': ':8081', 'pandaproxy-addr': ':8082' };
  const unread = [...service.mounts.keys()].filter((path) => path.startsWith('/etc/redpanda'));
  for (const [, flag = '', value = ''] of line.matchAll(/--([\w-]+)(?:[=\s]+(?!--)(\S+))?/g)) {
    const [config = '', setting = ''] = value.replace(/^redpanda\./, '').split('=');
    const [ofListeners, ofConfig] = [LISTENERS[flag], flag === 'set' ? CONFIGS[config] : undefined];
    const named = (address: string): string => (address.includes('://') ? address : `PLAINTEXT://${address}`);
    if (ofListeners !== undefined) environment[ofListeners] = splitList(value).map(named).join();
    else if (ofConfig !== undefined) environment[ofConfig] = setting;
    else if (flag === 'node-id') environment['KAFKA_NODE_ID'] = value;
    else if (flag === 'schema-registry-addr' || flag === 'pandaproxy-addr') addresses[flag] = value;
    else if (!HARMLESS.test(flag)) unread.push(flag === 'set' ? config : `--${flag}`);
  }
  const listeners = environment['KAFKA_LISTENERS'] ?? '';
  if (!line.includes('--advertise-kafka-addr'))
    environment['KAFKA_ADVERTISED_LISTENERS'] = listeners.replace(/\/\/[^,]*:/g, '//127.0.0.1:');
  const names = splitList(listeners).map((each) => each.replace(/:.*/, ''));
  environment['KAFKA_LISTENER_SECURITY_PROTOCOL_MAP'] = names.map((name) => `${name}:PLAINTEXT`).join();
  return {
    service: { ...service, environment, entrypoint: undefined, command: undefined },
    registryPorts: portsIn(addresses['schema-registry-addr']),
    proxyPorts: portsIn(addresses['pandaproxy-addr']),
    hasSeeds: line.includes('--seeds'),
    notes: unread.length === 0 ? [] : [`these settings of Redpanda have no effect: ${unread.join(', ')}`],
  };
}
