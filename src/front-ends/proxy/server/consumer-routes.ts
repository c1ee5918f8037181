/** The consumer instances of v2. */
import * as v from 'valibot';
import { randomUuid, systemRandom } from '../../../base/index.ts';
import {
  allSucceeded,
  byPartition,
  committedOffsets,
  consumerOptions,
  offsetsAt,
  type Position,
  type TopicPartition,
} from '../../../client/index.ts';
import type { PlainResponse } from '../../../adapters/http/index.ts';
import { compileJavaPattern, unlessTimeout } from '../../../adapters/regex/index.ts';
import {
  answer,
  answerText,
  bodyOf,
  int32,
  integer,
  name,
  NO_CONTENT,
  shaped,
  type Call,
  type Routes,
  time,
} from './call.ts';
import { CODE, ProxyError } from './errors.ts';
import { FORMATS, formatsIn, mediaTypeOf } from './formats.ts';
import type { Instance, InstanceSettings, Source } from './instance.ts';
import type { Instances } from './instances.ts';
import { MAX_WAIT_MS } from './limits.ts';
import { describePartition } from './topic-routes.ts';

/** The default of Confluent's `consumer.request.timeout.ms`. */
const WAIT_MS = 1_000;

const choice = <const T extends readonly string[]>(choices: T) =>
  v.pipe(
    v.union([v.string(), v.boolean()]),
    v.transform((each) => String(each).toLowerCase()),
    v.picklist(choices),
  );

const CONFIGS = {
  format: choice(FORMATS),
  'auto.offset.reset': choice(['earliest', 'latest', 'none', 'smallest', 'largest']),
  'auto.commit.enable': choice(['true', 'false']),
  'enable.auto.commit': choice(['true', 'false']),
  'isolation.level': choice(['read_committed', 'read_uncommitted']),
  'fetch.min.bytes': int32(-1),
  'consumer.request.timeout.ms': int32(),
};
const NEW_INSTANCE = v.strictObject({
  name: v.nullish(name),
  id: v.nullish(name),
  ...v.entriesFromList(Object.keys(CONFIGS) as [string], v.optional(v.unknown())),
});
const PARTITION = { topic: name, partition: int32() };
const metadata = v.nullish(v.pipe(v.string(), v.maxBytes(32_767)));
const OFFSETS = v.nullish(v.array(v.strictObject({ ...PARTITION, offset: integer(), metadata })));
/** Redpanda names the list `partitions`, and takes an empty one for all positions. */
const COMMIT = v.pipe(
  v.strictObject({ offsets: OFFSETS, partitions: OFFSETS }),
  v.check(({ offsets, partitions }) => !offsets || !partitions, 'one with either offsets or partitions'),
);
const PARTITIONS = v.strictObject({ partitions: v.array(v.strictObject(PARTITION)) });
const SUBSCRIPTION = v.strictObject({ topics: v.nullish(v.array(name)), topic_pattern: v.nullish(name) });
const POSITIONS = v.strictObject({
  offsets: OFFSETS,
  timestamps: v.nullish(v.array(v.strictObject({ ...PARTITION, timestamp: time(), metadata }))),
});

async function settingsOf(call: Call, group: string): Promise<InstanceSettings> {
  const { name: given, id, ...others } = await bodyOf(call, NEW_INSTANCE);
  const present = Object.fromEntries(Object.entries(others).filter(([, value]) => value !== null));
  const configs = shaped(v.partial(v.object(CONFIGS)), present, CODE.badConsumerConfig);
  const chosen = Object.entries({
    'group.id': shaped(name, group, CODE.badField, 'group'),
    'auto.offset.reset': configs['auto.offset.reset'],
    'enable.auto.commit': configs['auto.commit.enable'] ?? configs['enable.auto.commit'],
    'isolation.level': configs['isolation.level'],
  }).filter((entry): entry is [string, string] => entry[1] !== undefined);
  const waitMs = configs['consumer.request.timeout.ms'];
  return {
    group,
    name: id ?? given ?? `rest-consumer-${randomUuid(systemRandom)}`,
    format: configs.format ?? 'binary',
    defaultMs: waitMs ?? WAIT_MS,
    maxMs: Math.min(waitMs ?? Infinity, MAX_WAIT_MS),
    minBytes: configs['fetch.min.bytes'] ?? 1,
    consumer: consumerOptions(new Map([['auto.offset.reset', 'latest'], ...call.caller.target.properties, ...chosen])),
  };
}

function topicsOf({ topics, topic_pattern: text }: v.InferOutput<typeof SUBSCRIPTION>): Source | undefined {
  if (topics && text) throw new ProxyError(CODE.wrongState, 'send either topics or topic_pattern');
  if (topics) return topics.length === 0 ? undefined : { topics: [...new Set(topics)] };
  const pattern = text ? compileJavaPattern(text) : 'send topics or topic_pattern';
  if (typeof pattern === 'string') throw new ProxyError(CODE.badField, pattern);
  return { topics: (topic) => unlessTimeout(() => pattern.matches(topic)) === true };
}

/** As in Java, an instance must end its subscription before it takes an assignment, and the reverse. */
async function readFrom(instance: Instance, source: Source | undefined): Promise<PlainResponse> {
  const { source: before } = instance;
  if (before && source && (before.topics === undefined) !== (source.topics === undefined))
    throw new ProxyError(
      CODE.wrongState,
      'an instance has a subscription or an assignment: DELETE its subscription first',
    );
  await instance.readFrom(source);
  return NO_CONTENT;
}

async function offsetsOf(instance: Instance, partitions: readonly TopicPartition[], position: Position) {
  await instance.checkAssigned(partitions);
  const offsets = await offsetsAt(instance.caller.client, partitions, position, instance.settings.consumer.isolation);
  return partitions.map(({ topic, partition }, at) => ({ topic, partition, offset: offsets[at] as number }));
}

export function consumerRoutes(instances: Instances): Routes {
  /** The body is read first, so that a slow client does not hold the instance. */
  const route =
    <S extends v.GenericSchema>(
      schema: S,
      handle: (instance: Instance, body: v.InferOutput<S>, call: Call) => Promise<PlainResponse>,
    ) =>
    async (call: Call, group: string, name: string): Promise<PlainResponse> => {
      const body = await bodyOf(call, schema);
      return instances.use(call.caller, group, name, (instance) => handle(instance, body, call));
    };
  const seekTo = (position: Position) =>
    route(PARTITIONS, async (instance, { partitions }) => {
      await instance.seek(await offsetsOf(instance, partitions, position));
      return NO_CONTENT;
    });
  const base = '/consumers/*/instances/*';
  return {
    '/consumers/*': {
      async POST(call, group) {
        const settings = await settingsOf(call, group);
        const path = `/consumers/${encodeURIComponent(group)}/instances/${encodeURIComponent(settings.name)}`;
        instances.add(call.caller, settings);
        return answer({ instance_id: settings.name, base_uri: call.baseUrl + path });
      },
    },
    [base]: {
      DELETE: route(v.unknown(), async (instance) => {
        await instance.readFrom(undefined);
        instances.remove(instance);
        return NO_CONTENT;
      }),
    },
    [`${base}/subscription`]: {
      GET: route(v.unknown(), async ({ topics }) => answer({ topics })),
      POST: route(SUBSCRIPTION, (instance, body) => readFrom(instance, topicsOf(body))),
      DELETE: route(v.unknown(), (instance) => readFrom(instance, undefined)),
    },
    [`${base}/assignments`]: {
      GET: route(v.unknown(), async ({ assignment }) =>
        answer({ partitions: assignment.map(({ topic, partition }) => ({ topic, partition })) }),
      ),
      POST: route(PARTITIONS, async (instance, { partitions }, call) => {
        for (const { topic, partition } of partitions) await describePartition(call, topic, String(partition));
        return readFrom(instance, partitions.length === 0 ? undefined : { partitions });
      }),
    },
    [`${base}/records`]: {
      GET: route(v.unknown(), async (instance, _, call) => {
        const { format } = instance.settings;
        const accepted = formatsIn(call.request.headers.accept);
        if (accepted.length > 0 && !accepted.includes(format))
          throw new ProxyError(
            CODE.wrongFormat,
            `the instance has the format ${format}: send Accept: ${mediaTypeOf(format)}`,
          );
        const records = await instance.records(call).finally(() => instances.noteRead(instance));
        if (typeof records !== 'string') throw records;
        return answerText(records, mediaTypeOf(format));
      }),
    },
    [`${base}/offsets`]: {
      GET: route(PARTITIONS, async ({ caller, settings }, { partitions }) => {
        const groups = allSucceeded(await committedOffsets(caller.client, [settings.group]));
        const offsets = groups.flatMap(({ offsets }) => offsets).filter(byPartition(partitions));
        return answer({
          offsets: offsets.map(({ topic, partition, offset, metadata }) => ({ topic, partition, offset, metadata })),
        });
      }),
      POST: route(COMMIT, async (instance, body) => {
        const offsets = body.offsets ?? (body.partitions?.length ? body.partitions : undefined);
        // The caller names the last record that it has processed, and Kafka stores the next offset.
        await instance.commit(
          offsets?.map((each) => ({ ...each, offset: each.offset + 1, metadata: each.metadata ?? '' })),
        );
        return answer([]);
      }),
    },
    [`${base}/positions`]: {
      POST: route(POSITIONS, async (instance, { offsets, timestamps }) => {
        const all: Awaited<ReturnType<typeof offsetsOf>> = [...(offsets ?? [])];
        for (const each of timestamps ?? [])
          all.push(...(await offsetsOf(instance, [each], { timestampMs: each.timestamp })));
        await instance.seek(all);
        return NO_CONTENT;
      }),
    },
    [`${base}/positions/beginning`]: { POST: seekTo('earliest') },
    [`${base}/positions/end`]: { POST: seekTo('latest') },
  };
}
