import { randomUuid, systemRandom } from '../base/index.ts';
import type { Broker, NodeSettings } from '../broker/index.ts';
import type { GroupEvent } from '../groups/index.ts';
import { formatUrl } from '../http/index.ts';
import { missingApis } from '../server/index.ts';
import type {
  BrokerClock,
  Contents,
  Fault,
  FaultRule,
  GroupMember,
  RecordMethods,
  RecordedRequest,
  Snapshot,
  TestBroker,
  TestSecurity,
  TopicToCreate,
  WaitOptions,
} from './api/index.ts';
import { brokerClock } from './nodes/broker-clock.ts';
import { ConnectedMembers } from './traffic/connected-members.ts';
import { Faults } from './faults/faults.ts';
import { fill } from './contents/contents.ts';
import { GroupHistory } from './traffic/group-history.ts';
import { saveRecording, transcript } from './recording/recording-files.ts';
import { decoded, Recorder } from './recording/recorder.ts';
import { recordMethods } from './records/record-methods.ts';
import {
  RestartableBroker,
  withFreePorts,
  type RestartableOptions,
  type StoredState,
} from './nodes/restartable-broker.ts';
import { RetentionWarning } from './traffic/retention-warning.ts';
import { createTopics } from './access/topics.ts';
import { withObservers } from './traffic/traffic.ts';
import { Activity } from './waits/waiting.ts';
import { WaitMethods } from './waits/waits.ts';

/** The contents of snapshots, which users cannot see. They are freed together with the snapshot. */
const states = new WeakMap<Snapshot, StoredState>();

function stateOf(snapshot: Snapshot): StoredState {
  const state = states.get(snapshot);
  if (state === undefined) throw new Error('this is no snapshot of a broker in this process');
  return state;
}

interface Parts {
  readonly missing: readonly string[];
  readonly activity: Activity;
  readonly members: ConnectedMembers;
  readonly faults: Faults;
  readonly history: GroupHistory;
  readonly recorder: Recorder;
}

export type TestBrokerSettings = Omit<RestartableOptions, 'controls'> & { readonly security: TestSecurity | undefined };

export class ControlledBroker implements TestBroker {
  readonly #broker: RestartableBroker;
  readonly #settings: TestBrokerSettings;
  readonly #activity: Activity;
  readonly #waits: WaitMethods;
  readonly produce: RecordMethods['produce'];
  readonly records: RecordMethods['records'];
  readonly waitForRecords: RecordMethods['waitForRecords'];
  readonly #faults: Faults;
  readonly #history: GroupHistory;
  readonly #recorder: Recorder;
  /** The state to which `reset` returns. */
  #start: StoredState | undefined;
  readonly missing: readonly string[];
  readonly clock: BrokerClock;
  readonly port: number;
  readonly security: TestSecurity | undefined;
  readonly bootstrapServers: string;
  readonly metricsPort: number | undefined;
  readonly schemaRegistryUrl: string | undefined;
  #clusterId: string;

  private constructor(broker: RestartableBroker, settings: TestBrokerSettings, parts: Parts) {
    const { activity, members, faults, history, recorder, missing } = parts;
    this.missing = missing;
    this.#history = history;
    this.#recorder = recorder;
    this.#faults = faults;
    this.clock = brokerClock(broker, members, activity);
    ({
      produce: this.produce,
      records: this.records,
      waitForRecords: this.waitForRecords,
    } = recordMethods(broker, activity));
    this.#waits = new WaitMethods(broker, activity, (groupId) => history.explain(groupId));
    this.#activity = activity;
    this.#broker = broker;
    this.#settings = settings;
    this.security = settings.security;
    const { addresses, clusterId, metricsPort, schemaRegistryPort } = broker.current;
    const [address] = addresses;
    if (address === undefined) throw new Error('a broker has a listener');
    this.port = address.port;
    this.bootstrapServers = `${address.host}:${address.port}`;
    this.#clusterId = clusterId;
    this.metricsPort = metricsPort;
    this.schemaRegistryUrl = registryUrl(settings.nodeSettings, schemaRegistryPort);
  }

  static async start(
    settings: TestBrokerSettings,
    contents: readonly Contents[],
    state?: StoredState,
  ): Promise<ControlledBroker> {
    const activity = new Activity();
    const members = new ConnectedMembers();
    const { nodeSettings, logger } = settings;
    const warning = new RetentionWarning(nodeSettings.config, logger, () => ({
      image: broker.current.image(),
      now: broker.clock.now(),
    }));
    const history = new GroupHistory(() => broker.clock, nodeSettings.config.get('group.initial.rebalance.delay.ms'));
    const recorder = new Recorder({ now: () => broker.clock.now() });
    const faults = new Faults(
      activity,
      (topicId) => broker.current.image().topics.byId(topicId)?.name,
      () => broker.memory,
    );
    const onGroupEvent = (event: GroupEvent): void => {
      history.changed(event);
      activity.changed();
    };
    const interceptor = recorder.recorded(
      withObservers([members, warning, history], activity.observed(faults.intercept)),
    );
    const broker: RestartableBroker = await RestartableBroker.start(
      { ...settings, controls: { interceptor, onGroupEvent } },
      state,
    );
    try {
      await fill(broker, contents);
      const missing = await missingApis(propertiesOf(nodeSettings), broker.current.request);
      const started = new ControlledBroker(broker, settings, { activity, members, faults, history, recorder, missing });
      started.#start = await broker.save();
      return started;
    } catch (error) {
      await broker.stop();
      throw error;
    }
  }

  /** The running broker. Throws if it is stopped. */
  get current(): Broker {
    return this.#broker.current;
  }

  get clusterId(): string {
    return this.#clusterId;
  }

  async reset(): Promise<void> {
    if (this.#start !== undefined) await this.#replace(this.#start);
  }

  async snapshot(): Promise<Snapshot> {
    const snapshot: Snapshot = { id: randomUuid(systemRandom) };
    states.set(snapshot, await this.#broker.save());
    return snapshot;
  }

  async restore(snapshot: Snapshot): Promise<void> {
    await this.#replace(stateOf(snapshot));
  }

  async #replace(state: StoredState): Promise<void> {
    this.#faults.clear();
    this.#history.clear();
    await this.#broker.replace(state);
    this.#clusterId = this.#broker.current.clusterId;
  }

  async fork(snapshot?: Snapshot): Promise<TestBroker> {
    const state = snapshot === undefined ? await this.#broker.save() : stateOf(snapshot);
    const nodeSettings = withFreePorts(this.#settings.nodeSettings);
    return ControlledBroker.start({ ...this.#settings, nodeSettings, isInMemory: true }, [], state);
  }

  explain(group: string): string {
    const lines = this.#history.explain(group);
    return lines.length === 0 ? `nothing has happened to group ${group}` : lines.join('\n');
  }

  requests(last = Infinity): readonly RecordedRequest[] {
    return this.#recorder.frames.slice(-last).flatMap((frames) => decoded(frames) ?? []);
  }

  transcript(last = 20): string {
    return transcript(this.#recorder.frames.slice(-last));
  }

  saveRequests(path: string): void {
    saveRecording(path, this.#recorder.frames);
  }

  addFault(rule: FaultRule): Fault {
    return this.#faults.add(rule);
  }

  clearFaults(): void {
    this.#faults.clear();
  }

  createTopics(...topics: readonly TopicToCreate[]): Promise<void> {
    return createTopics(this.#broker, topics);
  }

  waitForTopic(topic: string, options: WaitOptions = {}): Promise<void> {
    return this.#waits.topic(topic, options);
  }

  waitForGroup(
    group: string,
    options: WaitOptions & { readonly members?: number } = {},
  ): Promise<readonly GroupMember[]> {
    return this.#waits.group(group, options);
  }

  waitForZeroLag(group: string, options: WaitOptions & { readonly topics?: readonly string[] } = {}): Promise<void> {
    return this.#waits.zeroLag(group, options);
  }

  waitForTransaction(transactionalId: string, options: WaitOptions = {}): Promise<'committed' | 'aborted'> {
    return this.#waits.transaction(transactionalId, options);
  }

  stop(): Promise<void> {
    this.#activity.stop();
    return this.#broker.stop();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}

/** All static configs, including those that Apache Kafka does not have. */
const propertiesOf = ({ config }: NodeSettings): ReadonlyMap<string, string> =>
  new Map(config.layers.flatMap(({ properties }) => [...properties]));

function registryUrl({ schemaRegistry }: NodeSettings, port: number | undefined): string | undefined {
  return port === undefined ? undefined : schemaRegistry && formatUrl({ ...schemaRegistry, port });
}
