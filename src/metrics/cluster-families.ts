import type { MetadataImage } from '../metadata/index.ts';
import { counter, gauge, type Family } from './family.ts';
import type { MetricsSources } from './sources.ts';

export function brokerCounts({ brokers }: MetadataImage): { readonly active: number; readonly fenced: number } {
  const fenced = [...brokers.values()].filter((broker) => broker.fenced).length;
  return { active: brokers.size - fenced, fenced };
}

/** Whether this is the one broker that reports what concerns the whole cluster: the active one with the lowest id. */
export const isFirstBroker = ({ nodeId, image }: Pick<MetricsSources, 'nodeId' | 'image'>): boolean =>
  nodeId === Math.min(...[...image().brokers.values()].flatMap(({ id, fenced }) => (fenced ? [] : [id])));

/** Whether this node runs the active controller, or reports for one that runs without a broker and so has no metrics. */
export function reportsForController(sources: MetricsSources): boolean {
  const controller = sources.controller();
  if (controller.kind !== 'other node') return controller.kind === 'this node';
  return controller.id !== undefined && !sources.image().brokers.has(controller.id) && isFirstBroker(sources);
}

/** Metrics of the broker's health, its controller, and replication. */
export function clusterFamilies(sources: MetricsSources): readonly Family[] {
  const { health, controller, controllerStore: store, image, events, throttles, audit } = sources;
  return [
    gauge('ottla_healthy', '1 while /health says "serving".', () => Number(health().status === 'serving')),
    gauge('ottla_has_controller', '1 while this broker has an active controller.', () =>
      Number(controller().kind !== 'none'),
    ),
    gauge('ottla_active_controller', '1 on the one broker that runs the active controller or reports for it.', () =>
      Number(reportsForController(sources)),
    ),
    gauge('ottla_controller_store_members', "Members of the controllers' etcd.", () => store()?.members),
    gauge(
      'ottla_controller_store_has_leader',
      "1 while the controllers' etcd has a leader.",
      () => store() && Number(store()?.hasLeader),
    ),
    gauge(
      'ottla_controller_store_size_bytes',
      "Size of the database of the controllers' etcd.",
      () => store()?.sizeBytes,
    ),
    gauge(
      'ottla_controller_store_quota_bytes',
      "Size at which the controllers' etcd is full.",
      () => store()?.quotaBytes,
    ),
    gauge('ottla_brokers', 'Registered brokers of the cluster by state.', () =>
      controller().kind === 'none'
        ? undefined
        : Object.entries(brokerCounts(image())).map(([state, count]) => [{ state }, count] as const),
    ),
    counter('ottla_isr_shrinks_total', 'Removals from the ISRs of partitions that this broker leads.', () =>
      Object.entries(events.isrShrinks).map(([cause, count]) => [{ cause }, count] as const),
    ),
    counter(
      'ottla_isr_expansions_total',
      'Additions to the ISRs of partitions that this broker leads.',
      () => events.isrExpansions,
    ),
    counter(
      'ottla_unclean_elections_total',
      'Elections in the cluster of a leader that may lack acknowledged records.',
      () => events.uncleanElections,
    ),
    gauge('ottla_replication_throttled', '1 while a replication throttle holds replicas back.', () =>
      (['leader', 'follower'] as const).map(
        (role) => [{ role }, Number(throttles[role].isActive && throttles[role].isExceeded)] as const,
      ),
    ),
    counter('ottla_failed_sign_ins_total', 'Failed sign-ins over SASL, TLS and HTTP.', () => audit.failedSignIns),
    counter('ottla_audit_left_out_total', 'Events above the limits of the audit log.', () => audit.leftOut),
  ];
}
