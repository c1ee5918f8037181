import { isoTime, type Logger } from '../../base/index.ts';
import { topicConfig, type BrokerConfig } from '../../config/index.ts';
import { ConfigResourceType, type MetadataImage, type Topic } from '../../metadata/index.ts';
import { Produce } from '../../wire/messages/index.ts';
import { partitionsProduced, type Exchange, type NamedTopic } from '../../observing/index.ts';
import { warn } from '../../input/index.ts';

/** Warns once for each topic about records that retention will delete soon, such as test data with timestamps of 1970. */
export class RetentionWarning {
  readonly #config: BrokerConfig;
  readonly #logger: Logger;
  readonly #clusterNow: () => { readonly image: MetadataImage | undefined; readonly now: number };
  readonly #warned = new Set<string>();
  /** To resolve the configs of a topic costs a tenth of a small Produce request. */
  #known: { readonly image: MetadataImage; readonly retentionsMs: Map<string, number> } | undefined;

  constructor(
    config: BrokerConfig,
    logger: Logger,
    clusterNow: () => { readonly image: MetadataImage | undefined; readonly now: number },
  ) {
    this.#config = config;
    this.#logger = logger;
    this.#clusterNow = clusterNow;
  }

  requested(exchange: Exchange): void {
    const request = exchange.bodyOf(Produce.request);
    if (request === undefined) return;
    const { image, now } = this.#clusterNow();
    if (image === undefined) return;
    const topicOf = ({ name, topicId = '' }: NamedTopic): Topic | undefined =>
      name ? image.topics.byName(name) : image.topics.byId(topicId);
    for (const { topic: { name: topic } = {}, batch } of partitionsProduced(request, { topicOf })) {
      if (topic === undefined || this.#warned.has(topic)) continue;
      const newest = batch?.maxTimestamp ?? -1;
      if (newest >= 0 && newest < now - this.#retentionMs(topic, image)) this.#warn(topic, newest, now);
    }
  }

  /** Infinity if retention ignores the timestamps of producers. */
  #retentionMs(topic: string, image: MetadataImage): number {
    if (this.#known?.image !== image) this.#known = { image, retentionsMs: new Map() };
    const { retentionsMs } = this.#known;
    const known = retentionsMs.get(topic);
    if (known !== undefined) return known;
    const config = topicConfig(this.#config, image.configs.of(ConfigResourceType.topic, topic));
    const isByTimestamp =
      config.get('retention.ms') >= 0 &&
      config.get('cleanup.policy').includes('delete') &&
      config.get('message.timestamp.type') === 'CreateTime';
    const retentionMs = isByTimestamp ? config.get('retention.ms') : Infinity;
    if (image.topics.byName(topic) !== undefined) retentionsMs.set(topic, retentionMs);
    return retentionMs;
  }

  #warn(topic: string, timestamp: number, now: number): void {
    this.#warned.add(topic);
    const text =
      `a new record of ${topic} has the timestamp ${isoTime(timestamp)}, and the broker's time is ${isoTime(now)}: ` +
      'it is older than retention.ms and will be deleted soon; the config log.message.timestamp.type=LogAppendTime lets the broker set timestamps';
    warn(this.#logger, text);
  }
}
