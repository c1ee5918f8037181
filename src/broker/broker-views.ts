/** What the callers of `startBroker`, and the metrics, see of the parts of a broker. */
import { answerFrame, ownRequests } from '../server/index.ts';
import type { Broker } from './broker.ts';
import { consoleAccess } from './console-access.ts';
import type { BrokerContext } from './context.ts';
import type { startCleaner } from './log-maintenance.ts';
import type { BrokerMetrics } from './metrics.ts';
import type { ServingBroker } from './serve-requests.ts';
import type { startSnapshots } from './tiered.ts';

type Cleaner = ReturnType<typeof startCleaner>;
type Sources = Parameters<BrokerMetrics['show']>;

export function brokerOf(
  context: BrokerContext,
  parts: ServingBroker,
  cleaner: Cleaner,
): Omit<Broker, 'metricsPort' | 'schemaRegistryPort' | 'schemaRegistry' | 'close'> {
  const { nodeId, clock, networkClock } = context;
  const { cluster, storage, endpoints, openPorts, pipeline, access, replicas, coordinators } = parts;
  const { directories } = storage;
  const tiered = parts.tiers?.tiered;
  return {
    nodeId,
    clusterId: directories.clusterId,
    addresses: endpoints.map(({ listener, host, port }) => ({ listener, host, port })),
    openPorts,
    image: () => cluster.image(),
    request: ownRequests(pipeline, { listener: endpoints[0]?.listener ?? '', clock: networkClock }),
    access,
    forConsole: consoleAccess(context, parts),
    replicas,
    tiered,
    postponeTimeouts: (memberIds, byMs) => coordinators.groups.postponeTimeouts(memberIds, byMs),
    async cleanLogs() {
      if (tiered !== undefined) {
        // Local retention may roll a segment, which can then be copied and deleted.
        await tiered.runOnce();
        directories.enforceRetention(clock.now());
        await tiered.runOnce();
      }
      directories.enforceRetention(clock.now());
      cleaner?.start();
      await cleaner?.idle();
    },
    answerFrame: (frame, client) => answerFrame(pipeline, frame, client, networkClock),
    failed: storage.failed,
  };
}

interface LaterParts {
  readonly cleaner: Cleaner;
  readonly snapshots: Awaited<ReturnType<typeof startSnapshots>> | undefined;
  readonly isShuttingDown: () => boolean;
}

export function metricsSources(
  { nodeId }: BrokerContext,
  { cluster, storage, replicas, coordinators, tiers, access, listening, pipeline, sessions }: ServingBroker,
  { cleaner, snapshots, isShuttingDown }: LaterParts,
): { readonly page: Sources[0]; readonly health: Sources[1] } {
  const { directories } = storage;
  return {
    page: {
      nodeId,
      clusterId: directories.clusterId,
      image: () => cluster.image(),
      replicas,
      directories,
      access,
      groups: coordinators.groupShards,
      transactions: coordinators.transactionShards,
      cleaner: () => cleaner?.figures,
      network: listening.metrics,
      connections: () => listening.connectionsByListener,
      unsentBytes: () => pipeline.outstandingBytes,
      fetchSessions: () => sessions.size,
      share: () => coordinators.share.figures,
      remote: () => tiers && { ...tiers.tiered.figures, snapshotSavedAt: snapshots?.savedAt },
    },
    health: {
      offlineDirectories: () =>
        directories
          .describe()
          .filter(({ directory }) => directory === undefined)
          .map(({ absolutePath }) => absolutePath),
      lost: storage.failure,
      isShuttingDown,
    },
  };
}
