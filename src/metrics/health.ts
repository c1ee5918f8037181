import { NO_LEADER, type MetadataImage } from '../metadata/index.ts';

/** The health of the broker. */
export interface Health {
  /** A degraded broker still serves clients, but has a damaged log, or the cluster could not replace a leader. */
  readonly status: 'serving' | 'degraded' | 'failing';
  /** One message for each problem. */
  readonly reasons: readonly string[];
}

export interface HealthSources {
  /** Paths of the offline log directories. */
  readonly offlineDirectories: () => readonly string[];
  /** Number of replicas whose log is offline, or has known damage. */
  readonly damagedReplicas: () => number;
  /** The fatal error of the broker, if any. */
  readonly lost: () => Error | undefined;
  readonly isShuttingDown: () => boolean;
  readonly isFenced: () => boolean;
  /** Why the broker has no active controller. */
  readonly controllerProblem: () => string | undefined;
  /** Why the controller of this node cannot lead or take over. */
  readonly standbyProblem: () => string | undefined;
}

/** The health check of the container image recognizes its first words. */
const DAMAGED_LOGS =
  'a log is damaged or cannot be opened: see the errors of the broker, and run `ottla cluster damage`';

export function health(sources: HealthSources): Health {
  const failure = sources.lost();
  const isShuttingDown = sources.isShuttingDown();
  const failures = [
    ...(isShuttingDown ? ['the broker is shutting down'] : []),
    ...(failure === undefined ? [] : [`the broker cannot go on: ${failure.message}`]),
    ...(!isShuttingDown && sources.isFenced() ? ['the controller has fenced this broker'] : []),
    ...sources.offlineDirectories().map((path) => `log directory ${path} is offline`),
  ];
  const controller = sources.controllerProblem();
  const standby = sources.standbyProblem();
  const reasons = [
    ...failures,
    ...(failures.length === 0 && sources.damagedReplicas() > 0 ? [DAMAGED_LOGS] : []),
    ...(controller === undefined ? [] : [`there is no active controller: ${controller}`]),
    ...(standby === undefined ? [] : [`this node cannot work as the controller: ${standby}`]),
  ];
  return { status: failures.length > 0 ? 'failing' : reasons.length > 0 ? 'degraded' : 'serving', reasons };
}

/**
 * Returns a function that lists the reasons why a broker is not ready. A broker becomes ready when it is healthy and in all its
 * ISRs, so that a rolling restart waits for it. After that only a failure makes it unready, because clients need it most while
 * other nodes have problems.
 */
export function readiness(nodeId: number, current: () => Health, image: () => MetadataImage): () => readonly string[] {
  let wasReady = false;
  return () => {
    const { status, reasons } = current();
    if (wasReady) return status === 'failing' ? reasons : [];
    const behind = partitionsBehind(nodeId, image());
    // Waiting does not repair a log, and clients need the other partitions.
    const awaited = reasons.filter((reason) => reason !== DAMAGED_LOGS);
    wasReady = awaited.length === 0 && behind === 0;
    return behind === 0 ? awaited : [...awaited, `partitions in which this broker is not in sync yet: ${behind}`];
  };
}

/** Partitions without a leader do not count, because they may wait for a broker that starts after this one. */
function partitionsBehind(nodeId: number, { topics }: MetadataImage): number {
  let count = 0;
  for (const { partitions } of topics)
    for (const { leader, replicas, addingReplicas, isr } of partitions)
      if (
        leader !== NO_LEADER &&
        replicas.includes(nodeId) &&
        !addingReplicas.includes(nodeId) &&
        !isr.includes(nodeId)
      )
        count++;
  return count;
}
