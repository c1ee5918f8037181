/** The flags of a start that the property `cluster` of a contents file has too. The command and the file's schema are made from this table. */
import type { ClusterSettings } from '../contents-format/index.ts';
import {
  DEFAULT_DATA_DIR,
  DEFAULT_METRICS_PORT,
  DEFAULT_PORT,
  DEFAULT_REGISTRY_PORT,
  DEFAULT_CONSOLE_PORT,
  DEFAULT_SECURE_FOLDER,
} from './start-options.ts';

/** More brokers would only compete for processors and memory. */
export const MAX_BROKERS = 99;

export type FlagKind =
  | 'boolean'
  | 'brokers'
  | 'port'
  | 'first port'
  | 'release'
  | 'configs'
  | 'images'
  | 'way'
  | 'name'
  | 'path'
  | 'paths';

export interface ClusterFlag {
  /** As Commander reads it. */
  readonly syntax: string;
  readonly kind: FlagKind;
  readonly description: string;
  /** Set for the ports and folders of a developer's broker, which tests must not use. */
  readonly isPlace?: true;
}

export type ClusterFlagName = keyof ClusterSettings;

const flag = (syntax: string, kind: FlagKind, description: string): ClusterFlag => ({ syntax, kind, description });
const place = (...args: Parameters<typeof flag>): ClusterFlag => ({ ...flag(...args), isPlace: true });

export const CLUSTER_FLAGS: Readonly<Record<ClusterFlagName, ClusterFlag>> = {
  port: place(
    '-p, --port <port>',
    'first port',
    `port to listen on; 0 gives each service a free one (default ${DEFAULT_PORT})`,
  ),
  dataDir: place('--data-dir <folder>', 'path', `folder for all data (default ${DEFAULT_DATA_DIR})`),
  memory: place('--memory', 'boolean', 'keep all data in memory; it is lost when the broker stops'),
  from: flag('--from <folder>', 'path', 'like --memory, but begin with a copy of this folder of `ottla clone`'),
  brokers: flag(
    '--brokers <count>',
    'brokers',
    'run a cluster of this many brokers on this machine, on consecutive ports',
  ),
  compose: flag(
    '--compose <file>',
    'paths',
    'start the Kafka of a compose file without Docker; may be repeated (docs/testing/compose.md)',
  ),
  images: flag(
    '--images <name=image>',
    'images',
    'with --containers or --compose: treat the image NAME as this Kafka image, such as acme/broker=apache/kafka; NAME=docker leaves it to Docker; may be repeated (docs/testing/containers.md)',
  ),
  as: flag('--as <release>', 'release', 'offer clients the APIs and versions of an older Apache Kafka, such as 2.8'),
  strict: flag(
    '--strict',
    'boolean',
    'give clients the delays and errors of Apache Kafka that Ottla avoids by default (docs/reference/differences.md)',
  ),
  secure: flag(
    '--secure [folder]',
    'boolean',
    `require TLS and a password; write the keys and settings for clients to this folder (default ${DEFAULT_SECURE_FOLDER})`,
  ),
  signIn: flag(
    '--sign-in <way>',
    'way',
    'require this kind of authentication from clients; --secure is short for TLS and a password (docs/testing/sign-in.md)',
  ),
  acls: flag('--acls', 'boolean', 'with --secure or --sign-in: users other than admin may do only what ACLs allow'),
  user: flag(
    '--user <name>',
    'name',
    'with --secure or --sign-in: give clients the credentials of this user instead of admin (docs/guides/rules-and-upgrade.md)',
  ),
  config: flag('-c, --config <name=value...>', 'configs', 'any broker config of Apache Kafka; may be repeated'),
  remoteStorage: place(
    '--remote-storage <location>',
    'path',
    's3://bucket/prefix or a folder, for old records of topics with remote.storage.enable=true (docs/operating/tiered-storage.md)',
  ),
  metricsPort: place(
    '--metrics-port <port>',
    'port',
    `port for /metrics and /health over HTTP, 0 for any free one (default ${DEFAULT_METRICS_PORT}, for this machine only)`,
  ),
  metrics: place('--no-metrics', 'boolean', 'disable metrics'),
  schemaRegistryPort: place(
    '--schema-registry-port <port>',
    'port',
    `port for the schema registry, 0 for any free one (default ${DEFAULT_REGISTRY_PORT}, for this machine only)`,
  ),
  schemaRegistry: flag('--no-schema-registry', 'boolean', 'disable the schema registry'),
  consolePort: place(
    '--console-port <port>',
    'port',
    `port for the web console (default ${DEFAULT_CONSOLE_PORT}, or a free one if that is busy)`,
  ),
  console: place('--no-console', 'boolean', 'disable the web console'),
  proxyPort: place(
    '--proxy-port <port>',
    'port',
    'port for the HTTP proxy, such as 8082; 0 for any free one (default none)',
  ),
};

/** Such as `--data-dir`. */
export const longFlag = (name: ClusterFlagName): string => /--\S+/.exec(CLUSTER_FLAGS[name].syntax)?.[0] ?? name;
