/** A thread of Kafka Streams with `group.protocol=streams`, over the wire. */
import type { Input } from '../../src/wire/index.ts';
import {
  StreamsGroupHeartbeat,
  type StreamsGroupHeartbeatRequest,
  type StreamsGroupHeartbeatResponse,
} from '../../src/wire/messages/index.ts';
import type { WireClient } from './wire-client.ts';

type Request = Input<typeof StreamsGroupHeartbeatRequest>;
type Topology = NonNullable<StreamsGroupHeartbeatRequest['topology']>;

/** One subtopology that reads these topics, with a state store if `changelog` is given. */
export function topologyOf(sourceTopics: string[], changelog?: string): Topology {
  const topicConfigs = [{ key: 'cleanup.policy', value: 'compact' }];
  const subtopology = {
    subtopologyId: '0',
    sourceTopics,
    sourceTopicRegex: [],
    stateChangelogTopics:
      changelog === undefined ? [] : [{ name: changelog, partitions: 0, replicationFactor: 0, topicConfigs }],
    repartitionSinkTopics: [],
    repartitionSourceTopics: [],
    copartitionGroups: [],
  };
  return { epoch: 0, subtopologies: [subtopology] };
}

/** Reports the tasks of the last response in each heartbeat. */
export class StreamsMember {
  readonly groupId: string;
  readonly memberId: string;
  readonly #topology: Topology;
  epoch = 0;
  tasks: Pick<StreamsGroupHeartbeatResponse, 'activeTasks' | 'standbyTasks' | 'warmupTasks'> = {
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
  };

  constructor(groupId: string, memberId: string, topology: Topology) {
    this.groupId = groupId;
    this.memberId = memberId;
    this.#topology = topology;
  }

  /** The partitions of its active tasks. */
  get partitions(): number[] {
    return (this.tasks.activeTasks ?? []).flatMap(({ partitions }) => partitions);
  }

  /** The next heartbeat. The first one joins the group. */
  request(more: Partial<Request> = {}): Request {
    const { groupId, memberId, epoch: memberEpoch } = this;
    const joining = { rebalanceTimeoutMs: 300_000, processId: `process-${memberId}`, topology: this.#topology };
    const isJoining = (more.memberEpoch ?? memberEpoch) === 0;
    return {
      groupId,
      memberId,
      memberEpoch,
      endpointInformationEpoch: 0,
      ...this.tasks,
      ...(isJoining && joining),
      ...more,
    };
  }

  async heartbeat(
    wire: Pick<WireClient, 'request'>,
    more: Partial<Request> = {},
  ): Promise<StreamsGroupHeartbeatResponse> {
    const response = await wire.request(StreamsGroupHeartbeat, 0, this.request(more));
    const { errorCode, memberEpoch, activeTasks, standbyTasks, warmupTasks } = response;
    if (errorCode === 0) this.epoch = memberEpoch;
    if (activeTasks !== null) this.tasks = { activeTasks, standbyTasks, warmupTasks };
    return response;
  }
}
