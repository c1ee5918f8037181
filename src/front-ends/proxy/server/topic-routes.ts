/** The metadata of v2, and Redpanda's read without a consumer instance. */
import * as v from 'valibot';
import {
  allSucceeded,
  describeConfigs,
  describeTopics,
  isMissingTopic,
  offsetsAt,
  Reader,
  type PartitionDescription,
  type TopicDescription,
} from '../../../client/index.ts';
import type { PlainResponse } from '../../../adapters/http/index.ts';
import { answer, answerText, integer, queryOf, shaped, type Call, type Routes } from './call.ts';
import { collect } from './collect.ts';
import { CODE, ProxyError } from './errors.ts';
import { formatsIn, isFormat, mediaTypeOf } from './formats.ts';
import { FETCH_BYTES, MAX_WAIT_MS } from './limits.ts';

const WAIT_MS = 1_000;

async function describeTopic({ caller }: Call, name: string): Promise<TopicDescription> {
  const [topic] = await describeTopics(caller.client, [name]);
  if (topic === undefined || isMissingTopic(topic.error?.code))
    throw new ProxyError(CODE.notFound, `the topic ${name} does not exist`);
  return allSucceeded([topic] as const)[0];
}

export const noPartition = (topic: string, number: string): ProxyError =>
  new ProxyError(CODE.noPartition, `the topic ${topic} has no partition ${number}`);

export async function describePartition(call: Call, topic: string, number: string): Promise<PartitionDescription> {
  const found = (await describeTopic(call, topic)).partitions.find(({ partition }) => String(partition) === number);
  if (found === undefined) throw noPartition(topic, number);
  return found;
}

const partitionJson = ({ partition, leader, replicas, isr }: PartitionDescription): object => ({
  partition,
  leader,
  replicas: replicas.map((broker) => ({ broker, leader: broker === leader, in_sync: isr.includes(broker) })),
});

async function boundsOf({ caller }: Call, partition: PartitionDescription): Promise<{ start: number; end: number }> {
  const [start] = await offsetsAt(caller.client, [partition], 'earliest', undefined);
  const [end] = await offsetsAt(caller.client, [partition], 'latest', undefined);
  return { start: start as number, end: end as number };
}

async function readPartition(call: Call, topic: string, number: string): Promise<PlainResponse> {
  const { offset } = shaped(v.object({ offset: integer() }), queryOf(call));
  const [format = 'binary'] = formatsIn(call.request.headers.accept);
  if (!isFormat(format)) throw new ProxyError(CODE.wrongFormat, `there is no format ${format}`);
  const partition = await describePartition(call, topic, number);
  const { start, end } = await boundsOf(call, partition);
  if (offset < start || offset > end)
    throw new ProxyError(
      CODE.refused,
      `offset ${offset} is outside the log, which starts at ${start} and ends at ${end}`,
    );
  // Before the fetch, because many readers may start at the same time.
  if (offset < end) call.held.add(FETCH_BYTES);
  const reader = new Reader(call.caller.client, { offsetReset: 'none', maxBytes: FETCH_BYTES });
  try {
    reader.add([{ topic, partition: partition.partition, offset, end: Infinity }]);
    const wanted = { format, defaultMs: WAIT_MS, maxMs: MAX_WAIT_MS, minBytes: 1 };
    const { answer: records } = await collect(call, wanted, (waitMs) => reader.poll(waitMs));
    if (typeof records !== 'string') throw records;
    return answerText(records, mediaTypeOf(format));
  } finally {
    reader.close();
  }
}

export const topicRoutes: Routes = {
  '/': { GET: () => answer({}) },
  '/brokers': {
    GET: async ({ caller }) =>
      answer({ brokers: (await caller.client.metadata([])).brokers.map(({ nodeId }) => nodeId) }),
  },
  '/topics': {
    GET: async ({ caller }) =>
      answer((await describeTopics(caller.client)).flatMap(({ name, isInternal }) => (isInternal ? [] : name))),
  },
  '/topics/*': {
    async GET(call, name) {
      const { partitions } = await describeTopic(call, name);
      const described = allSucceeded(await describeConfigs(call.caller.client, [{ type: 'topic', name }]));
      const configs = described.flatMap(({ configs }) => configs).map(({ name, value }) => [name, value] as const);
      return answer({ name, configs: Object.fromEntries(configs), partitions: partitions.map(partitionJson) });
    },
  },
  '/topics/*/partitions': {
    GET: async (call, topic) => answer((await describeTopic(call, topic)).partitions.map(partitionJson)),
  },
  '/topics/*/partitions/*': {
    GET: async (call, topic, number) => answer(partitionJson(await describePartition(call, topic, number))),
  },
  '/topics/*/partitions/*/offsets': {
    async GET(call, topic, number) {
      const { start, end } = await boundsOf(call, await describePartition(call, topic, number));
      return answer({ beginning_offset: start, end_offset: end });
    },
  },
  '/topics/*/partitions/*/records': { GET: readPartition },
};
