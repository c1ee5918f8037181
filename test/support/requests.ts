import assert from 'node:assert/strict';
import { ZERO_UUID } from '../../src/base/index.ts';
import type { Infer } from '../../src/wire/index.ts';
import {
  CreateTopics,
  DeleteTopics,
  Fetch,
  type FetchResponse,
  FindCoordinator,
  Produce,
  type ProduceResponse,
} from '../../src/wire/messages/index.ts';
import { buildBatch } from '../../src/wire/records/index.ts';
import type { WireClient } from './wire-client.ts';

// Functions that send one request each, with values that suit most tests. They do not depend on a test runner.

/** A topic by name. Versions of Produce and Fetch from 13 on also need its id. */
export interface TopicName {
  readonly name: string;
  readonly topicId?: string;
}

export type ProducedPartition = Infer<typeof ProduceResponse>['responses'][number]['partitionResponses'][number];
export type FetchedPartition = Infer<typeof FetchResponse>['responses'][number]['partitions'][number];

/** Creates a topic. Returns its id. */
export async function createTopic(
  wire: WireClient,
  name: string,
  partitions = 1,
  configs: Readonly<Record<string, string>> = {},
): Promise<string> {
  const { topics } = await wire.request(CreateTopics, 7, {
    topics: [
      {
        name,
        numPartitions: partitions,
        replicationFactor: 1,
        assignments: [],
        configs: Object.entries(configs).map(([config, value]) => ({ name: config, value })),
      },
    ],
    timeoutMs: 10_000,
    validateOnly: false,
  });
  const [topic] = topics;
  assert.ok(topic?.errorCode === 0, `CreateTopics ${name}: error ${topic?.errorCode} ${topic?.errorMessage}`);
  return topic.topicId;
}

/** Deletes a topic by name. */
export async function deleteTopic(wire: WireClient, name: string): Promise<void> {
  const { responses } = await wire.request(DeleteTopics, 6, {
    topics: [{ name, topicId: ZERO_UUID }],
    topicNames: [],
    timeoutMs: 10_000,
  });
  assert.equal(responses[0]?.errorCode, 0, `DeleteTopics ${name}`);
}

const KEY_TYPES = { group: 0, transaction: 1 } as const;

/** Finds the coordinator of a group or transactional id; the first request creates the coordinators' topic. */
export async function findCoordinator(wire: WireClient, kind: keyof typeof KEY_TYPES, key: string): Promise<void> {
  const { coordinators } = await wire.request(FindCoordinator, 4, { keyType: KEY_TYPES[kind], coordinatorKeys: [key] });
  assert.equal(coordinators[0]?.errorCode, 0, `FindCoordinator ${key}: ${coordinators[0]?.errorMessage}`);
}

/** A batch of records with these values, and keys where they are given as [key, value]. */
export function batchOf(
  values: readonly (string | readonly [key: string, value: string])[],
  options: Partial<Parameters<typeof buildBatch>[0]> = {},
): Buffer {
  return buildBatch({
    baseOffset: 0,
    records: values.map((value, i) => ({
      offset: i,
      timestampMs: 1_000 + i,
      key: typeof value === 'string' ? null : Buffer.from(value[0]),
      value: Buffer.from(typeof value === 'string' ? value : value[1]),
      headers: [],
    })),
    compressionType: 'none',
    ...options,
  });
}

export interface ProduceOptions {
  readonly acks?: number;
  readonly version?: number;
  readonly partition?: number;
}

/** Produces to one partition. Returns that partition's response. */
export async function produceTo(
  wire: WireClient,
  topic: string | TopicName,
  records: Buffer | null,
  options: ProduceOptions = {},
): Promise<ProducedPartition> {
  const { acks = -1, version = 9, partition = 0 } = options;
  const { responses } = await wire.request(Produce, version, {
    transactionalId: null,
    acks,
    timeoutMs: 5_000,
    topicData: [{ ...named('name', topic, version), partitionData: [{ index: partition, records }] }],
  });
  const answer = responses[0]?.partitionResponses[0];
  assert.ok(answer !== undefined, 'the response has the partition');
  return answer;
}

export interface FetchOptions {
  readonly version?: number;
  readonly session?: { readonly id: number; readonly epoch: number; readonly nothingNew?: boolean };
  readonly maxWaitMs?: number;
  readonly minBytes?: number;
  readonly maxBytes?: number;
  readonly partitionMaxBytes?: number;
  readonly isolationLevel?: number;
  readonly currentLeaderEpoch?: number;
  readonly lastFetchedEpoch?: number;
}

/** Fetches the first partition of a topic. Returns the whole response. */
export function fetchResponse(
  wire: WireClient,
  topic: string | TopicName,
  fetchOffset: number,
  options: FetchOptions = {},
): Promise<Infer<typeof FetchResponse>> {
  const { version = 12, session, partitionMaxBytes = 1 << 20, isolationLevel = 0, ...rest } = options;
  // A test broker ends a waiting fetch early, in real time, unless the fetch asks for more than one byte. Each batch has more.
  const { maxWaitMs = 0, minBytes = maxWaitMs > 0 ? 2 : 1, maxBytes = 1 << 20, ...epochs } = rest;
  const partition = { partition: 0, fetchOffset, partitionMaxBytes, ...epochs };
  return wire.request(Fetch, version, {
    maxWaitMs,
    minBytes,
    maxBytes,
    isolationLevel,
    ...(session === undefined ? {} : { sessionId: session.id, sessionEpoch: session.epoch }),
    topics: session?.nothingNew === true ? [] : [{ ...named('topic', topic, version), partitions: [partition] }],
    forgottenTopicsData: [],
  });
}

/** Fetches the first partition of a topic. Returns that partition's response. */
export async function fetchFrom(
  wire: WireClient,
  topic: string | TopicName,
  fetchOffset: number,
  options: FetchOptions = {},
): Promise<FetchedPartition> {
  const { responses } = await fetchResponse(wire, topic, fetchOffset, options);
  const answer = responses[0]?.partitions[0];
  assert.ok(answer !== undefined, 'the response has the partition');
  return answer;
}

/** The field that identifies a topic: its id from version 13 on, its name before. */
function named(field: 'name' | 'topic', topic: string | TopicName, version: number): Record<string, string> {
  const { name, topicId = ZERO_UUID } = typeof topic === 'string' ? { name: topic } : topic;
  return version >= 13 ? { topicId } : { [field]: name };
}
