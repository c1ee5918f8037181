import { clientMetricsConfigs, groupConfigs, removedTopicConfigs, topicConfigs } from '../config/index.ts';
import { ImmutableMap } from './immutable-map.ts';
import { METADATA_TOPIC } from './topic-name.ts';

/** Types of resources that have dynamic configs, with the codes of Kafka's ConfigResource.Type. */
export const ConfigResourceType = { topic: 2, broker: 4, brokerLogger: 8, clientMetrics: 16, group: 32 } as const;

/**
 * The configs of each resource type except brokers, whose configs can have any name because plugins define their own.
 */
const configsByType: ReadonlyMap<number, { has(name: string): boolean }> = new Map<
  number,
  { has(name: string): boolean }
>([
  [ConfigResourceType.topic, { has: (name) => topicConfigs.has(name) || removedTopicConfigs.has(name) }],
  [ConfigResourceType.clientMetrics, clientMetricsConfigs],
  [ConfigResourceType.group, groupConfigs],
]);

export interface ConfigResource {
  /** One of ConfigResourceType. */
  readonly type: number;
  /** Topic name, broker id as text ('' for all brokers), group id, ... */
  readonly name: string;
}

type Values = ReadonlyMap<string, string>;
const NOTHING: Values = new Map();

const keyOf = (type: number, name: string): string => `${type}:${name}`;

/** All dynamic configs of an image. */
export class Configs {
  static readonly EMPTY = new Configs(ImmutableMap.empty());

  readonly #values: ImmutableMap<Values>;

  constructor(values: ImmutableMap<Values>) {
    this.#values = values;
  }

  /** The dynamic configs of a resource; empty if it has none. */
  of(type: number, name: string): Values {
    return this.#values.get(keyOf(type, name)) ?? NOTHING;
  }

  /** Every resource with dynamic configs, in no particular order. */
  *[Symbol.iterator](): IterableIterator<readonly [ConfigResource, Values]> {
    for (const [key, values] of this.#values.entries()) {
      const colon = key.indexOf(':');
      yield [{ type: Number(key.slice(0, colon)), name: key.slice(colon + 1) }, values];
    }
  }

  with(changed: Iterable<readonly [ConfigResource, Values]>): Configs {
    const values = this.#values.draft();
    for (const [{ type, name }, after] of changed) values.set(keyOf(type, name), after.size === 0 ? undefined : after);
    return new Configs(values.toMap());
  }
}

/** Applies config records to the configs of an image. */
export class ConfigsDelta {
  readonly #before: Configs;
  readonly #drafts = new Map<string, { readonly resource: ConfigResource; readonly values: Map<string, string> }>();

  constructor(before: Configs) {
    this.#before = before;
  }

  /** Resources with a config that was set or removed, even if to the same value. */
  get changed(): readonly ConfigResource[] {
    return [...this.#drafts.values()].map(({ resource }) => resource);
  }

  /**
   * A null value removes the config. Ignores unknown configs,
   * because a resource with such a config could not be altered. The metadata topic has those of `skipped-offsets.ts`.
   */
  set(type: number, name: string, key: string, value: string | null): void {
    if (configsByType.get(type)?.has(key) === false && name !== METADATA_TOPIC) return;
    const { values } = this.#draft(type, name);
    if (value === null) values.delete(key);
    else values.set(key, value);
  }

  /** Removes all configs of a deleted resource. */
  removeResource(type: number, name: string): void {
    const key = keyOf(type, name);
    if (this.#drafts.has(key) || this.#before.of(type, name).size > 0)
      this.#drafts.set(key, { resource: { type, name }, values: new Map() });
  }

  apply(): Configs {
    if (this.#drafts.size === 0) return this.#before;
    return this.#before.with([...this.#drafts.values()].map(({ resource, values }) => [resource, values] as const));
  }

  #draft(type: number, name: string): { readonly values: Map<string, string> } {
    const key = keyOf(type, name);
    let draft = this.#drafts.get(key);
    if (draft === undefined) {
      draft = { resource: { type, name }, values: new Map(this.#before.of(type, name)) };
      this.#drafts.set(key, draft);
    }
    return draft;
  }
}
