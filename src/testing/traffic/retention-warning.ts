import { isoTime, type Logger } from '../../base/index.ts';
import { topicConfig, type BrokerConfig } from '../../config/index.ts';
import { ConfigResourceType, type MetadataImage } from '../../metadata/index.ts';
import { Produce } from '../../wire/messages/index.ts';
import { batchesOf } from '../../wire/records/index.ts';
import type { Exchange } from './exchange.ts';
import { warn } from '../input/warnings.ts';

/** Warns once for each topic about records that retention will delete soon, such as test data with timestamps of 1970. */
export class RetentionWarning {
  readonly #config: BrokerConfig;
  readonly #logger: Logger;
  readonly #clusterNow: () => { readonly image: MetadataImage | undefined; readonly now: number };
  readonly #warned = new Set<string>();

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
    for (const { name, topicId, partitionData } of request.topicData) {
      const topic = name === '' ? image.topics.byId(topicId)?.name : name;
      if (topic === undefined || this.#warned.has(topic)) continue;
      const newest = Math.max(
        ...partitionData.flatMap(({ records }) =>
          [...batchesOf(records ?? Buffer.alloc(0))].map(({ maxTimestamp }) => maxTimestamp),
        ),
      );
      if (this.#isExpired(topic, newest, now, image)) this.#warn(topic, newest, now);
    }
  }

  #isExpired(topic: string, timestamp: number, now: number, { configs }: MetadataImage): boolean {
    const config = topicConfig(this.#config, configs.of(ConfigResourceType.topic, topic));
    const retentionMs = config.get('retention.ms');
    return (
      timestamp >= 0 &&
      retentionMs >= 0 &&
      config.get('cleanup.policy').includes('delete') &&
      config.get('message.timestamp.type') === 'CreateTime' &&
      timestamp < now - retentionMs
    );
  }

  #warn(topic: string, timestamp: number, now: number): void {
    this.#warned.add(topic);
    const text =
      `a new record of ${topic} has the timestamp ${isoTime(timestamp)}, and the broker's time is ${isoTime(now)}: ` +
      'it is older than retention.ms and will be deleted soon; { stampRecords: true } lets the broker set timestamps';
    warn(this.#logger, text);
  }
}
