/**
 * Every API of the broker and controller listeners, with the listeners that serve it.
 *
 * Transcribed from Apache Kafka 4.4 by scripts/transcribe-messages.ts.
 */

import type { MessagePair } from '../schema.ts';
import { Produce } from './produce.ts';
import { Fetch } from './fetch.ts';
import { ListOffsets } from './list-offsets.ts';
import { Metadata } from './metadata.ts';
import { OffsetCommit } from './offset-commit.ts';
import { OffsetFetch } from './offset-fetch.ts';
import { FindCoordinator } from './find-coordinator.ts';
import { JoinGroup } from './join-group.ts';
import { Heartbeat } from './heartbeat.ts';
import { LeaveGroup } from './leave-group.ts';
import { SyncGroup } from './sync-group.ts';
import { DescribeGroups } from './describe-groups.ts';
import { ListGroups } from './list-groups.ts';
import { SaslHandshake } from './sasl-handshake.ts';
import { ApiVersions } from './api-versions.ts';
import { CreateTopics } from './create-topics.ts';
import { DeleteTopics } from './delete-topics.ts';
import { DeleteRecords } from './delete-records.ts';
import { InitProducerId } from './init-producer-id.ts';
import { OffsetForLeaderEpoch } from './offset-for-leader-epoch.ts';
import { AddPartitionsToTxn } from './add-partitions-to-txn.ts';
import { AddOffsetsToTxn } from './add-offsets-to-txn.ts';
import { EndTxn } from './end-txn.ts';
import { WriteTxnMarkers } from './write-txn-markers.ts';
import { TxnOffsetCommit } from './txn-offset-commit.ts';
import { DescribeAcls } from './describe-acls.ts';
import { CreateAcls } from './create-acls.ts';
import { DeleteAcls } from './delete-acls.ts';
import { DescribeConfigs } from './describe-configs.ts';
import { AlterConfigs } from './alter-configs.ts';
import { AlterReplicaLogDirs } from './alter-replica-log-dirs.ts';
import { DescribeLogDirs } from './describe-log-dirs.ts';
import { SaslAuthenticate } from './sasl-authenticate.ts';
import { CreatePartitions } from './create-partitions.ts';
import { CreateDelegationToken } from './create-delegation-token.ts';
import { RenewDelegationToken } from './renew-delegation-token.ts';
import { ExpireDelegationToken } from './expire-delegation-token.ts';
import { DescribeDelegationToken } from './describe-delegation-token.ts';
import { DeleteGroups } from './delete-groups.ts';
import { ElectLeaders } from './elect-leaders.ts';
import { IncrementalAlterConfigs } from './incremental-alter-configs.ts';
import { AlterPartitionReassignments } from './alter-partition-reassignments.ts';
import { ListPartitionReassignments } from './list-partition-reassignments.ts';
import { OffsetDelete } from './offset-delete.ts';
import { DescribeClientQuotas } from './describe-client-quotas.ts';
import { AlterClientQuotas } from './alter-client-quotas.ts';
import { DescribeUserScramCredentials } from './describe-user-scram-credentials.ts';
import { AlterUserScramCredentials } from './alter-user-scram-credentials.ts';
import { Vote } from './vote.ts';
import { BeginQuorumEpoch } from './begin-quorum-epoch.ts';
import { EndQuorumEpoch } from './end-quorum-epoch.ts';
import { DescribeQuorum } from './describe-quorum.ts';
import { AlterPartition } from './alter-partition.ts';
import { UpdateFeatures } from './update-features.ts';
import { Envelope } from './envelope.ts';
import { FetchSnapshot } from './fetch-snapshot.ts';
import { DescribeCluster } from './describe-cluster.ts';
import { DescribeProducers } from './describe-producers.ts';
import { BrokerRegistration } from './broker-registration.ts';
import { BrokerHeartbeat } from './broker-heartbeat.ts';
import { UnregisterBroker } from './unregister-broker.ts';
import { DescribeTransactions } from './describe-transactions.ts';
import { ListTransactions } from './list-transactions.ts';
import { AllocateProducerIds } from './allocate-producer-ids.ts';
import { ConsumerGroupHeartbeat } from './consumer-group-heartbeat.ts';
import { ConsumerGroupDescribe } from './consumer-group-describe.ts';
import { ControllerRegistration } from './controller-registration.ts';
import { GetTelemetrySubscriptions } from './get-telemetry-subscriptions.ts';
import { PushTelemetry } from './push-telemetry.ts';
import { AssignReplicasToDirs } from './assign-replicas-to-dirs.ts';
import { ListConfigResources } from './list-config-resources.ts';
import { DescribeTopicPartitions } from './describe-topic-partitions.ts';
import { ShareGroupHeartbeat } from './share-group-heartbeat.ts';
import { ShareGroupDescribe } from './share-group-describe.ts';
import { ShareFetch } from './share-fetch.ts';
import { ShareAcknowledge } from './share-acknowledge.ts';
import { AddRaftVoter } from './add-raft-voter.ts';
import { RemoveRaftVoter } from './remove-raft-voter.ts';
import { UpdateRaftVoter } from './update-raft-voter.ts';
import { InitializeShareGroupState } from './initialize-share-group-state.ts';
import { ReadShareGroupState } from './read-share-group-state.ts';
import { WriteShareGroupState } from './write-share-group-state.ts';
import { DeleteShareGroupState } from './delete-share-group-state.ts';
import { ReadShareGroupStateSummary } from './read-share-group-state-summary.ts';
import { StreamsGroupHeartbeat } from './streams-group-heartbeat.ts';
import { StreamsGroupDescribe } from './streams-group-describe.ts';
import { DescribeShareGroupOffsets } from './describe-share-group-offsets.ts';
import { AlterShareGroupOffsets } from './alter-share-group-offsets.ts';
import { DeleteShareGroupOffsets } from './delete-share-group-offsets.ts';
import { StreamsGroupTopologyDescriptionUpdate } from './streams-group-topology-description-update.ts';
import { UnregisterController } from './unregister-controller.ts';

export interface Api extends MessagePair {
  readonly apiKey: number;
  /** The name of the request without "Request". */
  readonly name: string;
  /** Whether Kafka hides the latest version unless unstable.api.versions.enable is set. */
  readonly latestVersionUnstable: boolean;
  readonly listeners: readonly ('broker' | 'controller')[];
}

const api = ({ request, response }: MessagePair, listeners: Api['listeners'], latestVersionUnstable = false): Api => ({
  apiKey: request.apiKey,
  name: request.name.slice(0, -'Request'.length),
  request,
  response,
  latestVersionUnstable,
  listeners,
});

const all: readonly Api[] = [
  api(Produce, ['broker']),
  api(Fetch, ['broker', 'controller']),
  api(ListOffsets, ['broker']),
  api(Metadata, ['broker']),
  api(OffsetCommit, ['broker']),
  api(OffsetFetch, ['broker']),
  api(FindCoordinator, ['broker']),
  api(JoinGroup, ['broker']),
  api(Heartbeat, ['broker']),
  api(LeaveGroup, ['broker']),
  api(SyncGroup, ['broker']),
  api(DescribeGroups, ['broker']),
  api(ListGroups, ['broker']),
  api(SaslHandshake, ['broker', 'controller']),
  api(ApiVersions, ['broker', 'controller']),
  api(CreateTopics, ['broker', 'controller']),
  api(DeleteTopics, ['broker', 'controller']),
  api(DeleteRecords, ['broker']),
  api(InitProducerId, ['broker'], true),
  api(OffsetForLeaderEpoch, ['broker']),
  api(AddPartitionsToTxn, ['broker']),
  api(AddOffsetsToTxn, ['broker']),
  api(EndTxn, ['broker']),
  api(WriteTxnMarkers, ['broker']),
  api(TxnOffsetCommit, ['broker']),
  api(DescribeAcls, ['broker', 'controller']),
  api(CreateAcls, ['broker', 'controller']),
  api(DeleteAcls, ['broker', 'controller']),
  api(DescribeConfigs, ['broker', 'controller']),
  api(AlterConfigs, ['broker', 'controller']),
  api(AlterReplicaLogDirs, ['broker']),
  api(DescribeLogDirs, ['broker']),
  api(SaslAuthenticate, ['broker', 'controller']),
  api(CreatePartitions, ['broker', 'controller']),
  api(CreateDelegationToken, ['broker', 'controller']),
  api(RenewDelegationToken, ['broker', 'controller']),
  api(ExpireDelegationToken, ['broker', 'controller']),
  api(DescribeDelegationToken, ['broker', 'controller']),
  api(DeleteGroups, ['broker']),
  api(ElectLeaders, ['broker', 'controller']),
  api(IncrementalAlterConfigs, ['broker', 'controller']),
  api(AlterPartitionReassignments, ['broker', 'controller']),
  api(ListPartitionReassignments, ['broker', 'controller']),
  api(OffsetDelete, ['broker']),
  api(DescribeClientQuotas, ['broker']),
  api(AlterClientQuotas, ['broker', 'controller']),
  api(DescribeUserScramCredentials, ['broker', 'controller']),
  api(AlterUserScramCredentials, ['broker', 'controller']),
  api(Vote, ['controller']),
  api(BeginQuorumEpoch, ['controller']),
  api(EndQuorumEpoch, ['controller']),
  api(DescribeQuorum, ['broker', 'controller']),
  api(AlterPartition, ['controller']),
  api(UpdateFeatures, ['broker', 'controller']),
  api(Envelope, ['controller']),
  api(FetchSnapshot, ['controller']),
  api(DescribeCluster, ['broker', 'controller']),
  api(DescribeProducers, ['broker']),
  api(BrokerRegistration, ['controller']),
  api(BrokerHeartbeat, ['controller']),
  api(UnregisterBroker, ['broker', 'controller']),
  api(DescribeTransactions, ['broker']),
  api(ListTransactions, ['broker']),
  api(AllocateProducerIds, ['controller']),
  api(ConsumerGroupHeartbeat, ['broker']),
  api(ConsumerGroupDescribe, ['broker']),
  api(ControllerRegistration, ['controller']),
  api(GetTelemetrySubscriptions, ['broker']),
  api(PushTelemetry, ['broker']),
  api(AssignReplicasToDirs, ['controller']),
  api(ListConfigResources, ['broker']),
  api(DescribeTopicPartitions, ['broker']),
  api(ShareGroupHeartbeat, ['broker']),
  api(ShareGroupDescribe, ['broker']),
  api(ShareFetch, ['broker']),
  api(ShareAcknowledge, ['broker']),
  api(AddRaftVoter, ['controller', 'broker']),
  api(RemoveRaftVoter, ['controller', 'broker']),
  api(UpdateRaftVoter, ['controller']),
  api(InitializeShareGroupState, ['broker']),
  api(ReadShareGroupState, ['broker']),
  api(WriteShareGroupState, ['broker']),
  api(DeleteShareGroupState, ['broker']),
  api(ReadShareGroupStateSummary, ['broker']),
  api(StreamsGroupHeartbeat, ['broker']),
  api(StreamsGroupDescribe, ['broker']),
  api(DescribeShareGroupOffsets, ['broker']),
  api(AlterShareGroupOffsets, ['broker']),
  api(DeleteShareGroupOffsets, ['broker']),
  api(StreamsGroupTopologyDescriptionUpdate, ['broker']),
  api(UnregisterController, ['broker', 'controller']),
];

export const apis: ReadonlyMap<number, Api> = new Map(all.map((api) => [api.apiKey, api]));
