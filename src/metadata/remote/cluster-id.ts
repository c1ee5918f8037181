import { sleep, type Clock, type Logger } from '../../base/index.ts';
import type { BrokerConfig } from '../../config/index.ts';
import { NodeClient, NodeUnavailableError, type Connect } from '../../adapters/network/index.ts';
import { ErrorCode, errorName } from '../../wire/index.ts';
import { DescribeCluster } from '../../wire/messages/index.ts';
import { MetadataLogError } from '../metadata-log-error.ts';
import { quorumAddresses } from './quorum-addresses.ts';

/** The endpoint type in DescribeCluster that requests the controllers (KIP-919). */
const OF_CONTROLLERS = 2;
const TIMEOUT_MS = 2_000;
const PAUSE_MS = 500;

/**
 * Requests the cluster id from the controllers, for a broker with new log directories. Rejects with MetadataLogError if
 * none returns it within `initial.broker.registration.timeout.ms`.
 */
export async function findClusterId(options: {
  readonly config: BrokerConfig;
  readonly connect: Connect;
  readonly clock: Clock;
  readonly logger: Logger;
}): Promise<string> {
  const { config, connect, clock, logger } = options;
  const { bootstrap } = quorumAddresses(config);
  const timeoutMs = config.get('initial.broker.registration.timeout.ms');
  const endsAt = clock.elapsed() + timeoutMs;
  let problem = '';
  for (let attempt = 1; clock.elapsed() < endsAt; attempt++) {
    for (const { host, port } of bootstrap) {
      const client = new NodeClient({ host, port, clientId: config.get('node.id').toString(), connect, clock });
      try {
        const request = { includeClusterAuthorizedOperations: false, endpointType: OF_CONTROLLERS };
        const { errorCode, clusterId } = await client.send(DescribeCluster, request, { timeoutMs: TIMEOUT_MS });
        if (errorCode === ErrorCode.NONE) return clusterId;
        problem = `${host}:${port} returned ${errorName(errorCode)}`;
      } catch (error) {
        if (!(error instanceof NodeUnavailableError)) throw error;
        problem = error.message;
      } finally {
        client.close();
      }
    }
    if (attempt === 1)
      logger.warn(`no controller has returned the cluster id yet; this broker keeps trying: ${problem}`);
    await sleep(clock, PAUSE_MS);
  }
  throw new MetadataLogError(
    `the log directories are new, and no controller returned the cluster id within ${timeoutMs} ms (${problem}): ` +
      'are the controllers running? Otherwise set CLUSTER_ID',
  );
}
