import { similarNames } from '../../base/index.ts';
import { brokerConfigs } from '../definitions/brokers.ts';

/** Returns up to three broker configs with a similar name, the most similar first. */
export function similarConfigs(unknown: string): string[] {
  const names = [...brokerConfigs.values()].filter(({ internal }) => !internal).map(({ name }) => name);
  return similarNames(unknown.trim(), names, () => Math.max(2, Math.min(unknown.length, 100) / 5)).slice(0, 3);
}

/** Configs of ZooKeeper, which older properties files still contain. */
export const isZooKeeperConfig = (name: string): boolean => name.startsWith('zookeeper.');

/** @param name the config or the environment variable */
export const zooKeeperMessage = (name: string): string =>
  `${name} is not needed: as in Apache Kafka since 4.0, there is no ZooKeeper`;

/** The error message for a config that Kafka does not define. */
export function unknownConfigMessage(name: string): string {
  if (isZooKeeperConfig(name)) return zooKeeperMessage(name);
  const near = similarConfigs(name);
  const hint = near.length === 0 ? '' : `; did you mean ${near.join(' or ')}?`;
  return `there is no broker config called ${name}${hint}`;
}
