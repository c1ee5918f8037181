import assert from 'node:assert/strict';
import { ConfigResourceType } from '../../../src/metadata/index.ts';
import { ErrorCode } from '../../../src/wire/index.ts';
import {
  AlterShareGroupOffsets,
  CreateTopics,
  DescribeShareGroupOffsets,
  IncrementalAlterConfigs,
  ShareAcknowledge,
  ShareFetch,
  ShareGroupHeartbeat,
} from '../../../src/wire/messages/index.ts';
import { SimulatedClient, TOPIC } from './client.ts';
import { simulate, type Machine, type SimulatedCluster } from './cluster.ts';

export const groupId = 'workers';
/** Enough for a change to reach all brokers, ms. */
const SETTLE_MS = 1_000;
/** The request timeout of stock clients, ms. */
const TIMEOUT_MS = 30_000;

/** Broker 1 coordinates the share group, broker 2 stores its state, and broker 3 leads a topic with three records. */
export function onShareStage(scenario: (stage: ShareStage) => Promise<void>, hasSlowDisks = false): Promise<void> {
  const configs = { 'broker.session.timeout.ms': '60000', 'errors.deadletterqueue.auto.create.topics.enable': 'true' };
  return simulate({ seed: 1, configs, hasSlowDisks }, async (cluster) => {
    const stage = new ShareStage(cluster);
    for (const [index, name] of ['__consumer_offsets', '__share_group_state', TOPIC].entries())
      await stage.createTopic(name, index + 1);
    for (const value of 'abc') await stage.admin.produce(0, value);
    await stage.configure('share.auto.offset.reset', 'earliest');
    await scenario(stage);
  });
}

export class ShareStage {
  readonly cluster: SimulatedCluster;
  readonly leader: Machine;

  constructor(cluster: SimulatedCluster) {
    this.cluster = cluster;
    this.leader = cluster.brokers[2];
  }

  /** Each has its own connections, so that requests can overlap. */
  get admin(): SimulatedClient {
    return new SimulatedClient(this.cluster);
  }

  async createTopic(name: string, brokerId: number, configs: { name: string; value: string }[] = []): Promise<void> {
    const assignments = [{ partitionIndex: 0, brokerIds: [brokerId] }];
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs }];
    const response = await this.admin.send(1, CreateTopics, { topics, timeoutMs: SETTLE_MS, validateOnly: false });
    assert.equal(response?.topics[0]?.errorCode, ErrorCode.NONE);
    await this.cluster.time.sleep(SETTLE_MS);
  }

  async configure(name: string, value: string): Promise<void> {
    const resources = [
      { resourceType: ConfigResourceType.group, resourceName: groupId, configs: [{ name, value, configOperation: 0 }] },
    ];
    const response = await this.admin.send(1, IncrementalAlterConfigs, { resources, validateOnly: false });
    assert.equal(response?.responses[0]?.errorCode, ErrorCode.NONE);
    await this.cluster.time.sleep(SETTLE_MS);
  }

  /** Resolves to the error code. */
  async reset(startOffset: number): Promise<number | undefined> {
    const topics = [{ topicName: TOPIC, partitions: [{ partitionIndex: 0, startOffset }] }];
    const response = await this.admin.send(1, AlterShareGroupOffsets, { groupId, topics }, undefined, TIMEOUT_MS);
    return response?.errorCode || response?.responses[0]?.partitions[0]?.errorCode;
  }

  async startOffset(): Promise<number | undefined> {
    const groups = [{ groupId, topics: [{ topicName: TOPIC, partitions: [0] }] }];
    const described = await this.admin.send(1, DescribeShareGroupOffsets, { groups });
    return described?.groups[0]?.topics[0]?.partitions[0]?.startOffset;
  }

  /** Joins with epoch 0, or leaves with -1. Resolves to the error code. */
  async heartbeat(memberId: string, memberEpoch: 0 | -1): Promise<number | undefined> {
    const request = { groupId, memberId, memberEpoch, subscribedTopicNames: [TOPIC] };
    return (await this.admin.send(1, ShareGroupHeartbeat, request))?.errorCode;
  }

  async member(memberId: string): Promise<ShareMember> {
    assert.equal(await this.heartbeat(memberId, 0), ErrorCode.NONE);
    await this.cluster.time.sleep(SETTLE_MS);
    return new ShareMember(this.cluster, memberId);
  }
}

/** A session at the leader. */
class ShareMember {
  readonly client: SimulatedClient;
  readonly #memberId: string;
  readonly #topicId: string;
  #epoch = 0;

  constructor(cluster: SimulatedCluster, memberId: string) {
    this.client = new SimulatedClient(cluster);
    this.#memberId = memberId;
    this.#topicId = cluster.image.topics.byName(TOPIC)?.id ?? '';
  }

  /** Resolves to the acquired ranges, such as `0-2`. */
  async fetch(minBytes = 1): Promise<string> {
    const limits = { maxWaitMs: SETTLE_MS, minBytes, maxRecords: 100, batchSize: 100, forgottenTopicsData: [] };
    const { acquiredRecords } = await this.client.retry(async () => {
      const response = await this.client.send(3, ShareFetch, { ...this.#request([]), ...limits }, 1);
      assert.equal(response?.errorCode, ErrorCode.NONE);
      return response.responses[0]?.partitions[0] ?? { errorCode: ErrorCode.NONE, acquiredRecords: [] };
    });
    return acquiredRecords.map(({ firstOffset, lastOffset }) => `${firstOffset}-${lastOffset}`).join();
  }

  /** Resolves to the error code. */
  async acknowledge(type: number, firstOffset: number, lastOffset = firstOffset): Promise<number | undefined> {
    const request = this.#request([{ firstOffset, lastOffset, acknowledgeTypes: [type] }]);
    return (await this.client.send(3, ShareAcknowledge, request, 1))?.responses[0]?.partitions[0]?.errorCode;
  }

  #request<Batch>(acknowledgementBatches: Batch[]) {
    const topics = [{ topicId: this.#topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }];
    return { groupId, memberId: this.#memberId, shareSessionEpoch: this.#epoch++, topics };
  }
}
