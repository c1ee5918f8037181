import { every, isFileError, type Clock, type FileSystem, type Logger } from '../../base/index.ts';
import { SECURITY_PROTOCOL_ID, type Broker, type NodeSettings } from '../../broker/index.ts';
import { formatAddress } from '../../adapters/http/index.ts';
import type { Variables } from './variables.ts';

const CHECK_MS = 1_000;

interface Surroundings {
  readonly fs: FileSystem;
  readonly logger: Logger;
}

/**
 * Writes two lines for the scripts of the image: the address of each broker's `/health`, and that of a PLAINTEXT listener. Each may be empty.
 * @param settings those of the first broker
 */
export function writeImageState(
  variables: Variables,
  { metrics, listeners }: NodeSettings,
  brokers: readonly (Pick<Broker, 'metricsPort'> & Partial<Pick<Broker, 'openPorts'>>)[],
  surroundings: Surroundings,
): void {
  const local = (host: string, port: number | undefined): string =>
    port === undefined ? '' : formatAddress({ host: ['', '0.0.0.0', '::'].includes(host) ? 'localhost' : host, port });
  const http = metrics.listener;
  const health = http?.hasTls === false ? brokers.map(({ metricsPort }) => local(http.host, metricsPort)) : [];
  const plain = listeners.filter(({ securityProtocol }) => securityProtocol === SECURITY_PROTOCOL_ID.PLAINTEXT);
  // The advertised port of another listener may exist only on the host.
  const listener = plain.find(({ port, advertised }) => advertised?.port === port) ?? plain[0];
  const bootstrap = listener === undefined ? '' : local(listener.host, brokers[0]?.openPorts?.get(listener.name));
  write(variables, `${health.join(' ').trim()}\n${bootstrap}\n`, surroundings);
}

/** The health check takes any answer of `ottla proxy` below 500. It cannot speak TLS. */
export function writeProxyState(variables: Variables, url: string, surroundings: Surroundings): void {
  write(variables, `${url.startsWith('http:') ? url.slice('http://'.length) : ''}\n\n`, surroundings);
}

/** A node without a broker has no `/health`, so the state itself tells whether its controller has a problem. */
export function followController(
  variables: Variables,
  hasProblem: () => boolean,
  surroundings: Surroundings & { readonly clock: Clock },
): void {
  let isDegraded = false;
  every(surroundings.clock, CHECK_MS, () => {
    if (hasProblem() === isDegraded) return;
    isDegraded = !isDegraded;
    write(variables, isDegraded ? 'degraded\n\n' : '\n\n', surroundings);
  });
}

/** The state need not survive a power loss, and a sync would stop the event loop. The rename hides a partial file from the health check. */
function write(variables: Variables, text: string, { fs, logger }: Surroundings): void {
  const path = variables['OTTLA_IMAGE_STATE'];
  if (path === undefined) return;
  try {
    const file = fs.open(`${path}.tmp`, { create: true });
    try {
      file.truncate(0);
      file.write([Buffer.from(text)], 0);
    } finally {
      file.close();
    }
    fs.rename(file.path, path);
  } catch (error) {
    if (!isFileError(error)) throw error;
    logger.debug(`the health check keeps its default: ${error.message}`);
  }
}
