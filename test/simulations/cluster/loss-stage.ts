import { expect } from '@jest/globals';
import { ErrorCode } from '../../../src/wire/index.ts';
import {
  AlterPartitionReassignments,
  DeleteTopics,
  IncrementalAlterConfigs,
  ListOffsets,
} from '../../../src/wire/messages/index.ts';
import { FIELD } from '../../../src/wire/records/index.ts';
import { SimulatedClient, TOPIC } from './client.ts';
import { DISKS, simulate, type Machine, type SimulatedCluster } from './cluster.ts';

const CONFIG_OF = { topic: 2, broker: 4, group: 32 } as const;
export const TIMEOUT = { timeoutMs: 1_000 };

export const FOLDER = '/a/orders-0';
export const segment = (offset: number): string => `${FOLDER}/${String(offset).padStart(20, '0')}.log`;
/** Long enough for an election and the truncations after it. */
export const CHECKED_MS = 11_000;

export const savedValues = ({ fs }: Machine): string[] =>
  DISKS.flatMap((disk) => (fs.info(disk) === undefined ? [] : fs.list(disk).map((name) => `${disk}/${name}`)))
    .filter((folder) => folder.endsWith('-stray'))
    .flatMap((folder) => fs.list(folder).map((name) => fs.readFile(`${folder}/${name}`)))
    .flatMap((bytes) => bytes.toString('latin1').match(/record \d+/g) ?? [])
    .sort();

export function spoil({ fs }: Machine, offset: number, at: number = FIELD.records): void {
  fs.replaceFile(segment(offset), fs.readFile(segment(offset)).fill(0xff, at, at + 4));
}

/** One partition, with a segment for each record. */
export class Stage {
  readonly cluster: SimulatedCluster;
  readonly client: SimulatedClient;
  readonly sent: string[] = [];

  constructor(cluster: SimulatedCluster) {
    this.cluster = cluster;
    this.client = new SimulatedClient(cluster);
  }

  get partition() {
    return this.cluster.image.topics.partition(TOPIC, 0);
  }

  async create(replicas = [1, 2, 3]): Promise<void> {
    await this.client.createTopic([replicas], { 'segment.ms': '1' });
    await this.produce();
  }

  /** Sends three records, and waits for the next checkpoint. */
  async produce(): Promise<void> {
    for (let left = 3; left > 0; left--) {
      const value = `record ${this.sent.length}`;
      expect(await this.client.produce(0, value)).toMatchObject({ errorCode: 0 });
      this.sent.push(value);
    }
    await this.cluster.time.sleep(2_000);
  }

  /** Broker 1 stops last. */
  async stopAll(): Promise<void> {
    for (const broker of [...this.cluster.brokers].reverse()) await this.cluster.down(broker);
  }

  async start(...brokers: readonly Machine[]): Promise<void> {
    await Promise.all(brokers.map((broker) => this.cluster.up(broker)));
    await this.cluster.time.sleep(2_000);
  }

  async valuesOn(brokerId: number): Promise<string[]> {
    return (await this.client.read(brokerId, 0)).map(({ value }) => value);
  }

  /** Asks as `ottla cluster health` does. */
  async reportsDamage(brokerId: number): Promise<boolean> {
    const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, timestamp: -2 }] }];
    const response = await this.client.send(brokerId, ListOffsets, { replicaId: -2, topics });
    return response?.topics[0]?.partitions[0]?.errorCode === ErrorCode.CORRUPT_MESSAGE;
  }

  async deleteTopic(): Promise<void> {
    await this.client.send(1, DeleteTopics, { topicNames: [TOPIC], ...TIMEOUT }, 5);
    await this.cluster.time.sleep(2_000);
  }

  async expectAllRecords(): Promise<void> {
    await this.cluster.untilInSync();
    await this.produce();
    for (const id of this.partition?.replicas ?? [1]) expect(await this.valuesOn(id)).toEqual(this.sent);
  }

  async reassign(replicas: number[]): Promise<void> {
    const topics = [{ name: TOPIC, partitions: [{ partitionIndex: 0, replicas }] }];
    await this.client.send(3, AlterPartitionReassignments, { ...TIMEOUT, topics });
    await this.cluster.time.sleep(10_000);
    expect(this.partition?.replicas).toEqual(replicas);
  }

  async configure(
    kind: keyof typeof CONFIG_OF,
    resourceName: string,
    name: string,
    value: string,
    brokerId = 1,
  ): Promise<void> {
    const resources = [{ resourceType: CONFIG_OF[kind], resourceName, configs: [{ name, configOperation: 0, value }] }];
    const response = await this.client.send(brokerId, IncrementalAlterConfigs, { resources, validateOnly: false });
    expect(response?.responses).toMatchObject([{ errorCode: 0 }]);
    await this.cluster.time.sleep(1_000);
  }
}

/** With min.insync.replicas=1, the controller has no other candidate than the last leader. */
export const staged = (
  scenario: (stage: Stage, ...brokers: SimulatedCluster['brokers']) => Promise<void>,
  configs = {},
): Promise<void> =>
  simulate({ seed: 1, configs: { 'min.insync.replicas': '1', ...configs } }, (cluster) =>
    scenario(new Stage(cluster), ...cluster.brokers),
  );
