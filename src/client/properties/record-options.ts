import type { Properties } from '../../config/index.ts';
import { COMPRESSION_TYPES } from '../../wire/records/index.ts';
import type { ConsumerOptions, GroupOptions } from '../consumer/consumer.ts';
import type { ProducerOptions } from '../producer/producer.ts';
import { booleanIn, choiceIn, ClientPropertiesError, numberIn } from './values.ts';

/** With `acks=0` the producer waits for the leader too, so that it can report errors. Throws ClientPropertiesError. */
export function producerOptions(properties: Properties): ProducerOptions {
  const acks = ['0', '1'].includes(choiceIn(properties, 'acks', ['all', '-1', '1', '0']) ?? 'all') ? 'leader' : 'all';
  const isIdempotent = booleanIn(properties, 'enable.idempotence');
  if (isIdempotent === true && acks !== 'all')
    throw new ClientPropertiesError('enable.idempotence=true needs acks=all');
  // Without these, other records would reach the topic than their user expects.
  for (const name of ['transactional.id', 'partitioner.class'])
    if (properties.get(name)) throw new ClientPropertiesError(`${name} is not supported`);
  choiceIn(properties, 'partitioner', ['murmur2_random']);
  return {
    acks,
    isIdempotent,
    compression: choiceIn(properties, 'compression.type', COMPRESSION_TYPES),
    lingerMs: numberIn(properties, 'linger.ms'),
    batchBytes: numberIn(properties, 'batch.size'),
    bufferBytes: numberIn(properties, 'buffer.memory'),
    maxRecordBytes: numberIn(properties, 'max.request.size'),
    openTimeoutMs: numberIn(properties, 'max.block.ms'),
    deliveryTimeoutMs: numberIn(properties, 'delivery.timeout.ms'),
  };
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
  const reset = choiceIn(properties, 'auto.offset.reset', Object.keys(RESETS) as (keyof typeof RESETS)[]);
  const groupId = properties.get('group.id');
  return {
    group: groupId ? groupOptions(groupId, properties) : undefined,
    isolation: choiceIn(properties, 'isolation.level', ['read_committed', 'read_uncommitted']),
    offsetReset: reset && RESETS[reset],
    createsTopics: booleanIn(properties, 'allow.auto.create.topics'),
    metadataMaxAgeMs: numberIn(properties, 'metadata.max.age.ms'),
    maxWaitMs: numberIn(properties, 'fetch.max.wait.ms'),
    minBytes: numberIn(properties, 'fetch.min.bytes'),
    maxBytes: numberIn(properties, 'fetch.max.bytes'),
    partitionMaxBytes: numberIn(properties, 'max.partition.fetch.bytes'),
  };
}

const groupOptions = (groupId: string, properties: Properties): GroupOptions => ({
  groupId,
  protocol: choiceIn(properties, 'group.protocol', ['classic', 'consumer']),
  instanceId: properties.get('group.instance.id'),
  sessionTimeoutMs: numberIn(properties, 'session.timeout.ms'),
  rebalanceTimeoutMs: numberIn(properties, 'max.poll.interval.ms'),
  heartbeatMs: numberIn(properties, 'heartbeat.interval.ms'),
  commits: booleanIn(properties, 'enable.auto.commit'),
  commitIntervalMs: numberIn(properties, 'auto.commit.interval.ms'),
});
