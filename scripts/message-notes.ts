/** The description of each message, and the file for its schema. Used whenever the schemas are generated. */

/** By API: a request and its response share a file. */
export const apis: Readonly<Record<string, string>> = {
  Produce: 'Appends record batches to partitions. With acks=0 there is no response.',
  Fetch:
    'Reads record batches from partitions, for consumers and followers. In a fetch session (KIP-227), a request ' +
    'contains only the partitions that changed.',
  ListOffsets:
    'Returns the offset for a timestamp. Negative timestamps request special offsets, such as the first (-2) and ' +
    'the end (-1).',
  Metadata:
    'Returns the brokers, the topics, and the leader and replicas of each partition. Can create missing topics.',
  OffsetCommit: 'Stores the offsets up to which a group has consumed.',
  OffsetFetch: 'Returns the committed offsets of groups.',
  FindCoordinator: 'Returns the broker that coordinates a group, a transactional id or a share partition.',
  JoinGroup: 'Joins a classic group. The response follows when the rebalance has collected all members.',
  Heartbeat: 'Keeps a member in a classic group. The response has an error if the member must rejoin.',
  LeaveGroup: 'Removes members from a classic group before their sessions time out.',
  SyncGroup:
    'Sends the assignment from the leader of a classic group to the coordinator, and returns to each member its part.',
  DescribeGroups: 'Shows the state, members and assignments of classic groups.',
  ListGroups: 'Lists the groups that this broker coordinates.',
  SaslHandshake: 'Chooses the SASL mechanism of a connection.',
  ApiVersions:
    "Returns the APIs and versions that the broker supports, and the finalized features: usually a client's first request.",
  CreateTopics: 'Creates topics, with partition counts or explicit replica assignments, and configs.',
  DeleteTopics: 'Deletes topics, by name or by id.',
  DeleteRecords: 'Raises the log start offset of partitions, which deletes the records before it.',
  InitProducerId:
    'Assigns a producer id and epoch. For a transactional id, also fences the previous producer and aborts its open ' +
    'transaction.',
  OffsetForLeaderEpoch:
    'Returns the end offset of a leader epoch, with which followers and consumers detect that logs diverge.',
  AddPartitionsToTxn:
    'Adds partitions to a transaction before records are written to them. Versions from 4 on are for brokers, which ' +
    'add or verify partitions on behalf of clients (KIP-890).',
  AddOffsetsToTxn: 'Adds the __consumer_offsets partition of a group to a transaction.',
  EndTxn: 'Commits or aborts a transaction.',
  WriteTxnMarkers:
    'Writes commit or abort markers to partitions. The transaction coordinator sends it to the partition leaders.',
  TxnOffsetCommit: "Stores a group's offsets as part of a transaction. They take effect when it commits.",
  DescribeAcls: 'Lists the ACLs that match a filter.',
  CreateAcls: 'Adds ACLs.',
  DeleteAcls: 'Removes the ACLs that match filters.',
  DescribeConfigs:
    'Shows the configs of topics, brokers, groups and client metrics subscriptions, with the source of each value.',
  AlterConfigs: 'Replaces all configs of a resource. IncrementalAlterConfigs changes single configs.',
  AlterReplicaLogDirs: 'Moves replicas of a broker to other log directories.',
  DescribeLogDirs: 'Shows the log directories of a broker and the replicas in them, with sizes.',
  SaslAuthenticate: 'Carries the tokens of the SASL mechanism that was chosen by SaslHandshake.',
  CreatePartitions: 'Raises the partition counts of topics.',
  CreateDelegationToken: 'Issues a delegation token: a secret that authenticates as its owner.',
  RenewDelegationToken: 'Extends the expiry time of a delegation token, up to its maximum lifetime.',
  ExpireDelegationToken: 'Changes the expiry time of a delegation token, or removes the token at once.',
  DescribeDelegationToken: 'Lists delegation tokens by owner.',
  DeleteGroups: 'Deletes groups that have no members, with their offsets.',
  ElectLeaders:
    'Elects the preferred replicas of partitions as leaders. An unclean election can elect replicas that are out of ' +
    'sync.',
  IncrementalAlterConfigs: 'Sets or deletes single configs. Appends to or subtracts from configs that are lists.',
  AlterPartitionReassignments: 'Starts, changes or cancels the reassignment of partitions to other replicas.',
  ListPartitionReassignments: 'Lists the reassignments in progress.',
  OffsetDelete: 'Deletes the committed offsets of a group for topics it no longer subscribes to.',
  DescribeClientQuotas: 'Shows the quotas of users, client ids and addresses that match a filter.',
  AlterClientQuotas: 'Sets or removes quotas of users, client ids and addresses.',
  DescribeUserScramCredentials: 'Shows the SCRAM mechanisms for which users have credentials, but not the credentials.',
  AlterUserScramCredentials: 'Sets or deletes the SCRAM credentials of users.',
  Vote:
    'Requests votes for a candidate in the metadata quorum. A pre-vote (KIP-996) only tests whether the voters ' +
    'would grant them.',
  BeginQuorumEpoch: 'Announces a new leader of the metadata quorum to the voters.',
  EndQuorumEpoch: 'Announces that the leader of the metadata quorum resigns, so that the voters elect another.',
  DescribeQuorum: 'Shows the leader, voters and observers of the metadata quorum, with the log end offset of each.',
  AlterPartition: 'Changes the ISR of a partition. The partition leader sends it to the controller.',
  UpdateFeatures: 'Raises or lowers finalized feature levels, such as metadata.version.',
  Envelope: "Wraps a client's request that a broker forwards to the controller, with the client's principal.",
  FetchSnapshot:
    'Reads a part of a metadata snapshot, for a replica whose next records the leader has deleted from the log.',
  DescribeCluster: 'Shows the cluster id, the brokers or controllers, and the id of the controller.',
  DescribeProducers:
    'Shows the active producers of partitions, with their last sequence numbers and open transactions.',
  BrokerRegistration: 'Registers a broker with the controller: endpoints, features, log directories.',
  BrokerHeartbeat:
    "Keeps a broker's session with the controller. The response contains whether the broker is fenced, and whether " +
    'it may shut down.',
  UnregisterBroker: 'Removes the registration of a stopped broker.',
  DescribeTransactions: 'Shows the state of transactions by transactional id.',
  ListTransactions: 'Lists the transactions that this broker coordinates, filtered by state, producer, age or name.',
  AllocateProducerIds: 'Allocates the next block of producer ids. Brokers send it to the controller.',
  ConsumerGroupHeartbeat:
    'Joins, stays in or leaves a consumer group (KIP-848), reports the owned partitions and receives the assignment.',
  ConsumerGroupDescribe: 'Shows the epochs, members and assignments of consumer groups (KIP-848).',
  ControllerRegistration: 'Registers a controller with the active controller.',
  GetTelemetrySubscriptions: 'Returns the metrics that the broker requests from a client (KIP-714).',
  PushTelemetry: 'Sends the requested metrics of a client to the broker (KIP-714).',
  AssignReplicasToDirs: "Reports the log directories of a broker's replicas to the controller (KIP-858).",
  ListConfigResources: 'Lists the resources that can have configs, such as groups and client metrics subscriptions.',
  DescribeTopicPartitions:
    'Shows the partitions of topics. If the response is incomplete, it has a cursor for the next request (KIP-966).',
  ShareGroupHeartbeat: 'Joins, stays in or leaves a share group, and receives the assigned partitions (KIP-932).',
  ShareGroupDescribe: 'Shows the epochs, members and assignments of share groups.',
  ShareFetch: 'Acquires records of share partitions, and can acknowledge records acquired earlier.',
  ShareAcknowledge: 'Accepts, releases or rejects records acquired by ShareFetch.',
  AddRaftVoter: 'Adds a voter to the metadata quorum (KIP-853).',
  RemoveRaftVoter: 'Removes a voter from the metadata quorum (KIP-853).',
  UpdateRaftVoter: 'Updates the endpoints and KRaft versions of a voter of the metadata quorum (KIP-853).',
  InitializeShareGroupState:
    'Initializes the persistent state of share partitions with a start offset. Sent between brokers.',
  ReadShareGroupState: 'Reads the persistent state of share partitions. Sent between brokers.',
  WriteShareGroupState: 'Writes delivery states of share partitions. Sent between brokers.',
  DeleteShareGroupState: 'Deletes the persistent state of share partitions. Sent between brokers.',
  ReadShareGroupStateSummary: 'Reads only the start offsets and epochs of share partitions. Sent between brokers.',
  StreamsGroupHeartbeat:
    'Joins, stays in or leaves a streams group; sends the topology and receives the assigned tasks (KIP-1071).',
  StreamsGroupDescribe: 'Shows the topology, epochs, members and tasks of streams groups.',
  StreamsGroupTopologyDescriptionUpdate:
    'Sends the processors, sources, sinks and stores of a topology, which StreamsGroupDescribe shows.',
  UnregisterController: 'Removes the registration of a controller that has left the quorum.',
  DescribeShareGroupOffsets: 'Shows the start offsets of share groups by partition.',
  AlterShareGroupOffsets: 'Changes the start offsets of an empty share group.',
  DeleteShareGroupOffsets: 'Deletes the start offsets of an empty share group for whole topics.',
};

/** Files for all other messages by path, with their messages in order. */
export const files: Readonly<
  Record<string, { about: string; messages: Readonly<Record<string, string | undefined>> }>
> = {
  'request-header': {
    about:
      'The header of every request. Version 2 is for flexible requests, but keeps the client id in the format of ' +
      'version 1, so that a broker can read the header of an ApiVersions request of a newer version.',
    messages: { RequestHeader: undefined },
  },
  'response-header': {
    about: 'The header of every response. Version 1 is for flexible responses except ApiVersions.',
    messages: { ResponseHeader: undefined },
  },
  'consumer-protocol': {
    about:
      'Subscriptions and assignments that consumers of a classic group exchange in JoinGroup and SyncGroup. The bytes ' +
      'are preceded by their version as an int16.',
    messages: {
      ConsumerProtocolSubscription: "A member's subscription and owned partitions.",
      ConsumerProtocolAssignment: 'The partitions that the group leader assigned to a member.',
    },
  },
  principal: {
    about:
      "The client's principal in the Envelope of a forwarded request, in the format of Kafka's " +
      'DefaultKafkaPrincipalBuilder. An int16 with its version precedes it.',
    messages: { DefaultPrincipalData: undefined },
  },
  'logs/control-records': {
    about:
      'Control records, the content of control batches. A key is an int16 with its version and a ' +
      'ControlRecordTypeSchema.',
    messages: {
      ControlRecordTypeSchema: 'The key: 0 abort, 1 commit, 2 leader change, 3 and 4 snapshot, 5 and 6 KRaft.',
      EndTxnMarker: 'The value of a transaction marker, commit or abort.',
      LeaderChangeMessage:
        'The first record of each epoch of the metadata log, with the leader, the voters, and those that voted for ' +
        'the leader.',
      SnapshotHeaderRecord: 'The first record of a metadata snapshot.',
      SnapshotFooterRecord: 'The last record of a metadata snapshot.',
      KRaftVersionRecord: 'Sets the level of kraft.version.',
      VotersRecord: 'Sets the voters of the metadata quorum, with their endpoints.',
    },
  },
  'logs/quorum-state': {
    about: 'The leader epoch and the vote of a quorum voter, as the file quorum-state contains them in JSON.',
    messages: { QuorumStateData: undefined },
  },
  'logs/producer-snapshot': {
    about: "The state of a partition's producers at an offset: the content of a .snapshot file of the log.",
    messages: { ProducerSnapshot: undefined },
  },
  'logs/offset-commit-records': {
    about: 'Committed offsets in __consumer_offsets: one key per group and partition.',
    messages: {
      LegacyOffsetCommitKey: 'Group, topic and partition, in the record type of early Kafka versions.',
      LegacyOffsetCommitValue: 'The committed offset, in the record type of early Kafka versions.',
      OffsetCommitKey: 'Group, topic and partition.',
      OffsetCommitValue: 'The committed offset. A tombstone deletes it.',
    },
  },
  'logs/classic-group-records': {
    about: 'Classic groups in __consumer_offsets: one record holds a whole generation.',
    messages: {
      GroupMetadataKey: 'The group.',
      GroupMetadataValue: 'The generation and leader of the group, and its members with subscriptions and assignments.',
    },
  },
  'logs/consumer-group-records': {
    about:
      'Consumer groups (KIP-848) in __consumer_offsets: the group, its members, its target and current assignment.',
    messages: {
      ConsumerGroupMetadataKey: 'The group.',
      ConsumerGroupMetadataValue: 'The epoch of the group, and a hash of the metadata of its subscribed topics.',
      ConsumerGroupPartitionMetadataKey: 'The group; no longer written.',
      ConsumerGroupPartitionMetadataValue: 'Partition counts and racks of the subscribed topics; no longer written.',
      ConsumerGroupMemberMetadataKey: 'Group and member.',
      ConsumerGroupMemberMetadataValue: "The member's client, rack, subscription and rebalance timeout.",
      ConsumerGroupTargetAssignmentMetadataKey: 'The group.',
      ConsumerGroupTargetAssignmentMetadataValue: 'The group epoch for which the target assignment was computed.',
      ConsumerGroupTargetAssignmentMemberKey: 'Group and member.',
      ConsumerGroupTargetAssignmentMemberValue: 'The partitions of the member in the target assignment.',
      ConsumerGroupCurrentMemberAssignmentKey: 'Group and member.',
      ConsumerGroupCurrentMemberAssignmentValue:
        'The partitions that the member owns, and those that it must still revoke.',
      ConsumerGroupRegularExpressionKey: 'Group and regular expression.',
      ConsumerGroupRegularExpressionValue: 'The topics that matched the expression, and the time of the match.',
    },
  },
  'logs/share-group-records': {
    about: 'Share groups (KIP-932) in __consumer_offsets.',
    messages: {
      ShareGroupMemberMetadataKey: 'Group and member.',
      ShareGroupMemberMetadataValue: "The member's client, rack and subscribed topics.",
      ShareGroupMetadataKey: 'The group.',
      ShareGroupMetadataValue: 'The epoch of the group, and a hash of the metadata of its subscribed topics.',
      ShareGroupTargetAssignmentMetadataKey: 'The group.',
      ShareGroupTargetAssignmentMetadataValue: 'The group epoch for which the target assignment was computed.',
      ShareGroupTargetAssignmentMemberKey: 'Group and member.',
      ShareGroupTargetAssignmentMemberValue: 'The partitions of the member in the target assignment.',
      ShareGroupCurrentMemberAssignmentKey: 'Group and member.',
      ShareGroupCurrentMemberAssignmentValue: 'The partitions that the member reads now, and its member epochs.',
      ShareGroupStatePartitionMetadataKey: 'The group.',
      ShareGroupStatePartitionMetadataValue:
        'The share partitions whose state is being initialized, is initialized, or is being deleted.',
    },
  },
  'logs/streams-group-records': {
    about: 'Streams groups (KIP-1071) in __consumer_offsets.',
    messages: {
      StreamsGroupMetadataKey: 'The group.',
      StreamsGroupMetadataValue:
        'The epoch of the group, a hash of its topic metadata, and the topology epoch and configs of its last assignment.',
      StreamsGroupMemberMetadataKey: 'Group and member.',
      StreamsGroupMemberMetadataValue: "The member's client, process, endpoint and tags.",
      StreamsGroupTargetAssignmentMetadataKey: 'The group.',
      StreamsGroupTargetAssignmentMetadataValue: 'The group epoch for which the target assignment was computed.',
      StreamsGroupTargetAssignmentMemberKey: 'Group and member.',
      StreamsGroupTargetAssignmentMemberValue: 'The tasks of the member in the target assignment.',
      StreamsGroupCurrentMemberAssignmentKey: 'Group and member.',
      StreamsGroupCurrentMemberAssignmentValue: 'The tasks that the member runs, and those that it must still revoke.',
      StreamsGroupTopologyKey: 'The group.',
      StreamsGroupTopologyValue: 'The subtopologies with their source, sink and internal topics.',
    },
  },
  'logs/transaction-records': {
    about: 'Transactions in __transaction_state: one key per transactional id.',
    messages: {
      TransactionLogKey: 'The transactional id.',
      TransactionLogValue:
        'The producer, state and partitions of the transaction. A tombstone deletes the transactional id.',
    },
  },
  'logs/share-state-records': {
    about: 'Delivery states of share partitions in __share_group_state: snapshots, and the updates after them.',
    messages: {
      ShareSnapshotKey: 'Group, topic id and partition.',
      ShareSnapshotValue: 'The whole state of the share partition.',
      ShareUpdateKey: 'Group, topic id and partition.',
      ShareUpdateValue: 'The changes since the snapshot with the same epoch.',
    },
  },
  'logs/topic-records': {
    about: 'Topics and partitions in __cluster_metadata.',
    messages: {
      TopicRecord: 'A topic is created, with an id that is never reused.',
      RemoveTopicRecord: 'A topic and its partitions are deleted.',
      PartitionRecord: 'The full state of a partition: replicas, ISR, leader and epochs.',
      PartitionChangeRecord: 'The changed fields of a partition. Fields with their default values do not change.',
      ClearElrRecord: 'Clears the eligible leader replicas of one topic, or of all topics.',
    },
  },
  'logs/broker-records': {
    about: 'Brokers and controllers in __cluster_metadata.',
    messages: {
      RegisterBrokerRecord: 'A broker is registered, with its epoch, endpoints and log directories.',
      UnregisterBrokerRecord: 'The registration of a broker is removed.',
      FenceBrokerRecord: 'A broker is fenced. Later metadata versions use BrokerRegistrationChangeRecord.',
      UnfenceBrokerRecord: 'A broker is unfenced. Later metadata versions use BrokerRegistrationChangeRecord.',
      BrokerRegistrationChangeRecord:
        'A broker is fenced or unfenced, begins a controlled shutdown, or has other log directories.',
      RegisterControllerRecord: 'A controller is registered.',
      UnregisterControllerRecord: 'The registration of a controller is removed.',
    },
  },
  'logs/config-records': {
    about: 'Configs, quotas and feature levels in __cluster_metadata.',
    messages: {
      ConfigRecord: 'A config of a resource is set, or removed by a null value.',
      ClientQuotaRecord: 'A quota of a user, client id or address is set or removed.',
      FeatureLevelRecord: 'The finalized level of a feature is set.',
    },
  },
  'logs/security-records': {
    about: 'ACLs, SCRAM credentials and delegation tokens in __cluster_metadata.',
    messages: {
      AccessControlEntryRecord: 'An ACL is added.',
      RemoveAccessControlEntryRecord: 'An ACL is removed.',
      UserScramCredentialRecord: "A user's credential for a SCRAM mechanism is set.",
      RemoveUserScramCredentialRecord: "A user's credential for a SCRAM mechanism is removed.",
      DelegationTokenRecord: 'A delegation token is created or renewed.',
      RemoveDelegationTokenRecord: 'A delegation token is removed.',
    },
  },
  'logs/controller-records': {
    about: 'Internal state of the controller in __cluster_metadata.',
    messages: {
      NoOpRecord:
        'An empty record, written regularly so that the high watermark advances and a lagging replica is detected.',
      ProducerIdsRecord: 'A block of producer ids was given to a broker.',
      BeginTransactionRecord:
        'Begins a metadata transaction. The records after it apply only when the transaction ends (KIP-868).',
      EndTransactionRecord: 'Commits the open metadata transaction.',
      AbortTransactionRecord: 'Aborts the open metadata transaction.',
      ZkMigrationStateRecord: 'The state of a migration from ZooKeeper; 0 if there was none.',
    },
  },
};

/** Message definitions in Kafka's jars that a broker does not need, with the reason. */
export const leftOut: Readonly<Record<string, string>> = {
  AbortedTxn: 'an entry of the transaction index, which src/storage reads at fixed positions',
  SubscriptionInfoData: 'exchanged between Kafka Streams clients; a broker forwards the bytes',
  RemoteLogSegmentMetadataRecord: 'tiered storage, which Ottla does not support',
  RemoteLogSegmentMetadataUpdateRecord: 'tiered storage',
  RemoteLogSegmentMetadataSnapshotRecord: 'tiered storage',
  RemotePartitionDeleteMetadataRecord: 'tiered storage',
};
