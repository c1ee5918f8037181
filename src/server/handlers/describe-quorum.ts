/**
 * DescribeQuorum v0-2: the leader, voters and observers of the metadata log, and their end offsets (KIP-595, KIP-836).
 *
 * - This node is the leader. Other voters exist only with `ottla.controller.store`, on this node or on them.
 *   Brokers on other nodes are the observers.
 * - Unlike in Apache Kafka, the partition can have a message without an error: a warning of a store that fills or stalls.
 * - v2 has the directory id and endpoints of voters (KIP-853). With kraft.version 0, voters have no directory id, and their
 *   endpoints are those in `controller.quorum.voters`, if it is set.
 */
import { ZERO_UUID, type Clock } from '../../base/index.ts';
import { parseVoters, type BrokerConfig } from '../../config/index.ts';
import { METADATA_TOPIC, type Election, type Quorum, type QuorumReplica } from '../../metadata/index.ts';
import { ErrorCode, type Input } from '../../wire/index.ts';
import { DescribeQuorum, DescribeQuorumRequest, DescribeQuorumResponse } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

const FIRST_WITH_NODES = 2;

export function describeQuorum(services: {
  readonly nodeId: number;
  readonly quorum: () => Quorum;
  readonly clock: Pick<Clock, 'now'>;
  readonly config: () => BrokerConfig;
  readonly election?: Election | undefined;
}): Route {
  return route(DescribeQuorum, { versions: [0, 2] }, (request, { version }) => {
    if (!isOfMetadata(request)) return refusal(request);
    const { nodeId, quorum, clock, config, election } = services;
    const { leaderEpoch, highWatermark, logEndOffset, voters, standbys, observers, warning = '' } = quorum();
    const known = voters.find(({ voterId }) => voterId === nodeId);
    const now = clock.now();
    const directoryId = known?.voterDirectoryId ?? ZERO_UUID;
    const all = [{ id: nodeId, directoryId, logEndOffset, lastFetchMs: now, lastCaughtUpMs: now }, ...standbys];
    all.sort((one, other) => one.id - other.id);
    const described = (replica: QuorumReplica) => ({
      replicaId: replica.id,
      logEndOffset: replica.logEndOffset,
      lastFetchTimestamp: replica.lastFetchMs,
      lastCaughtUpTimestamp: replica.lastCaughtUpMs,
      ...(version >= FIRST_WITH_NODES && { replicaDirectoryId: replica.directoryId }),
    });
    const partition = {
      partitionIndex: 0,
      errorCode: ErrorCode.NONE,
      errorMessage: warning,
      leaderId: nodeId,
      leaderEpoch,
      highWatermark,
      currentVoters: all.map(described),
      observers: observers.map(described),
    };
    const topics = [{ topicName: METADATA_TOPIC, partitions: [partition] }];
    return {
      errorCode: ErrorCode.NONE,
      errorMessage: '',
      topics,
      ...(version >= FIRST_WITH_NODES && {
        nodes: all.map(({ id }) => ({
          nodeId: id,
          listeners: known?.endpoints ?? voterListeners(config(), election, id),
        })),
      }),
    };
  });
}

/** The endpoint of a voter in `controller.quorum.voters`; empty if it is not set. */
function voterListeners(
  config: BrokerConfig,
  election: Election | undefined,
  nodeId: number,
): { name: string; host: string; port: number }[] {
  const [name] = config.get('controller.listener.names');
  const voter = (election?.voters ?? parseVoters(config.get('controller.quorum.voters'))).find(
    ({ id }) => id === nodeId,
  );
  if (name === undefined || voter === undefined) return [];
  return [{ name: name.toUpperCase(), host: voter.host, port: voter.port }];
}

function isOfMetadata({ topics }: DescribeQuorumRequest): boolean {
  const [topic] = topics;
  return (
    topics.length === 1 &&
    topic?.topicName === METADATA_TOPIC &&
    topic.partitions.length === 1 &&
    topic.partitions[0]?.partitionIndex === 0
  );
}

function refusal({ topics }: DescribeQuorumRequest): Input<typeof DescribeQuorumResponse> {
  return {
    errorCode: ErrorCode.NONE,
    errorMessage: '',
    topics: topics.map(({ topicName, partitions }) => ({
      topicName,
      partitions: partitions.map(({ partitionIndex }) => ({
        partitionIndex,
        errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
        errorMessage: `only ${METADATA_TOPIC}-0 has a quorum`,
        leaderId: 0,
        leaderEpoch: 0,
        highWatermark: 0,
        currentVoters: [],
        observers: [],
      })),
    })),
  };
}
