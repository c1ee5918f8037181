import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { ZERO_UUID } from '../../src/base/index.ts';
import { encodeRequestFrame, type Infer, type Input, type Message, type MessagePair } from '../../src/wire/index.ts';
import {
  type FetchResponse,
  FindCoordinator,
  ListOffsets,
  type ListOffsetsResponse,
  Metadata,
  OffsetFetch,
} from '../../src/wire/messages/index.ts';
import {
  createTopic,
  deleteTopic,
  fetchFrom,
  fetchResponse,
  type FetchedPartition,
  type FetchOptions,
  type ProducedPartition,
  type ProduceOptions,
  produceTo,
} from '../support/requests.ts';
import { until } from '../support/until.ts';
import { WireClient } from '../support/wire-client.ts';

export interface Topic {
  readonly name: string;
  readonly topicId: string;
}

let names = 0;

/** Connections to a broker, with helpers for the rows. */
export class Stage {
  readonly port: number;
  readonly #open = new Set<WireClient>();

  constructor(port: number) {
    this.port = port;
  }

  /** A unique name. */
  name(what: string): string {
    return `${what}-${process.pid}-${++names}`;
  }

  async connect(): Promise<WireClient> {
    const wire = await WireClient.connect(this.port);
    this.#open.add(wire);
    return wire;
  }

  /** Sends a request, on a new connection unless one is given. */
  async request<Q extends Message, P extends Message>(
    api: MessagePair<Q, P>,
    version: number,
    value: Input<Q>,
    wire?: WireClient,
  ): Promise<Infer<P>> {
    return (wire ?? (await this.connect())).request(api, version, value);
  }

  /** Throws unless the broker closes the connection without a response. */
  async refuses(bytes: Buffer): Promise<void> {
    const wire = await this.connect();
    wire.send(bytes);
    const frame = await Promise.race([wire.frame(), sleep(5000, 'silence' as const, { ref: false })]);
    assert.equal(frame, undefined, 'the connection is closed without an answer');
  }

  /** Sends a frame, and returns the raw response frame. */
  async rawAnswer(bytes: Buffer): Promise<Buffer> {
    const wire = await this.connect();
    wire.send(bytes);
    const frame = await wire.frame();
    assert.ok(frame !== undefined, 'it is answered');
    return frame;
  }

  /** Creates a topic that can be used at once. */
  async topic(configs: Readonly<Record<string, string>> = {}, partitions = 1): Promise<Topic> {
    const name = this.name('topic');
    const topicId = await createTopic(await this.connect(), name, partitions, configs);
    await until(async () => {
      const answers = await this.offsets({ name, topicId: ZERO_UUID }, -1, { partitions });
      return answers.every(({ errorCode }) => errorCode === 0);
    }, `${name} is led`);
    return { name, topicId };
  }

  async deleteTopic({ name }: Topic): Promise<void> {
    await deleteTopic(await this.connect(), name);
    await until(async () => {
      const metadataRequest = { topics: [{ name, topicId: ZERO_UUID }], allowAutoTopicCreation: false };
      const { topics } = await this.request(Metadata, 12, {
        ...metadataRequest,
        includeTopicAuthorizedOperations: false,
      });
      return topics[0]?.errorCode === 3;
    }, `${name} is gone`);
  }

  /** Appends to one partition. */
  async produce(topic: Topic, records: Buffer | null, options: ProduceOptions = {}): Promise<ProducedPartition> {
    return produceTo(await this.connect(), topic, records, options);
  }

  /** Appends batches. Throws if one is refused. */
  async append(topic: Topic, ...batches: readonly Buffer[]): Promise<void> {
    for (const records of batches) assert.equal((await this.produce(topic, records)).errorCode, 0);
  }

  /** Fetches the first partition, on a new connection unless one is given. */
  async fetch(topic: Topic, fetchOffset: number, options: FetchOn = {}): Promise<FetchedPartition> {
    const { wire = await this.connect(), ...rest } = options;
    return fetchFrom(wire, topic, fetchOffset, rest);
  }

  async fetchAnswer(topic: Topic, fetchOffset: number, options: FetchOn = {}): Promise<Infer<typeof FetchResponse>> {
    const { wire = await this.connect(), ...rest } = options;
    return fetchResponse(wire, topic, fetchOffset, rest);
  }

  /** The response of ListOffsets for the first partitions of a topic. */
  async offsets(
    { name }: Topic,
    timestamp: number,
    options: { readonly partitions?: number; readonly version?: number; readonly currentLeaderEpoch?: number } = {},
  ): Promise<Infer<typeof ListOffsetsResponse>['topics'][number]['partitions']> {
    const { partitions = 1, version = 9, ...epoch } = options;
    const { topics } = await this.request(ListOffsets, version, {
      replicaId: -1,
      isolationLevel: 0,
      topics: [
        {
          name,
          partitions: Array.from({ length: partitions }, (_, partitionIndex) => ({
            partitionIndex,
            timestamp,
            ...epoch,
          })),
        },
      ],
    });
    return topics[0]?.partitions ?? [];
  }

  async offset(topic: Topic, timestamp: number): Promise<readonly [offset: number, timestamp: number]> {
    const [answer] = await this.offsets(topic, timestamp);
    assert.equal(answer?.errorCode, 0);
    return [answer?.offset ?? NaN, answer?.timestamp ?? NaN];
  }

  /** Waits until the group's coordinator is loaded. Returns the error codes seen before. */
  async coordinated(groupId: string): Promise<Set<number>> {
    const seen = new Set<number>();
    await until(async () => {
      // The first FindCoordinator request creates the coordinators' topic.
      await this.request(FindCoordinator, 4, { coordinatorKeys: [groupId] });
      const { groups } = await this.request(OffsetFetch, 8, { groups: [{ groupId, topics: null }] });
      const errorCode = groups[0]?.errorCode ?? -1;
      if (errorCode !== 0) seen.add(errorCode);
      return errorCode === 0;
    }, `${groupId} has a coordinator`);
    return seen;
  }

  closeAll(): void {
    for (const wire of this.#open) wire.close();
    this.#open.clear();
  }
}

export interface FetchOn extends FetchOptions {
  readonly wire?: WireClient;
}

/** A whole request frame. */
export function framed<M extends Message>(request: M, version: number, value: Input<M>, correlationId = 42): Buffer {
  return Buffer.concat(encodeRequestFrame(request, version, { correlationId, clientId: 'test' }, value));
}

/** A frame with any API key and version: a header of version 1, followed by the body. */
export function rawFrame(apiKey: number, version: number, body: Buffer = Buffer.alloc(0)): Buffer {
  const head = Buffer.from('00000000000000000000002a000474657374', 'hex');
  head.writeInt16BE(apiKey, 4);
  head.writeInt16BE(version, 6);
  head.writeInt32BE(head.length - 4 + body.length, 0);
  return Buffer.concat([head, body]);
}

export const int16 = (value: number): Buffer => {
  const bytes = Buffer.alloc(2);
  bytes.writeInt16BE(value);
  return bytes;
};

export const int32 = (value: number): Buffer => {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
};

/** The duration of `work`, ms. */
export async function timed(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work();
  return performance.now() - startMs;
}

/** Asserts that `actual` has all fields of `expected`; other fields are ignored. */
export function like(actual: unknown, expected: Readonly<Record<string, unknown>>): void {
  const named = Object.keys(expected).map((name) => [name, (actual as Record<string, unknown> | undefined)?.[name]]);
  assert.deepEqual(Object.fromEntries(named), expected);
}
