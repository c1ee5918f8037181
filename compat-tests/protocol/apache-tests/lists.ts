/** The classes of Apache Kafka's test jars that run, by subject. */

/** The newest release that the adapter is written for. */
export const RELEASE = '4.3.0';
/** The last release whose test jars have the tests of clients. */
const RELEASE_WITH_CLIENT_TESTS = '4.0.2';

export interface Tests {
  readonly release: string;
  readonly testClass: string;
  /** A regular expression for the names of methods. */
  readonly methods: string;
}

/** The tests that use share groups and streams groups besides other APIs. */
const WITH_ALL_APIS = 'testAuthorizationWithTopic(Not)?Existing|testListGroups';
/** Tests for share groups and streams groups are subjects of their own, in whichever class they are. */
const OTHER_METHODS = `(?!.*(Share|Streams)|(${WITH_ALL_APIS})$).*`;

/** @param names classes, separated by white space; `#` and a regular expression select methods */
function tests(javaPackage: string, names: string, release = RELEASE): Tests[] {
  return names
    .trim()
    .split(/\s+/)
    .map((name) => {
      const [simpleName, methods = OTHER_METHODS] = name.split('#');
      return { release, testClass: `${javaPackage}.${simpleName}`, methods };
    });
}

export const subjects: Readonly<Record<string, readonly Tests[]>> = {
  clients: [
    ...tests('kafka.api', 'PlaintextProducerSendTest TransactionsTest'),
    ...tests('integration.kafka.api', 'PlaintextConsumerCallbackTest', RELEASE_WITH_CLIENT_TESTS),
    ...tests(
      'kafka.api',
      `LogAppendTimeTest PlaintextConsumerAssignTest PlaintextConsumerCommitTest PlaintextConsumerFetchTest
       PlaintextConsumerSubscriptionTest PlaintextConsumerTest ProducerFailureHandlingTest test.ProducerCompressionTest`,
      RELEASE_WITH_CLIENT_TESTS,
    ),
  ],
  admin: [
    ...tests('kafka.admin', 'AddPartitionsTest'),
    ...tests('kafka.api', 'PlaintextAdminIntegrationTest'),
    ...tests(
      'org.apache.kafka.server',
      `BootstrapControllersIntegrationTest BrokerRegistrationRequestTest CordonedLogDirsIntegrationTest
       EligibleLeaderReplicasIntegrationTest`,
    ),
  ],
  requests: [
    ...tests(
      'kafka.server',
      `AddPartitionsToTxnRequestServerTest AlterReplicaLogDirsRequestTest CreateTopicsRequestTest DeleteRecordsRequestTest
       DeleteTopicsRequestTest DeleteTopicsRequestWithDeletionDisabledTest DescribeClusterRequestTest DescribeQuorumRequestTest
       EdgeCaseRequestTest FetchFromFollowerIntegrationTest FetchRequestMaxBytesTest FetchRequestTest ListOffsetsRequestTest
       OffsetsForLeaderEpochRequestTest ProduceRequestTest WriteTxnMarkersRequestTest`,
    ),
    ...tests('org.apache.kafka.server', 'MetadataRequestTest'),
  ],
  groups: tests(
    'kafka.server',
    `ConsumerGroupDescribeRequestTest ConsumerGroupHeartbeatRequestTest ConsumerProtocolMigrationTest DeleteGroupsRequestTest
     DescribeGroupsRequestTest HeartbeatRequestTest JoinGroupRequestTest LeaveGroupRequestTest ListGroupsRequestTest
     OffsetCommitRequestTest OffsetDeleteRequestTest OffsetFetchRequestTest SyncGroupRequestTest TxnOffsetCommitRequestTest`,
  ),
  tools: [
    ...tests(
      'org.apache.kafka.tools',
      `AclCommandTest ClusterToolTest ConfigCommandIntegrationTest DeleteRecordsCommandTest GetOffsetShellTest
       LeaderElectionCommandTest LogDirsCommandTest TopicCommandTest UserScramCredentialsCommandTest
       reassign.ReassignPartitionsCommandTest`,
    ),
    ...tests(
      'org.apache.kafka.tools.consumer.group',
      `DeleteConsumerGroupsTest DeleteOffsetsConsumerGroupCommandIntegrationTest DescribeConsumerGroupTest ListConsumerGroupTest
       ResetConsumerGroupOffsetTest`,
    ),
  ],
  rights: [
    ...tests('kafka.api', 'AuthorizerIntegrationTest'),
    ...tests('kafka.api', 'AuthorizerIntegrationTest#testAuthorizationWithTopic.*', RELEASE_WITH_CLIENT_TESTS),
  ],
  security: [
    ...tests(
      'kafka.api',
      `DelegationTokenEndToEndAuthorizationTest DelegationTokenEndToEndAuthorizationWithOwnerTest
       SaslClientsWithInvalidCredentialsTest SaslOAuthBearerSslEndToEndAuthorizationTest SaslScramSslEndToEndAuthorizationTest
       SslConsumerTest SslProducerSendTest`,
    ),
    ...tests(
      'kafka.server',
      `AlterUserScramCredentialsRequestTest DelegationTokenRequestsOnPlainTextTest DelegationTokenRequestsTest
       DelegationTokenRequestsWithDisableTokenFeatureTest DescribeUserScramCredentialsRequestTest SaslApiVersionsRequestTest`,
    ),
    ...tests('org.apache.kafka.tools.consumer.group', 'SaslClientsWithInvalidCredentialsTest'),
  ],
  quotas: [
    ...tests('kafka.api', 'ClientIdQuotaTest UserClientIdQuotaTest'),
    ...tests('kafka.network', 'DynamicConnectionQuotaTest'),
    ...tests('org.apache.kafka.server.quota', 'ClientQuotasRequestTest'),
  ],
  reconfiguration: tests('kafka.server', 'DynamicBrokerReconfigurationTest DynamicConfigChangeTest#.*'),
  share: [
    ...tests(
      'kafka.server',
      'ShareFetchAcknowledgeRequestTest#.* ShareGroupDescribeRequestTest#.* ShareGroupHeartbeatRequestTest#.*',
    ),
    ...tests('kafka.api', 'AuthorizerIntegrationTest#.*Share.* PlaintextAdminIntegrationTest#.*Share.*'),
  ],
  streams: [
    ...tests('kafka.server', 'StreamsGroupDescribeRequestTest#.* StreamsGroupHeartbeatRequestTest#.*'),
    ...tests('kafka.api', 'AuthorizerIntegrationTest#.*Streams.* PlaintextAdminIntegrationTest#.*Streams.*'),
    ...tests('org.apache.kafka.tools', 'ConfigCommandIntegrationTest#.*Streams.*'),
  ],
  'all-groups': tests(
    'kafka.api',
    `AuthorizerIntegrationTest#${WITH_ALL_APIS} PlaintextAdminIntegrationTest#${WITH_ALL_APIS}`,
  ),
};

/** The tests of a subject, or of `Class` or `Class#methods`. A class that no subject lists needs its package. */
export function testsNamed(name: string): readonly Tests[] {
  const subject = subjects[name];
  if (subject !== undefined) return subject;
  const [className = '', methods = '.*'] = name.split('#');
  const listed = Object.values(subjects)
    .flat()
    .find(({ testClass }) => `.${testClass}`.endsWith(`.${className}`));
  return [{ release: listed?.release ?? RELEASE, testClass: listed?.testClass ?? className, methods }];
}

/** What runs without options: short tests of each subject that assume no timing. */
export const selection: readonly Tests[] = [
  'CreateTopicsRequestTest#testErrorCreateTopicsRequests',
  'PlaintextAdminIntegrationTest#testValidIncrementalAlterConfigs',
  'SaslApiVersionsRequestTest#testApiVersionsRequestAfterSaslHandshakeRequest',
  'TxnOffsetCommitRequestTest#testTxnOffsetCommitWithNewConsumerGroupProtocol',
  'AuthorizerIntegrationTest#testTransactionalProducerTopicAuthorizationExceptionInCommit',
].flatMap(testsNamed);
