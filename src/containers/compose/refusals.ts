/** The compose files that Ottla cannot start. Each function throws UnusableConfigError. */
import { isBroker, note, roleOf, unsetNotes, type BrokerNode, type Notes } from '../container/index.ts';
import { refuse } from '../image/index.ts';
import type { Service } from './file/service.ts';

const CHANGING_PROGRAM = /\b(kafka-(topics|configs|acls|console-producer)|rpk|kcat|kafkacat)\b/;

/** A service that is left out need not be complete. */
export function refuseIncomplete(active: readonly Service[]): void {
  for (const each of active) {
    if (each.problems.length > 0 && !['other', 'zookeeper'].includes(roleOf(each)))
      refuse(`${each.name}:`, each.problems.join('; '));
    if (isBroker(each) && (each.replicas ?? '1') !== '1')
      refuse(each.name, `has ${each.replicas} replicas, which Ottla does not read: write one service for each broker`);
  }
}

export function refuseWithoutBroker(
  files: readonly string[],
  brokers: readonly BrokerNode[],
  active: readonly Service[],
  inactive: readonly Service[],
): void {
  for (const { service, listeners, notes } of brokers)
    if (listeners.length === 0)
      refuse(`${service.name}:`, ['no listener can run', ...notes, ...unsetNotes(service)].join('; '));
  if (brokers.length > 0) return;
  const hidden = inactive.find(isBroker);
  refuse(
    files.join(', '),
    hidden === undefined
      ? [
          'has no Kafka broker: no service has an image that Ottla replaces, or variables such as KAFKA_LISTENERS',
          ...new Set(active.flatMap(({ problems }) => problems)),
        ].join('\n')
      : `has its broker ${hidden.name} in a profile that is not active: set COMPOSE_PROFILES=${hidden.profiles[0]}`,
  );
}

/** Refuses an unknown key with a program that can change Kafka, and notes the others. */
export function checkKeys(service: Service, notes: Notes): void {
  for (const [key, value] of Object.entries(service.unknownKeys))
    if (CHANGING_PROGRAM.test(value))
      refuse(
        `${service.name}:`,
        `Ottla does not run the commands of ${key}: move them to a service of their own, or use --contents`,
      );
    else note(notes, service, `Ottla does not know the key ${key}, so it has no effect`);
}
