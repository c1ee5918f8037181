import { isoDurationMs } from '../../base/index.ts';
import type { Properties } from '../../config/index.ts';
import { COMPRESSION_TYPES } from '../../wire/records/index.ts';
import type { ConsumerOptions, GroupOptions } from '../consumer/consumer.ts';
import { PARTITIONERS, type Partitioner } from '../producer/partitioner.ts';
import type { ProducerOptions } from '../producer/producer.ts';
import { booleanIn, choiceIn, ClientPropertiesError, numberIn } from './values.ts';

/** Java's default of `delivery.timeout.ms`. */
const DELIVERY_TIMEOUT_MS = 120_000;

/** With `acks=0` the producer waits for the leader too, so that it can report errors. Throws ClientPropertiesError. */
export function producerOptions(properties: Properties): ProducerOptions {
  const acks = ['0', '1'].includes(choiceIn(properties, 'acks', ['all', '-1', '1', '0']) ?? 'all') ? 'leader' : 'all';
  const isIdempotent = booleanIn(properties, 'enable.idempotence');
  if (isIdempotent === true && acks !== 'all')
    throw new ClientPropertiesError('enable.idempotence=true needs acks=all');
  const compression = choiceIn(properties, 'compression.type', [...COMPRESSION_TYPES, 'inherit']);
  const deliveryTimeoutMs = numberIn(properties, 'delivery.timeout.ms');
  return {
    acks,
    isIdempotent,
    partitioner: partitionerIn(properties),
    compression: compression === 'inherit' ? undefined : compression,
    lingerMs: lingerIn(properties),
    batchBytes: numberIn(properties, 'batch.size'),
    bufferBytes: numberIn(properties, 'buffer.memory'),
    maxRecordBytes: numberIn(properties, 'max.request.size'),
    openTimeoutMs: numberIn(properties, 'max.block.ms'),
    // For librdkafka, 0 means no limit.
    deliveryTimeoutMs:
      deliveryTimeoutMs === 0
        ? Infinity
        : (deliveryTimeoutMs ?? numberIn(properties, 'default.api.timeout.ms') ?? DELIVERY_TIMEOUT_MS),
  };
}

/** librdkafka accepts a fraction. */
function lingerIn(properties: Properties): number | undefined {
  const text = properties.get('linger.ms') ?? '';
  return /^(\d+\.\d*|\.\d+)$/.test(text) ? Number(text) : numberIn(properties, 'linger.ms');
}

const PARTITIONER_CLASSES: ReadonlyMap<string, Partitioner> = new Map<string, Partitioner>([
  ['org.apache.kafka.clients.producer.internals.DefaultPartitioner', PARTITIONERS.murmur2_random],
  ['org.apache.kafka.clients.producer.UniformStickyPartitioner', PARTITIONERS.random],
  ['org.apache.kafka.clients.producer.RoundRobinPartitioner', PARTITIONERS.round_robin],
]);

function partitionerIn(properties: Properties): Partitioner | undefined {
  const name = choiceIn(properties, 'partitioner', Object.keys(PARTITIONERS) as (keyof typeof PARTITIONERS)[]);
  const ignoresKeys = booleanIn(properties, 'partitioner.ignore.keys') === true;
  const className = properties.get('partitioner.class');
  if (!className) return ignoresKeys ? PARTITIONERS.random : name && PARTITIONERS[name];
  const partitioner = PARTITIONER_CLASSES.get(className);
  if (partitioner !== undefined) return partitioner;
  // Another partitioner would separate these records from those of the application with the same key.
  throw new ClientPropertiesError(
    `partitioner.class is "${className}": only Apache Kafka's own partitioners are supported; an empty value selects the default`,
  );
}

/** With the synonyms of librdkafka. */
const RESETS = {
  earliest: 'earliest',
  smallest: 'earliest',
  beginning: 'earliest',
  latest: 'latest',
  largest: 'latest',
  end: 'latest',
  none: 'none',
  error: 'none',
} as const;

/** Throws ClientPropertiesError. */
export function consumerOptions(properties: Properties): Omit<ConsumerOptions, 'topics' | 'random'> {
  const groupId = properties.get('group.id');
  return {
    group: groupId ? groupOptions(groupId, properties) : undefined,
    isolation: choiceIn(properties, 'isolation.level', ['read_committed', 'read_uncommitted']),
    ...resetIn(properties),
    includesInternal: booleanIn(properties, 'exclude.internal.topics') === false,
    createsTopics: booleanIn(properties, 'allow.auto.create.topics'),
    metadataMaxAgeMs: numberIn(properties, 'metadata.max.age.ms'),
    maxWaitMs: numberIn(properties, 'fetch.max.wait.ms'),
    minBytes: numberIn(properties, 'fetch.min.bytes'),
    maxBytes: numberIn(properties, 'fetch.max.bytes'),
    partitionMaxBytes: numberIn(properties, 'max.partition.fetch.bytes'),
  };
}

function resetIn(properties: Properties): Pick<ConsumerOptions, 'offsetReset' | 'start'> {
  const text = properties.get('auto.offset.reset') ?? '';
  const [, duration] = /^by_duration:(.*)$/i.exec(text) ?? [];
  if (duration === undefined) {
    const reset = choiceIn(properties, 'auto.offset.reset', Object.keys(RESETS) as (keyof typeof RESETS)[]);
    return { offsetReset: reset && RESETS[reset] };
  }
  const agoMs = isoDurationMs(duration) ?? -1;
  if (agoMs >= 0) return { start: { agoMs } };
  throw new ClientPropertiesError(`auto.offset.reset is "${text}": expected a duration such as by_duration:PT1H`);
}

const groupOptions = (groupId: string, properties: Properties): GroupOptions => ({
  groupId,
  protocol: choiceIn(properties, 'group.protocol', ['classic', 'consumer']),
  instanceId: properties.get('group.instance.id') || undefined,
  serverAssignor: properties.get('group.remote.assignor') || undefined,
  sessionTimeoutMs: numberIn(properties, 'session.timeout.ms'),
  rebalanceTimeoutMs: numberIn(properties, 'max.poll.interval.ms'),
  heartbeatMs: numberIn(properties, 'heartbeat.interval.ms'),
  commits: booleanIn(properties, 'enable.auto.commit'),
  commitIntervalMs: numberIn(properties, 'auto.commit.interval.ms'),
});
