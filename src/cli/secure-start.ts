/** What `--secure` adds to the start of a single node or a cluster. Other configs may have replaced its listener. */
import { UnusableConfigError, type Broker, type NodeSettings } from '../broker/index.ts';
import { listenerProtocol, NODE_LISTENER } from '../config/index.ts';
import { formatUrl } from '../http/index.ts';
import { bootstrapServers } from './ready-message.ts';
import { DEFAULT_SECURE_FOLDER, openSecureFolder, type SecureFolder } from './secure-folder.ts';
import type { StartOptions } from './start-settings.ts';

/** Undefined without `--secure`. */
export async function secureFolder({ secure, host }: StartOptions): Promise<SecureFolder | undefined> {
  if (secure === undefined) return undefined;
  return openSecureFolder(secure === true ? DEFAULT_SECURE_FOLDER : secure, host);
}

const listenerNames = ({ listeners, controllerListeners }: NodeSettings): string[] =>
  (listeners.length > 0 ? listeners : controllerListeners)
    .map(({ name }) => name)
    .filter((name) => name !== NODE_LISTENER);

/** Throws UnusableConfigError if no listener has TLS or SASL. */
export function refusePlainListeners(settings: NodeSettings): void {
  const names = listenerNames(settings);
  if (names.some((name) => listenerProtocol(settings.config, name) !== 'PLAINTEXT')) return;
  const message =
    `--secure would have no effect, because a file, a variable or --config sets listeners to ${names.join(', ')}, ` +
    'without TLS and passwords: remove that setting, or use SASL_SSL://host:port';
  throw new UnusableConfigError([{ name: 'listeners', message }]);
}

/** Writes the settings of clients, and returns the lines of the ready message that explain them. */
export function describeSecure(
  folder: SecureFolder,
  settings: NodeSettings,
  brokers: readonly Pick<Broker, 'addresses'>[],
  registryPort: number | undefined,
): string {
  const { config, schemaRegistry } = settings;
  const names = listenerNames(settings);
  const secured = names.filter((name) => listenerProtocol(config, name) === 'SASL_SSL');
  const listener = secured.includes('SASL_SSL') ? 'SASL_SSL' : secured[0];
  if (listener === undefined)
    return 'No listener has both TLS and passwords, so --secure wrote no settings for clients\n';
  const registryUrl =
    schemaRegistry && registryPort !== undefined ? formatUrl({ ...schemaRegistry, port: registryPort }) : undefined;
  const clients = secured.length === names.length ? 'Clients' : `Clients of listener ${listener}`;
  return folder.describe(bootstrapServers(brokers, listener), registryUrl, clients);
}
