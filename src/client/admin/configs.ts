import type { Infer, Input, Message, MessagePair } from '../../wire/index.ts';
import {
  DescribeConfigs,
  IncrementalAlterConfigs,
  ListConfigResources,
  type DescribeConfigsResponse,
} from '../../wire/messages/index.ts';
import type { CallOptions, Client, GuardOptions } from '../client.ts';
import { asValue, checked, errorIn, isKafkaError, type Outcome } from '../kafka-error.ts';
import { compareNames } from '../partitions.ts';
import { changeSameTopics, currentTopicId, type WithTopicId } from './same-topics.ts';
import type { ChangeOptions } from './topics.ts';
import { inBatches, MAX_TOPICS } from './batches.ts';

/** Codes of org.apache.kafka.common.config.ConfigResource.Type. */
export const CONFIG_RESOURCE_TYPES = {
  topic: 2,
  broker: 4,
  'broker-logger': 8,
  'client-metrics': 16,
  group: 32,
} as const;

const OPERATIONS = { set: 0, delete: 1, append: 2, subtract: 3 } as const;

export interface ConfigResource {
  readonly type: keyof typeof CONFIG_RESOURCE_TYPES;
  /** For a broker its id, or the empty string for the defaults of all brokers. */
  readonly name: string;
}

/** `configSource` has the codes of `configSource` in the module `config`. */
export type ConfigEntry = DescribeConfigsResponse['results'][number]['configs'][number];

export interface ResourceConfigs extends ConfigResource, Outcome {
  /** Sorted by name, or with `keepsOrder` in the order of the response. */
  readonly configs: readonly ConfigEntry[];
}

export async function describeConfigs(
  client: Client,
  resources: readonly ConfigResource[],
  {
    keepsOrder = false,
    names,
    timeoutMs,
    ...options
  }: Pick<CallOptions, 'timeoutMs'> & {
    readonly keepsOrder?: boolean;
    /** By default all configs. */
    readonly names?: readonly string[];
    readonly includeSynonyms?: boolean;
    readonly includeDocumentation?: boolean;
  } = {},
): Promise<ResourceConfigs[]> {
  const bodyOf = (share: typeof resources) => ({
    ...options,
    resources: share.map((resource) => ({ ...onWire(resource), configurationKeys: names ?? null })),
  });
  const responses = await toOwners(client, resources, DescribeConfigs, bodyOf, { timeoutMs });
  const partOf = byResource(responses.flatMap(({ results }) => results));
  return resources.map(({ type, name }) => {
    const part = partOf({ type, name });
    const configs = part?.configs ?? [];
    if (!keepsOrder) configs.sort((one, other) => compareNames(one.name, other.name));
    return { type, name, configs, error: errorIn(part, `${type} ${name}`.trim()) };
  });
}

/** The names of the resources of a type (KIP-1142). Before Apache Kafka 4.1, only client metrics are supported. */
export async function listConfigResources(client: Client, type: ConfigResource['type']): Promise<string[]> {
  const response = await client.toAny(ListConfigResources, (version) => ({
    resourceTypes: version === 0 && type === 'client-metrics' ? [] : [CONFIG_RESOURCE_TYPES[type]],
  }));
  return checked(response).configResources.map(({ resourceName }) => resourceName);
}

export interface ConfigChange {
  readonly operation: keyof typeof OPERATIONS;
  readonly name: string;
  readonly value?: string | null;
}

/** Adds the current id to a topic, so that no attempt of `alterConfigs` changes a later topic of that name. */
export const withTopicId = async (client: Client, resource: ConfigResource): Promise<ConfigResource & WithTopicId> =>
  resource.type === 'topic' ? { ...resource, topicId: await currentTopicId(client, resource.name) } : resource;

/** Changes the named configs and keeps the others. Rejects if a topic no longer has its `topicId`. */
export async function alterConfigs(
  client: Client,
  resources: readonly (ConfigResource & WithTopicId & { readonly changes: readonly ConfigChange[] })[],
  { validateOnly = false }: ChangeOptions = {},
): Promise<(ConfigResource & Outcome)[]> {
  const bodyOf = (share: typeof resources) => ({
    validateOnly,
    resources: share.map((resource) => ({
      ...onWire(resource),
      configs: resource.changes.map(({ name, operation, value = null }) => ({
        name,
        configOperation: OPERATIONS[operation],
        value,
      })),
    })),
  });
  const seen = resources.map(({ name: topic, topicId }) => ({ topic, topicId }));
  return changeSameTopics(client, seen, '; check the configs of the new topic', (guarded) =>
    inBatches(resources, MAX_TOPICS, async (batch) => {
      const answers = await toOwners(client, batch, IncrementalAlterConfigs, bodyOf, guarded);
      const partOf = byResource(answers.flatMap(({ responses }) => responses));
      return batch.map(({ type, name }) => ({
        type,
        name,
        error: errorIn(partOf({ type, name }), `${type} ${name}`.trim()),
      }));
    }),
  );
}

interface WireResource {
  readonly resourceType: number;
  readonly resourceName: string;
}

const onWire = ({ type, name }: ConfigResource): WireResource => ({
  resourceType: CONFIG_RESOURCE_TYPES[type],
  resourceName: name,
});

function byResource<P extends WireResource>(parts: readonly P[]): (resource: ConfigResource) => P | undefined {
  const keyOf = ({ resourceType, resourceName }: WireResource): string => `${resourceType} ${resourceName}`;
  const index = new Map(parts.map((part) => [keyOf(part), part]));
  return (resource) => index.get(keyOf(onWire(resource)));
}

/** Only a broker itself knows its configs and loggers. Every broker knows the other resources. */
function toOwners<T extends ConfigResource, Q extends Message, P extends Message>(
  client: Client,
  resources: readonly T[],
  api: MessagePair<Q, P>,
  bodyOf: (share: readonly T[]) => Input<Q>,
  options: CallOptions & GuardOptions,
): Promise<Infer<P>[]> {
  const shares = Map.groupBy(resources, ({ type, name }) =>
    type.startsWith('broker') && /^\d+$/.test(name) ? Number(name) : undefined,
  );
  return Promise.all(
    [...shares].map(([owner, share]) =>
      owner === undefined
        ? client.toAny(api, bodyOf(share), options)
        : client.toBroker(owner, api, bodyOf(share), options),
    ),
  );
}

/** Undefined if the config has no value, or cannot be read. */
export async function configValue(client: Client, resource: ConfigResource, name: string): Promise<string | undefined> {
  const described = await describeConfigs(client, [resource], { names: [name] }).catch(asValue);
  return isKafkaError(described) ? undefined : (described[0]?.configs[0]?.value ?? undefined);
}
