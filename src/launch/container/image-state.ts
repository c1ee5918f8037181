import { diskFileSystem, every, isFileError, systemClock, type Logger } from '../../base/index.ts';
import { SECURITY_PROTOCOL_ID, type Broker, type NodeSettings } from '../../broker/index.ts';
import { formatAddress } from '../../http/index.ts';
import type { Variables } from './variables.ts';

const CHECK_MS = 1_000;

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
  const local = (host: string, port: number | undefined): string =>
    port === undefined ? '' : formatAddress({ host: ['', '0.0.0.0', '::'].includes(host) ? 'localhost' : host, port });
  const http = metrics.listener;
  const health = http?.hasTls === false ? brokers.map(({ metricsPort }) => local(http.host, metricsPort)) : [];
  const plain = listeners.filter(({ securityProtocol }) => securityProtocol === SECURITY_PROTOCOL_ID.PLAINTEXT);
  // The advertised port of another listener may exist only on the host.
  const listener = plain.find(({ port, advertised }) => advertised?.port === port) ?? plain[0];
  const bootstrap = listener === undefined ? '' : local(listener.host, brokers[0]?.openPorts?.get(listener.name));
  write(variables, `${health.join(' ').trim()}\n${bootstrap}\n`, logger);
}

/** A node without a broker has no `/health`, so the state itself tells whether its controller has a problem. */
export function followController(variables: Variables, hasProblem: () => boolean, logger: Logger): void {
  let isDegraded = false;
  every(systemClock, CHECK_MS, () => {
    if (hasProblem() === isDegraded) return;
    isDegraded = !isDegraded;
    write(variables, isDegraded ? 'degraded\n\n' : '\n\n', logger);
  });
}

function write(variables: Variables, text: string, logger: Logger): void {
  const path = variables['OTTLA_IMAGE_STATE'];
  if (path === undefined) return;
  try {
    diskFileSystem.replaceFile(path, text);
  } catch (error) {
    if (!isFileError(error)) throw error;
    logger.debug(`the health check keeps its default: ${error.message}`);
  }
}
