/** Connects the check of produced records. Its code is loaded for the first batch of a topic with validation. */
import type { BrokerAccess } from '../client/index.ts';
import { topicConfig, type BrokerConfig, type Properties } from '../config/index.ts';
import { ConfigResourceType, type Cluster } from '../metadata/index.ts';
import type { Replicas } from '../replication/index.ts';
import { topicToCreate, type BatchCheck } from '../server/index.ts';
import { SCHEMAS_TOPIC } from '../schemas/registry/index.ts';
import type { PartRule, Validator } from '../schemas/validation/index.ts';
import { ErrorCode, errorName } from '../wire/index.ts';
import type { BrokerContext } from './context.ts';
import { LOGGERS } from './loggers.ts';
import { schemasLogOf } from './schema-registry.ts';

const STRATEGIES: Readonly<Record<string, PartRule['strategy']>> = {
  RecordNameStrategy: 'record',
  TopicRecordNameStrategy: 'topic and record',
};
const CONTROLLER_TIMEOUT_MS = 5_000;

/** The rules for keys and for values. One that neither needs an id nor checks the content is off. */
export function partRules(
  topic: string,
  broker: BrokerConfig,
  overrides: Properties,
): Readonly<Record<PartRule['part'], PartRule>> {
  const config = topicConfig(broker, overrides);
  const context = config.get('confluent.schema.validation.context.name').replace(/^\./, '');
  const rule = (part: PartRule['part'], needsId: boolean, strategy: string): PartRule => ({
    topic,
    part,
    needsId,
    strategy: STRATEGIES[strategy.slice(strategy.lastIndexOf('.') + 1)] ?? 'topic',
    contextPrefix: context === '' || context === 'default' ? '' : `:.${context}:`,
    checksContent: config.get('ottla.schema.content.validation').includes(part),
  });
  // Redpanda's configs are null unless they are set, and then take precedence, as in Redpanda.
  return {
    key: rule(
      'key',
      config.get('redpanda.key.schema.id.validation') ?? config.get('confluent.key.schema.validation'),
      config.get('redpanda.key.subject.name.strategy') ?? config.get('confluent.key.subject.name.strategy'),
    ),
    value: rule(
      'value',
      config.get('redpanda.value.schema.id.validation') ?? config.get('confluent.value.schema.validation'),
      config.get('redpanda.value.subject.name.strategy') ?? config.get('confluent.value.subject.name.strategy'),
    ),
  };
}

export interface Validation {
  readonly checkOf: (topic: string) => BatchCheck | undefined;
  readonly validator: () => Promise<Validator>;
}

/** @param access is called when the broker serves requests */
export function validation(
  context: BrokerContext,
  { cluster, replicas }: { readonly cluster: Cluster; readonly replicas: Replicas },
  access: () => BrokerAccess,
): Validation {
  const { current, cleanups, levels, networkClock: clock } = context;
  const logger = levels.logger(LOGGERS.schemaRegistry);
  let loaded: Validator | undefined;
  cleanups.add(() => loaded?.close());

  const hasTopic = async (): Promise<boolean> => {
    const topic = { ...topicToCreate(SCHEMAS_TOPIC, current.value), replicationFactor: 1 };
    const request = { topics: [topic], timeoutMs: CONTROLLER_TIMEOUT_MS, validateOnly: true };
    const errorCode = (await cluster.request('createTopics', request)).topics[0]?.errorCode ?? -1;
    if (errorCode !== ErrorCode.NONE && errorCode !== ErrorCode.TOPIC_ALREADY_EXISTS)
      throw new Error(`the controller answers ${errorName(errorCode)}`);
    return errorCode !== ErrorCode.NONE;
  };
  const validator = async (): Promise<Validator> => {
    const { Validator } = await import('../schemas/validation/index.ts');
    return (loaded ??= new Validator({
      ...schemasLogOf(cluster, replicas),
      access: access(),
      hasTopic,
      clock,
      logger,
    }));
  };

  const checkWith = (rules: readonly PartRule[]): BatchCheck | undefined => {
    if (rules.length === 0) return undefined;
    return (records) =>
      loaded === undefined ? validator().then((it) => it.refusalOf(records, rules)) : loaded.refusalOf(records, rules);
  };
  /** The configs of a topic are one object until they change. */
  const checks = new WeakMap<Properties, BatchCheck | undefined>();
  const checkOf = (topic: string): BatchCheck | undefined => {
    const overrides = cluster.image().configs.of(ConfigResourceType.topic, topic);
    if (overrides.size === 0) return undefined;
    if (!checks.has(overrides)) {
      const rules = Object.values(partRules(topic, current.value, overrides));
      checks.set(overrides, checkWith(rules.filter(({ needsId, checksContent }) => needsId || checksContent)));
    }
    return checks.get(overrides);
  };
  return { checkOf, validator };
}
