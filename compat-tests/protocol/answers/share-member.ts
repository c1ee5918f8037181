import { batch } from './batches.ts';
import { pick, type Fields } from './fit.ts';
import type { Talk } from './talk.ts';

export interface Topic {
  readonly name: string;
  readonly topicId: string;
}

export const [GAP, ACCEPT, RELEASE, REJECT, RENEW] = [0, 1, 2, 3, 4];

/** First offset, last offset, and one type for all or one for each. */
export type Acknowledgement = readonly [number, number, ...number[]];

const GROUP_RESOURCE = 32;

/** Creates `__share_group_state`, and waits until all its partitions are loaded. */
export async function untilShareCoordinators(talk: Talk, { topicId }: Topic): Promise<void> {
  const partitions = Array.from({ length: 500 }, (_, partition) => ({ partition }));
  await talk.until('all share coordinators', async () => {
    await talk.askUnrecorded('FindCoordinator', { keyType: 2, coordinatorKeys: [`g:${topicId}:0`] });
    const answer = await talk.askUnrecorded('ReadShareGroupStateSummary', {
      groupId: 'g',
      topics: [{ topicId, partitions }],
    });
    return partitions.every((_, i) =>
      [0, 3].includes(pick(answer, 'results', 0, 'partitions', i, 'errorCode') as number),
    );
  });
}

export async function append(talk: Talk, topic: Topic, count: number, index = 0): Promise<void> {
  const records = batch(Array.from({ length: count }, (_, i) => [`key ${i}`, `value ${i}`]));
  const topicData = [{ name: topic.name, partitionData: [{ index, records }] }];
  await talk.askUnrecorded('Produce', { acks: -1, timeoutMs: 5000, topicData }, { version: 9 });
}

export async function configureGroup(talk: Talk, groupId: string, configs: Readonly<Record<string, string>>) {
  const entries = Object.entries(configs).map(([name, value]) => ({ name, configOperation: 0, value }));
  const resources = [{ resourceType: GROUP_RESOURCE, resourceName: groupId, configs: entries }];
  const answer = await talk.askUnrecorded('IncrementalAlterConfigs', { resources });
  if (pick(answer, 'responses', 0, 'errorCode') !== 0) throw new Error(JSON.stringify(answer));
  await talk.untilConfigsApplied();
}

/** Waits until the group coordinator knows that this many partitions have a state. */
export function untilInitialized(talk: Talk, groupId: string, count: number): Promise<void> {
  return talk.until(`the state of ${groupId}`, async () => {
    const answer = await talk.askUnrecorded('DescribeShareGroupOffsets', { groups: [{ groupId, topics: null }] });
    const topics = (pick(answer, 'groups', 0, 'topics') ?? []) as readonly { partitions: readonly unknown[] }[];
    return topics.flatMap(({ partitions }) => partitions).length === count;
  });
}

/** A member of a share group with its session, on a connection of its own. */
export class ShareMember {
  readonly talk: Talk;
  readonly groupId: string;
  readonly memberId: string;
  readonly topic: Topic;
  epoch = 0;

  constructor(talk: Talk, groupId: string, memberId: string, topic: Topic) {
    this.talk = talk.another();
    this.groupId = groupId;
    this.memberId = memberId;
    this.topic = topic;
  }

  /** Creates a topic with batches of these sizes in partition 0, and a group that has a state for it and starts at offset 0. */
  static async first(
    talk: Talk,
    sizes: readonly number[],
    { configs = {}, partitions = 1 }: { configs?: Readonly<Record<string, string>>; partitions?: number } = {},
  ): Promise<ShareMember> {
    const topic = await talk.topic('topic', { partitions });
    for (const size of sizes) await append(talk, topic, size);
    const groupId = talk.name('group');
    await configureGroup(talk, groupId, { 'share.auto.offset.reset': 'earliest', ...configs });
    await talk.askUnrecorded('ShareGroupHeartbeat', { groupId, memberId: 'a', subscribedTopicNames: [topic.name] });
    await untilInitialized(talk, groupId, partitions);
    return new ShareMember(talk, groupId, 'a', topic);
  }

  other(memberId: string): ShareMember {
    return new ShareMember(this.talk, this.groupId, memberId, this.topic);
  }

  /** Waits long enough for Apache Kafka to load the partition. */
  fetch(label: string, fields: Fields = {}, ...acknowledgements: readonly Acknowledgement[]): Promise<Fields> {
    const limits = { maxWaitMs: 8_000, minBytes: 1, maxBytes: 1_000_000, maxRecords: 500, batchSize: 500 };
    return this.#ask(label, 'ShareFetch', { ...limits, ...fields }, acknowledgements);
  }

  /** For a request that gets no records. */
  fetchBriefly(label: string, fields: Fields = {}, ...acknowledgements: readonly Acknowledgement[]): Promise<Fields> {
    return this.fetch(label, { maxWaitMs: 50, ...fields }, ...acknowledgements);
  }

  acknowledge(label: string, ...acknowledgements: readonly Acknowledgement[]): Promise<Fields> {
    return this.acknowledgeWith(label, {}, ...acknowledgements);
  }

  acknowledgeWith(label: string, fields: Fields, ...acknowledgements: readonly Acknowledgement[]): Promise<Fields> {
    return this.#ask(label, 'ShareAcknowledge', fields, acknowledgements);
  }

  /** Records the stored state, the start offset and the lag. */
  async stored(label: string): Promise<void> {
    const { talk, groupId } = this;
    const topics = [{ topicId: this.topic.topicId, partitions: [{ partition: 0, leaderEpoch: 0 }] }];
    await talk.ask(`${label}: state`, 'ReadShareGroupState', { groupId, topics });
    await talk.ask(`${label}: offsets`, 'DescribeShareGroupOffsets', { groups: [{ groupId, topics: null }] });
  }

  async #ask(label: string, api: string, fields: Fields, acknowledgements: readonly Acknowledgement[]) {
    const acknowledgementBatches = acknowledgements.map(([firstOffset, lastOffset, ...acknowledgeTypes]) => ({
      firstOffset,
      lastOffset,
      acknowledgeTypes,
    }));
    const { groupId, memberId, epoch: shareSessionEpoch } = this;
    const topics = [{ topicId: this.topic.topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] }];
    const request = { groupId, memberId, shareSessionEpoch, topics, ...fields };
    const answer = await this.talk.ask(label, api, request, { limitMs: 30_000 });
    if (answer['errorCode'] === 0) this.epoch = request.shareSessionEpoch + 1;
    return answer;
  }
}
