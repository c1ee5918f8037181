/**
 * DescribeQuorum v0-2: the leader, voters and observers of the metadata log, and their end offsets (KIP-595, KIP-836).
 *
 * - This node is the only voter and the leader. Brokers in other processes are the observers.
 * - v2 has the directory id and endpoints of voters (KIP-853). With kraft.version 0, voters have no directory id, and their
 *   endpoints are those in `controller.quorum.voters`, if it is set.
 */
import { ZERO_UUID, type Clock } from '../../base/index.ts';
import type { BrokerConfig } from '../../config/index.ts';
import { METADATA_TOPIC, type Quorum } from '../../metadata/index.ts';
import { ErrorCode, type Input } from '../../wire/index.ts';
import { DescribeQuorum, DescribeQuorumRequest, DescribeQuorumResponse } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

const FIRST_WITH_NODES = 2;

export function describeQuorum(services: {
  readonly nodeId: number;
  readonly quorum: () => Quorum;
  readonly clock: Clock;
  readonly config: () => BrokerConfig;
}): Route {
  return route(DescribeQuorum, {}, (request, { version }) => {
    if (!isOfMetadata(request)) return refusal(request);
    const { nodeId, quorum, clock, config } = services;
    const { leaderEpoch, highWatermark, logEndOffset, voters, observers } = quorum();
    const known = voters.find(({ voterId }) => voterId === nodeId);
    const now = clock.now();
    const voter = {
      replicaId: nodeId,
      logEndOffset,
      lastFetchTimestamp: now,
      lastCaughtUpTimestamp: now,
      ...(version >= FIRST_WITH_NODES && { replicaDirectoryId: known?.voterDirectoryId ?? ZERO_UUID }),
    };
    const partition = {
      partitionIndex: 0,
      errorCode: ErrorCode.NONE,
      errorMessage: '',
      leaderId: nodeId,
      leaderEpoch,
      highWatermark,
      currentVoters: [voter],
      observers: observers.map(({ id, directoryId, logEndOffset: end, lastFetchMs, lastCaughtUpMs }) => ({
        replicaId: id,
        logEndOffset: end,
        lastFetchTimestamp: lastFetchMs,
        lastCaughtUpTimestamp: lastCaughtUpMs,
        ...(version >= FIRST_WITH_NODES && { replicaDirectoryId: directoryId }),
      })),
    };
    const topics = [{ topicName: METADATA_TOPIC, partitions: [partition] }];
    return {
      errorCode: ErrorCode.NONE,
      errorMessage: '',
      topics,
      ...(version >= FIRST_WITH_NODES && {
        nodes: [{ nodeId, listeners: known?.endpoints ?? voterListeners(config(), nodeId) }],
      }),
    };
  });
}

/** The endpoint of this voter in `controller.quorum.voters`; empty if it is not set. */
function voterListeners(config: BrokerConfig, nodeId: number): { name: string; host: string; port: number }[] {
  const [name] = config.get('controller.listener.names');
  const voter = config.get('controller.quorum.voters').find((each) => each.startsWith(`${nodeId}@`));
  const [, host, port] = /^\d+@\[?(.*?)\]?:(\d+)$/.exec(voter ?? '') ?? [];
  if (name === undefined || host === undefined) return [];
  return [{ name: name.toUpperCase(), host, port: Number(port) }];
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
