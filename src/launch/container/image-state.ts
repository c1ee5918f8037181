import { diskFileSystem, isFileError, type Logger } from '../../base/index.ts';
import { SECURITY_PROTOCOL_ID, type Broker, type NodeSettings } from '../../broker/index.ts';
import { formatAddress } from '../../http/index.ts';
import type { Variables } from './variables.ts';

/**
 * Writes two lines for the scripts of the image: the address of each broker's `/health`, and that of a PLAINTEXT listener. Each may be empty.
 * @param settings those of the first broker
 */
export function writeImageState(
  variables: Variables,
  { metrics, listeners }: NodeSettings,
  brokers: readonly (Pick<Broker, 'metricsPort'> & Partial<Pick<Broker, 'openPorts'>>)[],
  logger: Logger,
): void {
  const path = variables['OTTLA_IMAGE_STATE'];
  if (path === undefined) return;
  const local = (host: string, port: number | undefined): string =>
    port === undefined ? '' : formatAddress({ host: ['', '0.0.0.0', '::'].includes(host) ? 'localhost' : host, port });
  const http = metrics.listener;
  const health = http?.hasTls === false ? brokers.map(({ metricsPort }) => local(http.host, metricsPort)) : [];
  const plain = listeners.filter(({ securityProtocol }) => securityProtocol === SECURITY_PROTOCOL_ID.PLAINTEXT);
  // The advertised port of another listener may exist only on the host.
  const listener = plain.find(({ port, advertised }) => advertised?.port === port) ?? plain[0];
  const bootstrap = listener === undefined ? '' : local(listener.host, brokers[0]?.openPorts?.get(listener.name));
  try {
    diskFileSystem.replaceFile(path, `${health.join(' ').trim()}\n${bootstrap}\n`);
  } catch (error) {
    if (!isFileError(error)) throw error;
    logger.debug(`the health check keeps its default: ${error.message}`);
  }
}
