import type { Clock, LogLevels } from '../base/index.ts';
import { audited } from './audit/audited.ts';
import type { Authorization } from './authorization.ts';
import type { BrokerConfig } from '../config/index.ts';
import { brokerConfigProblem, type BrokerConfigCheck } from './configs/broker-config-check.ts';
import { GROUP_VERSION, SERVED_FEATURES, type Cluster, type MetadataImage, type Quorum } from '../metadata/index.ts';
import type { Replicas, ReplicationThrottle } from '../replication/index.ts';
import { AlterConfigs, IncrementalAlterConfigs } from '../wire/messages/index.ts';
import type { LogDirectories } from '../storage/index.ts';
import type { TopicCreation } from './auto-topics.ts';
import type { BufferPool } from './connections/buffer-pool.ts';
import type { ClientTelemetry } from './telemetry/client-telemetry.ts';
import type { FetchSessions } from './fetch/fetch-sessions.ts';
import { FirstFetches } from './fetch/first-fetches.ts';
import { forwardToController, forwarded, type Forward } from './forwarding/forwarded.ts';
import type { GroupCoordinator } from './coordinators/group-coordinator.ts';
import { addOffsetsToTxn } from './handlers/add-offsets-to-txn.ts';
import { addPartitionsToTxn } from './handlers/add-partitions-to-txn.ts';
import { addRaftVoter } from './handlers/add-raft-voter.ts';
import { alterClientQuotas } from './handlers/alter-client-quotas.ts';
import { alterReplicaLogDirs } from './handlers/alter-replica-log-dirs.ts';
import { alterConfigs } from './handlers/alter-configs.ts';
import { alterPartitionReassignments } from './handlers/alter-partition-reassignments.ts';
import { alterUserScramCredentials } from './handlers/alter-user-scram-credentials.ts';
import { apiVersions } from './handlers/api-versions.ts';
import { createAcls } from './handlers/create-acls.ts';
import { consumerGroupDescribe } from './handlers/consumer-group-describe.ts';
import { consumerGroupHeartbeat } from './handlers/consumer-group-heartbeat.ts';
import { createDelegationToken } from './handlers/create-delegation-token.ts';
import { createPartitions } from './handlers/create-partitions.ts';
import { createTopics } from './handlers/create-topics.ts';
import { deleteAcls } from './handlers/delete-acls.ts';
import { deleteGroups } from './handlers/delete-groups.ts';
import { deleteRecords } from './handlers/delete-records.ts';
import { deleteTopics } from './handlers/delete-topics.ts';
import { describeAcls } from './handlers/describe-acls.ts';
import { describeClientQuotas } from './handlers/describe-client-quotas.ts';
import { describeCluster } from './handlers/describe-cluster.ts';
import { describeConfigs } from './handlers/describe-configs.ts';
import { describeDelegationToken } from './handlers/describe-delegation-token.ts';
import { describeGroups } from './handlers/describe-groups.ts';
import { describeLogDirs } from './handlers/describe-log-dirs.ts';
import { describeProducers } from './handlers/describe-producers.ts';
import { describeQuorum } from './handlers/describe-quorum.ts';
import { describeTopicPartitions } from './handlers/describe-topic-partitions.ts';
import { describeTransactions } from './handlers/describe-transactions.ts';
import { describeUserScramCredentials } from './handlers/describe-user-scram-credentials.ts';
import { electLeaders } from './handlers/elect-leaders.ts';
import { endTxn } from './handlers/end-txn.ts';
import { expireDelegationToken } from './handlers/expire-delegation-token.ts';
import { fetch } from './handlers/fetch.ts';
import { findCoordinator } from './handlers/find-coordinator.ts';
import { getTelemetrySubscriptions } from './handlers/get-telemetry-subscriptions.ts';
import { heartbeat } from './handlers/heartbeat.ts';
import { incrementalAlterConfigs } from './handlers/incremental-alter-configs.ts';
import { initProducerId } from './handlers/init-producer-id.ts';
import { joinGroup } from './handlers/join-group.ts';
import { leaveGroup } from './handlers/leave-group.ts';
import { listConfigResources } from './handlers/list-config-resources.ts';
import { listGroups } from './handlers/list-groups.ts';
import { listOffsets } from './handlers/list-offsets.ts';
import { listPartitionReassignments } from './handlers/list-partition-reassignments.ts';
import { listTransactions } from './handlers/list-transactions.ts';
import { metadata } from './handlers/metadata.ts';
import { offsetCommit } from './handlers/offset-commit.ts';
import { offsetDelete } from './handlers/offset-delete.ts';
import { offsetFetch } from './handlers/offset-fetch.ts';
import { offsetForLeaderEpoch } from './handlers/offset-for-leader-epoch.ts';
import { produce } from './handlers/produce.ts';
import { pushTelemetry } from './handlers/push-telemetry.ts';
import { removeRaftVoter } from './handlers/remove-raft-voter.ts';
import { renewDelegationToken } from './handlers/renew-delegation-token.ts';
import { saslAuthenticate } from './handlers/sasl-authenticate.ts';
import { saslHandshake } from './handlers/sasl-handshake.ts';
import { alterShareGroupOffsets } from './handlers/alter-share-group-offsets.ts';
import { deleteShareGroupOffsets } from './handlers/delete-share-group-offsets.ts';
import { deleteShareGroupState } from './handlers/delete-share-group-state.ts';
import { describeShareGroupOffsets } from './handlers/describe-share-group-offsets.ts';
import { initializeShareGroupState } from './handlers/initialize-share-group-state.ts';
import { readShareGroupState } from './handlers/read-share-group-state.ts';
import { readShareGroupStateSummary } from './handlers/read-share-group-state-summary.ts';
import { shareAcknowledge } from './handlers/share-acknowledge.ts';
import { shareFetch } from './handlers/share-fetch.ts';
import { shareGroupDescribe } from './handlers/share-group-describe.ts';
import { shareGroupHeartbeat } from './handlers/share-group-heartbeat.ts';
import { writeShareGroupState } from './handlers/write-share-group-state.ts';
import { streamsGroupDescribe } from './handlers/streams-group-describe.ts';
import { streamsGroupHeartbeat } from './handlers/streams-group-heartbeat.ts';
import { streamsGroupTopologyDescriptionUpdate } from './handlers/streams-group-topology-description-update.ts';
import { syncGroup } from './handlers/sync-group.ts';
import { txnOffsetCommit } from './handlers/txn-offset-commit.ts';
import { unregisterBroker } from './handlers/unregister-broker.ts';
import { unregisterController } from './handlers/unregister-controller.ts';
import { updateFeatures } from './handlers/update-features.ts';
import { writeTxnMarkers } from './handlers/write-txn-markers.ts';
import type { ProducerIdSource } from './coordinators/producer-ids.ts';
import { askGroup, type ShareAccess } from './coordinators/share-access.ts';
import type { PreparationServices } from './produce-preparation.ts';
import type { Route } from './route.ts';
import type { TransactionCoordinator } from './coordinators/transaction-coordinator.ts';
import type { LocalMarkers } from './coordinators/transaction-markers.ts';
import type { TransactionMembership } from './coordinators/transaction-membership.ts';

/** The replica selector that Apache Kafka includes (KIP-392). */
const RACK_AWARE_SELECTOR = 'org.apache.kafka.common.replica.RackAwareReplicaSelector';

/** The dependencies of all handlers. */
export interface Services {
  readonly nodeId: number;
  readonly cluster: Cluster;
  /** Undefined if the controller is on this node. */
  readonly forward: Forward | undefined;
  /** The quorum of the metadata log, if this node leads it. */
  readonly quorum: () => Quorum;
  readonly replicas: Replicas;
  readonly directories: LogDirectories;
  readonly groups: GroupCoordinator;
  readonly transactions: TransactionCoordinator;
  readonly share: ShareAccess;
  readonly membership: TransactionMembership;
  readonly markers: LocalMarkers;
  readonly autoTopics: TopicCreation;
  readonly sessions: FetchSessions;
  /** Limits the rate at which this broker sends records to followers (KIP-73). */
  readonly leaderThrottle: ReplicationThrottle;
  readonly pool: BufferPool;
  readonly producerIds: ProducerIdSource;
  readonly checkOf: PreparationServices['checkOf'];
  readonly telemetry: ClientTelemetry;
  readonly clock: Clock;
  /** The clock of retention, which a test can advance. DescribeQuorum tells its time. */
  readonly dates: Pick<Clock, 'now'>;
  readonly levels: LogLevels;
  /** Returns the current config, including dynamic changes. */
  readonly config: () => BrokerConfig;
  /** Resolves to the reason if this broker cannot apply changed configs of its listeners. */
  readonly securityProblem: (changes: ReadonlyMap<string, string | null>) => Promise<string | undefined>;
  /** Whether the intended differences from Apache Kafka are off. */
  readonly isStrict: boolean;
  /** Shortens the wait of a consumer's fetch that asks for no minimum of bytes. */
  readonly maxEmptyWaitMs?: number | undefined;
  /** Undefined without an authorizer. */
  readonly authorization?: Authorization | undefined;
}

/** The routes of all supported APIs, which are also the ones that ApiVersions lists. */
export function routes(services: Services): Route[] {
  const {
    cluster,
    forward,
    quorum,
    replicas,
    directories,
    groups,
    transactions,
    share,
    membership,
    markers,
    autoTopics,
    sessions,
    leaderThrottle,
    pool,
    producerIds,
    telemetry,
    clock,
    levels,
    nodeId,
    config,
    authorization,
  } = services;
  const image = (): MetadataImage => cluster.image();
  const speaksConsumerProtocol = (): boolean =>
    (image().features.get(GROUP_VERSION) ?? 0) > 0 &&
    config().get('group.coordinator.rebalance.protocols').includes('consumer');
  const checkConfigs: BrokerConfigCheck = async (name, changes) => {
    const problem = forward === undefined ? undefined : brokerConfigProblem(image(), config(), name, changes);
    return problem ?? (name === '' ? undefined : services.securityProblem(changes));
  };
  const createsMissing = (): boolean => config().get('auto.create.topics.enable');
  const firstFetches = new FirstFetches(replicas, clock);
  const own: Route[] = [
    produce({ ...services, image }),
    fetch(
      {
        replicas,
        sessions,
        pool,
        clock,
        nodeId,
        image,
        maxBytes: () => config().get('fetch.max.bytes'),
        maxEmptyWaitMs: services.maxEmptyWaitMs,
        selectsByRack: config().get('replica.selector.class') === RACK_AWARE_SELECTOR,
        throttle: leaderThrottle,
      },
      firstFetches,
    ),
    listOffsets({ replicas, clock, firstFetches }),
    offsetForLeaderEpoch({ replicas, clock }),
    deleteRecords({ replicas, clock }),
    describeProducers({ replicas, image, clock }),
    describeLogDirs({ directories, replicas, image, clock }),
    alterReplicaLogDirs({ replicas }),
    metadata({
      nodeId,
      image,
      clock,
      autoTopics,
      createsMissing,
    }),
    describeCluster({ nodeId, image }),
    createTopics({ cluster }),
    deleteTopics({ cluster }),
    createPartitions({ cluster }),
    describeTopicPartitions({ image, maxPartitions: () => config().get('max.request.partition.size.limit') }),
    electLeaders({ cluster }),
    alterPartitionReassignments({ cluster }),
    listPartitionReassignments({ image }),
    describeQuorum({ nodeId, quorum, clock: services.dates, config }),
    addRaftVoter({ image, config }),
    removeRaftVoter({ image }),
    updateFeatures({ cluster }),
    unregisterBroker({ cluster }),
    unregisterController({ cluster }),
    describeConfigs({ nodeId, image, config, levels, clock }),
    alterConfigs({
      nodeId,
      image,
      check: checkConfigs,
      alter: (request, context) =>
        forward === undefined
          ? cluster.request('alterConfigs', request)
          : forwardToController(AlterConfigs, forward, request, context),
    }),
    incrementalAlterConfigs({
      nodeId,
      image,
      levels,
      check: checkConfigs,
      alter: (request, context) =>
        forward === undefined
          ? cluster.request('incrementalAlterConfigs', request)
          : forwardToController(IncrementalAlterConfigs, forward, request, context),
    }),
    listConfigResources({ image }),
    describeClientQuotas({ image }),
    alterClientQuotas({ cluster }),
    describeUserScramCredentials({ image }),
    alterUserScramCredentials({ cluster }),
    describeAcls({ acls: authorization && (() => image().acls) }),
    createAcls({ cluster: authorization && cluster }),
    deleteAcls({ cluster: authorization && cluster }),
    getTelemetrySubscriptions({ telemetry }),
    pushTelemetry({ telemetry }),
    initProducerId({ producerIds, transactions }),
    addPartitionsToTxn({ transactions, image, clock }),
    addOffsetsToTxn({ transactions, groups }),
    txnOffsetCommit({ groups, replicas, membership, image }),
    endTxn({ transactions }),
    writeTxnMarkers({ markers, replicas, image }),
    describeTransactions({ transactions, clock }),
    listTransactions({ transactions }),
    findCoordinator({ image, groups, transactions, share, autoTopics, clock }),
    joinGroup({ groups }),
    syncGroup({ groups }),
    heartbeat({ groups }),
    leaveGroup({ groups }),
    consumerGroupHeartbeat({ groups, image, isEnabled: speaksConsumerProtocol }),
    consumerGroupDescribe({ groups, isEnabled: speaksConsumerProtocol, clock }),
    streamsGroupHeartbeat({ groups, autoTopics, image, config, clock }),
    streamsGroupDescribe({ groups, image, config, clock }),
    streamsGroupTopologyDescriptionUpdate({ image, config }),
    offsetCommit({ groups, image }),
    offsetFetch({ groups, image, clock }),
    offsetDelete({ groups, image }),
    listGroups({ groups }),
    describeGroups({ groups, clock }),
    deleteGroups({
      groups,
      clock,
      deleteExternalState: async (groupId, context) =>
        (await share.load()).groupState.deleteAll(askGroup(groups, context), groupId),
    }),
    shareGroupHeartbeat({ share, groups }),
    shareGroupDescribe({ share, groups, clock }),
    describeShareGroupOffsets({ share, groups, clock }),
    alterShareGroupOffsets({ share, groups }),
    deleteShareGroupOffsets({ share, groups }),
    shareFetch({ share, image }),
    shareAcknowledge({ share, image }),
    initializeShareGroupState({ share }),
    readShareGroupState({ share }),
    writeShareGroupState({ share }),
    deleteShareGroupState({ share }),
    readShareGroupStateSummary({ share }),
    createDelegationToken({ cluster, clock }),
    renewDelegationToken({ cluster, clock }),
    expireDelegationToken({ cluster, clock }),
    describeDelegationToken({ image, secretKey: () => config().get('delegation.token.secret.key') }),
    saslHandshake(),
    saslAuthenticate(),
    apiVersions({ routes: () => list, image, features: SERVED_FEATURES, brokerId: nodeId }),
  ];
  const list = forward === undefined ? own : own.map((each) => forwarded(each, forward));
  const deletesTopics = (): boolean => config().get('delete.topic.enable');
  const guarded =
    authorization?.(list, { image, createsMissing, deletesTopics, forwards: forward !== undefined }) ?? list;
  return audited(guarded, { audit: levels.audit, image, clock });
}
