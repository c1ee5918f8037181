/**
 * A cluster stores `min.insync.replicas` in its metadata at the first start, and that value overrides the static config
 * of each broker from then on (KIP-966).
 */
import type { Logger } from '../base/index.ts';
import type { Controller } from '../broker/index.ts';
import { clusterProperties, type BrokerConfig, type Properties } from '../config/index.ts';
import { ConfigResourceType, type MetadataImage } from '../metadata/index.ts';

const MIN_ISR = 'min.insync.replicas';

const storedIn = ({ configs }: MetadataImage): string | undefined =>
  configs.of(ConfigResourceType.broker, '').get(MIN_ISR);

/**
 * For `--brokers`: replaces the stored value if `--config` names another, or if the cluster has grown and still has the
 * default of its previous size. Call it when the brokers run, because the change clears the eligible leader replicas,
 * from which their start elects.
 * @param before the metadata and the number of brokers before this start
 */
export async function updateMinIsr(
  controller: Pick<Controller, 'setClusterConfig'>,
  { image: before, size: previousSize }: { readonly image: MetadataImage; readonly size: number },
  options: { readonly brokers: number; readonly config?: Properties },
  config: BrokerConfig,
  logger: Logger,
): Promise<void> {
  const [stored, wanted] = [storedIn(before), String(config.get(MIN_ISR))];
  if (stored === undefined || stored === wanted) return;
  const isOutgrown = options.brokers > previousSize && stored === clusterProperties(previousSize).get(MIN_ISR);
  if (!isOutgrown && options.config?.has(MIN_ISR) !== true) return warnOfLowerMinIsr(before, config, logger);
  await controller.setClusterConfig(MIN_ISR, wanted);
  logger.info(`${MIN_ISR} of the cluster is now ${wanted}; it was ${stored}`);
}

/** Warns if the static config asks for more than the stored value gives. */
export function warnOfLowerMinIsr(image: MetadataImage, config: BrokerConfig, logger: Logger): void {
  const [stored, wanted] = [storedIn(image), config.get(MIN_ISR)];
  if (stored === undefined || Number(stored) >= wanted) return;
  logger.warn(
    `${MIN_ISR} is ${stored} instead of ${wanted}, because the cluster has stored that value. To change it: ` +
      `kafka-configs.sh --entity-type brokers --entity-default --alter --add-config ${MIN_ISR}=${wanted}`,
  );
}
