import { assert, SeededRandom } from '../../base/index.ts';
import { BrokerConfig } from '../../config/index.ts';
import type { Input } from '../../coordinator/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { BrokerRegistrationRequest, CreateTopicsRequest } from '../../wire/messages/index.ts';
import { bootstrapRecords } from '../bootstrap.ts';
import { SERVED_FEATURES } from '../features.ts';
import { emptyImage, type MetadataImage } from '../image.ts';
import { encodeRecord, type MetadataRecord } from '../record.ts';
import type { Partition } from '../topics.ts';
import { TransactionFilter } from '../transaction-filter.ts';
import type { ControllerApi, ControllerApis, ControllerReply, ControllerRequest } from './apis.ts';
import { controllerMachine, type ControllerInput, type ControllerMachine, type ControllerMemory } from './machine.ts';
import { ControllerState } from './state.ts';

const CLUSTER = 'EQwzzqGbRfymgv3BSpszpw';

/** A controller without log and event loop: it applies its decisions at once. */
export class Controller {
  readonly log: MetadataRecord[] = [...new TransactionFilter().pass(bootstrapRecords(1))];
  /** Number of turns that the last request took. */
  turns = 0;
  readonly #machine: ControllerMachine;
  readonly #state: ControllerState;
  readonly #memory: ControllerMemory;
  /** The time by the monotonic clock. */
  elapsedMs = 0;
  #wakeAt = Infinity;

  constructor(config: Readonly<Record<string, string>> = {}, brokers = [1]) {
    const properties = new Map(Object.entries({ 'node.id': '1', ...config }));
    const image = emptyImage(CLUSTER);
    this.#machine = controllerMachine({
      image,
      leaderEpoch: 1,
      config: BrokerConfig.from(properties).config,
      random: new SeededRandom(1),
      ownBrokerId: undefined,
    });
    this.#state = new ControllerState(image, 1);
    this.#memory = this.#machine.soft(this.#state, { now: 0, elapsed: 0 });
    for (const [offset, record] of this.log.entries()) this.#state.replay(record, offset);
    for (const id of brokers) this.join(id);
  }

  get image(): MetadataImage {
    return this.#state.image;
  }

  request<Api extends ControllerApi>(
    api: Api,
    request: ControllerApis[Api]['request'],
  ): ControllerApis[Api]['response'] {
    const controllerRequest = { api, request } as ControllerRequest;
    return this.#give({ kind: 'request', requestId: 1, request: controllerRequest }) as ControllerApis[Api]['response'];
  }

  /** Adds a record to the log, as an earlier controller could have written it. */
  replay(record: MetadataRecord): void {
    this.#state.replay(record, this.log.push(record) - 1);
  }

  /** Advances the clock. The controller runs the tasks that become due. */
  wait(ms: number): void {
    const until = this.elapsedMs + ms;
    while (this.#wakeAt <= until) {
      this.elapsedMs = Math.max(this.#wakeAt, this.elapsedMs);
      this.#give({ kind: 'tick' });
    }
    this.elapsedMs = until;
  }

  #give(first: Input<ControllerInput>): ControllerReply | undefined {
    this.turns = 0;
    for (let input = first; ;) {
      const moment = { now: 0, elapsed: this.elapsedMs };
      const outcome = this.#machine.handle(this.#state, this.#memory, input, moment);
      const { records = [], replies = [], rest, wakeAt = this.#wakeAt } = outcome;
      this.#wakeAt = wakeAt;
      for (const record of records) {
        // Throws for a record that the real log could not encode.
        encodeRecord(record);
        this.replay(record);
      }
      this.turns++;
      if (rest === undefined) return replies[0]?.[1];
      input = rest;
    }
  }

  /** Sends BrokerRegistration and returns the response. */
  registration(brokerId: number, wish: Partial<BrokerRegistrationRequest> = {}) {
    return this.request('registerBroker', {
      brokerId,
      clusterId: CLUSTER,
      incarnationId: `incarnation-${brokerId}`.padEnd(22, 'A'),
      listeners: [{ name: 'PLAINTEXT', host: 'localhost', port: 9000 + brokerId, securityProtocol: 0 }],
      features: SERVED_FEATURES.map(({ name, min, max }) => ({
        name,
        minSupportedVersion: min,
        maxSupportedVersion: max,
      })),
      rack: null,
      isMigratingZkBroker: false,
      logDirs: [directoryOfBroker(brokerId)],
      previousBrokerEpoch: -1,
      ...wish,
    });
  }

  register(brokerId: number, wish: Partial<BrokerRegistrationRequest> = {}): number {
    const { errorCode, brokerEpoch = -1 } = this.registration(brokerId, wish);
    assert(errorCode === ErrorCode.NONE, `broker ${brokerId} registers`);
    return brokerEpoch;
  }

  /** Sends BrokerHeartbeat and returns the response. */
  beat(brokerId: number, wish: 'in' | 'fence' | 'shut down') {
    return this.request('brokerHeartbeat', {
      brokerId,
      brokerEpoch: this.image.brokers.get(brokerId)?.epoch ?? -1,
      currentMetadataOffset: this.log.length,
      wantFence: wish === 'fence',
      wantShutDown: wish === 'shut down',
      offlineLogDirs: [],
      cordonedLogDirs: null,
    });
  }

  heartbeat(brokerId: number, wish: 'in' | 'fence' | 'shut down'): number {
    return this.beat(brokerId, wish).errorCode;
  }

  join(brokerId: number, rack: string | null = null): void {
    this.register(brokerId, { rack });
    this.heartbeat(brokerId, 'in');
  }

  create(...topics: (Partial<CreateTopicsRequest['topics'][number]> & { name: string })[]) {
    return this.request('createTopics', { topics: topics.map(wanted), timeoutMs: 1000, validateOnly: false }).topics;
  }

  errorOf(topic: Partial<CreateTopicsRequest['topics'][number]> & { name: string }): number {
    return this.create(topic)[0]?.errorCode ?? -2;
  }

  grow(name: string, count: number, assignments: { brokerIds: number[] }[] | null = null): number {
    const topics = [{ name, count, assignments }];
    return (
      this.request('createPartitions', { topics, timeoutMs: 1000, validateOnly: false }).results[0]?.errorCode ?? -2
    );
  }

  alter(
    resourceType: number,
    resourceName: string,
    name: string,
    configOperation: number,
    value: string | null,
    validateOnly = false,
  ): number {
    const resources = [{ resourceType, resourceName, configs: [{ name, configOperation, value }] }];
    return this.request('incrementalAlterConfigs', { resources, validateOnly }).responses[0]?.errorCode ?? -2;
  }

  /** Sends AlterPartition as the leader of the partition. */
  setIsr(topic: string, index: number, isr: readonly number[]): number | undefined {
    const { leader, leaderEpoch, partitionEpoch } = this.partition(topic, index);
    const wanted = {
      partitionIndex: index,
      leaderEpoch,
      partitionEpoch,
      newIsr: [...isr],
      newIsrWithEpochs: [],
      leaderRecoveryState: 0,
    };
    return this.request('alterPartition', {
      brokerId: leader,
      brokerEpoch: this.image.brokers.get(leader)?.epoch ?? -1,
      topics: [{ topicId: this.image.topics.byName(topic)?.id ?? '', partitions: [wanted] }],
    }).topics[0]?.partitions[0]?.errorCode;
  }

  partition(topic: string, index = 0): Partition {
    const partition = this.image.topics.partition(topic, index);
    if (partition === undefined) throw new Error(`no ${topic}-${index}`);
    return partition;
  }
}

export const directoryOfBroker = (brokerId: number): string => `directory-${brokerId}`.padEnd(22, 'A');

export function wanted(
  topic: Partial<CreateTopicsRequest['topics'][number]> & { name: string },
): CreateTopicsRequest['topics'][number] {
  const hasAssignments = topic.assignments !== undefined;
  const one = hasAssignments ? -1 : 1;
  return { numPartitions: one, replicationFactor: one, assignments: [], configs: [], ...topic };
}

export const assigned = (...brokers: number[][]) =>
  brokers.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds }));
