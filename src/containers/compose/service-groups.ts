/** Classifies the services of a compose file by how a start treats them. */
import { splitList } from '../../config/index.ts';
import { isBroker, roleOf, type BrokerNode } from '../container/index.ts';
import type { Variables } from '../image/index.ts';
import { independentOf } from './file/dependencies.ts';
import type { Service } from './file/service.ts';
import type { InitCommand } from './init-containers.ts';

export interface ServiceGroups {
  /** Kafka's own, and those with init commands. */
  readonly ofKafka: readonly Service[];
  /** Those of which only the commands run. */
  readonly init: readonly Service[];
  /** ZooKeeper and controllers. */
  readonly replaced: readonly Service[];
  /** Those that do not need Kafka. */
  readonly independent: readonly Service[];
  /** Those that need Kafka in a container. */
  readonly dependent: readonly Service[];
  /** The dependent ones whose command probably prepares Kafka. */
  readonly unread: readonly Service[];
}

const PREPARING = /kafka-(configs|acls|console)|\b(rpk|kcat|kafkacat)\b|topic|^\S*(init|setup|create)/i;

/** Whether `docker compose up` starts it. */
export function isActive({ profiles, replicas }: Service, variables: Variables): boolean {
  const active = splitList(variables['COMPOSE_PROFILES'] ?? '');
  return (
    replicas !== '0' &&
    (profiles.length === 0 || profiles.some((each) => active.includes(each) || active.includes('*')))
  );
}

/** @param taken the names of the services that a cluster stands for */
export function groupServices(
  active: readonly Service[],
  inactive: readonly Service[],
  taken: ReadonlySet<string>,
  controllers: readonly BrokerNode[],
  commands: readonly InitCommand[],
): ServiceGroups {
  const replaced = active.filter(
    (each) => roleOf(each) === 'zookeeper' || controllers.some(({ service }) => service.name === each.name),
  );
  const rest = active.filter((each) => !taken.has(each.name) && !replaced.includes(each));
  const isInit = (service: Service): boolean => !isBroker(service) && commands.some((each) => each.service === service);
  const ofKafka = active.filter((each) => roleOf(each) !== 'other' || isInit(each));
  // A service can need Kafka through one whose profile is not active.
  const others = [...active.filter((each) => !ofKafka.includes(each)), ...inactive];
  const independent = independentOf(ofKafka, others).filter((each) => active.includes(each));
  const dependent = rest.filter((each) => (!isInit(each) || each.ports.length > 0) && !independent.includes(each));
  const unread = dependent.filter((each) => !isInit(each) && roleOf(each) === 'other' && isAboutKafka(each));
  return { ofKafka, init: rest.filter(isInit), replaced, independent, dependent, unread };
}

/** Whether the service has a command that probably prepares Kafka. */
const isAboutKafka = ({ name, program }: Service): boolean =>
  program.length > 0 && PREPARING.test(`${name} ${program.join(' ')}`);
