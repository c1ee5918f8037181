/** What the runners of a local cluster ask of its controller. */
import type { Logger } from '../../base/index.ts';
import type { Controller } from '../../broker/index.ts';
import { clusterProperties, type BrokerConfig } from '../../config/index.ts';
import { ConfigResourceType, type MetadataImage } from '../../metadata/index.ts';
import type { StartPlan } from '../plan/start-plan.ts';

/**
 * After a kill, the metadata still lists the brokers as running, and they could not register again before their sessions expire.
 * The first broker is fenced last, so that it becomes the last leader of all its partitions. Resolves to the number of brokers.
 */
export async function fenceEarlierBrokers(controller: Controller): Promise<number> {
  const ids = [...controller.image().brokers.keys()].sort((a, b) => b - a);
  for (const id of ids) await controller.brokerEnded(id);
  return ids.length;
}

/** A cluster stores this config at its first start, and that value overrides the static config from then on (KIP-966). */
const MIN_ISR = 'min.insync.replicas';

const storedIn = ({ configs }: MetadataImage): string | undefined =>
  configs.of(ConfigResourceType.broker, '').get(MIN_ISR);

/**
 * For `--brokers`: replaces the stored value if `--config` names another, or if the cluster has grown and still has the
 * default of its previous size. Call it when the brokers run, because the change clears the eligible leader replicas,
 * from which their start elects.
 * @param previousSize the number of brokers before this start
 */
export async function updateMinIsr(
  controller: Controller,
  previousSize: number,
  { options, brokers, settings: { config } }: StartPlan,
  logger: Logger,
): Promise<void> {
  const before = controller.image();
  const stored = storedIn(before);
  const wanted = String(config.get(MIN_ISR));
  if (stored === undefined || stored === wanted) return;
  const isOutgrown = brokers.length > previousSize && stored === clusterProperties(previousSize).get(MIN_ISR);
  if (!isOutgrown && options.config?.has(MIN_ISR) !== true) return warnOfLowerMinIsr(before, config, logger);
  await controller.setClusterConfig(MIN_ISR, wanted);
  logger.info(`${MIN_ISR} of the cluster is now ${wanted}; it was ${stored}`);
}

/** Warns if the static config asks for more than the stored value gives. */
export function warnOfLowerMinIsr(image: MetadataImage, config: BrokerConfig, logger: Logger): void {
  const stored = storedIn(image);
  const wanted = config.get(MIN_ISR);
  if (stored === undefined || Number(stored) >= wanted) return;
  logger.warn(
    `${MIN_ISR} is ${stored} instead of ${wanted}, because the cluster has stored that value. To change it: ` +
      `kafka-configs.sh --entity-type brokers --entity-default --alter --add-config ${MIN_ISR}=${wanted}`,
  );
}
