import type { NodeSettings } from '../../broker/index.ts';
import type { Properties } from '../../config/index.ts';
import { withPorts, type ControlledPlan, type Plan } from '../../launch/index.ts';
import type { FaultRule, TestSecurity } from '../api/index.ts';

export interface KitSettings extends ControlledPlan {
  /** Those of `--faults`. */
  readonly initialFaults?: readonly FaultRule[] | undefined;
  readonly security?: TestSecurity | undefined;
}

export const hasMemoryStore = ({ brokers }: Pick<Plan, 'brokers'>): boolean =>
  brokers[0]?.remoteStorage?.location.kind === 'memory';

/** The settings of a fork: in memory and on free ports. */
export const forkSettings = (settings: KitSettings): KitSettings => ({
  ...settings,
  isInMemory: true,
  isPreloaded: false,
  isKept: false,
  brokers: settings.brokers.map((broker) => withPorts(broker, () => 0)),
  schemaRegistry: settings.schemaRegistry && { ...settings.schemaRegistry, port: 0 },
  proxy: settings.proxy && { ...settings.proxy, port: 0, advertisedUrl: undefined },
});

/** All static configs, including those that Apache Kafka does not have. */
export const staticProperties = ({ config }: NodeSettings): Properties =>
  new Map(config.layers.flatMap(({ properties }) => [...properties]));
