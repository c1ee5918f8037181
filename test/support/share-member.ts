import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { ErrorCode, type Input } from '../../src/wire/index.ts';
import {
  DescribeShareGroupOffsets,
  IncrementalAlterConfigs,
  ShareAcknowledge,
  ShareFetch,
  ShareGroupHeartbeat,
  type ShareFetchRequest,
} from '../../src/wire/messages/index.ts';
import { batchesOf, recordsOf } from '../../src/wire/records/index.ts';
import { findCoordinator } from './requests.ts';
import { WireClient } from './wire-client.ts';

export const [ACCEPT, RELEASE, REJECT, RENEW] = [1, 2, 3, 4];

const GROUP_RESOURCE = 32;

export interface Delivered {
  readonly offset: number;
  readonly deliveryCount: number;
  readonly value: string;
}

/** Sets configs of a group. */
export async function configureGroup(wire: WireClient, groupId: string, configs: Readonly<Record<string, string>>) {
  const entries = Object.entries(configs).map(([name, value]) => ({ name, configOperation: 0, value }));
  const resources = [{ resourceType: GROUP_RESOURCE, resourceName: groupId, configs: entries }];
  const { responses } = await wire.request(IncrementalAlterConfigs, 1, { resources, validateOnly: false });
  assert.equal(responses[0]?.errorCode, ErrorCode.NONE, responses[0]?.errorMessage ?? '');
}

/** Start offset and lag of all partitions that have a state. Must be sent to the group's coordinator. */
export async function shareOffsets(wire: WireClient, groupId: string) {
  const { groups } = await wire.request(DescribeShareGroupOffsets, 1, { groups: [{ groupId, topics: null }] });
  return groups.flatMap(({ topics }) => topics).flatMap(({ partitions }) => partitions);
}

/** Joins a share group, and sends heartbeats until the member has partitions. Resolves to them. */
export async function joinShareGroup(wire: WireClient, groupId: string, memberId: string, topic: string) {
  await findCoordinator(wire, 'group', groupId);
  for (let memberEpoch = 0; ; await sleep(5)) {
    const request = { groupId, memberId, memberEpoch, subscribedTopicNames: [topic] };
    const response = await wire.request(ShareGroupHeartbeat, 1, request);
    assert.equal(response.errorCode, ErrorCode.NONE, response.errorMessage ?? '');
    const [assigned] = response.assignment?.topicPartitions ?? [];
    if (assigned !== undefined) return assigned;
    memberEpoch = response.memberEpoch;
  }
}

/** The share session of a member for one partition, without a Kafka client. */
export class ShareSession {
  readonly wire: WireClient;
  readonly #ids: { readonly groupId: string; readonly memberId: string };
  readonly #topicId: string;
  readonly #partitionIndex: number;
  #epoch = 0;

  constructor(wire: WireClient, groupId: string, memberId: string, topicId: string, partitionIndex = 0) {
    this.wire = wire;
    this.#ids = { groupId, memberId };
    this.#topicId = topicId;
    this.#partitionIndex = partitionIndex;
  }

  /** Joins the group at a single broker, and opens a session for the first assigned partition. */
  static async join(port: number, groupId: string, memberId: string, topic: string): Promise<ShareSession> {
    const wire = await WireClient.connect(port);
    const { topicId, partitions } = await joinShareGroup(wire, groupId, memberId, topic);
    return new ShareSession(wire, groupId, memberId, topicId, partitions[0]);
  }

  fetchResponse(options: Partial<Input<typeof ShareFetchRequest>> = {}) {
    return this.wire.request(ShareFetch, 2, {
      ...{ maxWaitMs: 10_000, minBytes: 1, maxRecords: 500, batchSize: 500, forgottenTopicsData: [] },
      ...this.#next([]),
      ...options,
    });
  }

  /** The acquired records, which must not be compressed. Rejects for an error. */
  async fetch(options: Partial<Input<typeof ShareFetchRequest>> = {}): Promise<Delivered[]> {
    const response = await this.fetchResponse(options);
    const partition = response.responses[0]?.partitions[0];
    assert.equal(response.errorCode || (partition?.errorCode ?? ErrorCode.NONE), ErrorCode.NONE);
    if (partition === undefined) return [];
    const batches = [...batchesOf(partition.records)].filter(({ isControl }) => !isControl);
    return batches
      .flatMap((batch) => recordsOf(batch, { maxBytes: 1 << 26 }))
      .flatMap(({ offset, value }) => {
        const range = partition.acquiredRecords.find((each) => each.firstOffset <= offset && offset <= each.lastOffset);
        return range === undefined ? [] : [{ offset, deliveryCount: range.deliveryCount, value: String(value) }];
      });
  }

  /** Resolves to the error code. */
  async acknowledge(type: number, firstOffset: number, lastOffset = firstOffset): Promise<number> {
    const request = {
      ...this.#next([{ firstOffset, lastOffset, acknowledgeTypes: [type] }]),
      isRenewAck: type === RENEW,
    };
    const { errorCode, responses } = await this.wire.request(ShareAcknowledge, 2, request);
    return responses[0]?.partitions[0]?.errorCode ?? errorCode;
  }

  #next(acknowledgementBatches: { firstOffset: number; lastOffset: number; acknowledgeTypes: number[] }[]) {
    const partitions = [{ partitionIndex: this.#partitionIndex, acknowledgementBatches }];
    return { ...this.#ids, shareSessionEpoch: this.#epoch++, topics: [{ topicId: this.#topicId, partitions }] };
  }
}
